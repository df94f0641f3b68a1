/**
 * Reserves membership epochs on disk ahead of their use.
 *
 * A restarted node must reject every epoch that it may have promised before. Storing a higher epoch than necessary is
 * safe, and only skips some numbers.
 *
 * Reserving ahead keeps disk writes, which can take seconds, out of the view change during a failover. A restarted node
 * begins above its reserved epoch, which may be beyond its peers' reservations, so they extend theirs as soon as they
 * receive its heartbeat.
 *
 * Never: an epoch is used before it is reserved on disk.
 */
import type { WritePurpose } from "../context/state.js";
import type { StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** The number of epochs that one write reserves. A restart skips at most this many. */
const RESERVED_EPOCHS = 16;

type EpochWrite = Extract<WritePurpose, { kind: "epoch" }>;

/** Ensures that `epoch` is reserved. Membership is notified when it is on disk: in this step, if it already is. */
export function ensureEpochReserved(context: StepContext, epoch: number): void {
  const [correlationId, write] = epochWritesInFlight(context).find(([, { epoch: upTo }]) => upTo >= epoch) ?? [];
  if (epoch <= context.state.peers.reservedEpoch) context.persistedEpochs.push(epoch);
  else if (write) context.setWritePurpose(Number(correlationId), { ...write, awaited: [...write.awaited, epoch] });
  else reserve(context, epoch, [epoch]);
  extendReservation(context, epoch);
}

/** Extends the reservation when `epoch`, used by this node or a peer, comes close to its end. */
export function extendReservation(context: StepContext, epoch: number): void {
  if (
    context.state.peers.reservedEpoch - epoch >= RESERVED_EPOCHS / 2 ||
    context.now.mono < context.state.peers.reserveRetryAt
  )
    return;
  if (epochWritesInFlight(context).length === 0) reserve(context, epoch, []);
}

function epochWritesInFlight(context: StepContext): readonly (readonly [string, EpochWrite])[] {
  return Object.entries(context.state.writes).flatMap(([correlationId, write]) =>
    write.kind === "epoch" ? [[correlationId, write] as const] : [],
  );
}

function reserve(context: StepContext, epoch: number, awaited: readonly number[]): void {
  const upTo = epoch + RESERVED_EPOCHS;
  context.persist({ kind: "epoch", epoch: upTo }, { kind: "epoch", epoch: upTo, awaited });
}

/** Handles a completed reservation write. Returns the epochs that membership was waiting for. */
export function onEpochsPersisted(
  context: StepContext,
  { epoch, awaited }: EpochWrite,
  error: string | undefined,
): readonly number[] {
  if (error === undefined)
    setPeersState(context, { reservedEpoch: Math.max(context.state.peers.reservedEpoch, epoch) });
  else setPeersState(context, { reserveRetryAt: context.now.mono + context.state.settings.tokenMs });
  return awaited;
}
