/**
 * Tries the drivers in quorate.yaml on this node, with `ready` and `owner`, before the node agrees to load the file.
 *
 * A refusal keeps the file from being loaded, as it ends `crm setup`. The trial is repeated, because the cure may lie
 * outside the file. Any other failure may be an outage of the API, so it only delays the file (S9).
 *
 * Never: a trial calls `assign`. Scenarios: test/scenario/first-configuration
 */

import { type DriverCall, driverOf } from "../../addresses/providers/driver.js";
import { providerAddresses } from "../../cib/addresses/provider-addresses.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import type { Millis } from "../../model/duration.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { isListening, isOutsideCluster } from "../peers/discovery.js";
import { awaitsDriverTrial, setDriverVerdict } from "../peers/node-file.js";
import type { FirstDriverTrial, NodeState, StepContext } from "./state.js";
import { setRequestsState } from "./writer.js";

const RETRY_MS: Millis = 5000;
/** A provider may lock an account that keeps sending a wrong token. */
const REFUSED_RETRY_MS: Millis = 30_000;
const MAX_DELAY_MS: Millis = 30_000;

/** Makes the next call of the trial, if one is due. */
export function tryFirstDrivers(context: StepContext): void {
  const { state, now } = context;
  const digest = state.peers.file.content?.digest;
  if (digest === undefined || !isTrialNeeded(state)) return;
  const known = state.requests.driverTrial;
  const trial: FirstDriverTrial =
    known?.digest === digest ? known : { digest, startedAt: now.mono, passed: 0, dueAt: now.mono };
  const call = trial.dueAt <= now.mono ? listCalls(state)[trial.passed] : undefined;
  if (!call) return;
  const running = context.allocateCorrelationId();
  setRequestsState(context, { driverTrial: { ...trial, running, dueAt: Infinity } });
  context.emit({ kind: "run-driver", correlationId: running, call });
}

export function handleFirstDriverResult(
  context: StepContext,
  { correlationId, result }: Extract<NodeInput, { kind: "driver-finished" }>,
): void {
  const { state, now } = context;
  const trial = state.requests.driverTrial;
  if (trial?.running !== correlationId || trial.digest !== state.peers.file.content?.digest) return;
  const calls = listCalls(state);
  const resource = calls[trial.passed]?.resource ?? "";
  const { digest, startedAt, passed } = trial;
  if (result.kind === "refused") {
    const text = `cannot load quorate.yaml: the driver of ${resource} has refused its trial: ${result.reason}`;
    context.trace("error", "config.driver-refused", { resource }, text);
    setDriverVerdict(context, digest, "refused");
    setRequestsState(context, { driverTrial: { digest, startedAt, passed, dueAt: now.mono + REFUSED_RETRY_MS } });
    return;
  }
  if (result.kind === "unknown") {
    // An outage does not disprove a refusal.
    const isRefused = state.peers.driverVerdict?.digest === digest && state.peers.driverVerdict.kind === "refused";
    const mayWait = isRefused || now.mono < startedAt + MAX_DELAY_MS;
    const next = mayWait ? "it is tried again" : "quorate.yaml is loaded without it";
    const text = `the trial of the driver of ${resource} has no result, so ${next}: ${result.reason}`;
    context.trace("warn", "config.driver-untested", { resource }, text);
    if (mayWait) {
      const dueAt = now.mono + (isRefused ? REFUSED_RETRY_MS : RETRY_MS);
      setRequestsState(context, { driverTrial: { digest, startedAt, passed, dueAt } });
      return;
    }
  }
  setRequestsState(context, { driverTrial: { digest, startedAt, passed: passed + 1, dueAt: now.mono } });
  if (passed + 1 === calls.length) setDriverVerdict(context, digest, "accepted");
}

/** Returns the monotonic time of the next call, or Infinity. */
export function firstDriverDeadline(state: NodeState): number {
  return isTrialNeeded(state) ? (state.requests.driverTrial?.dueAt ?? Infinity) : Infinity;
}

/** The file of a node that joins an existing cluster may be outdated, so the node first listens for that. */
function isTrialNeeded(state: NodeState): boolean {
  return awaitsDriverTrial(state) && !isListening(state) && !isOutsideCluster(state);
}

function listCalls({ peers: { file } }: NodeState): readonly DriverCall[] {
  if (!file.content) return [];
  return providerAddresses(withSecretValues(file.content)).flatMap(({ id: resource, params }) => {
    const driver = driverOf(effectiveValues(params));
    return (["ready", "owner"] as const).map((operation) => ({ ...driver, resource, operation }));
  });
}
