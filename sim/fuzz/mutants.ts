/**
 * Deliberately broken cores, which show that the invariants catch the bugs they are meant for.
 *
 * Each mutant wraps the production core, which has no switches for this. A mutant that no seed exposes means that an
 * invariant is not really checked.
 */

import { primitivesOf } from "../../src/core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { isEmptyVersion } from "../../src/core/cib/revisions/history.js";
import { isDown } from "../../src/core/cib/status.js";
import { actingView } from "../../src/core/cluster/membership/membership.js";
import type { ReportedProblem } from "../../src/core/journal/verdict-message.js";
import type { Millis } from "../../src/core/model/duration.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import { publicText } from "../../src/core/model/public-text.js";
import { mapValues } from "../../src/core/model/records.js";
import type { Now } from "../../src/core/model/step.js";
import { type NodeState, newestRevision } from "../../src/core/node/node.js";
import type { Response } from "../../src/core/protocol/client-api.js";
import type { DiskState, NodeEffect, NodeInput, NodeSettings } from "../../src/core/protocol/host-io.js";
import { withStatus } from "../../src/core/resources/scheduler/input.js";
import type { Tenure } from "../../src/core/resources/tickets/state.js";
import { productionCoreFor } from "../checks/skipped-hooks.js";
import { type NodeCore, productionCore } from "../node-core.js";
import { serverOf } from "../world/provider.js";
import {
  allOf,
  anyOf,
  drainsHomeAfterRefresh,
  endsLeaseOnIsolatedDc,
  hasAgent,
  hasDevice,
  hasFault,
  hasLease,
  hasMajority,
  hasProperty,
  hasStep,
  isolatesHomeBeyondWatchdog,
  isPairWithEtcd,
  killsResourceSilently,
  losesHomeWithBrokenGate,
  needsFencingByDefault,
  type Selector,
  stopsHomeInMaintenance,
  textMatches,
} from "./selectors.js";

export interface Mutant {
  readonly name: string;
  /** The invariant that the mutant must violate. */
  readonly invariant: "S1" | "S2" | "S3" | "S4" | "S5" | "S9" | "S10" | "S11" | "S12" | "S13";
  /** A description of the injected bug. */
  readonly defect: string;
  readonly core: NodeCore<NodeState>;
  /** Selects the scenarios that have what the bug needs in order to show. It only saves time. */
  readonly select?: Selector;
}

type Step = ReturnType<typeof productionCore.step>;

const FENCED_NODE = allOf(hasMajority, hasDevice, hasFault("power-cut", "partition"));
const LOST_LEASE = allOf(hasMajority, hasFault("power-cut"), hasLease);
/** A gated claim has ended by the time that the loss is noticed. Only the longer claim without a gate has not. */
const LOST_WITHOUT_GATE = allOf(hasMajority, losesHomeWithBrokenGate, hasLease);
const INTERRUPTED_WRITE = allOf(hasMajority, hasStep("write"), hasFault("power-cut", "daemon-killed", "partition"));
const PROVIDER_TRIAL = allOf(hasStep("provider driver assign owner ready"), textMatches(/check provider\n/));

