/** Waits for a provider to deliver an address to its new node. See docs/internals/changes.md. */

import { findPendingSwitch, ownerOf, type PendingSwitch } from "../../../core/change/provider-moves.js";
import { type Judgement, judgeEachService } from "../../../core/change/verdict.js";
import type { Watch } from "../../../core/change/watch.js";
import { providerAddresses } from "../../../core/cib/addresses/provider-addresses.js";
import { whyCommand } from "../../../core/cib/setups/resource-names.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import type { ClusterState, RequestOf } from "../../../core/protocol/client-api.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import type { Service } from "../../../core/resources/scheduler/services.js";
import { commandFailed, RequestError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { SessionServices } from "../session-services.js";
import { type DescribeWork, waitUntilQuiet } from "./wait.js";

type TimedSwitch = PendingSwitch & { readonly kind: "pending" | "failed" };

/** Times the switches that one wait sees. The cluster itself never gives up on them. */
export class SwitchTimer {
  private readonly startedAt = new Map<string, Millis>();

  constructor(private readonly session: SessionServices) {}

  /** Returns the switches that these primitives wait for. Each is `failed` once it has taken too long. */
  judge(state: ClusterState, ids: readonly ResourceId[]): TimedSwitch[] {
    const addresses = providerAddresses(state.revision.configuration).filter(({ id }) => ids.includes(id));
    if (addresses.length === 0) return [];
    const view = currentView(inputWithSecrets(state, Date.now()));
    const now = this.session.clock.now();
    return addresses
      .flatMap(({ id }) => findPendingSwitch(view, id) ?? [])
      .map((pending) => {
        const key = `${pending.resource} ${pending.node}`;
        const startedAt = this.startedAt.getOrInsert(key, now);
        return { ...pending, kind: now - startedAt < pending.timeoutMs ? "pending" : "failed" };
      });
  }

  /** Returns the switches that the service waits for. */
  judgeService(state: ClusterState, { parts }: Service): TimedSwitch[] {
    const ids = parts.map(({ id }) => id);
    return this.judge(state, ids);
  }

  /**
   * Judges the watched services. A pending switch replaces any verdict but `failed`. Ignores an address that an outside
   * server has had since the watch began, because the cluster leaves it there.
   */
  judgeWatch(watch: Watch, state: ClusterState): Judgement[] {
    const staysOutside = ({ resource }: TimedSwitch) =>
      [state, watch.before].every((each) => outsideOwner(each, resource) !== undefined);
    return judgeEachService(watch, state, Date.now()).map(({ service, verdict }) => {
      if (verdict.kind === "failed") return { service, verdict };
      return { service, verdict: this.judgeService(state, service).find((each) => !staysOutside(each)) ?? verdict };
    });
  }
}

interface SwitchOptions {
  /** The primitives to wait for. Those that no provider moves are ignored. */
  readonly ids: readonly ResourceId[];
  /** Begins the error. */
  readonly prefix: string;
  /** The user has agreed to take the addresses from a server outside the cluster. */
  readonly takesFromOutside?: boolean;
}

/**
 * Returns the state once the work is done, and the provider delivers each address to its holder. Throws CommandError
 * (exit code 1) if the provider has not switched in time, and otherwise like `waitFor`.
 */
export function waitUntilDelivered(
  session: SessionServices,
  describeWork: DescribeWork,
  { ids, prefix, takesFromOutside }: SwitchOptions,
): Promise<ClusterState> {
  const timer = new SwitchTimer(session);
  const permitted = new Map<ResourceId, NodeName>();
  return waitUntilQuiet(session, async (state) => {
    const switches = timer.judge(state, ids);
    for (const { kind, resource, node, reason } of switches) {
      if (kind === "failed") {
        const why = whyCommand(state.revision.configuration, resource);
        throw commandFailed(`${prefix} ${reason}; the cluster keeps waiting for that: see \`${why}\``);
      }
      if (!takesFromOutside || permitted.get(resource) === node || outsideOwner(state, resource) === undefined)
        continue;
      if (await permitTaking(session, resource, node)) permitted.set(resource, node);
    }
    return switches[0]?.reason ?? describeWork(state);
  });
}

/** Returns false if the node does not have the address, which may be on its way. Throws any other CommandError. */
async function permitTaking(session: SessionServices, resource: ResourceId, node: NodeName): Promise<boolean> {
  try {
    await session.requestLive(takeRequest(resource, node));
    return true;
  } catch (error) {
    if (error instanceof RequestError && error.exitCode === ExitCode.error) return false;
    throw error;
  }
}

/** Returns the id of the server outside the cluster to which the provider delivers the address, if there is one. */
export function outsideOwner(state: ClusterState, resource: ResourceId): string | undefined {
  const owner = ownerOf(currentView(inputWithSecrets(state, Date.now())), resource);
  return owner?.kind === "outside" ? owner.server : undefined;
}

export function takeRequest(resource: ResourceId, node: NodeName): RequestOf<"change-host"> {
  return { kind: "change-host", node, task: "take-address", subject: resource };
}
