/**
 * Damages the ports of standbys and holders, and finally cuts the holder's power.
 *
 * S11: a damage that can be seen is announced within a minute, a sound node raises nothing, and the loss does what the
 * forecast has said. S12: the address avoids a damaged node. S13: it leaves a holder only within the limits of
 * docs/internals/service-health.md, and a difference stops nothing.
 */
import { inputWithoutSecrets } from "../../src/core/client/scheduler-input.js";
import type { NodeLoss } from "../../src/core/health/forecast/node-loss.js";
import { comparisonOf, confirmedDifferences } from "../../src/core/health/forecast/standbys.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { currentView } from "../../src/core/resources/scheduler/current.js";
import { Random } from "../random.js";
import { commandRequest } from "../scenario/commands.js";
import type { Damage } from "../world/ports.js";
import type { World } from "../world/world.js";
import { assess } from "./assessment.js";
import { dcStates } from "./convergence.js";
import { writtenPrimitives } from "./documented-rules.js";
import { checkNeverFenced } from "./never-fenced.js";
import { ServicePorts } from "./service-ports.js";
import { Violation } from "./violation.js";

/** Enough for a start or a requested move, and for the address probe to try the new holder. */
const SETTLE_MS: Millis = 15_000;
const ANNOUNCEMENT_MS: Millis = 60_000;
const SAMPLE_MS: Millis = 250;

/** The administrator's action that forbids the address to leave. */
type Restraint = "none" | "maintenance" | "pin";

/** Runs the trial in a new world whose servers listen. The configuration must be one set-up. Throws a `Violation`. */
export function checkStandbys<State>(world: World<State>): undefined {
  if (Number.isFinite(world.options.bootMs)) throw new RangeError("the lost node must stay off: set boot=never");
  if (!world.segment.ports.listening) throw new RangeError("no server listens: add a listen step");
  const { configuration } = world.invariants;
  const address = writtenPrimitives(configuration).find(({ agent }) => agent === "ocf:quorate:vip");
  if (!address) return world.skip("standbys", "there is no address");
  const truth = new ServicePorts(world.segment.ports, configuration);
  new Trial(world, truth, address.id, address.path[0] ?? address.id).run();
}

class Trial<State> {
  private readonly random: Random;
  private readonly preferred: NodeName | undefined;
  private holder: NodeName = "";
  private restraint: Restraint = "none";
  /** The address has left a holder, and no client has been served since. */
  private hasLeft = false;
  /** The administrator has moved the address to its holder without a pin, and no client has been served since. */
  private isRequested = false;
  /** The nodes on which clients have lost a port for a cause that no test shows. That may count until a cleanup. */
  private readonly suspects = new Set<NodeName>();
  /** The filtered ports that each node has failed to serve. Those in `proven` have since worked on another holder. */
  private readonly failed = new Map<NodeName, readonly number[]>();
  private readonly proven = new Map<NodeName, readonly number[]>();
  /** The standby that a failed start has banned, although another start would succeed. */
  private banned: NodeName | undefined;

  constructor(
    private readonly world: World<State>,
    private readonly truth: ServicePorts,
    private readonly address: ResourceId,
    private readonly service: ResourceId,
  ) {
    this.random = new Random(world.options.seed, "standbys");
    this.preferred = world.invariants.configuration.constraints.flatMap((each) =>
      each.kind === "location" ? each.node : [],
    )[0];
  }

  run(): void {
    this.electPrimary(this.random.pick(this.nodes));
    this.world.runFor(SETTLE_MS);
    const [holder] = this.holders();
    if (holder === undefined) this.violate("S9: the address does not run");
    this.holder = holder;
    this.requireTrueWarnings();
    const rounds = this.random.pick([1, 1, 2, 3]);
    // An outage that has survived a move gets a second round, in which the address could move again.
    for (let round = 0; round < Math.max(rounds, this.hasLeft ? 2 : 0); round++) {
      if (this.hasLeft && this.random.chance(0.7)) this.beginOutage("sound");
      else this.changeAtRandom();
      this.watch(ANNOUNCEMENT_MS);
      this.requireDeparture();
      this.learnFromOutages();
      this.requireTrueWarnings();
    }
    checkNeverFenced(this.world);
    if (this.random.chance(0.15)) this.repairEverything();
    if (this.restraint === "none" && this.truth.movesFreely && this.random.chance(0.15)) this.failOneStart();
    this.loseHolder();
  }

  // --- what the trial does

  private changeAtRandom(): void {
    if (this.random.chance(this.restraint === "none" ? 0.3 : 0.6)) this.changeRestraint();
    else if (this.mayMoveWithoutPin && this.random.chance(0.2)) this.moveWithoutPin();
    this.changeDamage();
  }

