/**
 * Lets one thing at a time go wrong with an address that a provider moves, and judges the cluster's reaction.
 *
 * S9: a wrong delivery is repaired in time. S11: the status and the forecast are true. S13: an outage of the API harms
 * nothing that works, the cluster fights neither an outside server nor itself, and it stays within its share of calls.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { Random, type Weighted } from "../random.js";
import type { World } from "../world/world.js";
import { assess, assessmentProblems } from "./assessment.js";
import { dcStates } from "./convergence.js";
import { isAvailabilityMode, isTrue, PROVIDER_VIP, writtenPrimitives } from "./documented-rules.js";
import { haveMajority } from "./excuses.js";
import { checkCalls, ProviderWatch } from "./provider-watch.js";

/** Enough for a node to join, and for the address probe to learn the ports. */
const SETTLE_MS: Millis = 20_000;
/** A standby tests its access once in this time for each address of the cluster. */
const TEST_INTERVAL_MS: Millis = 60_000;
/** A node remembers a refused `assign` for this long, unless another call disproves it. */
const REFUSAL_MS: Millis = 300_000;
/** The time that a fault takes to repair without the address probe, or after errors of the API. */
const SLOW_REPAIR_MS: Millis = 120_000;
/** The cluster slows down after three repairs within this time. */
const CONTEST_MS: Millis = 600_000;
/** A node that shuts down waits 30 s for the provider. */
const SHUTDOWN_MS: Millis = 45_000;
/** The time that another node needs to start the address: a lease, the votes of a witness, and fencing. */
const TAKEOVER_MS: Millis = 15_000;
/** A driver that has lost its reply runs until its timeout. */
const ASSIGN_TIMEOUT_MS: Millis = 30_000;
/** If a node's calls have no effect, the next node serves within this time. */
const NEXT_NODE_MS: Millis = 60_000;
const LAG_MS: Millis = 20_000;

/**
 * Runs the trial in a new world, whose configuration must be one set-up. `runStep` executes a step of a scenario.
 * Throws a `Violation`.
 */
export function checkProvider<State>(world: World<State>, runStep: (line: string) => void): undefined {
  const address = writtenPrimitives(world.invariants.configuration).find(({ agent }) => agent === PROVIDER_VIP);
  if (!address) return world.skip("provider", "there is no address");
  if (!world.provider.operations.includes("owner") && !world.segment.ports.listening)
    throw new RangeError("a driver without owner needs the address probe: add a listen step");
  const migrates = isTrue(address.meta["allow-migrate"], true);
  new Trial(world, runStep, { address: address.id, service: address.path[0] ?? address.id, migrates }).run();
}

interface Subject {
  readonly address: ResourceId;
  /** The address itself, or its group. */
  readonly service: ResourceId;
  /** Whether the source of a planned move serves until the provider has switched. */
  readonly migrates: boolean;
}

class Trial<State> {
  private readonly random: Random;
  private readonly watch: ProviderWatch<State>;
  private holder: NodeName = "";
  /** The faults and requests of this round. */
  private events = 0;
  /** The times of the faults that needed a repair. */
  private readonly misdeliveries: Millis[] = [];

  constructor(
    private readonly world: World<State>,
    private readonly runStep: (line: string) => void,
    private readonly subject: Subject,
  ) {
    this.random = new Random(world.options.seed, "provider");
    this.watch = new ProviderWatch(world, subject.service);
  }

  run(): void {
    const { world, random } = this;
    this.watch.requireServed(SETTLE_MS + TAKEOVER_MS, "after the first start");
    this.settle();
    for (let round = random.pick([1, 2, 2, 3]); round > 0; round--) {
      const since = world.now;
      this.events = 0;
      random.pickWeighted(this.rounds)();
      this.settle();
      checkCalls(world, since, this.events);
    }
  }

  private get rounds(): Weighted<() => void>[] {
    const { operations } = this.world.provider;
    return [
      [3, () => this.assignWrongly()],
      [3, () => this.loseHolder()],
      [3, () => this.moveAsPlanned()],
      [6, () => this.breakApi()],
      [this.isPair ? 8 : 2, () => this.split()],
      [2, () => this.startCold()],
      [2, () => this.restartDaemon()],
      [this.hasOwner && operations.includes("ready") ? 2 : 0, () => this.giveAway()],
      [1, () => this.fight()],
      [this.hasOwner ? 3 : 0, () => this.lagInMove()],
      [this.hasOwner && this.isPair ? 3 : 0, () => this.lagInSplit()],
      [4, () => this.wasteCallsOfOne()],
      [1, () => this.wasteCallsOfAll()],
    ];
  }

