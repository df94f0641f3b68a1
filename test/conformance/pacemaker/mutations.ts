/**
 * Mutates a CIB at random: a node leaves or is lost, an operation gets another result, an option or score changes, or a
 * constraint is added or removed. This turns a corpus case into a new but still realistic input.
 */

import type { Random } from "../../../sim/random.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { childOf, element, type XmlElement } from "../../../src/formats/xml/element.js";
import { printXmlFlat } from "../../../src/formats/xml/printer.js";

export interface MutatedCib {
  readonly cib: XmlElement;
  /** A short description of each changed element, in its new form. */
  readonly descriptions: readonly string[];
}

const MAX_MUTATIONS = 3;

export function mutateCib(original: XmlElement, random: Random): MutatedCib {
  const descriptions: string[] = [];
  let cib = original;
  for (let left = 1 + random.integer(MAX_MUTATIONS); left > 0; left--) {
    const { tags, mutate } = random.pick(MUTATIONS);
    const candidates = allElements(cib).filter(({ tag }) => tags.includes(tag));
    if (candidates.length === 0) continue;
    const before = random.pick(candidates);
    const after = mutate(before, random, cib);
    if (after === before) continue;
    cib = replaceElement(cib, before, after);
    descriptions.push(after ? summarize(after) : `no ${summarize(before)}`);
  }
  return { cib, descriptions };
}

/** Prints the element and its first child, which is where mutations insert. Deeper levels are omitted. */
function summarize(changed: XmlElement): string {
  return printXmlFlat({
    ...changed,
    children: changed.children.slice(0, 1).map((child) => ({ ...child, children: [] })),
  });
}

interface Mutation {
  readonly tags: readonly string[];
  /** Returns undefined to delete the element, or `before` itself if the mutation does not apply. */
  readonly mutate: (before: XmlElement, random: Random, cib: XmlElement) => XmlElement | undefined;
}

type Choices = Readonly<Record<string, readonly string[]>>;

const SCORES = ["INFINITY", "-INFINITY", "100", "-100", "1", "0"];
const RESOURCES = ["primitive", "group", "clone", "bundle"];
const CONSTRAINTS = ["rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"];

const NODE_STATES: readonly Values[] = [
  { in_ccm: "false", crmd: "offline" },
  { in_ccm: "false", crmd: "offline", join: "down", expected: "down" },
  { join: "down" },
  { expected: "down" },
];

const PROPERTIES: Choices = {
  "no-quorum-policy": ["stop", "freeze", "ignore", "fence", "demote"],
  "symmetric-cluster": ["true", "false"],
  "fencing-enabled": ["true", "false"],
  "fencing-action": ["reboot", "off"],
  "maintenance-mode": ["true"],
  "stop-all-resources": ["true"],
  "start-failure-is-fatal": ["true", "false"],
  "enable-startup-probes": ["false"],
  "placement-strategy": ["default", "utilization", "balanced", "minimal"],
  "node-health-strategy": ["migrate-on-red", "only-green", "progressive"],
};

const META: Choices = {
  "target-role": ["Stopped", "Started", "Unpromoted", "Promoted"],
  "is-managed": ["true", "false"],
  "resource-stickiness": ["0", "100", "INFINITY"],
  "migration-threshold": ["1", "3"],
  "allow-migrate": ["true", "false"],
  "multiple-active": ["stop_only", "block", "stop_unexpected", "stop_start"],
  "clone-max": ["1", "2", "3"],
  "promoted-max": ["1", "2"],
  interleave: ["true", "false"],
  notify: ["true", "false"],
  ordered: ["true", "false"],
  priority: ["5", "100"],
  critical: ["false"],
  maintenance: ["true"],
  requires: ["nothing", "quorum", "fencing"],
};

