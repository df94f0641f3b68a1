/**
 * The schemas of primitives, templates, groups and clones in cluster YAML. An id is the key of its object.
 *
 *     db: { template: t-db, params: { port: 5432 }, utilization: { memory: 4096 } }
 *     cl-api: { clone: { api: { agent: ocf:heartbeat:nginx } }, meta: { interleave: true } }
 */

import * as z from "zod/mini";
import {
  type Clone,
  type Group,
  type OperationConfig,
  type Primitive,
  parseAgent,
} from "../../core/cib/configuration.js";
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { bundleRefusal } from "../../core/cib/validation/unsupported.js";
import { isRecord } from "../../core/model/records.js";
import { INVALID_AGENT, invalidAgentMessage } from "../common/invalid-agent.js";
import { selected } from "../common/settings-schema.js";
import { byId, convert, entries, hasKey, INTERVAL, object, orEmpty, present, spelled, TEXT } from "./fields.js";
import { OPTIONS, SETS } from "./options.js";

/** A list under `params` or `meta` holds attribute sets. Every other key is an option. */
const SETS_OR_TEXT = z.optional(
  selected<OperationConfig["paramSets"] | string>((value) => (Array.isArray(value) ? SETS : z.string())),
);
const OPERATION_FIELDS = { id: TEXT, interval: INTERVAL, params: SETS_OR_TEXT, meta: SETS_OR_TEXT };

const OPERATION = convert(
  orEmpty(z.catchall(z.object(OPERATION_FIELDS), z.string())),
  ({ id, interval, ...others }) => {
    const [paramSets, metaSets] = [others.params, others.meta].map((sets) =>
      typeof sets === "string" ? undefined : sets,
    );
    const options = Object.entries(others).filter((entry): entry is [string, string] => typeof entry[1] === "string");
    return { interval: 0, ...spelled({ options: Object.fromEntries(options), id, paramSets, metaSets }, { interval }) };
  },
);

const NAMED_OPERATION = convert(OPERATION, ({ options: { name = "", ...options }, ...fields }) => ({
  name,
  ...fields,
  options,
}));
const OPERATION_LIST = z.array(
  selected((value) => (hasKey(value, "name") ? NAMED_OPERATION : "must be a mapping with a `name` key")),
);
const ONE_OPERATION = convert(OPERATION, (one) => [one]);
const SEVERAL_OPERATIONS = z.array(OPERATION);
const SAME_NAME = selected((value) => (Array.isArray(value) ? SEVERAL_OPERATIONS : ONE_OPERATION));
const OPERATIONS_BY_NAME = convert(
  entries(SAME_NAME, (name, list) => list.map((fields) => ({ name, ...fields }))),
  (lists) => lists.flat(),
);

/** A mapping from name to one operation or several, or a flat list with `name` keys, which preserves their order. */
const OPERATIONS = selected<OperationConfig[]>((value) => (Array.isArray(value) ? OPERATION_LIST : OPERATIONS_BY_NAME));

const AGENT_NAME = convert(z.string(), (text) => parseAgent(text) ?? INVALID_AGENT);
const AGENT = selected((value) =>
  typeof value === "string" && !parseAgent(value) ? () => invalidAgentMessage(value) : AGENT_NAME,
);

const COMMON_FIELDS = { params: OPTIONS, meta: OPTIONS, description: TEXT };

/** Validation reports a missing agent, so that references to the resource cause no further errors. */
const DEFINITION_FIELDS = {
  agent: z._default(AGENT, INVALID_AGENT),
  ...COMMON_FIELDS,
  utilization: convert(OPTIONS, unlessEmpty),
  op: z._default(OPERATIONS, []),
};

export const TEMPLATE = object(DEFINITION_FIELDS, ({ op, ...fields }) =>
  present({ kind: "template", ...fields, operations: op }),
);

const PRIMITIVE = object(
  { ...DEFINITION_FIELDS, template: TEXT },
  ({ op, ...fields }): Omit<Primitive, "id"> => present({ kind: "primitive", ...fields, operations: op }),
);

const GROUP = object(
  { group: byId(PRIMITIVE), ...COMMON_FIELDS },
  ({ group, params, ...fields }): Omit<Group, "id"> =>
    present({ kind: "group", members: group, params: unlessEmpty(params), ...fields }),
);

function primitiveOrGroup(value: unknown) {
  return hasKey(value, "group") ? GROUP : PRIMITIVE;
}

const CHILDREN = byId(selected<Omit<Primitive, "id"> | Omit<Group, "id">>(primitiveOrGroup));
const CHILD = selected((value) =>
  isRecord(value) && Object.keys(value).length === 1
    ? convert(CHILDREN, ([child]) => child as Clone["child"])
    : "must contain exactly one resource",
);

const CLONE = object(
  { clone: CHILD, ...COMMON_FIELDS },
  ({ clone, params, ...fields }): Omit<Clone, "id"> =>
    present({ kind: "clone", child: clone, params: unlessEmpty(params), ...fields }),
);

export const RESOURCE = selected<Omit<Primitive, "id"> | Omit<Group, "id"> | Omit<Clone, "id">>((value) => {
  if (hasKey(value, "bundle")) return bundleRefusal;
  return hasKey(value, "clone") ? CLONE : primitiveOrGroup(value);
});