  // --- faults while the API works

  private assignWrongly(): void {
    const delayMs = this.spoilNextCall();
    const limitMs = this.repairMs;
    this.misdeliver();
    this.watch.requireServed(limitMs + delayMs, "after a wrong assignment");
  }

  private loseHolder(): void {
    const { holder } = this;
    const delayMs = this.spoilNextCall();
    this.step(`crash ${holder}`);
    // A lone node of a pair has no evidence without `owner`, and stops after one accepted call.
    this.watch.run(TAKEOVER_MS);
    if (this.hasOwner || this.watch.hasProbe || delayMs === 0)
      this.watch.requireServed(this.repairMs + delayMs, "after a failover");
    this.step(`boot-if-off ${holder}`);
  }

  private moveAsPlanned(): void {
    const { holder, hasOwner } = this;
    const delayMs = this.spoilNextCall();
    const undo = this.requestMove();
    // A source that shuts down does not wait for a slow provider.
    const isSeamless = this.subject.migrates && (delayMs === 0 || (hasOwner && !undo.startsWith("restart")));
    if (isSeamless) this.watch.requireUninterrupted(SETTLE_MS, "by a planned move");
    else this.watch.run(SETTLE_MS);
    if (delayMs === 0 && this.watch.servingNode() === holder) this.watch.violate("S9: a planned move has not happened");
    if (hasOwner || this.watch.hasProbe) this.watch.requireServed(this.repairMs + delayMs, "after a planned move");
    this.undoMove(undo);
  }

  /** Isolates a node. A pair then also loses a holder's clients, or gets a wrong assignment. */
  private split(): void {
    const { world, random, watch, holder } = this;
    const isolated = this.isPair || random.chance(0.7) ? holder : random.pick(this.standbys);
    this.step(`partition ${isolated} | ${world.options.nodes.filter((node) => node !== isolated).join(" ")}`);
    if (this.isPair) watch.requireUninterrupted(SETTLE_MS, "by a cut cluster link");
    else watch.run(TAKEOVER_MS);
    watch.requireServed(this.repairMs, "in a split");
    for (let count = this.isPair ? random.integer(3) : 0; count > 0; count--) this.disturbSplitPair();
    this.step("heal");
    for (const node of world.options.nodes) this.step(`boot-if-off ${node}`);
  }

  private disturbSplitPair(): void {
    const { world, random, watch } = this;
    const server = watch.servingNode();
    const delayMs = this.spoilNextCall();
    const firstLine = world.trace.length;
    if (server !== undefined && random.chance(0.6)) {
      this.step(`segment detach ${server}`);
      watch.run(random.pick([1000, 5000, 40_000]));
      this.step(`segment attach ${server}`);
    } else this.misdeliver();
    watch.run(2 * SLOW_REPAIR_MS + delayMs);
    const switches = world.trace
      .slice(firstLine)
      .flatMap(({ name, fields }) => (name === "world.provider-switched" ? `${fields.address} ${fields.to}` : []));
    // The fault itself and a late call may each cause one switch, and one repair.
    if (switches.length > (delayMs === 0 ? 3 : 4) * this.addresses.length)
      watch.violate("S13: the nodes of a pair take the address from each other in turn", { switches });
    if (this.hasOwner) watch.requireServed(this.repairMs, "by a split pair");
  }

  private startCold(): void {
    const { world, watch, holder, standbys } = this;
    this.step(`crash ${world.options.nodes.join(" ")}`);
    watch.run(5000);
    this.step(`boot ${standbys.join(" ")}`);
    watch.run(SETTLE_MS + TAKEOVER_MS);
    const hasQuorum = haveMajority(world, standbys) && !world.membership.quorum.waitForAll;
    if (this.isPair || hasQuorum) watch.requireServed(this.repairMs, "after a cold start without the holder");
    else world.skip("provider", "a cold start needs the holder's vote");
    this.step(`boot-if-off ${holder}`);
  }

  private restartDaemon(): void {
    const node = this.random.chance(0.7) ? this.holder : this.random.pick(this.standbys);
    this.step(`upgrade ${node} down=2s`);
    this.watch.requireUninterrupted(SETTLE_MS, "by the restart of a daemon");
  }

