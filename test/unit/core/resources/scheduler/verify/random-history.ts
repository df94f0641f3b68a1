/** Generates random sequences of scheduler runs, with failures, interrupted transitions and configuration changes. */

import { Random } from "../../../../../../sim/random.js";
import type { Configuration } from "../../../../../../src/core/cib/configuration.js";
import type { NodeStatus } from "../../../../../../src/core/cib/status.js";
import { mapValues } from "../../../../../../src/core/model/records.js";
import { applyGraph } from "../../../../../../src/core/resources/planner/apply-graph.js";
import { StatusEditor } from "../../../../../../src/core/resources/planner/status-editor.js";
import { type ScheduleInput, withStatus } from "../../../../../../src/core/resources/scheduler/input.js";
import { runScheduler, type SchedulerRun } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { parseCrmText } from "../../../../../../src/formats/crm/parser.js";
import { cluster, toSnapshot } from "../small-cluster.js";

const NODES = ["n1", "n2", "n3"];
const IDS = ["a", "b", "c", "g", "g2", "cx", "cp"];
const TRANSITIONS = 12;

/** Options with their alternatives. Each is set with a small probability. */
const META = [
  "resource-stickiness=100|INFINITY",
  "priority=10",
  "target-role=Stopped",
  "is-managed=false",
  "migration-threshold=1",
  "multiple-active=stop_only|block|stop_unexpected",
  "requires=nothing|quorum|unfencing",
  "critical=false",
];
const CLONE_META = [
  "clone-max=1|2",
  "interleave=true",
  "ordered=true",
  "notify=true",
  "globally-unique=true",
  "clone-min=2",
];
const PROPERTIES = [
  "no-quorum-policy=freeze|ignore|demote|suicide",
  "stonith-enabled=false",
  "placement-strategy=balanced",
];

/** Yields each scheduler run together with the configuration text that it was given. */
export function* randomHistory(seed: number): Iterable<{ run: SchedulerRun; text: string }> {
  const random = new Random(seed, "verifier");
  let { lines, configuration } = validConfiguration(() => randomLines(random));
  let current = toSnapshot(cluster(NODES, configuration));
  for (let count = 0; count < TRANSITIONS; count++) {
    const run = runScheduler({ ...current, configuration });
    yield { run, text: lines.join("\n") };
    current = applyRandomEvent(random, run, executeRandomly(random, run));
    if (!random.chance(0.3)) continue;
    const edit = () => randomLines(random).map((line, index) => (random.chance(0.15) ? line : (lines[index] ?? "")));
    ({ lines, configuration } = validConfiguration(edit));
  }
}

function validConfiguration(generateLines: () => string[]): { lines: string[]; configuration: Configuration } {
  for (let attempt = 0; ; attempt++) {
    const lines = generateLines();
    const result = parseCrmText(lines.join("\n"), "random", { nodeIds: { n1: 1, n2: 2, n3: 3 } });
    if (result.kind !== "problems") return { lines, configuration: result.configuration };
    if (attempt === 100) throw new Error(JSON.stringify(result.problems));
  }
}

function randomLines(random: Random): string[] {
  const randomOptions = (options: readonly string[], probability: number) =>
    options
      .filter(() => random.chance(probability))
      .map((option) => option.replace(/(?<==).*/, (values) => random.pick(values.split("|"))))
      .join(" ");
  const primitive = (id: string) =>
    `primitive ${id} ocf:test:Dummy params v=${random.integer(2)} utilization cpu=${random.integer(3)} ` +
    `meta allow-migrate=${random.chance(0.3)} ${randomOptions(META, 0.06)} ` +
    `op monitor interval=10s ${randomOptions(["on-fail=stop|block|fence|standby|ignore"], 0.3)}`;
  return [
    ...NODES.map((name) => `node ${name} attributes master-p=${1 + random.integer(3)} utilization cpu=6`),
    "primitive fence stonith:fence_sim",
    ...["a", "b", "c", "g1", "g2", "g3", "x", "y"].map(primitive),
    `${primitive("p")} op monitor interval=9s role=Promoted ${randomOptions(["on-fail=demote"], 0.3)}`,
    "group g g1 g2 g3",
    "group xy x y",
    `clone cx xy meta promotable=false ${randomOptions(CLONE_META, 0.25)}`,
    `clone cp p meta promotable=true ${randomOptions([...CLONE_META, "promoted-max=2"], 0.25)}`,
    `property batch-limit=0 ${randomOptions(PROPERTIES, 0.25)}`,
    ...[1, 2, 3, 4, 5, 6].map((number) => randomConstraint(random, `k${number}`)),
  ];
}