export const MUTANTS: readonly Mutant[] = [
  mutant("recover-before-fencing", "S1", "treats a lost node as fenced", {
    select: FENCED_NODE,
    after: lostCountsAsFenced,
  }),
  mutant("requires-quorum-by-default", "S1", "lets every resource default to requires=quorum", {
    select: allOf(FENCED_NODE, needsFencingByDefault),
    after: defaultsToQuorum,
  }),
  mutant("skip-fence-agent", "S1", "reports fencing as done without running the agent", {
    select: FENCED_NODE,
    after: skipsFenceAgent,
  }),
  mutant("always-feed-watchdog", "S1", "feeds its watchdog without a membership lease", {
    select: allOf(
      hasMajority,
      isolatesHomeBeyondWatchdog,
      hasProperty("no-quorum-policy", "freeze"),
      needsFencingByDefault,
    ),
    after: feedsAlways,
  }),
  mutant("wait-too-short", "S1", "does not wait for the watchdog timeout", {
    select: allOf(hasMajority, ({ machines }) => machines.fencing === "watchdog", hasFault("power-cut")),
    before: skipsWatchdogWait,
  }),
  mutant("gate-closes-late", "S1", "keeps the lease gate open beyond its claim", {
    select: LOST_LEASE,
    after: gateClosesLate,
  }),
  mutant("ignore-claims", "S1", "does not wait for the claim of a lost node", {
    select: LOST_WITHOUT_GATE,
    before: ignoresClaims,
  }),
  mutant("trust-broken-gate", "S1", "takes short leases although its gate does not work", {
    select: LOST_WITHOUT_GATE,
    input: trustsGate,
  }),
  mutant("trust-clean-exit", "S1", "assumes that a node which left in maintenance runs nothing", {
    select: allOf(hasMajority, hasDevice, stopsHomeInMaintenance, needsFencingByDefault),
    after: forgetsLeftResources,
  }),
  mutant("end-lease-uncommitted", "S1", "ends a lease for a change that is not committed", {
    select: allOf(hasMajority, endsLeaseOnIsolatedDc, hasLease),
    after: endsLeaseBeforeCommit,
  }),
  mutant("renew-after-pause", "S1", "renews a lease although a later view lacked its node", {
    select: allOf(hasMajority, anyOf(hasStep("check resumed-node"), hasFault("vm-pause")), hasLease),
    input: withoutAbsences,
  }),
  mutant("trust-old-file", "S1", "loads its file although it hears an existing cluster", {
    select: hasStep("check returning-nodes"),
    input: ignoresExistingCluster,
  }),
  mutant("keep-failed-join", "S9", "does not undo a join that has failed", {
    select: hasStep("check returning-nodes"),
    before: (state) => ({ ...state, config: { ...state.config, awaitedJoin: undefined } }),
  }),
  mutant("skip-probes", "S1", "reports every probe as not running", {
    select: allOf(hasMajority, hasDevice, drainsHomeAfterRefresh, needsFencingByDefault),
    after: probesFindNothing,
  }),
  mutant("permit-everywhere", "S1", "lets a guarded unit start on every node", {
    select: allOf(hasMajority, hasDevice, hasAgent("systemd:app-a")),
    after: permitsAllUnits,
  }),
  mutant("acknowledge-before-sync", "S2", "acknowledges a revision before it is on disk", {
    select: hasStep("write"),
    after: acknowledgesBeforeSync,
  }),
  mutant("acknowledge-alone", "S2", "commits after one member's acknowledgement", {
    select: hasStep("write"),
    after: oneAcknowledgementIsEnough,
  }),
  mutant("refuse-when-unknown", "S2", "reports an interrupted write as not applied", {
    select: INTERRUPTED_WRITE,
    after: unknownBecomes({ kind: "refused", code: "failed", message: "" }),
  }),
  mutant("ignore-request-ids", "S2", "treats a retry as a new write", {
    select: INTERRUPTED_WRITE,
    input: withoutRequestId,
  }),
  mutant("succeed-when-unknown", "S2", "reports an interrupted write as committed", {
    select: INTERRUPTED_WRITE,
    after: unknownBecomes({ kind: "done", message: "" }),
  }),
  mutant("act-on-old-epoch", "S3", "keeps acting in its old view after promising a newer one", {
    select: INTERRUPTED_WRITE,
    before: overlooksPromise,
    after: keepsActing,
  }),
  mutant("forget-epochs", "S3", "starts without the epoch on its disk", {
    select: hasFault("power-cut", "daemon-killed"),
    disk: (disk) => ({ ...disk, epoch: 0 }),
  }),
  mutant("count-votes-wrongly", "S3", "counts its own vote a hundredfold", {
    select: allOf(hasMajority, hasFault("partition")),
    settings: inflateOwnVotes,
  }),
  mutant("steal-etcd-vote", "S3", "takes etcd's vote from a live holder without waiting", {
    select: allOf(isPairWithEtcd, hasFault("partition")),
    input: hidesPresence,
    before: skipsEtcdWaits,
  }),
  mutant("ignore-forced-quorum", "S3", "keeps its old majority although it hears a survivor of forced quorum", {
    select: allOf(hasMajority, hasStep("force-if-off"), hasFault("bad-tcp")),
    input: withoutGeneration,
  }),
  mutant("force-for-ever", "S3", "keeps forced quorum after a reboot", {
    select: allOf(hasMajority, textMatches(/force-if-off [\s\S]*crash /)),
    before: keepsForcedQuorum,
  }),
  mutant("skip-stall-check", "S4", "ignores its own stalls", { select: hasFault("frozen"), before: ignoresStalls }),
  mutant("believe-stale-heartbeats", "S5", "ignores the new incarnation of a restarted peer", {
    select: hasFault("daemon-killed"),
    input: keepsOldIncarnation,
  }),
  mutant("skip-monitors", "S5", "never runs recurring monitors", {
    select: killsResourceSilently,
    after: skipsMonitors,
  }),
  mutant("never-settle", "S5", "keeps running the scheduler although nothing changes", {
    before: throttleRescheduling,
    after: alwaysReschedules,
  }),
  mutant("ignore-packet-loss", "S9", "trusts a lossy peer as much as a sound one", {
    select: hasStep("check sound-majority"),
    input: withoutImpairedPaths,
    before: forgetsPathQuality,
  }),
  mutant("ignore-backends", "S12", "places an address without regard to backends", {
    select: allOf(hasStep("check placement"), hasAgent("ocf:quorate:haproxy")),
    after: hidesBackends,
  }),
  mutant("trust-stale-pass", "S12", "moves to a node that passed before the holder failed", {
    select: allOf(hasStep("check placement"), hasAgent("ocf:quorate:check")),
    input: withoutEvidence,
  }),
  mutant("no-result-is-a-pass", "S12", "takes a unit in its start period for sound", {
    select: allOf(hasStep("check placement"), hasAgent("systemd:web")),
    after: passesAtStart,
  }),
  mutant("overlook-firewalls", "S11", "takes a port that does not answer for an open one", {
    select: hasStep("check standbys"),
    input: withOpenFirewalls,
  }),
  mutant("ignore-differences", "S12", "places an address without regard to what a standby lacks", {
    select: hasStep("check standbys"),
    after: hidesDifferences,
  }),
  mutant("leave-busy-holder", "S13", "takes an address from a holder that still accepts clients", {
    select: hasStep("check standbys"),
    input: withIdlePorts,
  }),
  mutant("leave-again", "S13", "moves an address more than once in one outage", {
    select: hasStep("check standbys"),
    before: forgetsDepartures,
  }),
  mutant("hide-api-errors", "S11", "takes a failed call of the provider for a working one", {
    select: PROVIDER_TRIAL,
    input: withoutDriverErrors,
  }),
  mutant("take-from-outside", "S13", "takes an address from a server outside the cluster", {
    select: PROVIDER_TRIAL,
    input: withoutOutsideServers,
  }),
  mutant("swallow-alarms", "S11", "sends no message about an outage", {
    select: hasStep("check no-alarm"),
    input: (input) => (input.kind === "verdict-changed" && input.message.level === "critical" ? undefined : input),
  }),
  mutant("swallow-all-clear", "S11", "sends no message about the end of an outage", {
    select: hasStep("check no-alarm"),
    input: (input) =>
      input.kind === "verdict-changed" && !input.message.problems.some(isCritical) ? undefined : input,
  }),
  mutant("call-outage-ok", "S11", "gives the level OK to a message about an outage", {
    select: hasStep("check no-alarm"),
    input: callsOutageOk,
  }),
  mutant("forget-reports", "S11", "reports a problem again and again", {
    select: hasStep("check no-alarm"),
    input: withoutProblems,
  }),
  siteMutant("skip-ticket-wait", "uses a ticket as soon as its tenure begins", {
    before: (state) => withDelay(state, 0),
  }),
  siteMutant("keep-ticket", "keeps a ticket that it cannot renew", { before: keepsTicket }),
  siteMutant("trust-missing-record", "takes a ticket at once if etcd has no record of it", {
    after: trustsMissingRecord,
  }),
  siteMutant("wait-for-lease-only", "waits for the old holder's lease, but not for its stop", {
    before: waitsForLeaseOnly,
  }),
  siteMutant("release-early", "hands over a ticket before its resources have stopped", {
    after: assumesStopped,
  }),
];

