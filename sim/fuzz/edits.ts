/** Draws seeds in which a resource is edited, deleted and created again while its operations are slow or fail. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { faultStep } from "../faults/fault-step.js";
import type { Random } from "../random.js";
import type { TimedStep } from "./timeline.js";

const AGENTS = ["Strict", "StrictStateful", "unit"] as const;
const SHAPES = ["primitive", "migratable", "group", "clone", "promotable"] as const;
const OPERATIONS = ["start", "monitor", "promote", "demote", "migrate_to", "migrate_from", "reload-agent"];
const STARTUP_MS: Millis = 4000;
const EVENTS = 14;

interface Definition {
  readonly id: string;
  readonly agent: (typeof AGENTS)[number];
  readonly shape: (typeof SHAPES)[number];
  /** A change of `file` needs a restart, and one of `level` only a reload. */
  readonly file: string;
  readonly level: number;
  readonly home: NodeName;
  readonly isDeleted: boolean;
}

/** Returns the first configuration and the steps, sorted by time. The cluster needs the fence device `power`. */
export function drawEdits(
  random: Random,
  nodes: readonly NodeName[],
): { readonly configuration: readonly string[]; readonly steps: readonly TimedStep[] } {
  const first: Definition = {
    id: "db",
    agent: random.chance(0.25) ? "unit" : "Strict",
    shape: random.pick(SHAPES),
    file: "first",
    level: 0,
    home: random.pick(nodes),
    isDeleted: false,
  };
  let at = STARTUP_MS;
  let current = first;
  const steps = drawAgentFaults(random).map((text) => ({ at, text }));
  for (let number = 1; number <= EVENTS; number++) {
    if (random.chance(0.25)) steps.push({ at, text: drawRequest(random, current, number) });
    else {
      current = random.chance(0.15) ? first : drawEdit(random, nodes, current, number);
      steps.push({ at, text: loadStep(current) });
    }
    at += Math.round(random.between(0, random.pick([150, 1000, 3000])));
  }
  // One of three daemons is always left to receive the commands.
  const mayFence = nodes.length > 2 && random.chance(0.5);
  if (mayFence) steps.push({ at: Math.round(random.between(STARTUP_MS, at)), text: drawNodeFault(random, nodes) });
  // A node that has just lost its DC may refuse the first attempt.
  steps.push({ at, text: loadStep(first) });
  const end = [loadStep(first), "check convergence", ...(mayFence ? [] : ["check never-fenced"])];
  steps.push(...end.map((text) => ({ at: at + 10_000, text })));
  return { configuration: configurationLines(first), steps: steps.sort((a, b) => a.at - b.at) };
}

function drawAgentFaults(random: Random): readonly string[] {
  const failing = OPERATIONS.filter(() => random.chance(0.2));
  const slow = [...OPERATIONS, "stop"].filter(() => random.chance(0.6));
  return [
    ...failing.map((operation) => `op-fail db ${operation} rc=${random.pick([1, 1, 6])}`),
    ...slow.map((operation) => `op-slow db ${operation} takes=${random.pick([400, 1500, 3000])}ms times=6`),
  ];
}

function drawNodeFault(random: Random, nodes: readonly NodeName[]): string {
  if (random.chance(0.15)) return "op-fail db stop rc=1";
  // The first node usually is the DC.
  const node = random.pick(random.chance(0.5) ? nodes.slice(0, 1) : nodes);
  const kind = random.pick(["daemon-killed", "daemon-killed", "power-cut", "clean-stop"] as const);
  return faultStep({ kind, node }, random.between(10, 2000));
}

function drawRequest(random: Random, { id }: Definition, number: number): string {
  return random.pick([
    "crm resource cleanup",
    "crm resource refresh",
    `crm resource restart ${id}`,
    `crm resource secret ${id} set password ${number}`,
    faultStep({ kind: "resource-dies", resource: id, detection: "process" }, 0),
  ]);
}

function drawEdit(random: Random, nodes: readonly NodeName[], current: Definition, number: number): Definition {
  const change = random.pickWeighted<Partial<Definition>>([
    [3, { isDeleted: true }],
    [3, { file: `file${number}` }],
    [3, { home: random.pick(nodes) }],
    [2, { file: random.pick(["typo", "absent"]) }],
    [2, { level: number }],
    [1, { shape: random.pick(SHAPES) }],
    [1, { agent: random.pick(AGENTS.filter((agent) => agent !== current.agent)) }],
    [1, { id: current.id === "db" ? "renamed" : "db" }],
  ]);
  return { ...current, isDeleted: false, ...change };
}

function loadStep(definition: Definition): string {
  return ["config", ...configurationLines(definition)].join("\n  ");
}

function configurationLines({ id, agent, shape, file, level, home, isDeleted }: Definition): readonly string[] {
  const others = ["primitive power stonith:fence_sim", "primitive app ocf:test:Dummy op monitor interval=5s"];
  if (isDeleted) return others;
  const type = shape === "promotable" ? "StrictStateful" : agent;
  const meta = shape === "migratable" ? " meta allow-migrate=true" : "";
  // A unit has no parameters and cannot migrate. Another file makes it another unit.
  const definition =
    type === "unit" ? `systemd:${id}-${file}` : `ocf:test:${type} params file=${file} level=${level}${meta}`;
  const primitive = `primitive ${id} ${definition} op monitor interval=2s`;
  const location = (resource: string) => `location home ${resource} 100: ${home}`;
  const lines = {
    primitive: [primitive, location(id)],
    migratable: [primitive, location(id)],
    group: [primitive, `group site ${id} app`, location("site")],
    clone: [primitive, `clone all ${id}`],
    promotable: [
      `${primitive} op monitor interval=3s role=Promoted`,
      `clone all ${id} meta promotable=true notify=true`,
    ],
  };
  return [...others, ...lines[shape]];
}