  private giveAway(): void {
    const { world, random, watch } = this;
    // Every node has then read its id.
    watch.run(this.testMs);
    this.assignAtConsole("outside");
    watch.run(this.testMs);
    if (random.chance(0.5)) this.step(random.pick([`crash ${this.holder}`, `upgrade ${this.holder} down=2s`]));
    watch.run(SLOW_REPAIR_MS);
    if (!world.segment.isDeliveredOutside(this.subject.address))
      watch.violate("S13: the address was taken from an outside server");
    this.step(`boot-if-off ${this.holder}`);
    this.misdeliveries.push(world.now);
    this.assignAtConsole(random.pick(["nobody", ...world.options.nodes]));
    watch.requireServed(SLOW_REPAIR_MS, "after an outside server has released the address");
  }

  /** Undoes every repair, as a forgotten script would. Only the three repairs before the cluster slows down count as events. */
  private fight(): void {
    const { world, watch } = this;
    const pauseMs = this.random.pick([3000, 20_000]);
    for (const end = world.now + CONTEST_MS; world.now < end; watch.run(pauseMs)) {
      this.misdeliveries.push(world.now);
      for (const address of this.addresses) world.provider.switchTo(address, { kind: "nobody" });
    }
    this.events += 3;
  }

  // --- readings that lag, and calls without effect

  private lagInMove(): void {
    const { random, watch, holder } = this;
    this.step(`provider lags ${LAG_MS}ms ${random.pick(["old new", "old new new"])}`);
    this.step(`crm node standby ${holder}`);
    watch.run(TAKEOVER_MS);
    watch.requireServed(this.repairMs, "after a move with readings that lag");
    watch.requireUninterrupted(LAG_MS, "by readings that lag");
    this.step("provider lags 0s");
    this.step(`crm node online ${holder}`);
    this.settle();
    // The readings must not have used up the repairs.
    this.assignWrongly();
  }

  private lagInSplit(): void {
    const { world, random, watch, holder } = this;
    this.step(`provider lags ${LAG_MS}ms ${random.pick(["old", "old new", "old old new", "old old old new"])}`);
    this.step(`partition ${holder} | ${this.standbys.join(" ")}`);
    watch.run(SETTLE_MS);
    this.step(`segment detach ${holder}`);
    watch.requireServed(this.repairMs, "by the standby of a split pair");
    this.step(`segment attach ${holder}`);
    watch.requireUninterrupted(2 * LAG_MS, "by readings that lag in a split pair");
    this.step("provider lags 0s");
    this.step("heal");
    for (const node of world.options.nodes) this.step(`boot-if-off ${node}`);
  }

  private wasteCallsOfOne(): void {
    const { random, watch, holder, standbys } = this;
    const condition = random.pick(["ignores", "stalls"]);
    if (standbys.length > 1 && random.chance(0.7)) {
      this.step(`provider ${condition} ${random.pick(standbys)}`);
      this.step(`crash ${holder}`);
      watch.requireServed(NEXT_NODE_MS, "although the calls of one node would work");
      this.step(`boot-if-off ${holder}`);
    } else {
      const limitMs = this.repairMs + NEXT_NODE_MS;
      this.step(`provider ${condition} ${holder}`);
      this.misdeliveries.push(this.world.now);
      this.assignAtConsole("nobody");
      watch.requireServed(limitMs, "although the calls of another node would work");
    }
    watch.requireUninterrupted(SETTLE_MS, "after the next node has got the address");
    this.step("provider works");
  }

  /** The turns last 40 s, 80 s, 160 s and 320 s, so the address moves at most three times within ten minutes. */
  private wasteCallsOfAll(): void {
    const { world, random, watch } = this;
    this.step(`provider ${random.pick(["ignores", "stalls"])}`);
    this.misdeliveries.push(world.now);
    this.assignAtConsole("nobody");
    const holders = [this.holder];
    watch.run(CONTEST_MS, () => {
      const [holder, other] = world.holders(this.subject.address);
      if (holder !== undefined && other === undefined && holder !== holders.at(-1)) holders.push(holder);
      return false;
    });
    if (holders.length > 4) watch.violate("S13: the address keeps moving, although no call has an effect", { holders });
    this.events += holders.length - 1;
    this.step("provider works");
  }

  // --- outages of the API

