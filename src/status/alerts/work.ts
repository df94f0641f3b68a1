/** The planned work that is going on. A warning that it explains raises no alarm. */

import type { JournalEntry } from "../../core/journal/entry.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import { onSteadyClock, steadyPresent } from "../incidents/timeline.js";
import { awaitedNodes, type StatusModel } from "../model.js";
import { activeCliConstraints } from "../resources/constraints.js";

/** After a boot, a node needs this long at most to find its peers, and to start the services that its checks test. */
const BOOT_MS: Millis = 60_000;

export interface Work {
  /** The nodes that are in standby or maintenance, have been shut down, or are returning from a shutdown. */
  readonly nodes: ReadonlySet<NodeName>;
  /** Some work keeps a service from moving to some node. */
  readonly restrictsFailover: boolean;
  /** Returns whether the node joined shortly before `time`, which is by the steady clock. */
  hadJustJoined(node: NodeName, time: number): boolean;
}

export function findWork(model: StatusModel, journal: readonly JournalEntry[]): Work {
  const { view, state } = model;
  const entries = onSteadyClock(journal);
  const now = steadyPresent(entries, model.now);
  const views = entries.flatMap(({ event, time }) => (event.kind === "view" ? { ...event, time } : []));
  const hadJustJoined = (node: NodeName, at: number) =>
    views.some(({ joined, time }) => joined.includes(node) && time <= at && at - time < BOOT_MS);
  const isReturning = (node: NodeName) => {
    const departure = views.findLast(({ left, lost }) => left.includes(node) || lost.includes(node));
    return departure?.left.includes(node) === true && hadJustJoined(node, now);
  };
  const idle = view.nodes.filter(
    ({ name, standby, standbyOnFail, maintenance, shutdown, online }) =>
      (standby && !standbyOnFail) ||
      maintenance ||
      shutdown ||
      (online ? isReturning(name) : state.status.nodes[name]?.state === "left"),
  );
  const nodes = new Set([...idle.map(({ name }) => name), ...awaitedNodes(state)]);
  const isSuspended = view.settings.primitives.some(({ managed }) => !managed);
  const restrictsFailover = nodes.size > 0 || isSuspended || activeCliConstraints(model).length > 0;
  return { nodes, restrictsFailover, hadJustJoined };
}

/**
 * Returns whether this daemon has started a moment ago, and has had no quorum since. That is how every boot begins.
 */
export function isStartingAlone({ state, now }: StatusModel, journal: readonly JournalEntry[]): boolean {
  const { self, quorate } = state;
  const index = journal.findLastIndex(
    ({ node, event }) => node === self && event.kind === "view" && event.joined.includes(self),
  );
  const start = journal[index];
  if (quorate || !start || Math.abs(now - start.time) >= BOOT_MS) return false;
  return !journal
    .slice(index)
    .some(({ node, event }) => (event.kind === "quorum" && event.quorate) || (event.kind === "view" && node !== self));
}
