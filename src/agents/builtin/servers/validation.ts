/**
 * Runs a server's own test of its configuration. A test has side effects: `nginx -t` opens logs, creates directories and
 * changes their owner. So if the server's unit has a sandbox, the test runs in a transient unit with the same sandbox.
 */

import { readFileSync } from "node:fs";
import type { ValidationSkipCause } from "../../../core/cib/files/skipped-tests.js";
import type { Millis } from "../../../core/model/duration.js";
import { shellLine } from "../../../core/model/shell.js";
import { CANDIDATE_MOUNTS, type Mount } from "../../candidate-mounts.js";
import { formatSkipCause } from "../../skipped-validation.js";
import { parseSandbox, SANDBOX_PROPERTIES } from "../../systemd/sandbox.js";
import type { AgentCall } from "../agent.js";
import { type ProgramResult, runProgram } from "../programs.js";
import type { Server } from "./server.js";

/** Tells a failure of the test from a failure to start it. */
const STARTED = "validation started\n";
/** Bounds an action that is run by hand, which has no timeout. */
const MAX_RUN_MS: Millis = 600_000;
/** A list of system calls is longer than a message. */
const MAX_PROPERTIES_BYTES = 2 ** 20;

/** Reports a skipped validation to the rollout or monitor that has asked for it. Returns undefined, as for no problem. */
export function skipValidation(call: AgentCall, cause: ValidationSkipCause): undefined {
  if (call.environment[CANDIDATE_MOUNTS] || call.action === "validate-all")
    call.stderr += `${formatSkipCause(cause)}\n`;
  return undefined;
}

/** Returns the result of the command, or undefined if it was not run because the unit's sandbox is not available. */
export async function runValidation(
  { call, unit }: Server,
  command: readonly string[],
  timeoutMs: Millis = Infinity,
): Promise<ProgramResult | undefined> {
  if (!unit) return runProgram(call, command, { timeoutMs });
  const skip = ({ rc, stderr }: ProgramResult) => {
    call.log(`not validated: cannot copy the sandbox of ${unit.name}: ${stderr.trim() || `exit code ${rc}`}`);
    return skipValidation(call, "no-sandbox");
  };

  const show = ["systemctl", "show", `--property=${SANDBOX_PROPERTIES.join()}`, "--", unit.name];
  const shown = await runProgram(call, show, { keptBytes: MAX_PROPERTIES_BYTES });
  if (shown.rc !== 0 || shown.stdout === "") return skip(shown);
  const sandbox = parseSandbox(shown.stdout, Number(readFileSync("/proc/sys/kernel/cap_last_cap", "utf8")) + 1);
  if (sandbox.length === 0) return runProgram(call, command, { environment: unit.environment, timeoutMs });

  // Every user can read the command line and the variables of a unit, so the shell gets them on standard input.
  const variables = Object.entries({ LC_ALL: "C", ...unit.environment }).map(([name, value]) => `${name}=${value}`);
  const input = `export ${shellLine(variables)}\n${shellLine(["printf", STARTED])}\nexec ${shellLine(command)} </dev/null\n`;
  const result = await runProgram(call, sandboxedShell(call, unit.name, sandbox), { input, timeoutMs });
  return result.stdout.startsWith(STARTED) ? { ...result, stdout: result.stdout.slice(STARTED.length) } : skip(result);
}

/** Returns the command that runs a shell in a transient unit, and waits for it. */
function sandboxedShell(call: AgentCall, unit: string, sandbox: readonly string[]): string[] {
  const settings = [
    ...sandbox,
    ...readCandidateMounts(call).map((mount) => `BindReadOnlyPaths=${mount.map(quotePath).join(":")}`),
    // The unit outlives a systemd-run that is killed.
    `RuntimeMaxSec=${Math.ceil(Math.min(call.remainingMs, MAX_RUN_MS) / 1000)}`,
    "KillSignal=SIGKILL",
    "DefaultDependencies=no",
    "LogLevelMax=err",
  ];
  const options = ["--quiet", "--pipe", "--wait", "--collect", `--description=Quorate validation for ${unit}`];
  return ["systemd-run", ...options, ...settings.map((setting) => `--property=${setting}`), "/bin/sh"];
}

function readCandidateMounts({ environment }: AgentCall): readonly Mount[] {
  const file = environment[CANDIDATE_MOUNTS];
  return file ? JSON.parse(readFileSync(file, "utf8")) : [];
}

/** Quotes a path for a setting of a unit (systemd.syntax(7)). */
function quotePath(path: string): string {
  return `"${path.replace(/["\\]/g, "\\$&")}"`;
}
