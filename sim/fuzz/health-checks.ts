/** Draws health checks for the services of a seed, and the faults that the status can know about in advance. */
import type { Random } from "../random.js";
import type { DrawnCluster } from "./cluster.js";
import type { DrawnService } from "./configuration.js";
import type { TimedStep } from "./timeline.js";

/** Returns the configuration lines of a check, with a rule for one or two services. */
export function drawCheck(random: Random, id: string, services: readonly DrawnService[]): readonly string[] {
  const params = `target=tcp://127.0.0.1:80 interval=${random.pick([500, 2000])}ms fall=${random.pick([1, 3])}`;
  const rules = [`-inf: not_defined ${id} or ${id} eq 0`, `200: ${id} eq 1`, `-50: ${id} eq 0`];
  const subjects = new Set([random.pick(services), random.pick(services)]);
  return [
    `primitive ${id} ocf:quorate:check params ${params}`,
    `clone ${id}-clone ${id}`,
    ...[...subjects].map((each) => `location ${each.id}-${id} ${each.id} rule ${random.pick(rules)}`),
  ];
}

/** Returns steps in which the services behind the checks fail or recover, shortly before some of `steps`. */
export function drawHealthChanges(
  random: Random,
  { nodes }: DrawnCluster,
  checks: readonly string[],
  steps: readonly TimedStep[],
): readonly TimedStep[] {
  return (checks.length > 0 ? steps : []).flatMap(({ at }) => {
    const text = `health ${random.pick(checks)} ${random.pick(["fails", "hangs", "passes"])} ${random.pick(nodes)}`;
    return random.chance(0.5) ? { at: Math.max(0, at - 1 - random.integer(3000)), text } : [];
  });
}

/** Returns a step whose effect lasts, and shows in the status. */
export function drawLastingFault(
  random: Random,
  { nodes }: DrawnCluster,
  services: readonly DrawnService[],
  checks: readonly string[],
): string {
  const node = random.pick(nodes);
  const service = random.pick(services);
  return random.pickWeighted([
    [checks.length > 0 ? 8 : 0, () => `health ${random.pick(checks)} fails ${node}`],
    [2, () => `crm node standby ${node}`],
    [1, () => `crm node maintenance ${node}`],
    [2, () => `crm resource ban ${service.id} ${node}`],
    [1, () => `crm resource meta ${service.id} set is-managed false`],
    [1, () => `crm resource meta ${random.pick(service.primitives).id} set critical false`],
    [2, () => `precondition ${random.pick(service.primitives).id} missing ${node}`],
    [nodes.length > 2 ? 1 : 0, () => `fault power-cut node=${node}`],
  ])();
}