const MUTATIONS: readonly Mutation[] = [
  { tags: ["node_state"], mutate: (state, random) => withAttributes(state, random.pick(NODE_STATES)) },
  { tags: ["cib"], mutate: (cib, random) => withAttributes(cib, { "have-quorum": random.pick(["0", "1"]) }) },
  { tags: ["lrm_rsc_op"], mutate: withOtherResult },
  { tags: ["lrm_rsc_op"], mutate: () => undefined },
  { tags: ["nvpair"], mutate: withOtherValue },
  { tags: ["cluster_property_set"], mutate: (set, random) => withChild(set, pairFrom(PROPERTIES, random)) },
  { tags: RESOURCES, mutate: withOtherMeta },
  { tags: ["node"], mutate: inStandby },
  { tags: [...CONSTRAINTS, "rule"], mutate: withOtherScore },
  { tags: CONSTRAINTS, mutate: () => undefined },
  { tags: ["constraints"], mutate: withConstraint },
];

function withOtherResult(operation: XmlElement, random: Random): XmlElement {
  const isPending = random.chance(0.3);
  const rc = isPending ? "193" : random.pick(["0", "1", "2", "5", "6", "7", "8", "9"]);
  const status = isPending ? "-1" : "0";
  const [, key = ""] = (operation.attributes["transition-magic"] ?? "").split(";");
  return withAttributes(operation, {
    "rc-code": rc,
    "op-status": status,
    "transition-magic": `${status}:${rc};${key}`,
  });
}

function withOtherValue(pair: XmlElement, random: Random): XmlElement {
  const { name = "" } = pair.attributes;
  const values = PROPERTIES[name] ?? META[name];
  return values ? withAttributes(pair, { value: random.pick(values) }) : pair;
}

function withOtherMeta(resource: XmlElement, random: Random): XmlElement {
  return withChild(resource, element("meta_attributes", { id: newId(random) }, [pairFrom(META, random)]));
}

function inStandby(node: XmlElement, random: Random): XmlElement {
  const pair = pairFrom({ standby: ["true"], maintenance: ["true"] }, random);
  return withChild(node, element("instance_attributes", { id: newId(random) }, [pair]));
}

function withOtherScore(constraint: XmlElement, random: Random): XmlElement {
  return constraint.attributes.score === undefined
    ? constraint
    : withAttributes(constraint, { score: random.pick(SCORES) });
}

function withConstraint(constraints: XmlElement, random: Random, cib: XmlElement): XmlElement {
  const configuration = childOf(cib, "configuration");
  const resources = childOf(configuration, "resources")?.children.filter(({ tag }) => RESOURCES.includes(tag)) ?? [];
  const nodes = childOf(configuration, "nodes")?.children ?? [];
  if (resources.length < 2 || nodes.length === 0) return constraints;
  const [one = "", other = ""] = [0, 1].map(() => random.pick(resources).attributes.id);
  if (one === other) return constraints;
  const id = newId(random);
  const score = random.pick(SCORES);
  const node = random.pick(nodes).attributes.uname ?? "";
  const constraint = random.pick([
    element("rsc_location", { id, rsc: one, node, score }),
    element("rsc_colocation", { id, rsc: one, "with-rsc": other, score }),
    element("rsc_order", { id, first: one, then: other, kind: random.pick(["Mandatory", "Optional", "Serialize"]) }),
  ]);
  return withChild(constraints, constraint);
}

function pairFrom(choices: Choices, random: Random): XmlElement {
  const [name, values] = random.pick(Object.entries(choices));
  return element("nvpair", { id: newId(random), name, value: random.pick(values) });
}

function newId(random: Random): string {
  return `random-${random.integer(1e9)}`;
}

function withAttributes(before: XmlElement, attributes: Values): XmlElement {
  const isUnchanged = Object.entries(attributes).every(([name, value]) => before.attributes[name] === value);
  return isUnchanged ? before : { ...before, attributes: { ...before.attributes, ...attributes } };
}

function withChild(before: XmlElement, child: XmlElement): XmlElement {
  return { ...before, children: [child, ...before.children] };
}

function allElements(root: XmlElement): readonly XmlElement[] {
  return [root, ...root.children.flatMap(allElements)];
}

function replaceElement(root: XmlElement, before: XmlElement, after: XmlElement | undefined): XmlElement {
  if (root === before) return after ?? root;
  const children = root.children.flatMap((child) =>
    child === before && !after ? [] : [replaceElement(child, before, after)],
  );
  return { ...root, children };
}
