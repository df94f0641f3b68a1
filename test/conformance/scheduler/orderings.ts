/** Checks that the orderings between state-changing actions in Pacemaker's transition graph also hold in ours. */
import type { TransitionGraph } from "../../../src/core/resources/scheduler/graph.js";
import { childOf, childrenOf, type XmlElement } from "../../../src/formats/xml/element.js";
import { readXml } from "../../../src/formats/xml/reader.js";
import { actionLabel, outcomeLabel } from "./outcome.js";

interface Vertex {
  readonly id: number;
  readonly label: string | undefined;
  readonly after: readonly number[];
}

export interface OrderingComparison {
  /** The number of orderings in Pacemaker's graph, direct or transitive. */
  readonly expected: number;
  /** Each as `stop vip n1 < start vip n2`. */
  readonly missing: readonly string[];
}

/** Instances of one clone on the same node share a label, so an ordering of any of them counts for all. */
export function compareOrderings(expectedXml: string, graph: TransitionGraph): OrderingComparison {
  const theirs = orderings(readVertices(expectedXml));
  const ours = orderings(graph.actions.map((action) => ({ ...action, label: actionLabel(action) })));
  return { expected: theirs.size, missing: [...theirs].filter((ordering) => !ours.has(ordering)) };
}

function orderings(vertices: readonly Vertex[]): Set<string> {
  const byId = new Map(vertices.map((vertex) => [vertex.id, vertex]));
  const found = new Set<string>();
  for (const later of vertices.filter((vertex) => vertex.label !== undefined)) {
    const ancestors = new Set(later.after);
    for (const id of ancestors) {
      const earlier = byId.get(id);
      if (earlier?.label) found.add(`${earlier.label} < ${later.label}`);
      for (const next of earlier?.after ?? []) ancestors.add(next);
    }
  }
  return found;
}

function readVertices(xml: string): Vertex[] {
  const parsed = readXml(xml);
  if (parsed.kind === "error") throw new Error(`invalid transition graph: ${parsed.message}`);
  return childrenOf(parsed.root, "synapse").flatMap((synapse) => {
    const inputs = childrenOf(childOf(synapse, "inputs"), "trigger").flatMap((trigger) => trigger.children);
    const after = inputs.map((input) => Number(input.attributes.id));
    const actions = childOf(synapse, "action_set")?.children ?? [];
    return actions.map((action) => ({ id: Number(action.attributes.id), label: elementLabel(action), after }));
  });
}

function elementLabel(action: XmlElement): string | undefined {
  const { operation, on_node: node } = action.attributes;
  if (action.tag === "rsc_op") return outcomeLabel(operation, childOf(action, "primitive")?.attributes.id, node);
  if (action.tag !== "crm_event" || operation !== "stonith") return undefined;
  return outcomeLabel("fence", childOf(action, "attributes")?.attributes.CRM_meta_stonith_action, node);
}