function randomConstraint(random: Random, id: string): string {
  const first = random.pick(IDS);
  const second = random.pick(
    IDS.filter((other) => other[0] !== "g" || first[0] !== "g").filter((other) => other !== first),
  );
  const score = random.pick(["inf", "inf", "-inf", "100", "-100"]);
  const role = (name: string) =>
    name + (name === "cp" ? random.pick(["", ":Promoted", ":Promoted", ":Unpromoted"]) : "");
  const action = (name: string) =>
    `${name}:${random.pick(name === "cp" ? ["start", "promote", "promote", "demote"] : ["start", "start", "start", "stop"])}`;
  const kind = random.pick(["Mandatory", "Mandatory", "Mandatory", "Optional", "Serialize"]);
  return random.pick([
    "",
    `location ${id} ${first} ${score}: ${random.pick(NODES)}`,
    `colocation ${id} ${score}: ${role(first)} ${role(second)}`,
    `order ${id} ${kind}: ${action(first)} ${action(second)} ${random.chance(0.2) ? "symmetrical=false" : ""}`,
  ]);
}

/** Executes the graph in a random order. An action may fail, or the transition may end early with one in flight. */
function executeRandomly(random: Random, { input: before, graph }: SchedulerRun): ScheduleInput {
  const { input: after, executed } = applyGraph(before, graph, {
    pick: (count) => random.integer(count),
    execute: () => (random.chance(0.01) ? random.pick([0, 1, 1, 5]) : undefined),
  });
  if (random.chance(0.75)) return after;
  const actions = executed.slice(0, random.integer(executed.length));
  const partial = applyGraph(before, { actions }).input;
  const last = actions.at(-1);
  if (last?.kind !== "resource" || last.operation === "monitor" || random.chance(0.5)) return partial;
  const id = `${last.resource}_${last.operation}_0`;
  return editNode(partial, last.node, ({ operations }) => ({
    operations: mapValues(operations, (each, key) => (key === id ? { ...each, outcome: "pending" } : each)),
  }));
}

function applyRandomEvent(random: Random, { observation }: SchedulerRun, before: ScheduleInput): ScheduleInput {
  const status = new StatusEditor(before);
  const node = random.pick(NODES);
  const { historyId: resource, resource: settings } = random.pick(observation.instances);
  const subject = { node, resource, agent: settings.agent, operation: "monitor" };
  const isUp = before.status.nodes[node]?.state === "member";
  const events = [
    () => status.setState(node, node === before.dc ? "member" : "lost"),
    () => status.setAttributes(node, { standby: random.pick(["on", "off"]) }),
    () => status.setAttributes(node, { maintenance: String(random.chance(0.3)) }),
    () => status.setAttributes(node, { "master-p": random.pick(["-1", "10", "1000"]) }),
    () => status.record({ ...subject, interval: 10_000, rc: random.pick([1, 7]), expectedRc: 0 }),
    () => status.record({ ...subject, interval: 0, rc: resource.startsWith("p") ? 8 : 0, expectedRc: 7 }),
    () => status.clearHistory({ kind: "clear", id: 0, after: [], node, resource, scope: "history" }),
  ];
  if (isUp) random.pick(events)();
  else status.setState(node, "member");
  const after = { ...status.result(), quorate: random.chance(0.88) };
  return editNode(after, node, ({ state }) => ({
    awaited: state !== "member" && random.chance(0.3) ? { since: 0, until: before.now } : undefined,
    wasQuorate: true,
  }));
}

function editNode(
  before: ScheduleInput,
  name: string,
  edit: (state: NodeStatus) => Partial<NodeStatus>,
): ScheduleInput {
  const nodes = mapValues(before.status.nodes, (node, each) => (each === name ? { ...node, ...edit(node) } : node));
  return withStatus(before, { nodes });
}