  private breakApi(): void {
    const { world, random, watch } = this;
    const condition = random.pick(["fails", "hangs", "refuses", "locked"]);
    const nodes = random.pick([world.options.nodes, world.options.nodes, this.standbys, [this.holder]]);
    this.step(`provider ${condition} ${nodes.join(" ")}`);
    const durationMs = random.pick([0, 0, this.testMs, this.testMs, CONTEST_MS]);
    this.requireNoHarm(durationMs);
    const isTested = condition !== "locked" && world.provider.operations.some((each) => each !== "assign");
    const isFailoverBroken = this.standbys.every((node) => nodes.includes(node));
    if (durationMs > 0 && isTested && isFailoverBroken && this.forecast() === "survives")
      watch.violate("S11: a failover is promised although no standby reaches the provider");
    const reactions = [this.crashServer, this.moveInVain, this.moveInVain, this.restartDaemon];
    if (isFailoverBroken) random.pick(reactions).call(this);
    this.step("provider works");
    watch.requireServed(SLOW_REPAIR_MS, "after an outage of the API");
    watch.run(condition === "refuses" && !isTested ? REFUSAL_MS : this.testMs);
    this.settle();
    if (this.forecast() === "fails") watch.violate("S11: a failover is still denied after an outage of the API");
  }

  private requireNoHarm(durationMs: Millis): void {
    const { world } = this;
    const firstLine = world.trace.length;
    this.watch.requireUninterrupted(durationMs, "by an outage of the API");
    // An earlier failure expires whatever the API does (test/scenario/providers/failure-expires-during-outage.scn).
    const actions = world.trace
      .slice(firstLine)
      .flatMap(({ name, fields }) => (name === "transition.started" ? (fields.actions ?? []) : []))
      .filter((action) => !String(action).startsWith("clear-failures:"));
    const failCounts = dcStates(world)
      .flatMap(({ status }) => Object.values(status.nodes).flatMap(({ attributes }) => Object.keys(attributes)))
      .filter((name) => name.startsWith(`fail-count-${this.subject.address}`));
    if (actions.length + failCounts.length > 0)
      this.watch.violate("S13: the cluster has reacted to an outage of the API", { actions, failCounts });
  }

  /** Interrupts the holder's proxy, unit or checked server. Its recovery must not need the API. */
  private crashServer(): void {
    const { world, watch, holder } = this;
    const server = writtenPrimitives(world.invariants.configuration).find(
      ({ agent, isFenceDevice }) => agent !== PROVIDER_VIP && !isFenceDevice,
    );
    if (!server) return;
    const isCheck = server.agent === "ocf:quorate:check";
    this.step(isCheck ? `health ${server.id} fails ${holder}` : `kill-resource ${server.id} on ${holder}`);
    watch.run(5000);
    if (isCheck) this.step(`health ${server.id} passes ${holder}`);
    // A failed check moves the address, which returns only when the new node has waited in vain.
    watch.requireServed(isCheck ? SLOW_REPAIR_MS : TAKEOVER_MS, "after a server has recovered during an outage");
    if (isCheck) watch.run(SETTLE_MS);
    else watch.requireUninterrupted(SETTLE_MS, "after a server has recovered during an outage");
  }

  /** Requests a move to a node that cannot get the address. */
  private moveInVain(): void {
    const { world, watch, holder } = this;
    const fencings = () => world.trace.filter(({ name }) => name === "world.power-cut").length;
    const earlierFencings = fencings();
    const undo = this.requestMove();
    const isShutdown = undo.startsWith("restart");
    if (this.subject.migrates && !isShutdown) watch.requireUninterrupted(SLOW_REPAIR_MS, "by a move during an outage");
    else watch.run(SHUTDOWN_MS);
    if (isShutdown && world.machine(holder).daemon) watch.violate("S13: a shutdown waits for the API");
    if (fencings() > earlierFencings) watch.violate("S13: an outage of the API got a node fenced");
    this.undoMove(undo);
    // Only `owner` tells a node that has just started where the provider delivers.
    const isKnown = this.hasOwner && (!isShutdown || world.provider.condition(holder) === "works");
    if (isKnown) watch.requireServed(SLOW_REPAIR_MS, "by the node that the provider delivers to");
  }

  // --- steps

