/** Runs the tools of a Pacemaker that is installed beside Quorate. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PlacementChange } from "../../core/change/imported-placement.js";
import type { NodeEvent } from "../../core/health/forecast/node-failures.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { CommandError, commandFailed } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

/** Tests hide the host's Pacemaker by setting `QUORATE_NODE_ROOT` to an empty directory. */
const DIRECTORY = `${process.env.QUORATE_NODE_ROOT ?? ""}/usr/sbin`;
const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;
const TIMEOUT_MS = 90_000;
const MAX_TRANSITIONS = 5;
const CHANGE = /Resource action: (\S+)\s+(start|stop|promote|demote|migrate_to) on (\S+)/g;
/** See `crm_error --exit --list`. */
const EXIT_NOT_CONNECTED = 102;

/** A tool has found no Pacemaker to connect to on this node. */
export class PacemakerNotConnected extends CommandError {
  constructor(message: string) {
    super(ExitCode.error, message);
  }
}

/**
 * Returns whether Pacemaker's own binaries are installed. Quorate's tools may have the same paths, but they are
 * scripts.
 */
export function isPacemakerInstalled(): boolean {
  return unlessThrown(() => readFileSync(join(DIRECTORY, "crm_simulate"), "latin1"))?.startsWith("\x7fELF") === true;
}

/** Returns the output. With `file`, the tool works on that CIB and not on the cluster. Throws CommandError if it fails. */
export function runPacemakerTool(
  [tool = "", ...args]: readonly string[],
  { input = "", file }: { readonly input?: string; readonly file?: string } = {},
): string {
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C", CIB_file: file };
  const options = { input, env, encoding: "utf8", timeout: TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES } as const;
  const { status, signal, stdout, stderr, error } = spawnSync(join(DIRECTORY, tool), args, options);
  if (status === 0) return stdout;
  const reason = error?.message ?? signal ?? (stderr.trim() || stdout.trim().split("\n").at(-1));
  const message = `Pacemaker's ${tool} (${args[0]}) failed: ${reason}`;
  throw status === EXIT_NOT_CONNECTED ? new PacemakerNotConnected(message) : commandFailed(message);
}

/**
 * Ends maintenance mode in a copy of the CIB, applies the event, and has Pacemaker's scheduler settle the cluster. Returns
 * the resulting CIB and the changes on the way. Throws CommandError if Pacemaker rejects the CIB.
 */
export function simulateWithPacemaker(cib: string, event?: NodeEvent) {
  const directory = mkdtempSync(join(tmpdir(), "quorate-simulation-"));
  const file = join(directory, "cib.xml");
  const changes: PlacementChange[] = [];
  try {
    writeFileSync(file, cib);
    runPacemakerTool(["crm_attribute", "--type=crm_config", "--name=maintenance-mode", "--delete"], { file });
    if (event?.kind === "standby")
      runPacemakerTool(["crm_attribute", "--type=nodes", `--node=${event.node}`, "--name=standby", "--update=on"], {
        file,
      });
    for (let transition = 0; transition < MAX_TRANSITIONS; transition++) {
      const loss = event?.kind === "loss" && transition === 0 ? [`--node-fail=${event.node}`] : [];
      const output = runPacemakerTool(["crm_simulate", "--simulate", "-x", file, "-O", file, ...loss]);
      const actions = [...output.matchAll(CHANGE)];
      if (actions.length === 0) break;
      changes.push(...actions.map(([, resource = "", operation = "", node = ""]) => ({ resource, operation, node })));
    }
    return { cib: readFileSync(file, "utf8"), changes };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