/**
 * Returns the core called `name`, which is `production` or the name of a mutant. Throws a RangeError for any other
 * name.
 */
export function findCore(name: string, seed?: number): NodeCore<NodeState> {
  const production = seed === undefined ? productionCore : productionCoreFor(seed);
  const core = name === "production" ? production : MUTANTS.find((mutant) => mutant.name === name)?.core;
  if (!core)
    throw new RangeError(`unknown core ${name}; the mutants are ${MUTANTS.map((mutant) => mutant.name).join(", ")}`);
  return core;
}

/** Hooks that alter the production core's settings, disk state, input, state before a step, and result of a step. */
interface Hooks extends Pick<Mutant, "select"> {
  readonly settings?: (settings: NodeSettings) => NodeSettings;
  readonly disk?: (disk: DiskState) => DiskState;
  readonly input?: (input: NodeInput, state: NodeState) => NodeInput | undefined;
  readonly before?: (state: NodeState, now: Now) => NodeState;
  readonly after?: (step: Step, now: Now, before: NodeState) => Step;
}

function mutant(name: string, invariant: Mutant["invariant"], defect: string, hooks: Hooks): Mutant {
  const identity = <T>(value: T): T => value;
  const { settings = identity, disk = identity, input = identity, before = identity, after = identity } = hooks;
  const core: NodeCore<NodeState> = {
    ...productionCore,
    create: (candidate, diskState, now) => productionCore.create(settings(candidate), disk(diskState), now),
    step: (state, original, now) => {
      const alteredInput = input(original, state);
      return alteredInput
        ? after(productionCore.step(before(state, now), alteredInput, now), now, state)
        : { state, effects: [] };
    },
  };
  return { name, invariant, defect, core, select: hooks.select };
}