  private changeDamage(): void {
    const { random, holder, standbys } = this;
    const standby = random.pick(standbys);
    const visible = () => random.pick<Damage>(["blocked", "blocked", "deaf"]);
    const damaged = this.nodes.filter((node) => this.truth.servedBy(node).length < this.truth.known.length);
    random.pickWeighted([
      [4, () => this.damage(standby, visible())],
      [3, () => this.damage(holder, visible())],
      [2, () => this.damage(random.pick(this.nodes), "filtered")],
      [1, () => this.nodes.map((node) => this.damage(node, visible()))],
      [damaged.length > 0 ? 3 : 0, () => this.repair(random.pick(damaged))],
      [3, () => this.beginOutage("filtered")],
      [2, () => this.interruptHolder(visible())],
    ] as [number, () => unknown][])();
  }

  /** Damages all ports of the holder visibly. Sound standbys and filtered ones both seem to be a way out. */
  private beginOutage(standbys: "filtered" | "sound"): void {
    this.setDamage(this.holder, this.random.pick(["blocked", "deaf"]));
    for (const node of this.standbys) {
      if (standbys === "sound") this.repair(node);
      else this.setDamage(node, standbys);
    }
  }

  /** Damages the holder for about as long as the address needs to leave it, as a restart of its server does. */
  private interruptHolder(kind: Damage): void {
    const { holder } = this;
    const durationMs = Math.round(this.random.between(4000, 20_000));
    this.setDamage(holder, kind);
    this.log(`run for=${durationMs}ms`);
    this.watch(durationMs);
    this.repair(holder);
  }

  /** Damages one port of the node, or all. A blocked node may still accept some clients. */
  private damage(node: NodeName, kind: Damage): void {
    const { ports } = this.world.segment;
    const only = this.random.chance(0.3) ? this.random.pick(ports.listening ?? []) : undefined;
    this.setDamage(node, kind, only);
    if (kind !== "blocked" || !this.random.chance(0.4)) return;
    this.log(`ports busy ${node}`);
    ports.busy.add(node);
  }

  private setDamage(node: NodeName, kind: Damage, only?: number): void {
    this.repair(node);
    this.log(`ports ${kind} ${node}${only ? ` only=${only}` : ""}`);
    this.world.segment.ports.damage(node, kind, only ? [only] : undefined);
  }

  private repair(node: NodeName): void {
    this.log(`ports open ${node}`);
    this.world.segment.ports.repair(node);
    this.failed.delete(node);
    this.proven.delete(node);
  }

  private repairEverything(): void {
    for (const node of this.nodes) this.repair(node);
    this.watch(SETTLE_MS);
    this.command(`resource cleanup ${this.service}`);
    this.suspects.clear();
    this.watch(SETTLE_MS);
    this.requireTrueWarnings();
  }

  private changeRestraint(): void {
    const earlier = this.restraint;
    const mayMove = this.truth.job.kind !== "primary";
    this.restraint = earlier !== "none" ? "none" : mayMove && this.random.chance(0.6) ? "pin" : "maintenance";
    if (this.restraint === "pin") {
      this.moveTo(this.random.pick(this.standbys), "--pin");
      return;
    }
    if (earlier === "pin") this.command(`resource clear ${this.service}`);
    else this.command(`configure property maintenance-mode=${earlier === "none"}`);
    this.watch(SETTLE_MS);
  }

  /** The cluster refuses a move that a preference would undo. */
  private get mayMoveWithoutPin(): boolean {
    return this.restraint === "none" && this.preferred === undefined && this.truth.job.kind !== "primary";
  }

  private moveWithoutPin(): void {
    this.moveTo(this.random.pick(this.standbys));
    this.isRequested = this.truth.servedBy(this.holder).length === 0;
  }

  private moveTo(target: NodeName, ...options: string[]): void {
    this.isRequested = false;
    this.command(["resource move", this.service, target, ...options].join(" "));
    this.world.runFor(SETTLE_MS);
    if (this.holders().join() !== target) this.violate("S13: a requested move was overridden", { target });
    this.holder = target;
    this.noteService();
    // An outage that follows the address proves nothing against the first holder (standbys/shared-outage.scn).
    this.learnFromOutages();
  }

  /** Lets a start fail on a standby, and brings the address back. */
  private failOneStart(): void {
    const { world, holder, service } = this;
    const node = this.random.pick(this.standbys);
    const failure = { kind: "fails", rc: 1, leavesRunning: false } as const;
    this.log(`op-fail ${this.address} start rc=1 on ${node}`);
    world.agentFaults.push({ resource: this.address, operation: "start", node, times: 1, failure });
    this.command(`resource meta ${this.address} set allow-migrate false`);
    this.command(`resource move ${service} ${node} --pin`);
    world.runFor(3000);
    this.restraint = "pin";
    this.banned = node;
    this.moveTo(holder, "--pin");
    world.agentFaults.length = 0;
    // The address has restarted, so the comparison may have to be confirmed again.
    this.watch(ANNOUNCEMENT_MS - SETTLE_MS);
  }

