/** Liveness during a partial failure: the healthy majority stays up, keeps one view and accepts writes. */
import { memberNames } from "../../src/core/cluster/membership/view.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { sameViewId } from "../../src/core/model/view-id.js";
import { FaultInjector } from "../faults/injector.js";
import { partialFailure } from "../faults/plan.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { isFencingEnabled, valuesOf } from "./documented-rules.js";
import { MARK_PREFIX } from "./invariants.js";
import { expectedServices, servicesDown } from "./recovery.js";
import type { SkipReason } from "./skip-reasons.js";
import { Violation } from "./violation.js";

/** The time allowed for an eviction is this many token timeouts, plus a fixed time that depends on the fault. */
const EVICTION_TOKENS = 8;
const EVICTION_MS = { tcp: 2000, disk: 13_000, executor: 90_000, messages: 31_000 } as const;
/** Long enough for a refresh to run its probes. */
const PROBE_MS: Millis = 3000;
/** Long enough for the evicted node to be fenced and to boot again. */
const OBSERVATION_MS: Millis = 20_000;

/** Injects one fault, drawn from the seed, into a new world of at least three nodes. Throws a `Violation`. */
export function checkLiveness<State>(world: World<State>): undefined {
  const { seed, nodes, tokenMs } = world.options;
  if (nodes.length < 3) throw new RangeError("a partial failure needs at least three nodes");
  const random = new Random(seed, "liveness");
  const victim = random.pick(nodes);
  const fault = partialFailure(victim, nodes, world.network.linkCount, random);
  const check = (condition: boolean, problem: string) => {
    if (!condition) throw new Violation("the majority made no progress during a partial failure", { fault, problem });
  };
  const quorateView = () => dcStates(world).find(({ quorate }) => quorate)?.view;
  world.runFor(random.between(8000, 9000));
  const running = expectedServices(world).filter((service) => servicesDown(world, [service]).length === 0);
  const requireServices = (reason: SkipReason): undefined => {
    world.skip("partial-failure", reason);
    for (const end = world.now + OBSERVATION_MS; world.now < end; world.runFor(tokenMs / 10)) {
      const down = servicesDown(world, running);
      check(down.length === 0, `down: ${down.join(" ")}`);
    }
  };
  const faultStartedAt = world.now;
  new FaultInjector(world).begin(fault);
  // A disk or an executor is only seen to hang when it has work.
  if (fault.kind === "hang" || random.chance(0.5)) world.writeMark(random.pick(nodes), "before");
  if (fault.kind === "hang" && fault.component === "executor") {
    world.request(victim, "refresh", { kind: "refresh", node: victim });
    world.runFor(PROBE_MS);
    // Nothing is probed while every resource waits for unfencing. A readiness test that hangs evicts no node.
    if (!world.machine(victim).daemon?.components.executor.holds("operation"))
      return requireServices("no eviction is due, because the hung executor has no operation");
  }
  // If nothing fences the node and it might keep its resources alone, an eviction would start them a second time.
  const { configuration } = world.invariants;
  const mayActAlone =
    world.membership.quorum.witness || valuesOf(configuration.properties)["no-quorum-policy"] === "ignore";
  if (fault.kind === "hang" && mayActAlone && !isFencingEnabled(configuration))
    return requireServices("no eviction is due, because nothing would stop the node");
  const deadline =
    faultStartedAt + EVICTION_TOKENS * tokenMs + EVICTION_MS[fault.kind === "hang" ? fault.component : "tcp"];
  const missingNodes = () => nodes.filter((node) => !memberNames(quorateView()).includes(node));
  while (world.now < deadline && missingNodes().length !== 1) world.runFor(tokenMs);

  const evicted = missingNodes();
  const hasOtherLink = fault.kind === "bad-tcp" && fault.linkNumber !== undefined;
  // If only one pair of nodes cannot communicate, either of the two may be evicted.
  const isAtFault = (node: NodeName) =>
    fault.kind === "hang" ? node === victim : fault.pairs.every((pair) => pair.includes(node));
  check(evicted.length === (hasOtherLink ? 0 : 1) && evicted.every(isAtFault), `evicted: [${evicted.join(" ")}]`);

  const survivors = nodes.filter((node) => !evicted.includes(node));
  const viewAfterEviction = quorateView();
  world.runFor(tokenMs);
  for (const node of evicted.length > 0 ? survivors : []) {
    check(
      world.journalOf(node).some(({ event }) => event.kind === "fault"),
      `the journal of ${node} does not report the fault`,
    );
    check(world.reportOf(node)?.faults !== undefined, `the status of ${node} does not report the fault`);
  }
  world.writeMark(random.pick(survivors), "during");
  world.runFor(OBSERVATION_MS);
  check(
    world.trace.some(({ text }) => text.startsWith(`${MARK_PREFIX}during: done`)),
    "a write was not committed",
  );
  for (const { name, powered, poweredSince } of survivors.map((node) => world.machine(node))) {
    check(powered && poweredSince < faultStartedAt, `${name} was fenced`);
  }
  // A reboot ends a hang, so in that case the node is expected to rejoin.
  check(fault.kind === "hang" || sameViewId(quorateView()?.id, viewAfterEviction?.id), "the view changed again");
}