function siteMutant(name: string, defect: string, hooks: Hooks): Mutant {
  return mutant(name, "S10", defect, hooks);
}

type DcState = NonNullable<NodeState["dc"]>;

/** Changes one subsystem's slice of the DC's state. Does nothing on other nodes. */
function withDcSlice<Name extends Exclude<keyof DcState, "phase" | "installedAt">>(
  state: NodeState,
  name: Name,
  changes: Partial<DcState[Name]>,
): NodeState {
  const { dc } = state;
  return dc ? { ...state, dc: { ...dc, [name]: { ...dc[name], ...changes } } } : state;
}

// --- S1

function lostCountsAsFenced(step: Step): Step {
  const { status, dc } = step.state;
  const lost = dc ? Object.entries(status.nodes).filter(([, node]) => node.state === "lost") : [];
  if (lost.length === 0) return step;
  const fenced = lost.map(([name, node]) => [name, { ...node, state: "fenced" as const, operations: {} }]);
  const nodes = { ...status.nodes, ...Object.fromEntries(fenced) };
  return { ...step, state: { ...step.state, status: { ...status, nodes } } };
}

function defaultsToQuorum({ state, effects }: Step): Step {
  const altered = effects.map((effect) => {
    if (effect.kind !== "run-scheduler" || effect.job.kind !== "decide") return effect;
    const { input } = effect.job;
    const rscDefaults = optionsOf({ requires: "quorum", ...effectiveValues(input.configuration.rscDefaults) });
    return {
      ...effect,
      job: { ...effect.job, input: { ...input, configuration: { ...input.configuration, rscDefaults } } },
    };
  });
  return { state, effects: altered };
}

function skipsFenceAgent({ state, effects }: Step, now: Now): Step {
  const fencing = effects.find((effect) => effect.kind === "run-fence-agent" && effect.run.action !== "list");
  if (fencing?.kind !== "run-fence-agent") return { state, effects };
  const result = { kind: "exited", rc: 0, output: "", exitReason: "", execMs: 0 } as const;
  const after = productionCore.step(
    state,
    { kind: "fence-agent-finished", correlationId: fencing.correlationId, result },
    now,
  );
  return { state: after.state, effects: [...effects.filter((effect) => effect !== fencing), ...after.effects] };
}

