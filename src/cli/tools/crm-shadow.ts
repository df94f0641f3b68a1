/**
 * `crm_shadow`: shadow configurations by the field's older tool (crm_shadow(8)); `crm cib` does the same.
 *
 * The active one is that of the environment variable CIB_shadow, which all tools here go by. So a new one is begun in a shell that has it, or,
 * with --batch, it is said how to set it.
 */
import { spawnSync } from "node:child_process";
import { CommandError, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { runCrmLine } from "../crm/main.js";
import type { Session } from "../operations/session.js";
import { Shadow } from "../operations/shadow-cib.js";
import { onlyCommand, runTool, type Tool } from "../operations/tool.js";

const CRM_SHADOW: Tool = {
  name: "crm_shadow",
  usage: `usage: crm_shadow COMMAND [-b] [-f]
  -w, --which              the name of the active shadow
  -p, --display            what is in it
  -d, --diff               what it would change
  -F, --file               where it is
  -c, --create NAME        copy the cluster's configuration into a new shadow
  -e, --create-empty NAME  a new shadow without resources
  -C, --commit NAME        bring it into force
  -D, --delete NAME        remove it
  -r, --reset NAME         copy the cluster's configuration into it again
  -s, --switch NAME        go on with it
  -E, --edit               edit the active one in $EDITOR
  -b, --batch              begin no shell
  -f, --force              overwrite, or commit although the configuration has changed since`,
  options: {
    which: { type: "boolean", short: "w" },
    display: { type: "boolean", short: "p" },
    diff: { type: "boolean", short: "d" },
    file: { type: "boolean", short: "F" },
    create: { type: "string", short: "c" },
    "create-empty": { type: "string", short: "e" },
    commit: { type: "string", short: "C" },
    delete: { type: "string", short: "D" },
    reset: { type: "string", short: "r" },
    switch: { type: "string", short: "s" },
    edit: { type: "boolean", short: "E" },
    batch: { type: "boolean", short: "b" },
    force: { type: "boolean", short: "f" },
  },
  run,
};

export function crmShadow(argv: readonly string[]): Promise<number> {
  return runTool(CRM_SHADOW, argv);
}

const ACTIVE = ["which", "display", "diff", "file", "edit"] as const;
const NAMED = ["create", "create-empty", "commit", "delete", "reset", "switch"] as const;

async function run(given: Given, session: Session): Promise<Answer | number> {
  const command = onlyCommand(given, [...ACTIVE, ...NAMED]);
  if (command === undefined) throw usageError("what shall be done? --help lists it");
  const name = given.get(command) ?? "";
  switch (command) {
    case "which":
      return text([active(session).name]);
    case "file":
      return text([active(session).path]);
    case "display":
      return text([(await active(session).text()).trimEnd()]);
    case "diff":
      return crm(session, "cib", "diff", active(session).name);
    case "edit":
      active(session);
      return crm(session, "configure", "edit");
    case "create":
    case "create-empty": {
      const how = command === "create-empty" ? ["empty"] : [];
      const code = await crm(session, "cib", "new", name, ...how);
      return code === ExitCode.ok ? goOnWith(name, given, session) : code;
    }
    case "switch":
      await new Shadow(name).text();
      return goOnWith(name, given, session);
    default:
      return crm(session, "cib", command, name);
  }
}

function active({ shadow }: Session): Shadow {
  if (shadow !== undefined) return new Shadow(shadow);
  throw new CommandError(ExitCode.noSuchObject, "no shadow is active: the environment variable CIB_shadow names none");
}

function text(lines: readonly string[]): Answer {
  return { lines, xml: [] };
}

async function crm(session: Session, ...words: readonly string[]): Promise<number> {
  return runCrmLine(words, session);
}

function goOnWith(name: string, given: Given, { terminal }: Session): number {
  if (given.has("batch") || !terminal.isTty) {
    terminal.print(`To work on the shadow ${name}, type:  export CIB_shadow=${name}`);
    return ExitCode.ok;
  }
  terminal.print(`This shell works on the shadow ${name}; exit leaves it.`);
  const { status } = spawnSync(process.env.SHELL || "/bin/sh", {
    stdio: "inherit",
    env: { ...process.env, CIB_shadow: name },
  });
  return status ?? ExitCode.ok;
}
