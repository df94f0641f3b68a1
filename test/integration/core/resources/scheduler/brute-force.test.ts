/**
 * Compares the whole scheduler with an enumeration of all placements, on clusters whose resources may be unmanaged,
 * blocked or failed. The enumeration reads the constraints as the user wrote them, so it also checks the compile stage.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Random } from "../../../../../sim/random.js";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";
import {
  type Cluster,
  cluster,
  toSnapshot,
  withOperation,
  withStatusAttributes,
} from "../../../../unit/core/resources/scheduler/small-cluster.js";

const NODES = ["n1", "n2"];
const CONDITIONS = ["sound", "sound", "sound", "disabled", "unmanaged", "unmanaged", "blocked", "failed"] as const;

interface Member {
  readonly id: string;
  readonly condition: (typeof CONDITIONS)[number];
  /** Where it is active now. */
  readonly node: string | undefined;
}

/** A primitive, or a group of several. */
type Resource = readonly Member[];

interface Rule {
  readonly kind: "with" | "apart" | "after";
  readonly dependent: Resource;
  readonly primary: Resource;
}

interface Example {
  readonly resources: readonly Resource[];
  readonly rules: readonly Rule[];
}

/** The node of each member. A stopped one has none. */
type Placement = ReadonlyMap<Member, string | undefined>;

function drawExample(seed: number): Example {
  const random = new Random(seed, "resources in trouble");
  const pick = <T>(...items: readonly T[]) => items[random.integer(items.length)] as T;
  const resources = [pick(2, 3), pick(1, 2), 1].map((size, number) =>
    Array.from({ length: size }, (_, position): Member => {
      const condition = pick(...CONDITIONS);
      const node = condition === "blocked" || condition === "failed" ? pick(...NODES) : pick(undefined, ...NODES);
      return { id: `r${number}m${position}`, condition, node };
    }),
  );
  // Constraints point one way only, so that they form no cycle.
  const ranked = pick(resources, resources.toReversed());
  const rules = ranked.flatMap((dependent, rank) =>
    ranked.slice(rank + 1).flatMap((primary): Rule[] => {
      const kind = pick<Rule["kind"] | undefined>("with", "apart", "after", undefined);
      return kind ? [{ kind, dependent, primary }] : [];
    }),
  );
  return { resources, rules };
}

const idsOf = (resource: Resource) => resource.map(({ id }) => id);
const nameOf = (resource: Resource) => idsOf(resource).join("-");

const SETTINGS: Partial<Record<Member["condition"], string>> = {
  disabled: "meta target-role=Stopped",
  unmanaged: "meta is-managed=false",
  failed: "meta migration-threshold=1",
};

function configurationText({ resources, rules }: Example): string[] {
  return [
    "property stonith-enabled=false",
    ...resources.flat().map(({ id, condition }) => `primitive ${id} Dummy ${SETTINGS[condition] ?? ""}`),
    ...resources.filter(({ length }) => length > 1).map((each) => `group ${nameOf(each)} ${idsOf(each).join(" ")}`),
    ...rules.map(({ kind, dependent, primary }, number) =>
      kind === "after"
        ? `order c${number} Mandatory: ${nameOf(primary)} ${nameOf(dependent)}`
        : `colocation c${number} ${kind === "with" ? "inf" : "-inf"}: ${nameOf(dependent)} ${nameOf(primary)}`,
    ),
  ];
}

function buildCluster(example: Example): Cluster {
  let state = cluster(NODES, readConfiguration(configurationText(example), { n1: 1, n2: 2 }));
  for (const { id, condition, node } of example.resources.flat()) {
    for (const each of NODES) state = withOperation(state, each, id, "monitor", { rc: 7, expectedRc: 7 });
    if (node === undefined) continue;
    state = withOperation(state, node, id, "start");
    if (condition === "blocked") state = withOperation(state, node, id, "stop", { rc: 1 });
    if (condition !== "failed") continue;
    state = withOperation(state, node, id, "monitor", { interval: 10_000, rc: 1 });
    state = withStatusAttributes(state, node, { [`fail-count-${id}#monitor_10000`]: "1" });
  }
  return state;
}

function allowedNodes({ condition, node }: Member, isHeld: boolean): (string | undefined)[] {
  if (isHeld) return [node];
  if (condition === "disabled") return [undefined];
  return [undefined, ...NODES.filter((each) => condition !== "failed" || each !== node)];
}

/** Whether every active member that can be moved follows its group and obeys the constraints on it. */
function isValid({ resources, rules }: Example, held: ReadonlySet<Member>, placement: Placement): boolean {
  const obeys = ({ kind, primary }: Rule, node: string) => {
    const nodes = primary.map((member) => placement.get(member));
    if (kind === "apart") return !nodes.includes(node);
    return kind === "with" ? nodes.at(-1) === node : nodes.at(-1) !== undefined;
  };
  return resources.every((resource) =>
    resource.every((member, position) => {
      const node = placement.get(member);
      if (!allowedNodes(member, held.has(member)).includes(node)) return false;
      if (node === undefined || held.has(member)) return true;
      const previous = resource[position - 1];
      if (previous && placement.get(previous) !== node) return false;
      return rules.every((rule) => rule.dependent !== resource || obeys(rule, node));
    }),
  );
}

function allPlacements(members: readonly Member[], held: ReadonlySet<Member>): Placement[] {
  return members.reduce<Placement[]>(
    (partial, member) =>
      partial.flatMap((each) => allowedNodes(member, held.has(member)).map((node) => new Map(each).set(member, node))),
    [new Map()],
  );
}

test("the placement obeys every constraint and stops nothing needlessly, whatever state the resources are in", () => {
  for (let seed = 0; seed < Number(process.env.SCHEDULER_RUNS ?? 500); seed++) {
    const example = drawExample(seed);
    const members = example.resources.flat();
    const { model, solution, plan, violations } = runScheduler(toSnapshot(buildCluster(example)));
    const indexOf = ({ id }: Member) => model.instancesOf(id)[0] ?? -1;
    const placement = new Map(members.map((each) => [each, NODES[solution.placement[indexOf(each)]?.node ?? -1]]));
    // A member also stays if an order makes its stop wait for one that cannot happen.
    const isHeld = (member: Member) =>
      ["unmanaged", "blocked"].includes(member.condition) ||
      model.instances[indexOf(member)]?.fixed?.kind === "immovable";
    const held = new Set(members.filter(isHeld));
    const states = members.map((each) => `${each.id}: ${each.condition}, ${each.node} -> ${placement.get(each)}`);
    const description = [`seed ${seed}`, ...configurationText(example), ...states].join("\n");

    assert.deepEqual(
      violations.map(({ message }) => message),
      [],
      description,
    );
    assert.ok(isValid(example, held, placement), description);
    const starts = (member: Member) =>
      plan.steps[indexOf(member)]?.some(({ operation, blocked }) => operation === "start" && !blocked);
    for (const group of example.resources) {
      const lastHeld = group.findLastIndex((member) => held.has(member) && member.node !== undefined);
      assert.ok(!group.some((member, position) => position < lastHeld && starts(member)), description);
    }
    const runsMore = (other: Placement) =>
      members.every((each) => other.get(each) || !placement.get(each)) &&
      members.some((each) => other.get(each) && !placement.get(each));
    assert.ok(
      !allPlacements(members, held).some((each) => runsMore(each) && isValid(example, held, each)),
      description,
    );
  }
});