function feedsAlways({ state, effects }: Step): Step {
  if (state.fencer.watchdog.device !== "armed") return { state, effects };
  return { state, effects: [...effects, { kind: "watchdog", action: "feed" }] };
}

function skipsWatchdogWait(state: NodeState, { mono }: Now): NodeState {
  const { dc } = state;
  const { watchdog } = state.fencer;
  if (dc?.quorum.quorateSince === undefined) return state;
  return withDcSlice(state, "quorum", { quorateSince: mono - watchdog.timeoutMs });
}

function gateClosesLate({ state, effects }: Step, { mono }: Now): Step {
  const delayed = effects.map((effect) =>
    effect.kind === "lease" && effect.gateUntil !== undefined && effect.gateUntil > mono
      ? { ...effect, gateUntil: effect.gateUntil + state.timing.tokenMs }
      : effect,
  );
  return { state, effects: delayed };
}

function ignoresClaims(state: NodeState): NodeState {
  const { dc } = state;
  if (!dc) return state;
  const claimEndsAt = Object.fromEntries(Object.keys(dc.leases.claimEndsAt).map((node) => [node, dc.installedAt]));
  return withDcSlice(state, "leases", { claimEndsAt });
}

function trustsGate(input: NodeInput): NodeInput {
  return input.kind === "lease-gate" ? { kind: "lease-gate" } : input;
}

function forgetsLeftResources(step: Step): Step {
  const { status } = step.state;
  if (Object.values(status.nodes).every((node) => node.state !== "left" || isDown(node))) return step;
  const nodes = mapValues(status.nodes, (node) => (node.state === "left" ? { ...node, operations: {} } : node));
  return { ...step, state: { ...step.state, status: { ...status, nodes } } };
}

/** Makes an address permanent as soon as a pending change no longer leases it. */
function endsLeaseBeforeCommit({ state, effects }: Step): Step {
  const ended = (newestRevision(state).pending?.configuration.resources ?? [])
    .flatMap(primitivesOf)
    .filter(
      ({ id, meta }) =>
        state.leases.holder.leased.includes(id) && (effectiveValues(meta).requires ?? "lease") !== "lease",
    )
    .map(({ id }) => id);
  const others = effects.filter((effect) => effect.kind !== "lease" || !ended.includes(effect.resource));
  const permanent = ended.map((resource) => ({ kind: "lease", resource, seconds: Number.POSITIVE_INFINITY }) as const);
  return { state, effects: [...others, ...permanent] };
}

function withoutAbsences(input: NodeInput): NodeInput {
  if (input.kind !== "heartbeat" || !input.heartbeat.acks) return input;
  const { absences: _, ...acks } = input.heartbeat.acks;
  return { ...input, heartbeat: { ...input.heartbeat, acks } };
}

function permitsAllUnits({ state, effects }: Step): Step {
  const altered = effects.map((effect) =>
    effect.kind === "set-start-guards"
      ? { ...effect, guards: effect.guards.map((guard) => ({ ...guard, isPermitted: true })) }
      : effect,
  );
  return { state, effects: altered };
}

function probesFindNothing({ state, effects }: Step, now: Now): Step {
  let step: Step = { state, effects: effects.filter((effect) => !isProbe(effect)) };
  for (const effect of effects) {
    if (effect.kind !== "run-operation" || !isProbe(effect)) continue;
    const result = { kind: "exited", rc: OcfRc.notRunning, exitReason: "", execMs: 0, queueMs: 0 } as const;
    const after = productionCore.step(
      step.state,
      { kind: "operation-finished", correlationId: effect.correlationId, result },
      now,
    );
    step = { state: after.state, effects: [...step.effects, ...after.effects] };
  }
  return step;
}

function isProbe(effect: NodeEffect): boolean {
  return effect.kind === "run-operation" && effect.operation.operation === "monitor" && effect.operation.interval === 0;
}

