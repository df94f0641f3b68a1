/**
 * The simulated etcd: one linearizable store that stands for all its members, and a link to it from each node.
 *
 * A request and its response are delayed independently, so requests can overtake each other. A request that has timed
 * out may still be applied.
 */
import type { EtcdFailure, EtcdRequest, EtcdResult } from "../../src/core/cluster/etcd/messages.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { EventQueue } from "../event-queue.js";
import type { Random } from "../random.js";
import { EtcdStore } from "./etcd-store.js";

/**
 * - `cut`: requests and responses are lost
 * - `lose-responses`: requests are applied, but time out
 * - `hold-requests`: requests time out, and are applied when the condition ends
 * - `stale-leader`: the node reaches a deposed leader, which acknowledges keepalives without effect and nothing else
 * - `authentication`, `certificate`, `permission`: requests fail with this cause
 */
export const ETCD_LINK_CONDITIONS = [
  "ok",
  "cut",
  "lose-responses",
  "hold-requests",
  "stale-leader",
  "authentication",
  "certificate",
  "permission",
] as const;
export type EtcdLinkCondition = (typeof ETCD_LINK_CONDITIONS)[number];

/** `stopped` refuses connections, `powered-off` does not respond, and `no-leader` has lost its quorum. */
export const ETCD_STATES = ["running", "stopped", "powered-off", "no-leader"] as const;
export type EtcdState = (typeof ETCD_STATES)[number];

/** In each direction. The actual delay is up to twice as long. */
const DELAY_MS: Millis = 2;

const REASONS = {
  timeout: "etcd did not answer in time",
  unreachable: "etcd refused the connection",
  "no-leader": "etcd has no leader",
  authentication: "etcd rejected the user name or the password",
  certificate: "the certificate has expired",
  permission: "etcd denied access to the key",
} as const;

interface EtcdLink {
  condition: EtcdLinkCondition;
  delayMs: Millis;
  readonly held: (() => void)[];
  /** The last acknowledgement of each lease, which a deposed leader repeats. */
  readonly renewals: Map<string, EtcdResult>;
}

export class Etcd {
  readonly store: EtcdStore;
  #state: EtcdState = "running";
  readonly #links = new Map<NodeName, EtcdLink>();

  constructor(
    private readonly queue: EventQueue,
    private readonly random: Random,
  ) {
    this.store = new EtcdStore(queue);
  }

  setState(state: EtcdState): void {
    if (state !== "running") this.store.loseLeader();
    else if (this.#state !== "running") this.store.electLeader();
    this.#state = state;
  }

  setCondition(node: NodeName, condition: EtcdLinkCondition): void {
    const link = this.#link(node);
    link.condition = condition;
    if (condition !== "hold-requests") for (const arrive of link.held.splice(0)) this.#transmit(link, arrive);
  }

  /** Sets the delay of each direction, or resets it. */
  setDelay(node: NodeName, delayMs = DELAY_MS): void {
    this.#link(node).delayMs = delayMs;
  }

  /** Ends all faults. */
  heal(): void {
    this.setState("running");
    this.store.full = false;
    for (const node of this.#links.keys()) {
      this.setDelay(node);
      this.setCondition(node, "ok");
    }
  }

  /** Calls `done` exactly once, after `timeoutMs` at the latest. */
  request(
    node: NodeName,
    prefix: string,
    request: EtcdRequest,
    timeoutMs: Millis,
    done: (result: EtcdResult) => void,
  ): void {
    const link = this.#link(node);
    let isPending = true;
    const finish = (result: EtcdResult) => {
      if (!isPending) return;
      isPending = false;
      done(result);
    };
    const arrive = () => {
      if (link.condition === "hold-requests") link.held.push(arrive);
      const result = this.#serve(link, prefix, request);
      if (!result) return;
      this.#transmit(link, () => {
        if (link.condition !== "cut" && link.condition !== "lose-responses") finish(result);
      });
    };
    this.queue.after(timeoutMs, () => finish(failure("timeout")));
    this.#transmit(link, arrive);
  }

  /** Returns undefined if there is no response. */
  #serve(link: EtcdLink, prefix: string, request: EtcdRequest): EtcdResult | undefined {
    const { condition, renewals } = link;
    if (condition === "cut" || condition === "hold-requests" || this.#state === "powered-off") return undefined;
    if (this.#state === "stopped") return failure("unreachable");
    if (condition === "stale-leader")
      return request.kind === "lease-keepalive" ? renewals.get(request.lease) : undefined;
    if (condition !== "ok" && condition !== "lose-responses") return failure(condition);
    if (this.#state === "no-leader") return failure("no-leader");
    const result = this.store.execute(prefix, request);
    if (result.kind === "ok" && result.lease) renewals.set(result.lease.id, result);
    return result;
  }

  #transmit({ delayMs }: EtcdLink, deliver: () => void): void {
    this.queue.after(this.random.between(delayMs, 2 * delayMs), deliver);
  }

  #link(node: NodeName): EtcdLink {
    const link = this.#links.get(node) ?? { condition: "ok", delayMs: DELAY_MS, held: [], renewals: new Map() };
    this.#links.set(node, link);
    return link;
  }
}

function failure(cause: keyof typeof REASONS): EtcdFailure {
  return { kind: "failed", cause, reason: REASONS[cause] };
}
