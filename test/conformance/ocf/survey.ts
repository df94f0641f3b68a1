/**
 * Checks third-party OCF agents: parses their meta-data, and runs `validate-all` through Quorate's executor.
 *
 * An agent passes if its meta-data parses and `validate-all` exits in time with a code that the standard defines for it
 * (OCF Resource Agent API 1.1, "Return codes"): 0 for success, 2 or 6 for invalid or missing parameters, 4 for missing
 * privileges, 5 for a missing program, or 3 if the meta-data does not advertise the action. Any other code, including
 * the generic error 1, says nothing about the parameters and fails.
 */
import { installedAgents } from "../../../src/agents/agent-files.js";
import type { AgentMetadata, MetadataLookup } from "../../../src/agents/metadata.js";
import { readAgentMetadata } from "../../../src/agents/metadata-run.js";
import { type AgentName, formatAgent } from "../../../src/core/cib/configuration.js";
import { describeExitCode, OcfRc } from "../../../src/core/model/ocf.js";
import type { OperationResult } from "../../../src/core/protocol/host-io.js";
import { Executor } from "../../../src/daemon/executor/executor.js";
import { PARAMETERS } from "./parameters.js";

const TIME_LIMIT_MS = 20_000;

/** `valid`: the agent accepts the parameters. `rejected`: it rejects them with a standard exit code. */
export type Verdict = "valid" | "rejected" | "failed";

export interface AgentFinding {
  /** `ocf:heartbeat:IPaddr2`. */
  readonly agent: string;
  readonly metadata: MetadataLookup;
  readonly result: OperationResult;
  readonly verdict: Verdict;
}

const REJECTION_CODES: readonly number[] = [
  OcfRc.invalidParameter,
  OcfRc.insufficientPrivileges,
  OcfRc.notInstalled,
  OcfRc.notConfigured,
];

/** The installed OCF agents of providers other than Quorate. */
export function thirdPartyAgents(): readonly AgentName[] {
  return installedAgents().filter((agent) => agent.class === "ocf" && agent.provider !== "quorate");
}

/** Creates an executor with the daemon's paths. The caller must have a private /run and /var. */
export function privateExecutor(): Executor {
  const runDirectory = "/run/quorate";
  const stateDirectory = "/var/lib/quorate";
  const ignore = () => undefined;
  const listeners = { processGone: ignore, addressGone: ignore, handoverData: ignore, warn: ignore };
  return new Executor({ runDirectory, stateDirectory, socket: `${runDirectory}/quorated.sock` }, listeners);
}

export async function checkAgent(agent: AgentName, executor: Executor): Promise<AgentFinding> {
  const metadata = await readAgentMetadata(agent);
  const name = formatAgent(agent);
  const result = await executor.runOperation({
    resource: "conformance",
    agent,
    operation: "validate-all",
    interval: 0,
    timeoutMs: TIME_LIMIT_MS,
    params: PARAMETERS[name] ?? {},
  });
  const verdict = metadata.kind === "metadata" ? classifyResult(result, metadata.metadata) : "failed";
  return { agent: name, metadata, result, verdict };
}

export function classifyResult(
  { kind, rc }: Pick<OperationResult, "kind" | "rc">,
  { actions }: AgentMetadata,
): Verdict {
  if (kind !== "exited") return "failed";
  if (rc === OcfRc.ok) return "valid";
  const advertised = actions.some(({ name }) => name === "validate-all");
  return REJECTION_CODES.includes(rc) || (rc === OcfRc.unimplemented && !advertised) ? "rejected" : "failed";
}

/** Formats a result as `6 not configured: Please set OCF_RESKEY_device`. */
export function formatResult({ kind, rc, exitReason }: OperationResult): string {
  const code =
    kind === "exited" ? `${rc} ${describeExitCode(rc)}` : kind === "timed-out" ? "timed out" : "could not be run";
  return exitReason ? `${code}: ${exitReason}` : code;
}

export function formatMetadata(metadata: MetadataLookup): string {
  if (metadata.kind === "unreadable") return metadata.reason;
  return metadata.kind === "metadata" ? "parsed" : "not installed";
}
