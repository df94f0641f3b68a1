/** The parts of an impact, and how they are shown. */

import { formatDuration, type Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { describeProtection, type Protection } from "../resources/scheduler/protection.js";

/** `stop`: no instance remains. `stop-instances`: some do. `demote`: no promoted instance remains. */
export type ServiceChange = "start" | "promote" | "reload" | "restart" | "stop" | "stop-instances" | "demote";

/** Where the first canary test of a reload runs. */
const CANARY_TEXTS = {
  standby: "a standby tests them first, and they are rolled back if they lose a listener, a backend or a check",
  holder: "they are rolled back if they lose a listener, a backend or a check",
  none: "they will stay even if they lose a listener, a backend or a check",
};

/** A limit that closes connections early: a directive in a proxy's configuration, or the `--drain` of a node's standby. */
interface StopLimit {
  /** The proxy or the node. */
  readonly owner: string;
  readonly directive: string;
  readonly limitMs: Millis;
}

/** The effect of a move on the open sessions. */
export interface SessionOutcome {
  readonly keepsSessions: boolean;
  /** Set if the sessions are closed before `drain_timeout`. */
  readonly stopLimit?: StopLimit;
}

/** `resource` is a primitive. For a promotable one, `move` and `restart` are about the promoted instance. */
export type Consequence =
  | {
      readonly kind: ServiceChange;
      readonly resource: ResourceId;
      readonly nodes: readonly NodeName[];
      readonly reason?: string | undefined;
      /** The set-up that takes over the address of a deleted one, as after a rename. */
      readonly successor?: string;
      /** The new primitive that takes the place of a deleted one outside a set-up. */
      readonly renamedTo?: ResourceId;
      /** The instances of a proxy restart one after another. An address that cannot avoid them has a consequence of its own. */
      readonly isRolling?: boolean;
      /** An unmanaged address stops because nothing renews its lease. */
      readonly endsLease?: boolean;
      /** The resource stops because the change deletes it, and it is not a helper such as a check. */
      readonly deletesService?: boolean;
      /** The resource is part of a service, and no command has asked for its stop or demotion. */
      readonly isUnasked?: boolean;
      /** The resource is a deleted proxy, whose systemd unit outlasts it on the nodes where the cluster adopted it. */
      readonly releasesUnit?: boolean;
    }
  | (SessionOutcome & {
      readonly kind: "move";
      readonly resource: ResourceId;
      readonly from: readonly NodeName[];
      readonly to: readonly NodeName[];
    })
  /** A service goes on without some of its addresses. */
  | {
      readonly kind: "drop-address";
      readonly addresses: readonly string[];
      readonly nodes: readonly NodeName[];
      readonly isInSetup: boolean;
    }
  /** Addresses that are being served pass from one resource to another. */
  | {
      readonly kind: "reassign-address";
      readonly addresses: readonly string[];
      readonly from: ResourceId;
      readonly to: ResourceId;
    }
  /** A running resource is redefined in maintenance, so the watch cannot judge the new definition. */
  | { readonly kind: "deferred-change"; readonly resource: ResourceId }
  /** The change is stored, but the resource will not start, stop or move yet. `reason` gives the cause and the remedy. */
  | { readonly kind: "deferred-request"; readonly resource: ResourceId; readonly reason: string }
  /** A resource is added in maintenance. `reason` includes the cure. */
  | { readonly kind: "deferred-start"; readonly resource: ResourceId; readonly reason: string }
  /** A resource is deleted in maintenance. */
  | {
      readonly kind: "deferred-stop";
      readonly resource: ResourceId;
      readonly nodes: readonly NodeName[];
      readonly deletesService: boolean;
    }
  /** The daemon on `node` cannot stop before the resource has. `reason` includes the cure. */
  | { readonly kind: "blocked-stop"; readonly resource: ResourceId; readonly node: NodeName; readonly reason: string }
  /** An unmanaged resource keeps running on a node that leaves. */
  | { readonly kind: "abandon"; readonly resource: ResourceId; readonly node: NodeName }
  | {
      readonly kind: "cannot-start" | "no-failover";
      readonly resource: ResourceId;
      readonly node: NodeName;
      readonly reason: string;
      /** There is no failover because of maintenance. */
      readonly unmanaged?: boolean;
    }
  /** `resource` is a health check. `reason` is that of the first node. */
  | {
      readonly kind: "check-will-fail";
      readonly resource: ResourceId;
      readonly nodes: readonly NodeName[];
      readonly reason: string;
    }
  /** The set-up would not work as it is declared. `reason` includes the cure. `isFatal`: even `--force` is refused. */
  | { readonly kind: "broken-setup"; readonly setup: string; readonly reason: string; readonly isFatal?: boolean }
  /** The service runs, but serves no client there. `resource` is the service. */
  | { readonly kind: "unsound"; readonly resource: ResourceId; readonly reason: string }
  /** The service `resource` moves to a node that would serve less than its holder. `losses` includes the cure. */
  | { readonly kind: "worse-node"; readonly resource: ResourceId; readonly node: NodeName; readonly losses: string }
  /**
   * The address `resource` moves to a node whose calls to the provider fail. `isHeldBack`: it migrates, so the stop on
   * `from` waits for the provider.
   */
  | {
      readonly kind: "no-access";
      readonly resource: ResourceId;
      readonly from: NodeName;
      readonly reason: string;
      readonly isHeldBack: boolean;
    }
  /** `protection` is what remains. */
  | { readonly kind: "unprotected"; readonly resource: ResourceId; readonly protection: Protection }
  | { readonly kind: "fence"; readonly node: NodeName }
  | { readonly kind: "lose-quorum"; readonly remaining: readonly NodeName[] }
  | {
      readonly kind: "empty-backend";
      readonly resource: ResourceId;
      readonly backend: string;
      readonly nodes: readonly NodeName[];
    }
  /** Another user can change a file that root would run. `reason` includes the cure. */
  | { readonly kind: "exposed-path"; readonly node: NodeName; readonly reason: string }
  /** The servers of the service `resource` load files that nothing has tried. `nodes` are in the order of the reloads. */
  | {
      readonly kind: "load-files";
      readonly resource: ResourceId;
      readonly nodes: readonly NodeName[];
      readonly canary: keyof typeof CANARY_TEXTS;
    }
  /**
   * The first node that can test the files of the service `resource` has clients. `causes` has a clause for each node
   * that would otherwise test them.
   */
  | {
      readonly kind: "no-standby";
      readonly resource: ResourceId;
      readonly node: NodeName;
      readonly causes: readonly string[];
    }
  /** A reload closes the connections to the address `resource` that `node` is draining, before the drain's deadline. */
  | {
      readonly kind: "shorten-drain";
      readonly resource: ResourceId;
      readonly node: NodeName;
      readonly stopLimit: StopLimit;
    }
  /** The `--drain` of a standby ends the running drain of the address `resource` after `limitMs`. */
  | { readonly kind: "limit-drain"; readonly resource: ResourceId; readonly node: NodeName; readonly limitMs: Millis }
  /** `expiredOn` is a date, such as 2026-01-31. */
  | { readonly kind: "expired-certificate"; readonly path: string; readonly expiredOn: string }
  /** `validFrom` is a time, such as 2026-01-31 09:30 UTC. */
  | { readonly kind: "future-certificate"; readonly path: string; readonly validFrom: string }
  /** `difference` completes "FILE on NODE ...". */
  | { readonly kind: "overwrite-file"; readonly path: string; readonly node: NodeName; readonly difference: string };

/**
 * - `harmless`: clients do not notice it.
 * - `expected`: clients may notice it, but it is part of the routine work that the command does, such as the move of a
 *   unit. It is always reported, and never the cause of a question.
 * - `requested`: an interruption that the command names.
 * - `harmful`: an interruption or a risk that the command does not name.
 * - `dangerous`: an outage, a loss of data or a way to root that hardly anyone wants, so it needs `--force`.
 */
export type Severity = "harmless" | "expected" | "requested" | "harmful" | "dangerous";

export type Impact = readonly (Consequence & { readonly severity: Severity })[];

/** Returns the resources that have a consequence of one of these kinds. */
export function subjectsOf(impact: readonly Consequence[], ...kinds: readonly Consequence["kind"][]): ResourceId[] {
  return impact.flatMap((each) => ("resource" in each && kinds.includes(each.kind) ? each.resource : []));
}

/** Returns one sentence for each consequence. Resources with the same fate share one. */
export function describeImpact(impact: readonly Consequence[]): string[] {
  const groups = Map.groupBy(impact, (each) => describe(each, ""));
  return [...groups.values()].map((group) => {
    const subjects = new Set(group.flatMap((each) => ("resource" in each ? each.resource : [])));
    return describe(group[0] as Consequence, [...subjects].join(", "));
  });
}

function describe(consequence: Consequence, subject: string): string {
  const nodes = "nodes" in consequence ? consequence.nodes.join(", ") : "";
  switch (consequence.kind) {
    case "start":
    case "reload":
      return `${subject} will ${consequence.kind} on ${nodes}`;
    case "promote":
      return `${subject} will be promoted on ${nodes}`;
    case "stop-instances":
      return `${subject} will stop on ${nodes}, and keep running on other nodes`;
    case "restart":
      return `${subject} will restart on ${nodes}${consequence.isRolling ? ", one node at a time" : "; sessions will end"}`;
    case "stop":
    case "demote": {
      if (consequence.releasesUnit)
        return `${subject} will be deleted: it keeps running where the cluster found its systemd unit running, and stops elsewhere`;
      if (consequence.successor)
        return `${subject} will stop on ${nodes}, and the set-up ${consequence.successor} will take over; sessions will end`;
      if (consequence.renamedTo)
        return `${subject} will stop on ${nodes}, and start again as ${consequence.renamedTo}; sessions will end`;
      const outcome = consequence.kind === "stop" ? "stop" : "be demoted";
      return `${subject} will ${outcome} on ${nodes}, and no node will take over${consequence.reason ? `: ${consequence.reason}` : ""}`;
    }
    case "move": {
      const { from, to, keepsSessions, stopLimit } = consequence;
      const sessions = stopLimit ? describeStopLimit(stopLimit) : `sessions will ${keepsSessions ? "survive" : "end"}`;
      return `${subject} will move from ${from.join(", ")} to ${to.join(", ")}; ${sessions}`;
    }
    case "drop-address":
      return `${consequence.addresses.join(", ")} will be removed from ${nodes}, and no longer be served`;
    case "reassign-address":
      return (
        `${consequence.from} and ${consequence.to} will compete for ${consequence.addresses.join(", ")}: ` +
        `remove the address from ${consequence.from} first, and add it to ${consequence.to} in a second change`
      );
    case "deferred-change":
      return `the change of ${subject} takes effect only when maintenance ends or it is managed again, and is not undone if it fails then`;
    case "deferred-request":
      return `this will have no effect on ${subject} for now: ${consequence.reason}`;
    case "deferred-start":
      return `${subject} will not start for now: ${consequence.reason}`;
    case "deferred-stop":
      return `${subject} will stop on ${nodes} when maintenance ends: deleted from the configuration`;
    case "blocked-stop":
      return `the stop of ${consequence.node} waits for ${subject}, which the cluster cannot stop: ${consequence.reason}`;
    case "abandon":
      return (
        `${subject} will keep running unmanaged on ${consequence.node}; start that node again, or stop the resource by ` +
        "hand, before it is managed again"
      );
    case "cannot-start":
      return `${subject} cannot start on ${consequence.node}: ${consequence.reason}`;
    case "check-will-fail":
      return `the check ${subject} will fail on ${nodes}: ${consequence.reason}`;
    case "no-failover":
      return `${subject} will no longer fail over if ${consequence.node} is lost: ${consequence.reason}`;
    case "broken-setup":
      return `${consequence.setup}: ${consequence.reason}`;
    case "unsound":
      return `${subject} will serve no client: ${consequence.reason}`;
    case "worse-node":
      return `${subject} will move to ${consequence.node}, and lose ${consequence.losses}`;
    case "no-access": {
      const { from, reason, isHeldBack } = consequence;
      const outcome = isHeldBack
        ? `${from} keeps serving it, but if ${from} shuts down, it is down`
        : `it stops on ${from}, and is down`;
      return `the provider will not switch ${subject} now, because ${reason}: ${outcome} until a call succeeds`;
    }
    case "unprotected":
      if (consequence.protection.kind === "not-needed")
        return `${subject} will no longer be protected against running twice`;
      return `${subject} will no longer be protected against running twice; the protection will be ${describeProtection(consequence.protection)}`;
    case "fence":
      return `${consequence.node} will be fenced`;
    case "lose-quorum":
      return `the cluster will lose quorum, because ${consequence.remaining.join(", ")} will not have enough votes`;
    case "empty-backend":
      return `backend ${consequence.backend} of ${subject} will have no usable server on ${nodes}`;
    case "exposed-path":
      return `on ${consequence.node}, ${consequence.reason}`;
    case "load-files":
      return `the servers of ${subject} will be reloaded on ${nodes}. A dry run cannot know whether the files are valid and serve clients: ${CANARY_TEXTS[consequence.canary]}`;
    case "no-standby": {
      const { node, causes } = consequence;
      const cause = causes.length > 0 ? `: ${causes.join(", ")}` : "";
      return `no standby can test the files first, so a mistake can reach the clients of ${subject} on ${node}${cause}`;
    }
    case "limit-drain": {
      const time = consequence.limitMs === 0 ? "at once" : `after ${formatDuration(consequence.limitMs)}`;
      return `the sessions that ${consequence.node} still serves for ${subject} will end ${time}`;
    }
    case "shorten-drain":
      return `the reload will end the drain of ${subject} on ${consequence.node} early: ${describeStopLimit(consequence.stopLimit)}`;
    case "expired-certificate":
      return `the valid certificate in ${consequence.path} will be replaced with one that expired on ${consequence.expiredOn}`;
    case "future-certificate":
      return `the valid certificate in ${consequence.path} will be replaced with one that is not valid before ${consequence.validFrom}`;
    case "overwrite-file":
      return `${consequence.path} on ${consequence.node} will be overwritten, but it ${consequence.difference}`;
  }
}

function describeStopLimit({ owner, directive, limitMs }: StopLimit): string {
  return `sessions will end after ${formatDuration(limitMs)} (${directive} of ${owner})`;
}
