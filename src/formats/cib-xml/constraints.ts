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
import { DISCOVERIES, LOSS_POLICIES, ORDER_ACTIONS, ORDER_KINDS } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { toExpiringLocation } from "../common/expiring-location.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import type { SetReader } from "./attribute-sets.js";
import type { AttributeReader } from "./attribute-values.js";
import type { CibProblems } from "./problems.js";

export class ConstraintReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly read: AttributeReader,
    private readonly sets: SetReader,
  ) {}

  readSection(section: XmlElement | undefined): readonly Constraint[] {
    return (section?.children ?? []).flatMap((child): Constraint[] => {
      this.checkLifetime(child);
      switch (child.tag) {
        case "rsc_location":
          return this.readLocation(child);
        case "rsc_colocation":
          return [this.readColocation(child)];
        case "rsc_order":
          return [this.readOrder(child)];
        case "rsc_ticket":
          return [this.readTicket(child)];
        default:
          return [];
      }
    });
  }

  /** Refuses lifetime rules that the model cannot hold: without them the constraint would apply at other times. */
  private checkLifetime(element: XmlElement): void {
    const lifetime = childOf(element, "lifetime");
    const isPair = element.tag === "rsc_colocation" && !childOf(element, "resource_set");
    const allowed = isPair || element.tag === "rsc_location" ? 1 : 0;
    if (lifetime && childrenOf(lifetime, "rule").length > allowed)
      this.problems.error(
        lifetime,
        "lifetime is supported only with one rule, on a location or a colocation of two resources",
      );
  }

  private readLocation(element: XmlElement): (LocationConstraint | LocationRuleConstraint)[] {
    const of = this.readSubject(element);
    if (!of) return [];
    const id = this.read.required(element, "id");
    const rules = childrenOf(element, "rule").map((rule) => this.sets.readRule(rule));
    const lifetime = childOf(childOf(element, "lifetime"), "rule");
    const { node } = element.attributes;
    const score = this.read.score(element);
    const common = defined({
      role: this.read.role(element, "role"),
      discovery: this.read.choice(element, "resource-discovery", DISCOVERIES),
    });
    if (of.kind === "resource" && node && score !== undefined && rules.length === 0 && !lifetime) {
      return [{ kind: "location", id, resource: of.id, node, score, ...common }];
    }
    const optionalFields = defined({ node, score, lifetime: lifetime && this.sets.readRule(lifetime) });
    const constraint: LocationRuleConstraint = { kind: "location-rule", id, of, rules, ...optionalFields, ...common };
    return [toExpiringLocation(constraint) ?? constraint];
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
    const common = {
      id: this.read.required(element, "id"),
      score: this.read.score(element) ?? 0,
      ...defined({
        nodeAttribute: element.attributes["node-attribute"],
        influence: this.read.boolean(element, "influence"),
      }),
    };
    if (sets.length > 0) return { kind: "colocation-set", ...common, sets };
    const lifetime = childOf(childOf(element, "lifetime"), "rule");
    return {
      kind: "colocation",
      ...common,
      resource: this.read.required(element, "rsc"),
      with: this.read.required(element, "with-rsc"),
      ...defined({
        role: this.read.role(element, "rsc-role"),
        withRole: this.read.role(element, "with-rsc-role"),
        lifetime: lifetime && this.sets.readRule(lifetime),
      }),
    };
  }

  private readOrder(element: XmlElement): OrderConstraint | OrderSetConstraint {
    const id = this.read.required(element, "id");
    const orderKind = this.readOrderKind(element);
    const symmetrical = this.read.boolean(element, "symmetrical") ?? orderKind !== "Serialize";
    const sets = this.readResourceSets(element);
    if (sets.length > 0) return { kind: "order-set", id, orderKind, symmetrical, sets };
    const firstAction = this.read.choice(element, "first-action", ORDER_ACTIONS) ?? "start";
    return {
      kind: "order",
      id,
      orderKind,
      first: this.read.required(element, "first"),
      firstAction,
      then: this.read.required(element, "then"),
      thenAction: this.read.choice(element, "then-action", ORDER_ACTIONS) ?? firstAction,
      symmetrical,
      ...defined({ requireAll: this.read.boolean(element, "require-all") }),
    };
  }

  /** Older configurations use a score instead of a kind. A missing or positive score means Mandatory. */
  private readOrderKind(element: XmlElement): OrderConstraint["orderKind"] {
    const kind = this.read.choice(element, "kind", ORDER_KINDS);
    if (kind || element.attributes.kind !== undefined) return kind ?? "Mandatory";
    return (this.read.score(element) ?? 1) > 0 ? "Mandatory" : "Optional";
  }

  private readTicket(element: XmlElement): TicketConstraint {
    const sets = this.readResourceSets(element);
    return {
      kind: "ticket",
      id: this.read.required(element, "id"),
      ticket: this.read.required(element, "ticket"),
      ...defined({
        resource: sets.length > 0 ? undefined : this.read.required(element, "rsc"),
        role: this.read.role(element, "rsc-role"),
        sets: sets.length > 0 ? sets : undefined,
        lossPolicy: this.read.choice(element, "loss-policy", LOSS_POLICIES),
      }),
    };
  }

  private readResourceSets(element: XmlElement): readonly ResourceSet[] {
    return childrenOf(element, "resource_set").map((set) => this.readResourceSet(this.sets.resolve(set)));
  }

  private readResourceSet(element: XmlElement): ResourceSet {
    return {
      id: this.read.required(element, "id"),
      members: childrenOf(element, "resource_ref").map((member) => this.read.required(member, "id")),
      ...defined({
        sequential: this.read.boolean(element, "sequential"),
        requireAll: this.read.boolean(element, "require-all"),
        ordering: this.read.choice(element, "ordering", ["group", "listed"] as const),
        action: this.read.choice(element, "action", ORDER_ACTIONS),
        role: this.read.role(element, "role"),
        score: this.read.score(element),
        kind: this.read.choice(element, "kind", ORDER_KINDS),
      }),
    };
  }
}
