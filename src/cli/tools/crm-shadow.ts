/**
 * `crm_shadow`: manages shadow CIBs through `crm cib`. See crm_shadow(8).
 *
 * The environment variable CIB_shadow selects the active shadow CIB for all tools. Creating or switching therefore
 * starts a shell with that variable, or with --batch prints how to set it.
 */
import { spawnSync } from "node:child_process";
import { shellQuote } from "../../core/model/shell.js";
import { noSuchObject, usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { runCrmLine } from "../crm/main.js";
import { ShadowCib } from "../operations/backends/shadow.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";

export const crmShadow = defineTool({
  name: "crm_shadow",
  usage: "COMMAND [options]",
  description: "Manage shadow CIBs: copies of the configuration that can be changed without affecting the cluster.",
  options: {
    Commands: [
      ["-w, --which", "Print the name of the active shadow CIB."],
      ["-p, --display", "Print the active shadow CIB."],
      ["-d, --diff", "Show how the active shadow CIB differs from the live configuration."],
      ["-F, --file", "Print the path of the active shadow CIB."],
      ["-E, --edit", "Edit the active shadow CIB in $EDITOR."],
      ["-c, --create <name>", "Create a shadow CIB from the live configuration."],
      ["-e, --create-empty <name>", "Create an empty shadow CIB."],
      ["-C, --commit <name>", "Apply a shadow CIB to the cluster."],
      ["-D, --delete <name>", "Delete a shadow CIB."],
      ["-r, --reset <name>", "Overwrite a shadow CIB with the live configuration."],
      ["-s, --switch <name>", "Make a shadow CIB the active one."],
    ],
    Options: [
      ["-b, --batch", "Do not start a shell."],
      ["-f, --force", "Overwrite an existing shadow CIB, or commit even though the live configuration has changed."],
    ],
  },
  run,
});

const ACTIVE_SHADOW_COMMANDS = ["which", "display", "diff", "file", "edit"] as const;
const NAMED_SHADOW_COMMANDS = ["create", "create-empty", "commit", "delete", "reset", "switch"] as const;

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  const command = selectCommand(options, [...ACTIVE_SHADOW_COMMANDS, ...NAMED_SHADOW_COMMANDS]);
  if (command === undefined) throw usageError("no command given; see crm_shadow --help");
  const name = options.get(command) ?? "";
  switch (command) {
    case "which":
      return textOutput([activeShadow(session).name]);
    case "file":
      return textOutput([activeShadow(session).path]);
    case "display":
      return textOutput([(await activeShadow(session).text()).trimEnd()]);
    case "diff":
      return runCrmLine(["cib", "diff", activeShadow(session).name], session);
    case "edit":
      activeShadow(session);
      return runCrmLine(["configure", "edit"], session);
    case "create":
    case "create-empty": {
      const mode = command === "create-empty" ? ["empty"] : [];
      const exitCode = await runCrmLine(["cib", "new", name, ...mode], session);
      return exitCode === ExitCode.ok ? activateShadow(name, options, session) : exitCode;
    }
    case "switch":
      await new ShadowCib(name, session).text();
      return activateShadow(name, options, session);
    default:
      return runCrmLine(["cib", command, name], session);
  }
}

function activeShadow(session: Session): ShadowCib {
  if (session.shadow !== undefined) return new ShadowCib(session.shadow, session);
  throw noSuchObject("no shadow CIB is active: set the environment variable CIB_shadow");
}

function textOutput(lines: readonly string[]): CommandOutput {
  return { lines, xml: [] };
}

function activateShadow(name: string, options: ParsedOptions, { terminal }: Session): number {
  if (options.has("batch") || !terminal.isTty) {
    terminal.print(`To use the shadow CIB ${name}, run: export CIB_shadow=${shellQuote(name)}`);
    return ExitCode.ok;
  }
  terminal.print(`This shell uses the shadow CIB ${name}. Type exit to leave it.`);
  const { status } = spawnSync(process.env.SHELL || "/bin/sh", {
    stdio: "inherit",
    env: { ...process.env, CIB_shadow: name },
  });
  return status ?? ExitCode.ok;
}
