/** Codecs for constraints (proto/constraints.proto). */
import * as enums from "#enums";
import type { Constraint, LocationSubject, ResourceSet } from "../../core/cib/configuration.js";
import { enumeration, flag, list, number, optional, optionalItems, record, text, union } from "../codec.js";
import { role } from "./common.js";
import { rule, spelling } from "./rules.js";

const orderAction = enumeration(enums.OrderAction, ["start", "stop", "promote", "demote"]);
const orderKind = enumeration(enums.OrderKind, ["Mandatory", "Optional", "Serialize"]);
const discovery = enumeration(enums.ResourceDiscovery, ["always", "never", "exclusive"]);

const resourceSets = list(
  record<ResourceSet>({
    id: text,
    members: list(text),
    sequential: optional(flag),
    requireAll: optional(flag),
    ordering: optional(enumeration(enums.SetOrdering, ["group", "listed"])),
    action: optional(orderAction),
    role: optional(role),
    score: optional(number),
    kind: optional(orderKind),
    spelling,
  }),
);

export const constraint = union<Constraint>({
  location: {
    id: text,
    resource: text,
    node: text,
    score: number,
    role: optional(role),
    until: optional(text),
    discovery: optional(discovery),
    spelling,
  },
  "location-rule": {
    id: text,
    of: union<LocationSubject>({ resource: { id: text }, pattern: { pattern: text }, sets: { sets: resourceSets } }),
    node: optional(text),
    score: optional(number),
    rules: list(rule),
    role: optional(role),
    discovery: optional(discovery),
    lifetime: optional(rule),
    spelling,
  },
  colocation: {
    id: text,
    score: number,
    resource: text,
    role: optional(role),
    with: text,
    withRole: optional(role),
    nodeAttribute: optional(text),
    influence: optional(flag),
    lifetime: optional(rule),
    spelling,
  },
  "colocation-set": {
    id: text,
    score: number,
    sets: resourceSets,
    nodeAttribute: optional(text),
    influence: optional(flag),
    spelling,
  },
  order: {
    id: text,
    orderKind,
    first: text,
    firstAction: orderAction,
    then: text,
    thenAction: orderAction,
    symmetrical: flag,
    requireAll: optional(flag),
    spelling,
  },
  "order-set": { id: text, orderKind, symmetrical: flag, sets: resourceSets, spelling },
  ticket: {
    id: text,
    ticket: text,
    resource: optional(text),
    role: optional(role),
    sets: optionalItems(resourceSets),
    lossPolicy: optional(enumeration(enums.LossPolicy, ["fence", "stop", "freeze", "demote"])),
    spelling,
  },
});
