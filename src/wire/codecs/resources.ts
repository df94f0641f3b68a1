/** Codecs for resource definitions (proto/resources.proto). */
import * as enums from "#enums";
import type {
  AgentName,
  Clone,
  Group,
  OperationConfig,
  Primitive,
  Resource,
  Template,
} from "../../core/cib/configuration.js";
import { enumeration, type FieldCodecs, list, number, optional, record, text, union, variant } from "../codec.js";
import { stringMap } from "./common.js";
import { optionalOptions, options, spelling } from "./rules.js";

export const agentName = record<AgentName>({
  class: enumeration(enums.AgentClass, ["ocf", "stonith", "systemd", "lsb", "service"]),
  provider: optional(text),
  type: text,
});

const operationConfig = record<OperationConfig>({
  name: text,
  interval: number,
  options: stringMap,
  id: optional(text),
  paramSets: optionalOptions,
  metaSets: optionalOptions,
  spelling,
});

const template: FieldCodecs<Omit<Template, "kind">> = {
  id: text,
  agent: agentName,
  params: options,
  meta: options,
  operations: list(operationConfig),
  description: optional(text),
  utilization: optionalOptions,
};

const primitive: FieldCodecs<Omit<Primitive, "kind">> = { ...template, template: optional(text) };

const group: FieldCodecs<Omit<Group, "kind">> = {
  id: text,
  members: list(variant<Primitive>("primitive", primitive)),
  params: optionalOptions,
  meta: options,
  description: optional(text),
};

const clone: FieldCodecs<Omit<Clone, "kind">> = {
  id: text,
  child: union<Primitive | Group>({ primitive, group }),
  params: optionalOptions,
  meta: options,
  description: optional(text),
};

export const resource = union<Resource>({ primitive, group, clone });

export const resourceTemplate = variant<Template>("template", template);