function ignoresExistingCluster(input: NodeInput, state: NodeState): NodeInput | undefined {
  const mayLoadFile = state.peers.file.content !== undefined && isEmptyVersion(newestRevision(state).version);
  return input.kind === "announcement" && mayLoadFile ? undefined : input;
}

// --- S2

function acknowledgesBeforeSync({ state, effects }: Step, now: Now): Step {
  let step: Step = { state, effects };
  for (const effect of effects) {
    if (effect.kind !== "persist" || effect.record.kind !== "revision") continue;
    const after = productionCore.step(step.state, { kind: "persisted", correlationId: effect.correlationId }, now);
    step = { state: after.state, effects: [...step.effects, ...after.effects] };
  }
  return step;
}

function oneAcknowledgementIsEnough(step: Step): Step {
  const { dc } = step.state;
  if (!dc) return step;
  const broadcasts = Object.entries(dc.replication.pendingBroadcasts).map(([number, broadcast]) => {
    const reduced =
      broadcast.then.kind === "commit-revision" ? { ...broadcast, members: broadcast.members.slice(0, 1) } : broadcast;
    return [number, reduced] as const;
  });
  return {
    ...step,
    state: withDcSlice(step.state, "replication", { pendingBroadcasts: Object.fromEntries(broadcasts) }),
  };
}

function unknownBecomes(response: Response): (step: Step) => Step {
  const isUnknown = (candidate: Response) => candidate.kind === "refused" && candidate.code === "outcome-unknown";
  return ({ state, effects }) => ({
    state,
    effects: effects.map((effect) =>
      effect.kind === "reply" && isUnknown(effect.response) ? { ...effect, response } : effect,
    ),
  });
}

function withoutRequestId(input: NodeInput): NodeInput {
  if (input.kind !== "request") return input;
  const { attempt: _, ...request } = input.request;
  return { ...input, request };
}

// --- S3

/**
 * Returns the state with the promised epoch reset to that of the acting view. Sending has its own check of the promised
 * epoch, which would hide the effect of `keepsActing`.
 */
function overlooksPromise(state: NodeState): NodeState {
  const view = actingView(state.membership);
  return view ? { ...state, membership: { ...state.membership, promised: view.id.epoch } } : state;
}

function keepsActing(step: Step, _now: Now, before: NodeState): Step {
  const promised = Math.max(step.state.membership.promised, before.membership.promised);
  const membership = { ...step.state.membership, promised };
  const isChangingView = membership.attempt.kind !== "none";
  if (!isChangingView || !before.membership.acting || membership.view !== before.membership.view)
    return { ...step, state: { ...step.state, membership } };
  return { ...step, state: { ...step.state, dc: before.dc, membership: { ...membership, acting: true } } };
}

function inflateOwnVotes(settings: NodeSettings): NodeSettings {
  const ownNode = settings.membership.nodes[settings.self];
  const nodes = ownNode ? { ...settings.membership.nodes, [settings.self]: { ...ownNode, votes: 100 } } : {};
  return { ...settings, membership: { ...settings.membership, nodes } };
}

function hidesPresence(input: NodeInput, { settings }: NodeState): NodeInput {
  if (input.kind !== "etcd-finished" || input.result.kind !== "ok") return input;
  const entries = input.result.entries.filter(({ key }) => !key.includes("/nodes/") || key.endsWith(settings.self));
  return { ...input, result: { ...input.result, entries } };
}

function skipsEtcdWaits(state: NodeState): NodeState {
  const { etcdDevice } = state.quorum;
  if (!etcdDevice.state.observation) return state;
  const observation = { ...etcdDevice.state.observation, formerHolders: [], holderSeenAt: 0 };
  return {
    ...state,
    quorum: { ...state.quorum, etcdDevice: { ...etcdDevice, state: { ...etcdDevice.state, observation } } },
  };
}

// --- S4

function ignoresStalls(state: NodeState, now: Now): NodeState {
  return { ...state, wakeAt: Math.max(state.wakeAt, now.mono) };
}

// --- S5

function keepsOldIncarnation(input: NodeInput, state: NodeState): NodeInput {
  if (input.kind !== "heartbeat") return input;
  const known = state.membership.peers[input.from];
  return known ? { ...input, heartbeat: { ...input.heartbeat, incarnation: known.incarnation } } : input;
}

