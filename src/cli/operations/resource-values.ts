/** Reads and changes the parameters, meta-attributes and utilization of a resource. */

import { allResources, type Primitive, type Values } from "../../core/cib/configuration.js";
import type { Edit } from "../../core/cib/editing/edits.js";
import { currentMetaName } from "../../core/cib/legacy/options.js";
import { definedNames } from "../../core/cib/options/attribute-sets.js";
import { isSecretName, OBSCURED } from "../../core/cib/secrets/passwords.js";
import { obscureUrlPasswords } from "../../core/cib/secrets/url-secrets.js";
import { getOwn } from "../../core/model/records.js";
import { type ClusterState, confirmationRequest } from "../../core/protocol/client-api.js";
import { makeXmlId } from "../../formats/cib-xml/ids.js";
import { element, textElement } from "../../formats/xml/element.js";
import { buildStatusModel } from "../../status/model.js";
import { noSuchObject } from "../common/command-error.js";
import type { CommandOutput } from "../common/output.js";
import { requestEdit } from "./edit-request.js";
import { requireResource } from "./object-names.js";
import type { Session } from "./session.js";

export type ValueKind = "param" | "meta" | "utilization";

/** For each kind: the edit that changes it, its field in a resource, and its element name in a CIB. */
const FIELDS_BY_KIND = {
  param: { edit: "resource-params", field: "params", set: "instance_attributes" },
  meta: { edit: "resource-meta", field: "meta", set: "meta_attributes" },
  utilization: { edit: "resource-utilization", field: "utilization", set: "utilization" },
} as const;

/** Returns the effective value. Throws CommandError (exit code 105) if it is not set. */
export function queryValue(state: ClusterState, kind: ValueKind, id: string, name: string): CommandOutput {
  const resource = requireResource(state, id);
  const values = resolvedValues(state, kind, resource);
  const storedName = kind === "meta" ? currentMetaName(name) : name;
  const value = getOwn(values, storedName);
  if (value === undefined) throw noSuchObject(`Attribute '${name}' not found for '${resource}'`);
  const item = textElement("item", value, { name });
  return { lines: [value], xml: [element("list", { name: "attributes", count: "1" }, [item])] };
}

function resolvedValues(state: ClusterState, kind: ValueKind, id: string): Values {
  const { resourcesById, nodesByName, nodes } = buildStatusModel(state, Date.now()).view.settings;
  const resource = resourcesById.get(id);
  const node = nodesByName.get(state.self) ?? nodes[0];
  if (kind === "meta") return resource?.meta ?? {};
  if (resource?.kind !== "primitive") return {};
  if (kind === "param") return node ? resource.parametersOn(node) : {};
  return Object.fromEntries(Object.entries(resource.utilization).map(([name, amount]) => [name, String(amount)]));
}

export interface ValueChange {
  readonly kind: ValueKind;
  readonly id: string;
  readonly name: string;
  /** Undefined deletes the value. */
  readonly value?: string;
}

/** Applies the change. Returns the lines that Pacemaker's crm_resource prints: none if there was nothing to delete. */
export async function changeValue(session: Session, change: ValueChange, comment: string): Promise<readonly string[]> {
  const { kind, value } = change;
  const name = kind === "meta" && value === undefined ? currentMetaName(change.name) : change.name;
  const state = await session.state();
  const requestedId = requireResource(state, change.id);
  // A resource's own meta-attribute overrides that of its clone, so changing the clone would have no effect.
  const prefersClone = kind === "meta" && !isConfigured(state, { kind, id: requestedId, name: currentMetaName(name) });
  const id = prefersClone ? (findParentCloneId(state, requestedId) ?? requestedId) : requestedId;
  if (id !== requestedId) session.info(`using ${name} of ${id}, the clone that contains ${requestedId}`);
  if (value === undefined && !isConfigured(state, { kind, id, name })) {
    await session.request(confirmationRequest(state));
    return [];
  }
  const values = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
  const edit: Edit = { kind: FIELDS_BY_KIND[kind].edit, resource: id, ...values };
  await requestEdit({ session, line: withoutSecret(comment, change) }, state, edit);
  const setId = makeXmlId(id, FIELDS_BY_KIND[kind].set);
  const option = `'${id}' option: id=${makeXmlId(setId, name)}`;
  if (value === undefined) return [`Deleted ${option} name=${name}`];
  return [
    `Set ${option} set=${setId} name=${name} value=${isSecretName(name) ? OBSCURED : obscureUrlPasswords(value)}`,
  ];
}

/** Masks a secret value, because the configuration history is readable by unprivileged users. */
function withoutSecret(comment: string, { name, value }: ValueChange): string {
  return value && isSecretName(name) ? comment.replaceAll(value, OBSCURED) : comment;
}

function findParentCloneId({ revision }: ClusterState, id: string): string | undefined {
  return revision.configuration.resources.find((topLevel) => topLevel.kind === "clone" && topLevel.child.id === id)?.id;
}

function isConfigured({ revision }: ClusterState, { kind, id, name }: ValueChange): boolean {
  const resource = allResources(revision.configuration).find((each) => each.id === id);
  const fields: Partial<Pick<Primitive, "params" | "meta" | "utilization">> = resource ?? {};
  return definedNames(fields[FIELDS_BY_KIND[kind].field]).includes(name);
}
