/** Reads the metadata of fence agents once for each version of an agent's file, and notices when a package replaces one. */

import { statSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { fenceAgentPath } from "../../agents/agent-files.js";
import { profileOf } from "../../agents/fence-profile.js";
import { parseMetadata } from "../../agents/metadata.js";
import type { FenceAgentReport } from "../../core/cib/health/fence-agents.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { hasProfile } from "../../core/resources/fencing/profile.js";
import { exitReason } from "./exit-reason.js";
import { invokeMetadataAction } from "./fence-agent.js";

const TIMEOUT_MS: Millis = 15_000;
const POLL_MS: Millis = 10_000;
/** A failure can have a cause outside the file, such as a missing library or an overloaded machine. */
const RETRY_MS: Millis = 60_000;

interface Reading {
  readonly file: string;
  readonly report: Promise<FenceAgentReport>;
  expiresAt: number;
}

const readings = new Map<string, Reading>();

/** Never rejects. */
export async function describeFenceAgent(agent: string): Promise<FenceAgentReport> {
  if (!hasProfile(agent)) return { agent };
  const path = fenceAgentPath(agent);
  const stats = path === undefined ? undefined : unlessThrown(() => statSync(path));
  if (path === undefined || !stats) return { agent, problem: "the agent is not installed" };
  const file = [path, stats.ino, stats.ctimeMs].join(" ");
  const known = readings.get(agent);
  if (known?.file === file && performance.now() < known.expiresAt) return known.report;
  const reading: Reading = { file, report: readReport(agent, path), expiresAt: Number.POSITIVE_INFINITY };
  readings.set(agent, reading);
  const report = await reading.report;
  if (!report.profile) reading.expiresAt = performance.now() + RETRY_MS;
  return report;
}

async function readReport(agent: string, path: string): Promise<FenceAgentReport> {
  const result = await invokeMetadataAction(path, TIMEOUT_MS);
  if (result.kind !== "exited") return { agent, problem: exitReason(result, TIMEOUT_MS) };
  // The agent's own words stay out, because every user can read the status.
  if (result.rc !== 0) return { agent, problem: `the action metadata has failed with exit status ${result.rc}` };
  const parsed = parseMetadata(result.stdout);
  if (parsed.kind === "unreadable") return { agent, problem: parsed.reason };
  if (parsed.metadata.actions.length === 0) return { agent, problem: "it lists no actions" };
  return { agent, profile: profileOf(parsed.metadata) };
}

/** Calls `onChange` with the first reports, and whenever they change, until `signal` aborts. */
export async function watchFenceAgents(
  agents: readonly string[],
  onChange: (reports: readonly FenceAgentReport[]) => void,
  signal: AbortSignal,
): Promise<void> {
  let last: readonly FenceAgentReport[] | undefined;
  do {
    const reports = await Promise.all(agents.map(describeFenceAgent));
    if (!signal.aborted && !deepEqual(reports, last)) onChange(reports);
    last = reports;
    await delay(POLL_MS, undefined, { ref: false });
  } while (!signal.aborted && agents.length > 0);
}
