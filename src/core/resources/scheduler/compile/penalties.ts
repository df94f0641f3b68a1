/**
 * Quorate rule: the penalties that steer an instance away from a node. See docs/internals/service-health.md.
 *
 * Never: a penalty stops an instance. The solver ranks what runs above all scores.
 */

import { INFINITY, type Score } from "../../../model/score.js";
import type { Source, Term } from "./source.js";

/**
 * From the heaviest to the lightest, in units of INFINITY. Each outweighs every preference.
 * An `obstacle` suggests that a start would fail, and several often have one cause, so only the heaviest counts.
 * The others measure how well the node would serve, and add up.
 */
const PENALTIES = {
  /** The node's executor hangs, so a start there would not even begin. */
  "hung-executor": { weight: 4000, group: "service" },
  /** The node cannot have a provider deliver the address, so it would serve nobody even when its checks recover. */
  "no-provider": { weight: 2000, group: "service" },
  /** A check fails, or the proxy has no server. */
  "serves-nobody": { weight: 1000, group: "service" },
  /** The standby would serve none of the holder's ports. A start that may fail is the better attempt. */
  "lacks-all": { weight: 200, group: "service" },
  /** A readiness test fails. Outweighs the infinite preferences of all members of a group. */
  "not-ready": { weight: 100, group: "obstacle" },
  /** The node has asked a provider for the address in vain. The weight is multiplied for those that have asked later. */
  "no-progress": { weight: 60, group: "service" },
  /** In availability mode, the node has lost its gateway, or is the one of two holders that clients do not use. */
  "cut-off": { weight: 50, group: "obstacle" },
  /** No client reaches the holder. The weight doubles for a standby that has not passed in its place. */
  unreachable: { weight: 40, group: "service" },
  /** A provider delivers the address to another node, and may not switch. That node serves at least some clients. */
  undelivered: { weight: 30, group: "service" },
  /** The standby once served nobody, but passes its tests now. It replaces `lacks-all` while the holder serves nobody. */
  "last-resort": { weight: 25, group: "service" },
  /** The standby lacks something that the holder serves. That would last longer than a restart of the holder's proxy. */
  "lacks-some": { weight: 20, group: "service" },
  /** The proxy has failed, restarts, or is held down. */
  replica: { weight: 10, group: "obstacle" },
  /** The standby serves nobody, like the holder. */
  "no-better": { weight: 4, group: "service" },
  /** The standby may only seem better than the holder. */
  unconfirmed: { weight: 3, group: "service" },
  /** Some backends have no server, or only backups. It grows with their share, up to twice this weight. */
  "serves-some": { weight: 2, group: "service" },
  /** The leases of the holder keep lapsing, or its executor hangs. The weight doubles for another node that has lapsed or stalled. */
  slow: { weight: 1.5, group: "service" },
} as const;

export type PenaltyKind = keyof typeof PENALTIES;

export interface Penalty {
  readonly kind: PenaltyKind;
  /** An index in `settings.nodes`. */
  readonly node: number;
  readonly source: Source;
  /** Multiplies the weight. The default is 1. */
  readonly factor?: number;
}

interface Penalized {
  readonly penalties?: readonly Penalty[];
}

/** Returns the instance with further penalties. */
export function withPenalties<Instance extends Penalized>(instance: Instance, added: readonly Penalty[]): Instance {
  return added.length > 0 ? { ...instance, penalties: [...(instance.penalties ?? []), ...added] } : instance;
}

/** Returns the sum of the weights as a score, which is 0 or negative. */
export function scoreOf(...penalties: readonly Pick<Penalty, "kind" | "factor">[]): Score {
  return penalties.reduce(
    (sum, { kind, factor = 1 }) => sum - Math.round(PENALTIES[kind].weight * factor * INFINITY),
    0,
  );
}

/** Returns the combined penalty of a node with the source of its heaviest part, or undefined if it has none. */
export function penaltyOn({ penalties }: Penalized, node: number): Term | undefined {
  const sorted = penalties?.filter((each) => each.node === node).sort((a, b) => scoreOf(a) - scoreOf(b));
  if (!sorted?.[0]) return undefined;
  const obstacle = sorted.find(({ kind }) => PENALTIES[kind].group === "obstacle");
  const counted = sorted.filter((each) => each === obstacle || PENALTIES[each.kind].group === "service");
  return { source: sorted[0].source, score: scoreOf(...counted) };
}
