/**
 * Renders the output of `crm_mon --output-as=xml`, which conforms to Pacemaker 2.1's schema (api-result.rng).
 *
 * The schema has no elements for leases, links or the witness; use `--output-as=json` for those.
 */

import type { LocationConstraint, Values } from "../../core/cib/configuration.js";
import { sortedKeys } from "../../core/model/names.js";
import { instanceViews, type NodeView } from "../../core/resources/scheduler/current.js";
import { element, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { dcVersion, nodeId } from "../cluster/membership.js";
import { userAttributes } from "../cluster/nodes.js";
import { ticketViews } from "../cluster/tickets.js";
import type { DisplayOptions, Section } from "../display-options.js";
import { filterNodes, filterResources } from "../filter.js";
import type { StatusModel } from "../model.js";
import { filterBans } from "../resources/constraints.js";
import { resourceCounts } from "../resources/resources.js";
import { formatDate } from "../text/date.js";
import { resultXml } from "./envelope.js";
import { failuresXml, fencingXml, historyXml } from "./history-xml.js";
import { resourcesXml } from "./resource-xml.js";
import { ticketsXml } from "./ticket-xml.js";

export function statusXml(model: StatusModel, options: DisplayOptions): string {
  const document = resultXml("crm_mon -1 --output-as=xml", statusElements(model, options), { code: 0, message: "OK" });
  return `<?xml version="1.0"?>\n${document}`;
}

/** Returns the output of `crm_mon --as-xml`: the same sections under the root element of Pacemaker 1.1. */
export function legacyStatusXml(model: StatusModel, options: DisplayOptions): string {
  return printXml(element("crm_mon", { version: model.state.version }, statusElements(model, options))).trimEnd();
}

function statusElements(model: StatusModel, options: DisplayOptions): XmlElement[] {
  const ifShown = (section: Section, build: () => XmlElement) => (options.sections.has(section) ? [build()] : []);
  const nodes = filterNodes(model, options);
  const perNode = (build: (node: NodeView, model: StatusModel) => XmlElement | XmlElement[]) =>
    nodes.flatMap((node) => build(node, model));
  const elements = [
    summaryXml(model, options),
    ...ifShown("nodes", () => element("nodes", {}, perNode(nodeXml))),
    ...ifShown("resources", () => resourcesXml(filterResources(model, options), model)),
    ...ifShown("attributes", () => element("node_attributes", {}, perNode(attributesXml))),
    ...ifShown("operations", () => historyXml(model, options)),
    ...ifShown("failures", () => failuresXml(model, options)),
    ...ifShown("fencing-succeeded", () => fencingXml(model, options)),
    ...ifShown("tickets", () => ticketsXml(ticketViews(model.state))),
    ...ifShown("bans", () => element("bans", {}, filterBans(model, options).map(banXml))),
  ];
  return elements.filter(({ tag, children }) => children.length > 0 || REQUIRED_ELEMENTS.includes(tag));
}

/** Consumers expect these elements even if they are empty. */
const REQUIRED_ELEMENTS: readonly string[] = ["nodes", "resources"];

function summaryXml(model: StatusModel, { sections }: DisplayOptions): XmlElement {
  return element("summary", {}, [
    ...(sections.has("stack") ? [element("stack", { type: "quorate" })] : []),
    ...(sections.has("dc") ? [dcXml(model)] : []),
    ...(sections.has("times") ? timesXml(model) : []),
    ...(sections.has("counts") ? countsXml(model) : []),
    ...(sections.has("options") ? [optionsXml(model)] : []),
  ]);
}

function dcXml({ state }: StatusModel): XmlElement {
  const { dc, membership, quorate } = state;
  if (dc === undefined) return element("current_dc", { present: false });
  const id = nodeId(dc, membership);
  const version = dcVersion(state);
  const isMixed = state.peers.some((peer) => peer.version !== state.version);
  return element("current_dc", { present: true, version, name: dc, id, with_quorum: quorate, mixed_version: isMixed });
}

function timesXml({ state, now }: StatusModel): XmlElement[] {
  const { time, author, comment } = state.revision;
  const change = { time: time > 0 ? formatDate(time) : "", user: author, client: comment, origin: "" };
  return [element("last_update", { time: formatDate(now) }), element("last_change", change)];
}

function countsXml(model: StatusModel): XmlElement[] {
  const { total, disabled, blocked } = resourceCounts(model);
  return [
    element("nodes_configured", { number: Object.keys(model.state.membership.nodes).length }),
    element("resources_configured", { number: total, disabled, blocked }),
  ];
}

function optionsXml({ view }: StatusModel): XmlElement {
  const { options } = view.settings;
  return element("cluster_options", {
    "stonith-enabled": options["stonith-enabled"],
    "symmetric-cluster": options["symmetric-cluster"],
    "no-quorum-policy": options["no-quorum-policy"],
    "maintenance-mode": options["maintenance-mode"],
    "stop-all-resources": options["stop-all-resources"],
    "stonith-timeout-ms": options["stonith-timeout"],
    "priority-fencing-delay-ms": options["priority-fencing-delay"],
  });
}

function nodeXml(node: NodeView, { state, view }: StatusModel): XmlElement {
  const instances = view.resources.flatMap(instanceViews);
  return element("node", {
    name: node.name,
    id: nodeId(node.name, state.membership),
    online: node.online,
    standby: node.standby,
    standby_onfail: node.standbyOnFail,
    maintenance: node.maintenance,
    pending: node.pending,
    unclean: node.unclean !== undefined,
    health: healthColor(view.settings.nodesByName.get(node.name)?.attributes ?? {}),
    shutdown: node.shutdown,
    expected_up: node.state !== "left",
    is_dc: node.name === state.dc,
    resources_running: instances.filter(({ on }) => on.some((location) => location.node === node.name)).length,
    type: "member",
  });
}

/** Returns the worst of a node's health attributes. A negative score counts as red. */
function healthColor(attributes: Values): string {
  const values = Object.entries(attributes).flatMap(([name, value]) =>
    name.startsWith("#health") ? value.toLowerCase() : [],
  );
  if (values.some((value) => value === "red" || value.startsWith("-"))) return "red";
  return values.includes("yellow") ? "yellow" : "green";
}

function attributesXml({ name }: NodeView, model: StatusModel): XmlElement[] {
  const values = userAttributes(name, model);
  const attributes = sortedKeys(values).map((key) => element("attribute", { name: key, value: values[key] }));
  return attributes.length > 0 ? [element("node", { name }, attributes)] : [];
}

function banXml({ id, resource, node, score, role }: LocationConstraint): XmlElement {
  const promoted = role === "Promoted";
  return element("ban", { id, resource, node, weight: score, "promoted-only": promoted, master_only: promoted });
}