  private electPrimary(primary: NodeName): void {
    const { job } = this.truth;
    if (job.kind !== "primary") return;
    for (const { name, resources } of this.world.machines)
      resources.checks.setHealth(job.check, name === primary ? "passes" : "fails");
  }

  private loseHolder(): void {
    const { world, holder, standbys } = this;
    const forecast = this.forecast();
    this.log(`crash ${holder}`);
    world.crash(holder);
    this.electPrimary(this.random.pick(standbys));
    const end = world.now + ANNOUNCEMENT_MS;
    while (world.now < end && !this.holders()[0]) world.runFor(SAMPLE_MS);
    const [successor] = this.holders();
    if ((successor === undefined) !== (forecast.outcome === "fails"))
      this.violate(`S11: the service ${successor ? "has recovered" : "is down"} against the forecast`, { forecast });
    if (successor === undefined) return;
    // The database chooses its primary.
    if (this.truth.job.kind !== "primary") {
      const lost = this.knownLoss(successor);
      this.requireBestSuccessor(successor, lost);
      this.requireTrueForecast(forecast, successor, lost);
    }
    this.holder = successor;
    this.isRequested = false;
    if (this.restraint === "pin") this.restraint = "none";
    this.noteService();
    // A retry may bring the address to a better node.
    if (this.banned === undefined) this.watch(SETTLE_MS);
  }

  // --- S11

  private requireTrueWarnings(): void {
    const { state } = this;
    const view = currentView(inputWithoutSecrets(state, this.world.machine(state.self).wall));
    for (const node of this.standbys) {
      const comparison = comparisonOf(view, this.service, node);
      const warnings = confirmedDifferences(comparison).map(({ subject }) => subject);
      const warned = warnings.map((subject) => (subject.kind === "port" ? subject.port : undefined));
      const unannounced = this.knownLoss(node).filter((port) => !warned.includes(port));
      if (!comparison || unannounced.length > 0) this.violate("S11: a damage is not announced", { node, unannounced });
      const served = this.suspects.has(node) ? [] : this.truth.servedBy(node);
      if (warned.some((port) => port === undefined || served.includes(port) || !this.truth.known.includes(port)))
        this.violate("S11: a sound port raises a warning", { node, warnings });
    }
  }

  /** `lost`: the ports that the successor was known to lack. */
  private requireTrueForecast(forecast: NodeLoss, successor: NodeName, lost: readonly number[]): void {
    const { truth, holder } = this;
    if ("nodes" in forecast && !forecast.nodes.includes(successor))
      this.violate("S11: the service is not where the forecast has said", { forecast, successor });
    const served = truth.servedBy(successor);
    if (forecast.outcome === "impaired") {
      const isTooDark = served.length === truth.known.length || (forecast.servesNobody && served.length > 0);
      if (isTooDark && !this.suspects.has(successor))
        this.violate("S11: the successor serves more than the forecast has said", { forecast, served });
      if (!forecast.servesNobody && lost.length === truth.known.length)
        this.violate("S11: the successor serves nobody, against the forecast", { forecast });
      return;
    }
    if (lost.length > 0) this.violate("S11: the successor loses a port, against the forecast", { forecast, lost });
    // Only a filter of the virtual address may remain unmentioned.
    const { filtered } = this.world.segment.ports;
    const unseen = truth.servedBy(holder).filter((port) => !served.includes(port) && !filtered.has(successor, port));
    const hasCaveat = "caveat" in forecast && forecast.caveat !== undefined;
    if (!hasCaveat && (unseen.length > 0 || truth.known.length === 0))
      this.violate("S14: the forecast promises what was not tested", { forecast, unseen });
  }

  // --- S12

  private requireBestSuccessor(successor: NodeName, lost: readonly number[]): void {
    const { truth } = this;
    const isBetter = (node: NodeName) =>
      lost.length === truth.known.length ? truth.servedBy(node).length > 0 : this.isSound(node);
    const better = this.standbys.filter((node) => !this.suspects.has(node) && node !== this.banned && isBetter(node));
    if (lost.length > 0 && better.length > 0)
      this.violate("S12: a failover has chosen a damaged standby", { successor, better });
  }

  private requireDeparture(): void {
    const targets = this.standbys.filter((node) => this.isSound(node));
    if (targets.length > 0 && this.whyAddressMustStay() === undefined)
      this.violate("S12: the address stays on a holder that no client reaches", { targets });
  }

  // --- S13

