/** Codecs for the configuration section of the CIB (proto/configuration.proto). */
import * as enums from "#enums";
import type {
  AclRole,
  AclTarget,
  Alert,
  AlertRecipient,
  Configuration,
  FencingLevel,
  NodeConfig,
  Tag,
  XmlNote,
} from "../../core/cib/configuration.js";
import { dictionary, enumeration, list, number, optional, optionalItems, record, text } from "../codec.js";
import { nameList, stringMap } from "./common.js";
import { constraint } from "./constraints.js";
import { resource, resourceTemplate } from "./resources.js";
import { optionalOptions, options } from "./rules.js";

const xmlNote = record<XmlNote>({
  path: text,
  attributes: optionalItems(
    list(
      record<NonNullable<XmlNote["attributes"]>[number]>({ name: text, ours: optional(text), written: optional(text) }),
    ),
  ),
  children: optionalItems(list(record<{ key: string; xml?: string }>({ key: text, xml: optional(text) }))),
  without: optionalItems(list(record<{ key: string; xml: string }>({ key: text, xml: text }))),
});

const alertOptions = { description: optional(text), attributes: stringMap, meta: stringMap };

const alert = record<Alert>({
  id: text,
  path: text,
  ...alertOptions,
  select: optionalItems(
    list(enumeration(enums.AlertSubject, ["nodes", "fencing", "resources", "attributes", "verdict"])),
  ),
  selectAttributes: optional(nameList),
  recipients: list(record<AlertRecipient>({ id: optional(text), value: text, ...alertOptions })),
});

export const configuration = record<Configuration>({
  properties: options,
  nodes: dictionary(
    record<NodeConfig>({
      attributes: options,
      utilization: optionalOptions,
      type: optional(enumeration(enums.NodeType, ["member", "remote"])),
    }),
  ),
  resources: list(resource),
  constraints: list(constraint),
  fencingTopology: list(
    record<FencingLevel>({
      target: text,
      index: number,
      devices: list(text),
      id: optional(text),
      targetPattern: optional(text),
      targetAttribute: optional(record<{ name: string; value: string }>({ name: text, value: text })),
    }),
  ),
  rscDefaults: options,
  opDefaults: options,
  templates: optionalItems(list(resourceTemplate)),
  tags: optionalItems(list(record<Tag>({ id: text, members: list(text) }))),
  xmlNotes: optionalItems(list(xmlNote)),
  alerts: optionalItems(list(alert)),
  aclRoles: optionalItems(list(record<AclRole>({ id: text, permissions: list(text) }))),
  aclTargets: optionalItems(list(record<AclTarget>({ id: text, roles: list(text) }))),
});
