/**
 * The schemas of constraints in cluster YAML. An id is the key of its object.
 *
 *     l-web: { location: web, node: lb1, score: 100 }
 *     l-net:
 *       location: { pattern: ^web }
 *       rules: [{ score: -INFINITY, and: [{ attribute: pingd, operation: not_defined }] }]
 *     c-web: { colocation: web, with: cl-api, score: INFINITY }
 *     o-all: { order: { sets: [{ resources: [a, b], sequential: false }, { resources: [c] }] } }
 *     t-web: { ticket: site-a, resource: web, loss-policy: stop }
 */
import * as z from "zod/mini";
import type { Constraint, LocationSubject, ResourceSet } from "../../core/cib/configuration.js";
import { isRecord } from "../../core/model/records.js";
import { DISCOVERY_MODES, LOSS_POLICIES, ORDER_ACTIONS, ORDER_KINDS } from "../common/choices.js";
import { scalar, selected } from "../common/settings-schema.js";
import { choice, convert, FLAG, hasKey, ID, object, ROLE, SCORE, spelled, TEXT, TEXTS } from "./fields.js";
import { RULE } from "./options.js";

type WithoutId<T> = T extends unknown ? Omit<T, "id"> : never;
type ConstraintSchema = z.ZodMiniType<WithoutId<Constraint>>;

const SETS = z.array(
  object(
    {
      id: ID,
      resources: z._default(TEXTS, []),
      sequential: FLAG,
      "require-all": FLAG,
      ordering: z.optional(choice(["group", "listed"])),
      action: z.optional(choice(ORDER_ACTIONS)),
      role: ROLE,
      score: z.optional(SCORE),
      kind: z.optional(choice(ORDER_KINDS)),
    },
    ({ resources, sequential, "require-all": requireAll, role, score, ...fields }): ResourceSet =>
      spelled({ ...fields, members: resources }, { sequential, requireAll, role, score }),
  ),
);
const SETS_MAPPING = object({ sets: SETS }, ({ sets }) => sets);

const LOCATION_OPTIONS = { role: ROLE, discovery: z.optional(choice(DISCOVERY_MODES)) };

const LOCATION: ConstraintSchema = object(
  { location: z.string(), node: z.string(), score: SCORE, until: TEXT, ...LOCATION_OPTIONS },
  ({ location, score, role, ...fields }) =>
    spelled({ kind: "location", resource: location, ...fields }, { score, role }),
);

const SUBJECT = selected<LocationSubject>((value) => {
  if (!isRecord(value)) return convert(z.string(), (id) => ({ kind: "resource", id }) as const);
  if (hasKey(value, "sets")) return convert(SETS_MAPPING, (sets) => ({ kind: "sets", sets }) as const);
  return object({ pattern: z.string() }, ({ pattern }) => ({ kind: "pattern", pattern }) as const);
});

const RULE_LOCATION: ConstraintSchema = object(
  {
    location: SUBJECT,
    node: TEXT,
    score: z.optional(SCORE),
    rules: z._default(z.array(RULE), []),
    lifetime: z.optional(RULE),
    ...LOCATION_OPTIONS,
  },
  ({ location, score, role, ...fields }) =>
    spelled({ kind: "location-rule", of: location, ...fields }, { score, role }),
);

const COLOCATION_OPTIONS = { score: SCORE, "node-attribute": TEXT, influence: FLAG };

const COLOCATION: ConstraintSchema = object(
  {
    colocation: z.string(),
    with: z.string(),
    role: ROLE,
    "with-role": ROLE,
    lifetime: z.optional(RULE),
    ...COLOCATION_OPTIONS,
  },
  ({ colocation, with: primary, lifetime, "node-attribute": nodeAttribute, "with-role": withRole, ...parsed }) =>
    spelled(
      { kind: "colocation", resource: colocation, with: primary, lifetime, nodeAttribute },
      { ...parsed, withRole },
    ),
);

const SET_COLOCATION: ConstraintSchema = object(
  { colocation: SETS_MAPPING, ...COLOCATION_OPTIONS },
  ({ colocation, "node-attribute": nodeAttribute, ...parsed }) =>
    spelled({ kind: "colocation-set", sets: colocation, nodeAttribute }, parsed),
);

const ORDER_OPTIONS = { kind: z._default(choice(ORDER_KINDS), "Mandatory"), symmetrical: FLAG };

const STEP = scalar(`RESOURCE or RESOURCE:ACTION, where ACTION is one of ${ORDER_ACTIONS.join(", ")}`, (text) => {
  const [resource = "", name, ...rest] = text.split(":");
  const action = ORDER_ACTIONS.find((each) => each === name);
  return name === undefined || (action && rest.length === 0) ? { resource, action } : undefined;
});

const STEPS = selected((value) =>
  Array.isArray(value) && value.length === 2
    ? z.tuple([STEP, STEP])
    : "must name two resources; for more, use a set: { sets: [{ resources: [a, b, c] }] }",
);

const ORDER: ConstraintSchema = object(
  { order: STEPS, "require-all": FLAG, ...ORDER_OPTIONS },
  ({ order: [first, then], kind, symmetrical, "require-all": requireAll }) => {
    const firstAction = first.action ?? "start";
    // The second action defaults to the first (Pacemaker Explained, "Ordering Properties").
    const steps = { first: first.resource, firstAction, then: then.resource, thenAction: then.action ?? firstAction };
    return {
      symmetrical: kind !== "Serialize",
      ...spelled({ kind: "order", orderKind: kind, ...steps }, { symmetrical, requireAll }),
    };
  },
);

const SET_ORDER: ConstraintSchema = object(
  { order: SETS_MAPPING, ...ORDER_OPTIONS },
  ({ order, kind, symmetrical }) => ({
    symmetrical: kind !== "Serialize",
    ...spelled({ kind: "order-set", orderKind: kind, sets: order }, { symmetrical }),
  }),
);

const TICKET: ConstraintSchema = object(
  {
    ticket: z.string(),
    resource: TEXT,
    role: ROLE,
    sets: z.optional(SETS),
    "loss-policy": z.optional(choice(LOSS_POLICIES)),
  },
  ({ role, "loss-policy": lossPolicy, ...fields }) => spelled({ kind: "ticket", ...fields, lossPolicy }, { role }),
);

export const CONSTRAINT = selected<WithoutId<Constraint>>((value) => {
  const { location, rules, lifetime, colocation, order, ticket } = isRecord(value)
    ? value
    : ({} as Record<string, unknown>);
  if (location !== undefined) return isRecord(location) || rules || lifetime ? RULE_LOCATION : LOCATION;
  if (colocation !== undefined) return isRecord(colocation) ? SET_COLOCATION : COLOCATION;
  if (order !== undefined) return isRecord(order) ? SET_ORDER : ORDER;
  return ticket === undefined ? "must be a mapping with location, colocation, order or ticket" : TICKET;
});
