/**
 * Parses and prints the alerts section of a CIB.
 *
 * A Quorate alert has one set of attributes and one of meta-attributes. Multiple sets and sets with rules are ignored
 * with a warning.
 */
import { ALERT_SUBJECTS, type Alert, type AlertRecipient, type Values } from "../../core/cib/configuration.js";
import { effectiveValues, isPlain, optionsOf } from "../../core/cib/options/attribute-sets.js";
import { defined } from "../common/defined.js";
import { childOf, childrenOf, element, type XmlElement } from "../xml/element.js";
import type { AttributeSetReader } from "./attribute-sets.js";
import type { AttributeReader } from "./attribute-values.js";
import { makeXmlId } from "./ids.js";
import { printSets } from "./print-attribute-sets.js";
import type { CibProblems } from "./problems.js";

export class AlertReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly attributeReader: AttributeReader,
    private readonly setReader: AttributeSetReader,
  ) {}

  readSection(section: XmlElement | undefined): readonly Alert[] {
    return childrenOf(section, "alert").map((alert) => this.readAlert(alert));
  }

  private readAlert(alert: XmlElement): Alert {
    const selection = childOf(alert, "select");
    const select = ALERT_SUBJECTS.filter((subject) => childOf(selection, `select_${subject}`));
    const selectedAttributes = childrenOf(childOf(selection, "select_attributes"), "attribute");
    return {
      id: this.attributeReader.required(alert, "id"),
      path: this.attributeReader.required(alert, "path"),
      ...this.readOptions(alert),
      ...defined({
        select: select.length > 0 ? select : undefined,
        selectAttributes:
          selectedAttributes.length > 0
            ? selectedAttributes.map((attribute) => this.attributeReader.required(attribute, "name"))
            : undefined,
      }),
      recipients: childrenOf(alert, "recipient").map((recipient): AlertRecipient => {
        const { id, value = "" } = recipient.attributes;
        return { value, ...defined({ id }), ...this.readOptions(recipient) };
      }),
    };
  }

  private readOptions(owner: XmlElement) {
    return {
      attributes: this.readValues(owner, "instance_attributes"),
      meta: this.readValues(owner, "meta_attributes"),
      ...defined({ description: owner.attributes.description }),
    };
  }

  private readValues(owner: XmlElement, tag: string): Values {
    const options = this.setReader.readOptions(owner, tag);
    if (isPlain(options)) return effectiveValues(options);
    this.problems.warning(owner, `<${tag}> of an alert is ignored: multiple sets and rules are not supported yet`);
    return {};
  }
}

export function printAlert(alert: Alert): XmlElement {
  const { id, path, description, recipients } = alert;
  return element("alert", defined({ id, description, path }), [
    ...printOptions(alert, id),
    ...printSelection(alert),
    ...recipients.map((recipient, index) => printRecipient(recipient, makeXmlId(id, "recipient", String(index + 1)))),
  ]);
}

function printRecipient(recipient: AlertRecipient, generatedId: string): XmlElement {
  const { id = generatedId, value, description } = recipient;
  return element("recipient", defined({ id, description, value }), printOptions(recipient, id));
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
