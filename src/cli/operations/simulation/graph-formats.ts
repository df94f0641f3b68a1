/** A transition graph as XML (`--save-graph`) and in the DOT language of Graphviz (`--save-dotfile`). */
import { formatAgent, type Values } from "../../../core/cib/configuration.js";
import { type Action, describeAction, type TransitionGraph } from "../../../core/resources/scheduler/graph.js";
import { element, type XmlElement } from "../../../formats/xml/element.js";
import { printXml } from "../../../formats/xml/printer.js";

/**
 * Returns the graph as XML, with one `<action>` per action. Its `after` attribute lists the ids of the actions that
 * must succeed first.
 */
export function printGraphXml({ actions }: TransitionGraph): string {
  return printXml(element("transition_graph", {}, actions.map(actionElement)));
}

function actionElement(action: Action): XmlElement {
  const { id, kind, after } = action;
  const parameters = Object.entries(action.kind === "resource" ? action.params : {});
  return element(
    "action",
    { id: String(id), kind, ...actionAttributes(action), ...(after.length > 0 ? { after: after.join(" ") } : {}) },
    parameters.map(([name, value]) => element("parameter", { name, value })),
  );
}

function actionAttributes(action: Action): Values {
  switch (action.kind) {
    case "resource": {
      const { operation, resource, node, agent, interval, expectedRc } = action;
      const numericAttributes = { interval: String(interval), "expected-rc": String(expectedRc) };
      return { operation, resource, node, agent: formatAgent(agent), ...numericAttributes };
    }
    case "fence":
      return { operation: action.action, node: action.node, reason: action.reason };
    case "clear":
      return { scope: action.scope, resource: action.resource, node: action.node };
    case "pseudo":
      return { name: action.task };
  }
}

const COLORS = { resource: "green", fence: "red", clear: "blue", pseudo: "orange" } as const;

/**
 * Returns the graph in Graphviz format. `blocked` describes steps that are needed but cannot run. They are drawn dashed
 * and without edges.
 */
export function printDot({ actions }: TransitionGraph, blocked: readonly string[] = []): string {
  const statements = [
    ...actions.map(
      (action) => `${action.id} [label=${JSON.stringify(describeAction(action))} color=${COLORS[action.kind]}]`,
    ),
    ...blocked.map((step) => `${JSON.stringify(`${step} (blocked)`)} [style=dashed]`),
    ...actions.flatMap(({ id, after }) => after.map((predecessor) => `${predecessor} -> ${id}`)),
  ];
  return `digraph transition {\n${statements.map((statement) => `  ${statement}\n`).join("")}}\n`;
}
