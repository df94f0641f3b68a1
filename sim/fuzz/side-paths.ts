/** Draws test cases for rare situations: a stop after a failed start, a start by hand, a slow holder and a sick node. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { faultStep } from "../faults/fault-step.js";
import type { Random } from "../random.js";
import { drawCabledCluster } from "./cables.js";
import { type DrawnCluster, drawCluster } from "./cluster.js";
import { fencingLines } from "./configuration.js";
import { drawFailOpenSetups } from "./setups.js";
import type { TimedStep } from "./timeline.js";

interface SidePath {
  readonly machines: DrawnCluster;
  readonly configuration: readonly string[];
  readonly steps: readonly TimedStep[];
}

const STARTUP_MS: Millis = 4000;

/** Returns a test case for two or three nodes. */
export function drawSidePath(random: Random, nodeCount: number): SidePath {
  return random.pick([drawFailedRecovery, drawStartByHand, drawSlowHolder, drawSickNode])(
    random,
    Math.min(nodeCount, 3),
  );
}

/** A start fails and leaves a server that no probe finds. No cleanup follows, because it would waive the owed stop. */
function drawFailedRecovery(random: Random, nodeCount: number): SidePath {
  const machines = { ...drawCluster(random, nodeCount, "one"), watchdogMs: undefined };
  const [first, second] = random.chance(0.5) ? ["n1", "n2"] : ["n2", "n1"];
  const base = ["primitive power stonith:fence_sim", `rsc_defaults failure-timeout=${random.pick(["0", "3s"])}`];
  const onFail = random.chance(0.2) ? " op stop on-fail=block" : "";
  const define = (file: string, home: NodeName) => [
    ...base,
    `primitive db ocf:test:Recovering params file=${file} op monitor interval=2s${onFail}`,
    `location home db 100: ${home}`,
  ];
  const load = (lines: readonly string[]) => ["config", ...lines].join("\n  ");
  const drawEvent = (number: number) =>
    random.pick([
      load(define("first", first)),
      load(define(`file${number}`, first)),
      load(base),
      "crm configure property maintenance-mode=true",
      faultStep({ kind: "daemon-killed", node: second }, random.between(10, 1500)),
    ]);
  const texts = [
    `op-fail db start rc=1 leaves=running on ${second}`,
    `op-fail db stop rc=1 times=${random.pick([0, 1, 1, 2, 3])} on ${second}`,
    load(define(random.pick(["first", "second"]), second)),
    ...[1, 2, 3].map(drawEvent),
    load(define("first", first)),
    "run for=10s",
  ];
  return { machines, configuration: define("first", first), steps: spread(random, texts, [150, 1000, 4000]) };
}

/** Administrators on both sides of a fault start and stop an address during a maintenance, and one of them ends it. */
function drawStartByHand(random: Random, nodeCount: number): SidePath {
  const machines = { ...drawCluster(random, nodeCount, random.pick(["none", "none", "one"])), watchdogMs: undefined };
  const { nodes } = machines;
  const holder = random.pick(nodes);
  const other = random.pick(nodes.filter((node) => node !== holder));
  const action = (name: string, node: NodeName) => `crm maintenance action vip ${name} via=${node}`;
  const fault = random.pick([
    { kind: "partition", groups: [[holder]] },
    { kind: "partition", groups: [[other]] },
    { kind: "frozen", node: holder },
  ] as const);
  const texts = [
    "crm configure property maintenance-mode=true",
    action(random.pick(["stop", "monitor"]), holder),
    faultStep(fault, random.pick([1, 3000, 20_000, 20_000])),
    action("start", random.pick(nodes)),
    action(random.pick(["start", "start", "migrate_from"]), random.pick(nodes)),
    `crm configure property maintenance-mode=false via=${other}`,
    action("start", random.pick(nodes)),
    "check convergence",
  ];
  const requires = random.pick(["lease", "lease", "lease", "fencing"]);
  const configuration = [
    `primitive vip ocf:quorate:${random.pick(["vip", "vip", "routed-vip"])} params ip=198.18.0.100 meta requires=${requires}`,
    `location home vip 10: ${holder}`,
    `property two-node-mode=${random.pick(["auto", "auto", "consistency"])}`,
    ...fencingLines(machines, []),
  ];
  return { machines, configuration, steps: spread(random, texts, [300, 5000]) };
}

function drawSlowHolder(random: Random, nodeCount: number): SidePath {
  const machines = { ...drawCabledCluster(random, nodeCount), tokenMs: 1000, watchdogMs: undefined };
  return {
    machines,
    configuration: drawFailOpenSetups(random, machines),
    steps: [{ at: 0, text: "check slow-holder" }],
  };
}

function drawSickNode(random: Random, nodeCount: number): SidePath {
  const steps = ["check sick-node", "check convergence"].map((text) => ({ at: 0, text }));
  return { ...drawSlowHolder(random, nodeCount), steps };
}

/** Returns the steps in their order. Each pause is drawn up to one of `longestPauses`. */
function spread(random: Random, texts: readonly string[], longestPauses: readonly Millis[]): TimedStep[] {
  let at = STARTUP_MS;
  return texts.map((text) => {
    at += Math.round(random.between(0, random.pick(longestPauses)));
    return { at, text };
  });
}
