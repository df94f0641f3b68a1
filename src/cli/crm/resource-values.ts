/**
 * Parameters, meta-attributes and capacities of a resource, one at a time: `crm resource param|meta|utilization`, and `crm_resource -g`,
 * `-p` and `-d`.
 *
 * What is shown is what holds now: with what comes from templates, groups and defaults, and with rules evaluated. A meta-attribute of what is
 * cloned is set on the clone, as the field's tools do.
 */
import { type AttributeSet, allResources, type Values } from "../../core/cib/configuration.js";
import { isSecretName, OBSCURED } from "../../core/cib/secrets.js";
import type { ClusterState, Request } from "../../core/protocol/client-api.js";
import { confirmation } from "../../core/protocol/client-api.js";
import { idOf } from "../../formats/cib-xml/cib-names.js";
import { element, textElement } from "../../formats/cib-xml/xml-element.js";
import { takePicture } from "../../status/model.js";
import { noSuchObject, usageError } from "../common/command-error.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import type { Call } from "./command.js";
import { knownResource } from "./object-names.js";

export type ValueKind = "param" | "meta" | "utilization";

/** Of each kind the edit that changes it, where a configuration has it, and what a CIB calls its set. */
const KINDS = {
  param: { edit: "resource-params", values: "params", sets: "paramSets", set: "instance_attributes" },
  meta: { edit: "resource-meta", values: "meta", sets: "metaSets", set: "meta_attributes" },
  utilization: { edit: "resource-utilization", values: "utilization", sets: "utilizationSets", set: "utilization" },
} as const;

/** `RSC show|delete NAME` and `RSC set NAME VALUE`. */
export async function valueCommand({ words, session, line }: Call, kind: ValueKind): Promise<number> {
  const [id = "", action = "", name = "", value] = words;
  if (action === "set") {
    if (value === undefined) throw usageError(`the value of ${name} is missing: set ${name} VALUE`);
    session.print(await changeValue(session, { kind, id, name, value }, line));
    return ExitCode.ok;
  }
  if (action !== "show" && action !== "delete") throw usageError(`unknown action '${action}': use set, delete or show`);
  if (value !== undefined) throw usageError(`too much: '${value}' behind ${action} ${name}`);
  if (action === "delete") session.print(await changeValue(session, { kind, id, name }, line));
  else session.print(valueAnswer(await session.state(), kind, id, name).lines);
  return ExitCode.ok;
}

/** Throws CommandError where there is none. */
export function valueAnswer(state: ClusterState, kind: ValueKind, id: string, name: string): Answer {
  const resource = knownResource(state, id);
  const values = valuesInForce(state, kind, resource);
  const value = Object.hasOwn(values, name) ? values[name] : undefined;
  if (value === undefined) throw noSuchObject(`Attribute '${name}' not found for '${resource}'`);
  const item = textElement("item", value, { name });
  return { lines: [value], xml: [element("list", { name: "attributes", count: "1" }, [item])] };
}

function valuesInForce(state: ClusterState, kind: ValueKind, id: string): Values {
  const { resourcesById, nodesByName, nodes } = takePicture(state, Date.now()).view.settings;
  const resource = resourcesById.get(id);
  const node = nodesByName.get(state.self) ?? nodes[0];
  if (kind === "meta") return resource?.meta ?? {};
  if (resource?.kind !== "primitive") return {};
  if (kind === "param") return node ? resource.parametersOn(node) : {};
  return Object.fromEntries(Object.entries(resource.utilization).map(([name, number]) => [name, String(number)]));
}

export interface ValueChange {
  readonly kind: ValueKind;
  readonly id: string;
  readonly name: string;
  /** Undefined: to be removed. */
  readonly value?: string;
}

/** What the field's tools say of it; nothing where there is nothing to remove. */
export async function changeValue(session: Session, change: ValueChange, comment: string): Promise<readonly string[]> {
  const { kind, name, value } = change;
  const state = await session.state();
  const typed = knownResource(state, change.id);
  const id = kind === "meta" ? (cloneOf(state, typed) ?? typed) : typed;
  if (id !== typed) session.info(`${name} is kept on ${id}, the clone of ${typed}`);
  if (value === undefined && !isWritten(state, { kind, id, name })) {
    await session.request(confirmation(state));
    return [];
  }
  await session.request(valueRequest({ ...change, id }, withoutSecret(comment, change)));
  const set = idOf(id, KINDS[kind].set);
  const option = `'${id}' option: id=${idOf(set, name)}`;
  if (value === undefined) return [`Deleted ${option} name=${name}`];
  return [`Set ${option} set=${set} name=${name} value=${isSecretName(name) ? OBSCURED : value}`];
}

/** Everybody can read the history. */
function withoutSecret(comment: string, { name, value }: ValueChange): string {
  return value && isSecretName(name) ? comment.replaceAll(value, OBSCURED) : comment;
}

function cloneOf({ revision }: ClusterState, id: string): string | undefined {
  return revision.configuration.resources.find((top) => top.kind === "clone" && top.child.id === id)?.id;
}

function isWritten({ revision }: ClusterState, { kind, id, name }: ValueChange): boolean {
  const resource = allResources(revision.configuration).find((each) => each.id === id);
  const { values, sets } = KINDS[kind];
  const written: Partial<Record<typeof values, Values> & Record<typeof sets, readonly AttributeSet[]>> = resource ?? {};
  const all = [written[values] ?? {}, ...(written[sets] ?? []).map((set) => set.values)];
  return all.some((each) => Object.hasOwn(each, name));
}

export function valueRequest({ kind, id, name, value }: ValueChange, comment: string): Request {
  const change = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
  return { kind: "edit", edit: { kind: KINDS[kind].edit, resource: id, ...change }, comment };
}
