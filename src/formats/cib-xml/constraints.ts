/** Parses the constraints section of a CIB. */

import type {
  ColocationConstraint,
  ColocationSetConstraint,
  Constraint,
  LocationConstraint,
  LocationRuleConstraint,
  LocationSubject,
  OrderConstraint,
  OrderSetConstraint,
  ResourceSet,
  TicketConstraint,
} from "../../core/cib/configuration.js";
import { DISCOVERY_MODES, LOSS_POLICIES, ORDER_ACTIONS, ORDER_KINDS } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { toExpiringLocation } from "../common/expiring-location.js";
import { withSpelling } from "../common/spelling.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import type { AttributeSetReader } from "./attribute-sets.js";
import { type AttributeReader, writtenIn } from "./attribute-values.js";
import type { CibProblems } from "./problems.js";

export class ConstraintReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly attributeReader: AttributeReader,
    private readonly setReader: AttributeSetReader,
  ) {}

  readSection(section: XmlElement | undefined): readonly Constraint[] {
    return (section?.children ?? []).flatMap((child): Constraint[] => {
      this.checkLifetime(child);
      this.warnOfInstances(child);
      switch (child.tag) {
        case "rsc_location":
          return this.readLocation(child);
        case "rsc_colocation":
          return [withSpelling(this.readColocation(child), writtenIn(child))];
        case "rsc_order":
          return [withSpelling(this.readOrder(child), writtenIn(child))];
        case "rsc_ticket":
          return [withSpelling(this.readTicket(child), writtenIn(child))];
        default:
          return [];
      }
    });
  }

  /** Refuses lifetime rules that the model cannot hold: without them the constraint would apply at other times. */
  private checkLifetime(element: XmlElement): void {
    const lifetime = childOf(element, "lifetime");
    const isPairColocation = element.tag === "rsc_colocation" && !childOf(element, "resource_set");
    const maxRules = isPairColocation || element.tag === "rsc_location" ? 1 : 0;
    if (lifetime && childrenOf(lifetime, "rule").length > maxRules)
      this.problems.error(
        lifetime,
        "lifetime is supported only with one rule, on a location or a colocation of two resources",
      );
  }

  private warnOfInstances(element: XmlElement): void {
    for (const name of ["rsc-instance", "with-rsc-instance", "first-instance", "then-instance"]) {
      if (element.attributes[name] === undefined) continue;
      this.problems.warning(element, `${name} has no effect: the constraint applies to the whole clone`, name);
    }
  }

  private readLocation(element: XmlElement): (LocationConstraint | LocationRuleConstraint)[] {
    const subject = this.readSubject(element);
    if (!subject) return [];
    const id = this.attributeReader.required(element, "id");
    const rules = childrenOf(element, "rule").map((rule) => this.setReader.readRule(rule));
    const lifetime = childOf(childOf(element, "lifetime"), "rule");
    const { node } = element.attributes;
    const score = this.attributeReader.score(element);
    const commonFields = defined({
      role: this.attributeReader.role(element, "role"),
      discovery: this.attributeReader.choice(element, "resource-discovery", DISCOVERY_MODES),
    });
    if (subject.kind === "resource" && node && score !== undefined && rules.length === 0 && !lifetime) {
      return [
        withSpelling({ kind: "location", id, resource: subject.id, node, score, ...commonFields }, writtenIn(element)),
      ];
    }
    const optionalFields = defined({ node, score, lifetime: lifetime && this.setReader.readRule(lifetime) });
    const constraint: LocationRuleConstraint = {
      kind: "location-rule",
      id,
      of: subject,
      rules,
      ...optionalFields,
      ...commonFields,
    };
    const spelled = withSpelling(constraint, writtenIn(element));
    return [toExpiringLocation(spelled) ?? spelled];
  }

  private readSubject(element: XmlElement): LocationSubject | undefined {
    const { rsc, "rsc-pattern": pattern } = element.attributes;
    if (rsc !== undefined) return { kind: "resource", id: rsc };
    if (pattern !== undefined) return { kind: "pattern", pattern };
    const sets = this.readResourceSets(element);
    if (sets.length > 0) return { kind: "sets", sets };
    this.problems.error(element, "<rsc_location> needs rsc, rsc-pattern or a <resource_set>");
    return undefined;
  }

  private readColocation(element: XmlElement): ColocationConstraint | ColocationSetConstraint {
    const sets = this.readResourceSets(element);
    const commonFields = {
      id: this.attributeReader.required(element, "id"),
      score: this.attributeReader.score(element) ?? 0,
      ...defined({
        nodeAttribute: element.attributes["node-attribute"],
        influence: this.attributeReader.boolean(element, "influence"),
      }),
    };
    if (sets.length > 0) return { kind: "colocation-set", ...commonFields, sets };
    const lifetime = childOf(childOf(element, "lifetime"), "rule");
    return {
      kind: "colocation",
      ...commonFields,
      resource: this.attributeReader.required(element, "rsc"),
      with: this.attributeReader.required(element, "with-rsc"),
      ...defined({
        role: this.attributeReader.role(element, "rsc-role"),
        withRole: this.attributeReader.role(element, "with-rsc-role"),
        lifetime: lifetime && this.setReader.readRule(lifetime),
      }),
    };
  }

  private readOrder(element: XmlElement): OrderConstraint | OrderSetConstraint {
    const id = this.attributeReader.required(element, "id");
    const orderKind = this.readOrderKind(element);
    const symmetrical = this.attributeReader.boolean(element, "symmetrical") ?? orderKind !== "Serialize";
    const sets = this.readResourceSets(element);
    if (sets.length > 0) return { kind: "order-set", id, orderKind, symmetrical, sets };
    const firstAction = this.attributeReader.choice(element, "first-action", ORDER_ACTIONS) ?? "start";
    return {
      kind: "order",
      id,
      orderKind,
      first: this.attributeReader.required(element, "first"),
      firstAction,
      then: this.attributeReader.required(element, "then"),
      thenAction: this.attributeReader.choice(element, "then-action", ORDER_ACTIONS) ?? firstAction,
      symmetrical,
      ...defined({ requireAll: this.attributeReader.boolean(element, "require-all") }),
    };
  }

  /** Older configurations use a score instead of a kind. A missing or positive score means Mandatory. */
  private readOrderKind(element: XmlElement): OrderConstraint["orderKind"] {
    const kind = this.attributeReader.choice(element, "kind", ORDER_KINDS);
    if (kind || element.attributes.kind !== undefined) return kind ?? "Mandatory";
    return (this.attributeReader.score(element) ?? 1) > 0 ? "Mandatory" : "Optional";
  }

  private readTicket(element: XmlElement): TicketConstraint {
    const sets = this.readResourceSets(element);
    return {
      kind: "ticket",
      id: this.attributeReader.required(element, "id"),
      ticket: this.attributeReader.required(element, "ticket"),
      ...defined({
        resource: sets.length > 0 ? undefined : this.attributeReader.required(element, "rsc"),
        role: this.attributeReader.role(element, "rsc-role"),
        sets: sets.length > 0 ? sets : undefined,
        lossPolicy: this.attributeReader.choice(element, "loss-policy", LOSS_POLICIES),
      }),
    };
  }

  private readResourceSets(element: XmlElement): readonly ResourceSet[] {
    return childrenOf(element, "resource_set").map((set) => this.readResourceSet(this.setReader.resolve(set)));
  }

  private readResourceSet(element: XmlElement): ResourceSet {
    const set: ResourceSet = {
      id: this.attributeReader.required(element, "id"),
      members: childrenOf(element, "resource_ref").map((member) => this.attributeReader.required(member, "id")),
      ...defined({
        sequential: this.attributeReader.boolean(element, "sequential"),
        requireAll: this.attributeReader.boolean(element, "require-all"),
        ordering: this.attributeReader.choice(element, "ordering", ["group", "listed"] as const),
        action: this.attributeReader.choice(element, "action", ORDER_ACTIONS),
        role: this.attributeReader.role(element, "role"),
        score: this.attributeReader.score(element),
        kind: this.attributeReader.choice(element, "kind", ORDER_KINDS),
      }),
    };
    return withSpelling(set, writtenIn(element));
  }
}
