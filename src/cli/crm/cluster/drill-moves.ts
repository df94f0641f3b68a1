/** Moves services for a drill, and tests each on the node where it arrives. See docs/internals/changes.md. */

import { setTimeout as delay } from "node:timers/promises";
import {
  DRILL_LIFETIME_MS,
  holderOf,
  type Placement,
  placedResources,
  planWaysBack,
  steer,
  withDrillConstraints,
} from "../../../core/change/drill-constraints.js";
import type { DrillResult } from "../../../core/change/drill-plan.js";
import { expectedDelays, isOnRecord } from "../../../core/change/moves.js";
import { type Judgement, judgeEachService, newFailures } from "../../../core/change/verdict.js";
import { includesAny, planResult } from "../../../core/change/watch.js";
import type { LocationConstraint } from "../../../core/cib/configuration.js";
import { isDrillConstraint, isWayBack, listDrillConstraints } from "../../../core/cib/constraints/drill-constraints.js";
import type { ProbedPort } from "../../../core/cib/health/probe-results.js";
import { compareVersions, type RevisionVersion } from "../../../core/cib/revisions/revision.js";
import { whyCommand } from "../../../core/cib/setups/resource-names.js";
import { RETRY_PAUSE_MS } from "../../../core/client/retry.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import type { ClusterView } from "../../../core/resources/scheduler/current.js";
import type { Service } from "../../../core/resources/scheduler/services.js";
import { buildStatusModel, type StatusModel } from "../../../status/model.js";
import { asCommandError, ignoring } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivityExceptDrains, type PolledState } from "../../operations/activity.js";
import { probeAll } from "../../operations/address-probe.js";
import { type Arrival, trackArrival } from "../../operations/changes/arrival.js";
import { SwitchTimer } from "../../operations/changes/switches.js";
import { readState, waitFor } from "../../operations/changes/wait.js";
import { refreshComparisons } from "../../operations/readiness.js";
import type { CommandContext } from "../../operations/session.js";

/** A service may be waiting for something that the scheduler does not show, such as the `rise` of a check. */
const GRACE_MS: Millis = 5000;
/** The ports that had answered take a round or two of the holder's own probe to show in the status. */
const RECORD_TIMEOUT_MS: Millis = 10_000;
/** For how long the clients of a failed standby wait, at most, while the DC notes its failure. */
const MAX_RETREAT_DELAY_MS: Millis = 1000;
/** Limits the retries after other revisions, and while the cluster elects a DC. */
const MAX_ATTEMPTS = 10;
/** A write names the revision that it follows, so it is safe to repeat one whose outcome is unknown. */
const RETRIED_CODES: readonly number[] = [ExitCode.outdated, ExitCode.temporary, ExitCode.outcomeUnknown];

type Outcome = Pick<DrillResult, "outcome" | "reason">;

const YIELDED: Outcome = {
  outcome: "untested",
  reason: "another command has moved it, or removed the drill's constraints",
};

/** The cluster at one poll. */
interface Snapshot {
  readonly state: PolledState;
  readonly model: StatusModel;
  readonly judgements: readonly Judgement[];
}

export interface DrillSetting extends CommandContext {
  /** Sends a request that the user has agreed to. */
  readonly send: (request: Request) => Promise<string>;
  /** The cluster before the drill. */
  readonly view: ClusterView;
  /** The services that it may move. */
  readonly services: readonly Service[];
  /** The ports of each service that answered before the drill. */
  readonly ports: ReadonlyMap<Service, readonly ProbedPort[]>;
  /** Whether the cluster will take the services back if the command is killed. */
  readonly storesWayBack: boolean;
}

export class DrillMoves {
  private readonly placement = new Map<Service, NodeName>();
  private constraints: readonly LocationConstraint[] = [];
  /** The revision that the last write has followed, and the ways back that it has stored. */
  private written: { readonly base: RevisionVersion; readonly waysBack: readonly LocationConstraint[] } | undefined;
  /** The services that the drill no longer moves, because somebody else has. */
  readonly yielded = new Set<Service>();
  private writtenAt: Millis = 0;

