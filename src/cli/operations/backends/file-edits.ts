/** Applies changes to the XML of a CIB file, leaving everything else in it as it is. */

import type { Configuration } from "../../../core/cib/configuration.js";
import { applyTicketChange, findTicket, type TicketChange } from "../../../core/cib/tickets.js";
import { ticketChangeError } from "../../../core/cib/validation/tickets.js";
import type { RequestOf } from "../../../core/protocol/client-api.js";
import { makeXmlId } from "../../../formats/cib-xml/ids.js";
import { printTicket } from "../../../formats/cib-xml/print-status.js";
import { CIB_SCHEMA, configurationElement } from "../../../formats/cib-xml/printer.js";
import type { CibDocument } from "../../../formats/cib-xml/reader.js";
import { upgradeCib } from "../../../formats/cib-xml/upgrade.js";
import { applyNotes } from "../../../formats/cib-xml/xml-notes.js";
import { childOf, element, type XmlElement } from "../../../formats/xml/element.js";
import { printXml } from "../../../formats/xml/printer.js";
import { invalidConfiguration, noSuchObject } from "../../common/command-error.js";
import { versionOf } from "./conversion.js";

/** Replaces the `<configuration>` of `cib`, whose parsed form is `document`. */
export function withConfiguration(cib: XmlElement, document: CibDocument, configuration: Configuration): XmlElement {
  // The notes were computed with every node present and without node ids, and apply only to the same form.
  const emptyNodes = Object.fromEntries(
    Object.keys(document.configuration.nodes).map((name) => [name, { attributes: [] }]),
  );
  const canonical = configurationElement({ ...configuration, nodes: { ...emptyNodes, ...configuration.nodes } }, {});
  const printed = applyNotes(canonical, configuration.xmlNotes ?? document.configuration.xmlNotes ?? []);
  const isNeeded = ({ tag, children }: XmlElement) =>
    children.length > 0 || childOf(childOf(cib, "configuration"), tag);
  const section = {
    ...printed,
    children: printed.children.filter(isNeeded).map((child) => withNodeIds(child, document)),
  };
  // The model has only the current syntax, which an old schema would reject.
  const isUpgraded = /^pacemaker-[012]\./.test(cib.attributes["validate-with"] ?? "") && upgradeCib(cib) !== cib;
  const attributes = { ...cib.attributes, ...(isUpgraded ? { "validate-with": CIB_SCHEMA } : {}) };
  return withChild({ ...cib, attributes }, section, () => section);
}

/**
 * Returns a `nodes` section with the document's node ids, and any other section unchanged. The status refers to nodes
 * by id, so they keep it even if the configuration came with another document's notes.
 */
function withNodeIds(section: XmlElement, { status }: CibDocument): XmlElement {
  if (section.tag !== "nodes") return section;
  const children = section.children.map((node) => {
    const id = status.imported.nodes.find(({ name }) => name === node.attributes.uname)?.id;
    return id === undefined ? node : { ...node, attributes: { ...node.attributes, id } };
  });
  return { ...section, children };
}

/** Changes a node's transient attributes. Like Pacemaker, adds the node's `<node_state>` if there is none. */
export function withTransientAttributes(
  cib: XmlElement,
  { status }: CibDocument,
  { node, set, remove }: RequestOf<"set-status-attributes">,
): XmlElement {
  const id = status.imported.nodes.find(({ name }) => name === node)?.id;
  if (id === undefined) throw noSuchObject(`the CIB has no node "${node}"`);
  const changePairs = (pairs: XmlElement) =>
    Object.entries(set).reduce(
      (parent, [name, value]) =>
        withChild(
          parent,
          element("nvpair", { id: makeXmlId("status", id, name.replace("#", ".")), name }),
          (pair) => ({ ...pair, attributes: { ...pair.attributes, value } }),
          "name",
        ),
      {
        ...pairs,
        children: pairs.children.filter(({ attributes }) => !remove.includes(attributes.name ?? "")),
      } as XmlElement,
    );
  const changeState = (state: XmlElement) =>
    withChild(state, element("transient_attributes", { id }), (transient) =>
      withChild(transient, element("instance_attributes", { id: `status-${id}` }), changePairs),
    );
  return withChild(cib, element("status"), (status) =>
    withChild(status, element("node_state", { id, uname: node }), changeState, "id"),
  );
}

/** Changes a `<ticket_state>`. `now` is in milliseconds since 1970. */
export function withTicket(cib: XmlElement, { status }: CibDocument, change: TicketChange, now: number): XmlElement {
  const { tickets = {} } = status;
  const error = ticketChangeError(tickets, change);
  if (error) throw invalidConfiguration(error);
  const before = findTicket(tickets, change.ticket);
  const after = applyTicketChange(before, change);
  const time = after?.granted && !before?.granted ? { lastGranted: Math.floor(now / 1000) } : {};
  const { [change.ticket]: _before, ...others } = tickets;
  const all = after ? { ...tickets, [change.ticket]: { ...after, ...time } } : others;
  // All tickets are printed again, because an old CIB stores them in another form.
  const section = element(
    "tickets",
    {},
    Object.entries(all).map(([id, ticket]) => printTicket(id, ticket)),
  );
  return withChild(cib, element("status"), (status) => withChild(status, section, () => section));
}

/** Changes the first child that has the tag of `initial` and its value of `key`, or else appends `initial`, changed. */
function withChild(
  parent: XmlElement,
  initial: XmlElement,
  change: (child: XmlElement) => XmlElement,
  key?: string,
): XmlElement {
  const existing = parent.children.find(
    ({ tag, attributes }) => tag === initial.tag && (key === undefined || attributes[key] === initial.attributes[key]),
  );
  const children = existing
    ? parent.children.map((child) => (child === existing ? change(child) : child))
    : [...parent.children, change(initial)];
  return { ...parent, children };
}

/**
 * Counts a change (Pacemaker Explained, "CIB Properties"): `epoch` for the configuration, `num_updates` for the status.
 * A version that the caller has raised is kept.
 */
export function withNextVersion(after: XmlElement, before: XmlElement): XmlElement {
  const old = versionOf(before.attributes);
  const given = versionOf(after.attributes);
  if (given.epoch > old.epoch || (given.epoch === old.epoch && given.number > old.number)) return after;
  const [oldSection, newSection] = [before, after].map((cib) => printXml(childOf(cib, "configuration") ?? cib));
  const counters =
    oldSection === newSection
      ? { epoch: String(old.number), num_updates: String((Number(before.attributes.num_updates) || 0) + 1) }
      : { epoch: String(old.number + 1), num_updates: "0" };
  return { ...after, attributes: { ...after.attributes, admin_epoch: String(old.epoch), ...counters } };
}
