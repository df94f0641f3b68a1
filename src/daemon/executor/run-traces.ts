/**
 * Writes a trace file for each run of a traced operation (core/cib/options/tracing.ts), with the command,
 * environment, times, result and output.
 *
 * With OCF_TRACE_RA set, Debian's shell agents log every command to the descriptor named by OCF_TRACE_FILE. Under dash,
 * standard error goes there too.
 *
 * Traces are limited in size and number, so tracing a monitor for months cannot fill the disk. Passwords are masked.
 * Files are written in the background, and a write error loses only the trace. While the disk is slow, only the newest
 * trace of each operation waits for it.
 */

import { openSync } from "node:fs";
import { mkdir, readdir, unlink, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type AgentResult, type AgentRun, runAgent } from "../../agents/agent-process.js";
import { queueWrite } from "../../agents/kept-files.js";
import { withPinnedPath } from "../../agents/safe-path.js";
import { isProviderAddress } from "../../core/cib/agent-traits.js";
import { isSecretName, OBSCURED } from "../../core/cib/secrets/passwords.js";
import { obscureUrlPasswords } from "../../core/cib/secrets/url-secrets.js";
import { formatDuration } from "../../core/model/duration.js";
import { describeExitCode } from "../../core/model/ocf.js";
import type { OperationRun } from "../../core/protocol/host-io.js";
import { owned } from "../../linux/descriptor.js";
import { unlessCode } from "../../linux/errors.js";

/** The number of trace files kept per resource and operation. */
export const MAX_TRACES = 100;

const SHELL_TRACE = { OCF_TRACE_RA: "1", OCF_TRACE_FILE: "3" };

export class RunTraces {
  constructor(
    private readonly directory: string,
    private readonly onError: (message: string) => void,
  ) {}

  /** Calls `execute`, and writes a trace if the operation asks for one. */
  async run(run: AgentRun, spec: OperationRun, execute = runAgent): Promise<AgentResult> {
    if (!spec.trace) return execute(run);
    const startedAt = new Date();
    const traced: AgentRun = { ...run, environment: { ...run.environment, ...SHELL_TRACE }, captureTrace: true };
    const result = await execute(traced);
    const hidden = [...(spec.trace.hidden ?? []), ...(isProviderAddress(spec.agent) ? ["token"] : [])];
    const text = withoutSecrets(formatTrace(run, spec, result, startedAt, new Date()), run.environment, hidden);
    const directory = spec.trace.directory ?? join(this.directory, spec.resource);
    const name = runName(spec);
    void queueWrite(join(directory, name), () => writeTrace(directory, name, startedAt, text)).catch((error: Error) =>
      this.onError(`${spec.resource}: cannot write the trace of ${spec.operation}: ${error.message}`),
    );
    return result;
  }
}

function runName({ resource, operation, interval }: OperationRun): string {
  return `${resource}.${operation}${interval > 0 ? `_${formatDuration(interval)}` : ""}`;
}

/**
 * Writes a trace file, and removes the oldest ones beyond the limit. Other users may control a configured directory.
 * Its descriptor keeps them from redirecting the asynchronous calls.
 */
async function writeTrace(path: string, name: string, startedAt: Date, text: string): Promise<void> {
  using opened = owned(await openDirectory(path));
  const directory = `/proc/self/fd/${opened.fd}`;
  const isTrace = (file: string) => file.startsWith(`${name}.`) && STAMP.test(file.slice(name.length + 1));
  const existingTraces = (await readdir(directory)).filter(isTrace).sort();
  for (const file of existingTraces.slice(0, Math.max(0, existingTraces.length + 1 - MAX_TRACES)))
    await unlink(join(directory, file)).catch(() => undefined);
  await writeFile(join(directory, `${name}.${formatStamp(startedAt)}`), text, { mode: 0o600, flag: "wx" });
}

/** Resolves with a descriptor of the directory, which it creates if necessary. */
async function openDirectory(path: string): Promise<number> {
  const open = () => withPinnedPath(`${path}/`, {}, (pinned) => openSync(pinned, "r"));
  const existing = unlessCode(["ENOENT"], open);
  if (existing !== undefined) return existing;
  using parent = owned(await openDirectory(dirname(path)));
  await mkdir(`/proc/self/fd/${parent.fd}/${basename(path)}`, { mode: 0o700 });
  return open();
}

/**
 * Returns a timestamp for file names that sorts chronologically. It has no colon, which scp would take for a host
 * separator.
 */
function formatStamp(time: Date): string {
  return time.toISOString().replace(/[-:]/g, "");
}

const STAMP = /^\d{8}T\d{6}\.\d{3}Z$/;

function formatTrace(run: AgentRun, spec: OperationRun, result: AgentResult, startedAt: Date, endedAt: Date): string {
  const environment = Object.entries(run.environment).map(([name, value]) => `${name}=${value}`);
  const { stdout = "", stderr = "", trace = "" } = result.kind === "not-run" ? {} : result;
  return [
    `command: ${[run.path, ...run.args].join(" ")}`,
    `began:   ${startedAt.toISOString()}`,
    `ended:   ${endedAt.toISOString()}, ${formatResult(result, spec)}`,
    ...section("environment", environment.sort().join("\n")),
    ...section("standard output", stdout),
    ...section("standard error", stderr),
    ...section("shell trace", trace),
    "",
  ].join("\n");
}

function formatResult(result: AgentResult, { timeoutMs }: OperationRun): string {
  switch (result.kind) {
    case "exited":
      return `exit code ${result.rc} (${describeExitCode(result.rc)})`;
    case "signalled":
      return `killed by ${result.signal}`;
    case "timed-out":
      return `timed out after ${formatDuration(timeoutMs)}`;
    case "not-run":
      return `not run: ${result.reason}`;
  }
}

function section(title: string, text: string): readonly string[] {
  return text === "" ? [] : ["", `--- ${title}`, text.trimEnd()];
}

/** Masks secrets everywhere in the text. Lines cut by truncation are dropped, as they could hold part of a secret. */
function withoutSecrets(text: string, environment: AgentRun["environment"], hidden: readonly string[]): string {
  const isSecret = (name: string) => isSecretName(name) || hidden.includes(name);
  const secrets = Object.entries(environment)
    .filter(([name, value]) => isSecret(name.replace(/^OCF_RESKEY_/, "")) && value !== "")
    .map(([, value]) => value);
  const completeLines = text.replace(/(?<![^\n])[^\n]*(\n\[\d+ bytes left out\]\n)[^\n]*/g, "$1");
  return obscureUrlPasswords(secrets.reduce((rest, secret) => rest.replaceAll(secret, OBSCURED), completeLines));
}