  constructor(private readonly setting: DrillSetting) {}

  /**
   * Moves the services together, and returns the result of each on its new node. One that fails there goes to its node
   * in `refuges` at once, while the others are still being tested. Throws like `waitFor`.
   */
  async test(moves: Placement, refuges: Placement = new Map()): Promise<DrillResult[]> {
    const { session } = this.setting;
    const before = await readState(session);
    const watch = planResult(before, before, { ids: [...moves.keys()].map(({ id }) => id) }, Date.now());
    const open = new Map([...moves].map(([service, node]) => [service, this.follow(service, node, before)]));
    const results: DrillResult[] = [];
    const conclude = (service: Service, outcome: Outcome) => {
      results.push({ service, node: moves.get(service), ...outcome });
      open.delete(service);
    };
    await this.place(moves);

    const describeWork = async (state: PolledState) => {
      this.yieldToOthers(state);
      const mayExpire = this.constraints.length > 0 && session.clock.now() - this.writtenAt > DRILL_LIFETIME_MS / 2;
      if (mayExpire) await this.write();
      for (const service of [...open.keys()].filter((each) => this.yielded.has(each))) conclude(service, YIELDED);
      const judgements = judgeEachService({ ...watch, awaitsOperations: true }, state, Date.now());
      const snapshot = { state, judgements, model: buildStatusModel(state, Date.now()) };
      const steps = await probeAll(session, [...open], async ([service, next]) => ({
        service,
        step: await next(snapshot),
      }));
      const retreats = new Map<Service, NodeName>();
      for (const { service, step } of steps) {
        if (typeof step === "string") continue;
        conclude(service, step);
        const refuge = refuges.get(service);
        if (step.outcome === "failed" && refuge) retreats.set(service, refuge);
      }
      if (retreats.size > 0) {
        await Promise.race([this.record(), delay(MAX_RETREAT_DELAY_MS, undefined, { ref: false })]);
        const future = await this.place(retreats);
        for (const service of [...open.keys()].filter((each) => holderOf(each, future) !== moves.get(each)))
          conclude(service, { outcome: "untested", reason: "it had to leave with a service that failed there" });
      }
      return steps.flatMap(({ service, step }) => (open.has(service) && typeof step === "string" ? step : []))[0];
    };
    await waitFor(session, describeWork, { announces: true });
    if (results.some(({ outcome }) => outcome === "passed")) await this.record();
    return results;
  }

  /** Lets the DC note which holders have served. It does so only in a comparison, which a short visit could miss. */
  private async record(): Promise<void> {
    await refreshComparisons(this.setting.session).catch(ignoring());
  }

  /** Asks the cluster to move the services, and returns the forecast. Those that were placed earlier stay. */
  private async place(moves: Placement): Promise<ClusterView> {
    const { session, view, storesWayBack } = this.setting;
    const state = await readState(session);
    this.yieldToOthers(state);
    for (const [service, node] of moves) {
      // Where two services share a resource, the constraint of the later one counts.
      this.placement.delete(service);
      if (!this.yielded.has(service)) this.placement.set(service, node);
    }
    const { constraints, future } = steer(state, view, this.placement, Date.now());
    const added = storesWayBack ? planWaysBack(view, future.observed, future.view) : [];
    const waysBack = new Map([...(this.written?.waysBack ?? []), ...added].map((each) => [each.id, each]));
    this.constraints = [...constraints, ...waysBack.values()];
    await this.write();
    return future.view;
  }

  /** Gives up the services whose way back is gone. The DC removes it when an administrator moves the service. */
  private yieldToOthers({ revision }: ClusterState): void {
    const { written } = this;
    if (!written || compareVersions(revision.version, written.base) <= 0) return;
    const ids = new Set(revision.configuration.constraints.map(({ id }) => id));
    const lost = new Set(written.waysBack.flatMap(({ id, resource }) => (ids.has(id) ? [] : resource)));
    if (lost.size === 0) return;
    for (const service of this.setting.services) {
      const resources = placedResources(this.setting.view, service);
      if (!resources.some((id) => lost.has(id))) continue;
      this.yielded.add(service);
      this.placement.delete(service);
      for (const id of resources) lost.add(id);
    }
    this.constraints = this.constraints.filter(({ resource }) => !lost.has(resource));
    this.written = { ...written, waysBack: written.waysBack.filter(({ resource }) => !lost.has(resource)) };
  }