  /** Asks the address to leave its holder. Returns the step that lets it return. */
  private requestMove(): string {
    const { random, holder } = this;
    const { service } = this.subject;
    const [request, undo] = random.pick([
      [`crm resource move ${service} ${random.pick(this.standbys)}`, `crm resource clear ${service}`],
      [`crm node standby ${holder}`, `crm node online ${holder}`],
      [`shutdown ${holder}`, `restart ${holder}`],
    ] as const);
    this.step(request);
    return undo;
  }

  private undoMove(undo: string): void {
    const isShutdown = undo.startsWith("restart");
    if (isShutdown && !this.watch.run(SHUTDOWN_MS, () => !this.world.machine(this.holder).daemon))
      this.watch.violate("S13: a shutdown waits for the provider");
    this.step(undo);
  }

  /** Sometimes spoils the next call of `assign`. Returns the time that this may add to a repair. */
  private spoilNextCall(): Millis {
    const { random } = this;
    if (random.chance(0.5)) return 0;
    const fault = random.pick(["lost-call", "lost-reply", `late ${random.pick([5, 20, 60])}s`]);
    this.step(`provider ${fault}`);
    this.misdeliveries.push(this.world.now);
    return fault === "lost-reply" ? ASSIGN_TIMEOUT_MS : this.repairMs;
  }

  private misdeliver(): void {
    const server = this.watch.servingNode();
    this.misdeliveries.push(this.world.now);
    const destination = this.random.pick(["nobody", ...this.world.options.nodes.filter((node) => node !== server)]);
    this.assignAtConsole(destination, this.random.chance(0.5) ? this.addresses : [this.random.pick(this.addresses)]);
  }

  private assignAtConsole(destination: string, addresses = this.addresses): void {
    for (const address of addresses) this.step(`provider console ${address} ${destination}`);
  }

  /** Executes a step, and records its text so that a failure can be saved as a scenario. */
  private step(text: string): void {
    this.events++;
    this.world.record("", { name: "world.fault", level: "debug", fields: {}, text });
    this.runStep(text);
  }

  /** Waits for late calls and their repair, and requires a steady service with a true status. */
  private settle(): void {
    const { world, watch } = this;
    world.provider.assignFaults.length = 0;
    watch.run(SETTLE_MS);
    do {
      watch.run(SLOW_REPAIR_MS, () => !world.provider.isSwitching);
      watch.requireServed(Math.max(this.repairMs, SLOW_REPAIR_MS), "after the faults have ended");
      watch.run(SETTLE_MS);
    } while (world.provider.isSwitching);
    if (!watch.run(SLOW_REPAIR_MS, () => assessmentProblems(world).length === 0))
      watch.violate("S11: the assessment differs from what clients see", { problems: assessmentProblems(world) });
    this.holder = watch.servingNode() ?? watch.violate("S9: clients are not served steadily");
  }

  // --- the world

  /** Returns the time that a repair may take now. */
  private get repairMs(): Millis {
    const recent = this.misdeliveries.filter((at) => at > this.world.now - CONTEST_MS);
    return recent.length >= 3 ? CONTEST_MS : this.watch.repairMs;
  }

  /** Returns the time within which every node has tested its access, even if the test hangs and is repeated. */
  private get testMs(): Millis {
    return this.addresses.length * TEST_INTERVAL_MS + 20_000;
  }

  private get addresses(): string[] {
    return [...this.world.segment.providerAddresses.keys()];
  }

  private get standbys(): NodeName[] {
    return this.world.options.nodes.filter((node) => node !== this.holder);
  }

  private get hasOwner(): boolean {
    return this.world.provider.operations.includes("owner");
  }

  private get isPair(): boolean {
    return isAvailabilityMode({
      configuration: this.world.invariants.configuration,
      membership: this.world.membership,
    });
  }

  /** Returns what the status says about the loss of the holder. */
  private forecast(): string | undefined {
    const services = dcStates(this.world).flatMap((state) => assess(this.world, state));
    const losses = services.find(({ id }) => id === this.subject.service)?.losses;
    return losses?.find(({ node }) => node === this.holder)?.outcome;
  }
}

/** Throws a `Violation` if a run with random faults has made too many calls to the provider. */
export function checkProviderCalls<State>(world: World<State>): undefined {
  const isEvent = (name: string) => /^(command\.|world\.(fault|provider-switched)|dc\.elected)/.test(name);
  checkCalls(world, 0, world.trace.filter(({ name }) => isEvent(name)).length);
}
