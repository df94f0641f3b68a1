/** Passes each input, peer message, completed write and acknowledged broadcast to the handlers of its kind. */

import { maskExitReason } from "../access/secret-masking.js";
import { actingView } from "../cluster/membership/membership.js";
import type { Member } from "../cluster/membership/view.js";
import type { NodeName } from "../model/names.js";
import type { NodeInput } from "../protocol/host-io.js";
import type { PeerMessage } from "../protocol/peer-messages.js";
import { markWriteInDoubt } from "./config/commit.js";
import { newestRevision } from "./context/queries.js";
import type { Handlers } from "./context/subsystem.js";
import { screenResult } from "./executor/waiting-runs.js";
import { isPermittedSender } from "./peers/senders.js";
import { overdueWrites, recordAcknowledgement } from "./replication/broadcast.js";
import { SHARED_HANDLERS } from "./shared-handlers.js";
import { type Listed, type NodeState, type StepContext, subsystems } from "./subsystems.js";

/** The events that lead to other events. */
const ROUTING = {
  inputs: {
    time(context) {
      if (context.state.dc) expireWrites(context);
    },
    batch(context, { inputs }): void {
      for (const input of inputs) handleInput(context, input);
    },
    message: (context, { from, incarnation, message }) => handleMessage(context, { node: from, incarnation }, message),
    persisted(context, { correlationId, error, isInDoubt = false }) {
      const purpose = context.finishWrite(correlationId);
      if (purpose) routeWrite(context, purpose, error, isInDoubt);
    },
  },
  messagesToDc: {
    acknowledge(context, { number, error, isInDoubt }, from) {
      if (isInDoubt) markWriteInDoubt(context, from.node);
      handleAcknowledgement(context, from.node, number, error);
    },
  },
} as const satisfies Handlers<NodeState>;

type Table = keyof Handlers<NodeState>;
type KindsIn<Each, Name> = Each extends unknown ? keyof Each[Name & keyof Each] : never;
/** The kinds that have a handler in one of the tables `Name`. Routing any other kind does not compile. */
type Handled<Name extends Table> = {
  readonly kind: {
    [One in Name]: KindsIn<Extract<Listed | typeof SHARED_HANDLERS | typeof ROUTING, Record<One, unknown>>, One>;
  }[Name];
};
type MessageTable = "messages" | "messagesFromDc" | "messagesToDc";

const routeInput = router<Handled<"inputs">>("inputs");
const routeMessage = router<Handled<MessageTable>>("messages");
const routeMessageFromDc = router<Handled<MessageTable>>("messagesFromDc");
const routeMessageToDc = router<Handled<MessageTable>>("messagesToDc");
const routeWrite = router<Handled<"writes">>("writes");
const routeContinuation = router<Handled<"continuations">>("continuations");

/** Returns a function that calls every handler that the table `name` has for an event's kind. */
function router<Event extends { readonly kind: string }>(name: Table) {
  type Handler = (context: StepContext, event: Event, ...details: unknown[]) => void;
  const handlers = new Map<string, Handler[]>();
  const owners: readonly Handlers<NodeState>[] = [SHARED_HANDLERS, ROUTING, ...subsystems];
  for (const [kind, handler] of owners.flatMap((owner) => Object.entries(owner[name] ?? {})))
    handlers.set(kind, [...(handlers.get(kind) ?? []), handler as Handler]);
  return (context: StepContext, event: Event, ...details: unknown[]): void => {
    for (const handler of handlers.get(event.kind) ?? []) handler(context, event, ...details);
  };
}

export function handleInput(context: StepContext, input: NodeInput): void {
  const masked = maskSecrets(context.state, input);
  if (masked.kind !== "operation-finished") routeInput(context, masked);
  else for (const each of screenResult(context, masked)) routeInput(context, each);
}

/**
 * Returns the input with secrets masked. Agents and validation commands may print a secret, so their messages are
 * masked before any subsystem sees them.
 */
function maskSecrets(state: NodeState, input: NodeInput): NodeInput {
  switch (input.kind) {
    case "operation-finished":
    case "fence-agent-finished":
    case "readiness-checked":
      return { ...input, result: maskExitReason(input.result, newestRevision(state)) } as typeof input;
    case "alert-finished":
    case "file-task-finished": {
      if (input.result.error === undefined) return input;
      const { exitReason: error } = maskExitReason({ exitReason: input.result.error }, newestRevision(state));
      return { ...input, result: { ...input.result, error } } as typeof input;
    }
    default:
      return input;
  }
}

export function handleMessage(context: StepContext, from: Member, message: PeerMessage): void {
  if (!isPermittedSender(context.state, from, message)) return;
  routeMessage(context, message, from);
  if (from.node === actingView(context.state.membership)?.id.node) routeMessageFromDc(context, message, from);
  if (context.state.dc) routeMessageToDc(context, message, from);
}

function expireWrites(context: StepContext): void {
  const isUndelivered = (node: NodeName) => (context.state.peers.progress.connections[node]?.stuckMs ?? 0) > 0;
  for (const { from, number, error } of overdueWrites(context, isUndelivered)) {
    markWriteInDoubt(context, from);
    handleAcknowledgement(context, from, number, error);
  }
}

function handleAcknowledgement(context: StepContext, from: NodeName, sequence: number, error: string): void {
  const completed = recordAcknowledgement(context, from, sequence, error);
  if (completed && completed.then.kind !== "nothing") routeContinuation(context, completed.then, completed.error);
}