  /** Returns the services that the drill has sent to another node than their home. */
  placedAwayFrom(homes: Placement): Service[] {
    return [...this.placement].flatMap(([service, node]) => (node === homes.get(service) ? [] : service));
  }

  /** Removes the constraints of the drill. */
  async release(): Promise<void> {
    this.placement.clear();
    this.constraints = [];
    await this.write();
  }

  private async write(): Promise<void> {
    const { session, send, line: comment } = this.setting;
    this.writtenAt = session.clock.now();
    for (let attempt = 1; ; attempt++) {
      const state = await readState(session);
      this.yieldToOthers(state);
      const { configuration: latest, version: base } = state.revision;
      if (this.constraints.length === 0 && !latest.constraints.some(isDrillConstraint)) return;
      const configuration = withDrillConstraints(latest, this.constraints, Date.now());
      try {
        await send({ kind: "replace-configuration", configuration, base, comment });
        this.written = { base, waysBack: listDrillConstraints(configuration.constraints).filter(isWayBack) };
        return;
      } catch (error) {
        if (!RETRIED_CODES.includes(asCommandError(error).exitCode) || attempt === MAX_ATTEMPTS) throw error;
      }
      await session.clock.sleep(RETRY_PAUSE_MS);
    }
  }

  /** Returns a function that takes each poll, and returns the outcome of the move, or else what is still missing. */
  private follow(service: Service, node: NodeName, before: ClusterState) {
    const { session, view, ports } = this.setting;
    const { now } = session.clock;
    const required = ports.get(service) ?? [];
    const probe = trackArrival(session, () => required, expectedDelays(view, service, node));
    const switches = new SwitchTimer(session);
    const failed = (reason: string) => ({ outcome: "failed", reason }) as const;
    let arrival: Arrival | undefined;
    let troubledSince: Millis | undefined;
    let passedAt: Millis | undefined;

    return async ({ state, model, judgements }: Snapshot): Promise<Outcome | string> => {
      const judgement = judgements.find((each) => each.service.id === service.id);
      if (!judgement) return { outcome: "untested", reason: "it was stopped or deleted during the drill" };
      const { verdict, service: assessed } = judgement;
      const failure = newFailures(before, state).find(
        (each) => each.node === node && includesAny(service, [each.resource]),
      );
      if (failure) return failed(failure.description);
      const [awaited] = switches.judgeService(state, service);
      if (awaited) return awaited.kind === "failed" ? failed(awaited.reason) : awaited.reason;
      const [holder] = assessed.nodes;
      if (holder !== node && arrival?.kind === "pending" && arrival.isFailing) return failed(arrival.reason);
      if (holder === node && verdict.kind !== "pending") arrival = await probe(model, assessed);
      if (arrival?.kind === "failed") return failed(arrival.reason);

      const work =
        verdict.kind === "pending"
          ? verdict.reason
          : holder === node
            ? arrival?.kind === "pending" && arrival.reason
            : describeActivityExceptDrains(state);
      if (work) {
        troubledSince = undefined;
        return work;
      }
      if (verdict.kind !== "up" || holder !== node || !arrival) {
        const why = whyCommand(state.revision.configuration, service.id, node);
        const trouble = verdict.kind === "up" ? `${service.id} is on ${holder}; see \`${why}\`` : verdict.reason;
        troubledSince ??= now();
        return now() - troubledSince < GRACE_MS ? trouble : failed(trouble);
      }
      if (arrival.kind !== "passed") return { outcome: "untested", reason: `it runs there, but ${arrival.reason}` };
      passedAt ??= now();
      if (!isOnRecord(model.view, service.id, node, required) && now() - passedAt < RECORD_TIMEOUT_MS)
        return `${node} has not reported the probe of ${service.id} yet`;
      return { outcome: "passed", reason: arrival.reason };
    };
  }
}