  /** Runs the world, and judges each move and each stop. */
  private watch(durationMs: Millis): void {
    const { world } = this;
    const firstLine = world.trace.length;
    const visited = [this.holder];
    for (const end = world.now + durationMs; world.now < end;) {
      world.runFor(SAMPLE_MS);
      this.noteService();
      const [holder, second] = this.holders();
      if (holder === undefined || second !== undefined || holder === this.holder) continue;
      if (visited.includes(holder)) this.violate("S13: the address moves back and forth", { visited });
      this.requireReasonForMove(holder);
      visited.push(holder);
      this.holder = holder;
    }
    if (this.holders().length === 0) this.violate("S13: a difference has stopped the address");
    const replicas = writtenPrimitives(world.invariants.configuration).flatMap(({ id, isCloned }) =>
      isCloned ? id : [],
    );
    const stops = world.trace
      .slice(firstLine)
      .flatMap(({ name, fields }) => (name === "operation.dispatched" ? String(fields.action) : []))
      .filter((action) => action.startsWith("stop:"))
      .filter((action) => visited.length === 1 || replicas.some((id) => action.startsWith(`stop:${id}:`)));
    if (stops.length > 0) this.violate("S13: a difference has stopped a resource", { stops });
  }

  private requireReasonForMove(target: NodeName): void {
    const obstacle = this.whyAddressMustStay();
    if (obstacle === undefined && this.seemsSound(target)) {
      this.hasLeft = true;
      return;
    }
    if (target !== this.preferred || this.restraint !== "none")
      this.violate(`S13: the address has left although ${obstacle ?? "its target is damaged too"}`, { target });
    // A holder that has just been damaged is the standard until the address probe has confirmed its outage.
    const isJudged = this.hasLeft || this.truth.servedBy(this.holder).length > 0;
    if (isJudged && this.knownLoss(target).length > 0)
      this.violate("S12: a preference has drawn the address to a damaged standby", { target });
  }

  /** Returns the limit that keeps the address on its holder, or undefined if it may leave for a sound standby. */
  private whyAddressMustStay(): string | undefined {
    const { truth, holder } = this;
    if (!truth.movesFreely) return "its move is a restart";
    if (this.restraint !== "none") return `a ${this.restraint} forbids it`;
    if (this.isRequested) return "its move was requested";
    if (truth.known.length === 0) return "no port is known";
    if (truth.visiblyDamagedOn(holder).length < truth.known.length) return "a port of the holder shows no damage";
    if (this.world.segment.ports.busy.has(holder)) return "the holder accepts clients";
    return this.hasLeft ? "it has left once in this outage" : undefined;
  }

  // --- what the cluster can know

  private noteService(): void {
    const served = this.truth.servedBy(this.holder);
    const explained = this.truth.visiblyDamagedOn(this.holder);
    if (served.length + explained.length < this.truth.known.length) this.suspects.add(this.holder);
    if (served.length === 0) return;
    this.hasLeft = false;
    this.isRequested = false;
  }

  private learnFromOutages(): void {
    const { truth, holder } = this;
    const served = truth.servedBy(holder);
    for (const [node, ports] of this.failed) {
      if (node === holder || !ports.every((port) => served.includes(port))) continue;
      this.proven.set(node, ports);
    }
    this.failed.clear();
    this.failed.set(
      holder,
      truth.known.filter((port) => this.world.segment.ports.filtered.has(holder, port)),
    );
  }

  /** Returns the ports that the cluster must know the standby to lack. */
  private knownLoss(node: NodeName): number[] {
    return [...this.truth.visibleLoss(this.holder, node), ...(this.proven.get(node) ?? [])];
  }

  private isSound(node: NodeName): boolean {
    return this.truth.servedBy(node).length === this.truth.known.length;
  }

  private seemsSound(node: NodeName): boolean {
    return this.truth.visiblyDamagedOn(node).length === 0;
  }

  // --- the world

  private get nodes(): NodeName[] {
    return this.world.machines.flatMap(({ name, powered }) => (powered ? name : []));
  }

  private get standbys(): NodeName[] {
    return this.nodes.filter((node) => node !== this.holder);
  }

  private get state() {
    return dcStates(this.world)[0] ?? this.violate("S5: there is no DC");
  }

  private holders(): NodeName[] {
    return this.nodes.filter((node) => this.world.machine(node).resources.serves(this.address));
  }

  private forecast(): NodeLoss {
    const service = assess(this.world, this.state).find(({ id }) => id === this.service);
    return service?.losses.find(({ node }) => node === this.holder) ?? this.violate("S11: there is no forecast");
  }

  private command(text: string): void {
    this.log(`crm ${text}`);
    this.world.request(this.state.self, text, commandRequest(text.split(" ")));
  }

  /** Records a step in the words of a scenario, so that a failure can be saved as one. */
  private log(text: string): void {
    this.world.record("", { name: "world.fault", level: "debug", fields: {}, text });
  }

  private violate(rule: string, details: object = {}): never {
    throw new Violation(rule, { job: this.truth.job.kind, holder: this.holder, ...details });
  }
}
