/**
 * Parses and prints the alerts section of a CIB.
 *
 * A Quorate alert has one set of attributes and one of meta-attributes. Multiple sets and sets with rules are ignored
 * with a warning.
 */

import { ALERT_SUBJECTS, type Alert, type AlertRecipient, type Values } from "../../core/cib/configuration.js";
import { effectiveValues, isPlain, optionsOf, unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { defined } from "../common/defined.js";
import { childOf, childrenOf, element, type XmlElement } from "../xml/element.js";
import { readOptions } from "./attribute-sets.js";
import type { ElementReader } from "./attribute-values.js";
import { makeXmlId } from "./ids.js";
import { printSets } from "./print-attribute-sets.js";

export function readAlert(reader: ElementReader, alert: XmlElement): Alert {
  const selection = childOf(alert, "select");
  const select = ALERT_SUBJECTS.filter((subject) => childOf(selection, `select_${subject}`));
  const selected = childrenOf(childOf(selection, "select_attributes"), "attribute");
  return {
    id: reader.required(alert, "id"),
    path: reader.required(alert, "path"),
    ...readAlertOptions(reader, alert),
    ...defined({
      select: unlessEmpty(select),
      selectAttributes: unlessEmpty(selected)?.map((each) => reader.required(each, "name")),
    }),
    recipients: childrenOf(alert, "recipient").map((recipient): AlertRecipient => {
      const { id, value = "" } = recipient.attributes;
      return { value, ...defined({ id }), ...readAlertOptions(reader, recipient) };
    }),
  };
}

function readAlertOptions(reader: ElementReader, owner: XmlElement) {
  return {
    attributes: readValues(reader, owner, "instance_attributes"),
    meta: readValues(reader, owner, "meta_attributes"),
    ...defined({ description: owner.attributes.description }),
  };
}

function readValues(reader: ElementReader, owner: XmlElement, tag: string): Values {
  const options = readOptions(reader, owner, tag);
  if (isPlain(options)) return effectiveValues(options);
  reader.problems.warning(owner, `<${tag}> of an alert is ignored: multiple sets and rules are not supported yet`);
  return {};
}

export function printAlert(alert: Alert): XmlElement {
  const { id, path, description, recipients } = alert;
  return element("alert", { id, description, path }, [
    ...printOptions(alert, id),
    ...printSelection(alert),
    ...recipients.map((recipient, index) => printRecipient(recipient, makeXmlId(id, "recipient", String(index + 1)))),
  ]);
}

function printRecipient(recipient: AlertRecipient, generatedId: string): XmlElement {
  const { id = generatedId, value, description } = recipient;
  return element("recipient", { id, description, value }, printOptions(recipient, id));
}

function printOptions({ attributes, meta }: Alert | AlertRecipient, id: string): readonly XmlElement[] {
  return [
    ...printSets("instance_attributes", makeXmlId(id, "instance_attributes"), optionsOf(attributes)),
    ...printSets("meta_attributes", makeXmlId(id, "meta_attributes"), optionsOf(meta)),
  ];
}

function printSelection({ id, select, selectAttributes = [] }: Alert): readonly XmlElement[] {
  if (!select) return [];
  const attributeElements = selectAttributes.map((name) =>
    element("attribute", { id: makeXmlId(id, "select", name), name }),
  );
  const subjects = select.map((subject) =>
    element(`select_${subject}`, {}, subject === "attributes" ? attributeElements : []),
  );
  return [element("select", {}, subjects)];
}
