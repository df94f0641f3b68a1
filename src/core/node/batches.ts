/**
 * Chooses the waiting inputs that one step may handle together. One event yields a result for each service, and the
 * subsystems should react once to all of them. See docs/internals/daemon.md.
 *
 * Never: a batch has an input that changes the view, quorum, the leases of absent nodes, fencing or the configuration;
 * an input overtakes a message; a batch waits for an input that has not arrived.
 */
import type { StatusChange } from "../cib/status-changes.js";
import type { NodeInput } from "../protocol/host-io.js";
import type { PeerMessage } from "../protocol/peer-messages.js";

/** Bounds the duration of a step, which heartbeats cannot interrupt. */
export const MAX_BATCH_INPUTS = 128;

const RESULTS: readonly NodeInput["kind"][] = [
  "operation-finished",
  "check-changed",
  "readiness-checked",
  "network-probed",
  "handover-data",
];
const MESSAGES: readonly PeerMessage["kind"][] = ["execute", "executed", "conditions", "handover-data"];
const CHANGES: readonly StatusChange["kind"][] = ["operation", "attributes", "conditions"];

/** Returns whether a host should first collect the other inputs that have arrived with this one. */
export function isBatchable(input: NodeInput): boolean {
  return groupOf(input) !== undefined;
}

/** Returns the input for the next step, which may be a batch, and removes it from `queue`. Undefined if that is empty. */
export function takeInput(queue: NodeInput[]): NodeInput | undefined {
  const [first] = queue;
  const group = first && groupOf(first);
  if (!group) return queue.shift();
  const end = queue.findIndex((input, index) => index === MAX_BATCH_INPUTS || groupOf(input) !== group);
  const waiting = queue.splice(0, end < 0 ? queue.length : end);
  // A step reports its checks last, but the DC must have the first result of a check before the result of its start.
  const checks = waiting.filter(({ kind }) => kind === "check-changed");
  if (checks.length > 0) queue.unshift(...waiting.filter(({ kind }) => kind !== "check-changed"));
  const inputs = checks.length > 0 ? checks : waiting;
  return inputs.length > 1 ? { kind: "batch", inputs } : inputs[0];
}

/** Returns the group of inputs with which this one can share a batch, or undefined if it cannot be batched. */
function groupOf(input: NodeInput): "results" | "removals" | "messages" | undefined {
  if (input.kind === "message") return isAboutResources(input.message) ? "messages" : undefined;
  if (input.kind === "address-removed") return "removals";
  return RESULTS.includes(input.kind) ? "results" : undefined;
}

function isAboutResources(message: PeerMessage): boolean {
  if (message.kind === "change-status") return message.changes.every(({ kind }) => CHANGES.includes(kind));
  return MESSAGES.includes(message.kind);
}