function skipsMonitors({ state, effects }: Step): Step {
  const withoutMonitors = effects.filter(
    (effect) => effect.kind !== "run-operation" || effect.operation.interval === 0,
  );
  return { state, effects: withoutMonitors };
}

const NO_REASON = "for no reason";

function alwaysReschedules(step: Step): Step {
  const { dc } = step.state;
  if (dc?.phase !== "ready" || dc.controller.transition || dc.controller.rescheduleReason !== undefined) return step;
  return { ...step, state: withDcSlice(step.state, "controller", { rescheduleReason: NO_REASON }) };
}

/** Limits the needless scheduler runs to one per second; one per step would take minutes to simulate. */
function throttleRescheduling(state: NodeState, now: Now): NodeState {
  const { dc, steppedAt } = state;
  if (dc?.controller.rescheduleReason !== NO_REASON || Math.floor(now.mono / 1000) !== Math.floor(steppedAt / 1000))
    return state;
  return withDcSlice(state, "controller", { rescheduleReason: undefined });
}

// --- S9

function withoutImpairedPaths(input: NodeInput): NodeInput {
  if (input.kind !== "heartbeat") return input;
  const { impaired: _impaired, broadcastNumber: _number, ...heartbeat } = input.heartbeat;
  return { ...input, heartbeat };
}

function forgetsPathQuality(state: NodeState): NodeState {
  const { membership } = state;
  return Object.keys(membership.paths).length === 0 ? state : { ...state, membership: { ...membership, paths: {} } };
}

// --- S10

function withTenures(state: NodeState, change: (tenure: Tenure) => Tenure): NodeState {
  const arbitrations = mapValues(state.tickets.arbitrations, (each) => ({
    ...each,
    tenure: each.tenure && change(each.tenure),
  }));
  return { ...state, tickets: { ...state.tickets, arbitrations } };
}

function keepsTicket(state: NodeState, { mono }: Now): NodeState {
  return withTenures(state, (tenure) => ({ ...tenure, until: Math.max(tenure.until, mono + 1000) }));
}

function withDelay(state: NodeState, delayMs: Millis): NodeState {
  return withTenures(state, (tenure) =>
    tenure.phase.kind === "acquiring" && tenure.phase.delayMs > delayMs
      ? { ...tenure, phase: { ...tenure.phase, delayMs } }
      : tenure,
  );
}

function trustsMissingRecord(step: Step): Step {
  const isMissing = Object.values(step.state.tickets.arbitrations).some(({ records }) => records && !records.holder);
  return isMissing ? { ...step, state: withDelay(step.state, 0) } : step;
}

function waitsForLeaseOnly(state: NodeState): NodeState {
  const [options] = Object.values(state.membershipConfig.tickets ?? {});
  return options ? withDelay(state, options.leaseMs) : state;
}

function assumesStopped({ state, effects }: Step): Step {
  const examinations = mapValues(state.tickets.examinations, (each) => ({
    ...each,
    report: { ...each.report, activity: "stopped" as const },
  }));
  return { state: { ...state, tickets: { ...state.tickets, examinations } }, effects };
}

function keepsForcedQuorum(state: NodeState): NodeState {
  const keptGeneration = state.revisions.at(-1)?.version.generation ?? 0;
  return keptGeneration > state.peers.keptGeneration ? { ...state, peers: { ...state.peers, keptGeneration } } : state;
}

function withoutGeneration(input: NodeInput): NodeInput {
  if (input.kind !== "heartbeat") return input;
  const { generation: _generation, ...revision } = input.heartbeat.revision;
  return { ...input, heartbeat: { ...input.heartbeat, revision } };
}

// --- S12

function hidesBackends({ state, effects }: Step): Step {
  const altered = effects.map((effect) => {
    if (effect.kind !== "run-scheduler" || effect.job.kind !== "decide") return effect;
    const nodes = mapValues(effect.job.input.status.nodes, (node) => {
      const kept = Object.entries(node.attributes).filter(([name]) => !name.startsWith("servers-"));
      return { ...node, attributes: Object.fromEntries(kept) };
    });
    return { ...effect, job: { ...effect.job, input: withStatus(effect.job.input, { nodes }) } };
  });
  return { state, effects: altered };
}

