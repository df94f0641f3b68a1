/** Validates the files that a running server has not loaded. A slow validation outlasts the monitor, and cannot fail it. */

import { setTimeout as delay } from "node:timers/promises";
import type { UnloadedReport } from "../../../../core/cib/files/unloaded-files.js";
import type { Millis } from "../../../../core/model/duration.js";
import { parseSkipCause } from "../../../skipped-validation.js";
import { AgentCall } from "../../agent.js";
import { findInvalidity, readConfiguration } from "../configuration.js";
import type { Server } from "../server.js";
import type { InputScan } from "./input-scan.js";

const WAIT_MS: Millis = 1000;
const TIMEOUT_MS: Millis = 30_000;
/** The cause of a failure may lie outside the files, such as a name that does not resolve. */
const RETRY_MS: Millis = 60_000;

interface Verdict extends Pick<UnloadedReport, "validity"> {
  /** Degrades the resource. */
  readonly problem?: string;
}

const NOT_VALIDATED: Verdict = { validity: "not-validated" };

export class EditValidation {
  private last: { readonly scan: InputScan; readonly verdict: Verdict; readonly retryAt: Millis } | undefined;
  private isRunning = false;

  /** Returns the verdict on the files of `scan`. It is `not-validated` until their first validation has ended. */
  async judge(server: Server, scan: InputScan): Promise<Verdict> {
    const isDue = this.last?.scan !== scan || this.last.retryAt < performance.now();
    if (isDue && !this.isRunning) {
      const waitMs = Math.min(WAIT_MS, server.call.remainingMs / 4);
      const run = this.run(server, scan);
      // An agent that runs as a program has no later monitor that could pick up the result.
      await (server.call.isInDaemon ? Promise.race([run, delay(waitMs, undefined, { ref: false })]) : run);
    }
    return this.last?.scan === scan ? this.last.verdict : NOT_VALIDATED;
  }

  private async run(server: Server, scan: InputScan): Promise<void> {
    this.isRunning = true;
    const verdict = await validate(server, scan).catch(() => NOT_VALIDATED);
    this.last = { scan, verdict, retryAt: verdict.validity === "valid" ? Infinity : performance.now() + RETRY_MS };
    this.isRunning = false;
  }
}

async function validate(monitored: Server, scan: InputScan): Promise<Verdict> {
  const { type, environment, isInDaemon, remainingMs } = monitored.call;
  const timeoutMs = isInDaemon ? TIMEOUT_MS : Math.floor(Math.min(TIMEOUT_MS, remainingMs / 2));
  const signal = AbortSignal.timeout(timeoutMs);
  const call = new AgentCall(type, "validate-all", environment, signal, undefined, performance.now() + timeoutMs);
  const server = { ...monitored, call, warnings: [] };
  const configuration = await readConfiguration(server);
  const { exposedPath } = configuration;
  // A reload would run the other user's code as root.
  if (exposedPath && server.unit)
    return {
      ...NOT_VALIDATED,
      problem: `the configuration has changed, and another user can edit ${exposedPath}: check it before you load it`,
    };
  // That user could link a map to any file, and have root read and quote it.
  if (scan.reader.exposedPath && !exposedPath) return NOT_VALIDATED;
  const problem = await findInvalidity(server, configuration, true);
  if (problem) return { validity: "invalid", problem };
  return parseSkipCause(call.stderr) ? NOT_VALIDATED : { validity: "valid" };
}
