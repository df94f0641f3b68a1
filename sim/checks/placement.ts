/**
 * S12: if the cluster knows a node that would serve clients, it does not leave the address on one that does not. A failure
 * that all nodes share moves nothing, and the status does not call the service up meanwhile.
 *
 * The check causes the failures itself, so it knows which nodes would serve without asking the product.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { Random } from "../random.js";
import { serversOf } from "../world/health-checks.js";
import type { World } from "../world/world.js";
import { assessmentProblems } from "./assessment.js";
import { dcStates } from "./convergence.js";
import { writtenPrimitives } from "./documented-rules.js";
import { Violation } from "./violation.js";

/** Enough to notice a failure, to confirm it, and to move. */
const REACTION_MS: Millis = 15_000;
const FAILOVER_MS: Millis = 30_000;
const SAMPLE_MS: Millis = 50;
/** How much later than another a node may notice a change. */
const CHECK_LAG_MS: Millis = 1000;
const BACKEND_LAG_MS: Millis = 3000;
const ROUNDS = 2;

/** Something that can fail on a node. `id` is its name in the machine's `HealthChecks`. */
interface Dependency {
  readonly id: string;
  readonly kind: "check" | "strict-check" | "servers" | "unit";
}

/**
 * Checks S12 while a random dependency of the address fails. The configuration must be one set-up. Throws a
 * `Violation`.
 */
export function checkPlacement<State>(world: World<State>): undefined {
  world.runFor(REACTION_MS);
  const [state] = dcStates(world);
  const primitives = state ? writtenPrimitives(state.revision.configuration) : [];
  const dependencies = primitives.flatMap(({ id, agent, params, meta }): Dependency | [] => {
    if (agent === "ocf:quorate:check")
      return { id, kind: params.passes_on === "one" || params.strict === "true" ? "strict-check" : "check" };
    if (agent === "ocf:quorate:haproxy" || agent === "ocf:quorate:lvs") return { id: serversOf(id), kind: "servers" };
    return meta.check ? { id, kind: "unit" } : [];
  });
  const address = primitives.find(({ agent }) => agent === "ocf:quorate:vip");
  const isUp = primitives.every(({ id }) => world.machines.some(({ resources }) => resources.serves(id)));
  if (!address || !isUp || dependencies.length === 0) return world.skip("placement", "no checked address is up");
  const random = new Random(world.options.seed, "placement");
  const trial = new Trial(world, random, address.id, random.pick(dependencies));
  trial.run();
}

class Trial<State> {
  private readonly nodes: readonly NodeName[];

  constructor(
    private readonly world: World<State>,
    private readonly random: Random,
    private readonly address: ResourceId,
    private readonly dependency: Dependency,
  ) {
    this.nodes = world.machines.map(({ name }) => name);
  }

  run(): void {
    if (this.dependency.kind === "unit") {
      this.failUnit();
      return;
    }
    for (let round = 0; round < ROUNDS; round++) {
      this.failOnly([]);
      this.failEverywhere();
      const sound = this.random.pick(this.nodes);
      this.failOnly(this.nodes.filter((node) => node !== sound && this.random.chance(0.7)));
      this.requireSoundHolder();
    }
    if (this.nodes.length > 2) this.loseHolder();
  }

  /**
   * Fails the unit's check on all nodes, and verifies the status. The cluster restarts the unit again and again, and
   * each restart begins without a result.
   */
  private failUnit(): void {
    for (let round = 0; round < ROUNDS; round++) {
      this.failOnly(this.nodes);
      this.requireTrueStatus();
    }
  }

  private failEverywhere(): void {
    const before = this.holders();
    const during = this.failOnly(this.nodes);
    this.requireTrueStatus();
    const isStrict = this.dependency.kind === "strict-check";
    if (isStrict && this.holders().length > 0) this.violate("an address outlives a strict check");
    const afterwards = this.failOnly([]);
    if (!isStrict && [...during, ...afterwards].some((holders) => holders !== before.join()))
      this.violate("a shared failure has moved or stopped the address");
  }

  private loseHolder(): void {
    this.failOnly([]);
    const [holder = ""] = this.holders();
    const standbys = this.nodes.filter((node) => node !== holder);
    const sound = this.random.pick(standbys);
    const broken = standbys.filter((node) => node !== sound);
    this.failOnly(broken);
    this.world.crash(holder);
    const seen = this.watch(FAILOVER_MS);
    if (broken.some((node) => seen.has(node))) this.violate("a failover has chosen a node that does not serve");
  }

  /** Makes the dependency fail on these nodes and work on the others, and watches the reaction. */
  private failOnly(failing: readonly NodeName[]): Set<string> {
    const { id, kind } = this.dependency;
    for (const { name, resources } of this.world.machines) {
      const lagMs = 1 + this.random.integer(kind === "servers" ? BACKEND_LAG_MS : CHECK_LAG_MS);
      resources.checks.setHealth(id, failing.includes(name) ? "fails" : "passes", lagMs);
    }
    return this.watch(REACTION_MS);
  }

  /** Returns every list of holders that was seen, joined by commas. */
  private watch(durationMs: Millis): Set<string> {
    const seen = new Set<string>();
    for (let elapsed = 0; elapsed < durationMs; elapsed += SAMPLE_MS) {
      this.world.runFor(SAMPLE_MS);
      seen.add(this.holders().join());
    }
    return seen;
  }

  private holders(): NodeName[] {
    return this.nodes.filter((node) => this.world.machine(node).resources.active.has(this.address));
  }

  private requireSoundHolder(): void {
    if (!this.holders().some((node) => this.world.machine(node).resources.checks.isSound(this.dependency.id)))
      this.violate("the address is not on a node that would serve");
  }

  private requireTrueStatus(): void {
    const problems = assessmentProblems(this.world);
    if (problems.length > 0) throw new Violation("S12: the status misjudges which node serves", { problems });
  }

  private violate(rule: string): never {
    throw new Violation(`S12: ${rule}`, { dependency: this.dependency.id, holders: this.holders() });
  }
}