function withoutEvidence(input: NodeInput): NodeInput {
  if (input.kind !== "check-changed") return input;
  const { evidence: _evidence, ...result } = input.result;
  return { ...input, result };
}

function passesAtStart(step: Step, now: Now): Step {
  const start = step.effects.find((effect) => effect.kind === "set-check" && effect.run?.settings.failsMonitor);
  if (start?.kind !== "set-check") return step;
  const result = { state: "passing", since: now.wall, reason: publicText`no result` } as const;
  const after = productionCore.step(step.state, { kind: "check-changed", resource: start.resource, result }, now);
  return { state: after.state, effects: [...step.effects, ...after.effects] };
}

// --- The comparison of standbys

function withOpenFirewalls(input: NodeInput): NodeInput {
  if (input.kind !== "firewalls-tested") return input;
  const results = input.results.map((each) => ({
    ...each,
    accepted: [...each.accepted, ...each.unanswered],
    unanswered: [],
  }));
  return { ...input, results };
}

/** Hides the comparisons of the standbys from the scheduler. An address still leaves a holder that no client reaches. */
function hidesDifferences({ state, effects }: Step): Step {
  const altered = effects.map((effect) => {
    if (effect.kind !== "run-scheduler" || effect.job.kind !== "decide") return effect;
    const nodes = mapValues(effect.job.input.status.nodes, (node) => {
      const kept = Object.entries(node.conditions?.comparisons ?? {}).filter(([, { leavesFor }]) => leavesFor);
      return node.conditions
        ? { ...node, conditions: { ...node.conditions, comparisons: Object.fromEntries(kept) } }
        : node;
    });
    return { ...effect, job: { ...effect.job, input: withStatus(effect.job.input, { nodes }) } };
  });
  return { state, effects: altered };
}

function withIdlePorts(input: NodeInput, { status }: NodeState): NodeInput {
  if (input.kind !== "node-surveyed" || !input.survey) return input;
  const idle = Object.values(status.nodes)
    .flatMap(({ conditions }) => Object.values(conditions?.probes ?? {}))
    .flatMap(({ ports }) => ports);
  return { ...input, survey: { ...input.survey, idle: idle.map(({ address, port }) => ({ address, port })) } };
}

function forgetsDepartures(state: NodeState): NodeState {
  const entries = state.journal.entries.map((entry) => {
    const { event } = entry;
    if (event.kind !== "holders" || !event.records.some(({ wasLeft }) => wasLeft)) return entry;
    return { ...entry, event: { ...event, records: event.records.map(({ wasLeft: _, ...record }) => record) } };
  });
  const isChanged = entries.some((entry, index) => entry !== state.journal.entries[index]);
  return isChanged ? { ...state, journal: { ...state.journal, entries } } : state;
}

// --- Alerts

function isCritical({ level }: ReportedProblem): boolean {
  return level === "critical";
}

function callsOutageOk(input: NodeInput): NodeInput {
  if (input.kind !== "verdict-changed" || !input.message.problems.some(isCritical)) return input;
  return { ...input, message: { ...input.message, level: "ok" } };
}

/** Stores each message without its problems, so that the tracker takes them for new ones. */
function withoutProblems(input: NodeInput): NodeInput {
  return input.kind === "verdict-changed" ? { ...input, message: { ...input.message, problems: [] } } : input;
}

// --- Providers

function withoutDriverErrors(input: NodeInput, { settings }: NodeState): NodeInput {
  if (input.kind !== "driver-finished" || !("reason" in input.result)) return input;
  return { ...input, result: { kind: "ready", server: serverOf(settings.self) } };
}

function withoutOutsideServers(input: NodeInput): NodeInput {
  if (input.kind !== "driver-finished" || input.result.kind !== "server") return input;
  return input.result.server === serverOf("outside") ? { ...input, result: { kind: "nobody" } } : input;
}
