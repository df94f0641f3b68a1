/**
 * Evaluates access control lists when `enable-acl` is on (Pacemaker Explained, "Access Control Lists (ACLs)").
 *
 * A permission applies to a CIB element and its descendants, and the one on the innermost element wins. On the same
 * element, `deny` overrides `write`, which overrides `read`. The default is `deny`, even for members of the haclient
 * group. root and hacluster are unrestricted.
 */

import { type Permission, type PermissionKind, parsePermission } from "../cib/acl/permission.js";
import { type CibElement, selects, type XPath } from "../cib/acl/xpath.js";
import type { Configuration } from "../cib/configuration.js";
import { isCliConstraintId } from "../cib/constraints/cli-constraints.js";
import { clusterProperty } from "../cib/options/registry.js";
import { STANDBY_ATTRIBUTES } from "../cib/standby.js";
import { deepEqual } from "../model/deep-equal.js";
import { areIdentical } from "../model/records.js";
import { keyedChildren } from "./cib-element.js";

export const UNRESTRICTED_USERS = ["root", "hacluster"];

function isAclEnabled(configuration: Configuration): boolean {
  return clusterProperty(configuration, "enable-acl");
}

/** Returns the permissions of all of a user's roles. Undefined if the user is unrestricted. */
export function userPermissions(user: string, configuration: Configuration): readonly Permission[] | undefined {
  if (UNRESTRICTED_USERS.includes(user) || !isAclEnabled(configuration)) return undefined;
  const { aclTargets = [], aclRoles = [] } = configuration;
  const { roles = [] } = aclTargets.find(({ id }) => id === user) ?? {};
  const permissionTexts = aclRoles.filter(({ id }) => roles.includes(id)).flatMap(({ permissions }) => permissions);
  return permissionTexts
    .map(parsePermission)
    .filter((each) => "kind" in each)
    .flatMap(withStandbyDetails);
}

/** Extends a permission to write the attribute `standby` to its limit and its comment, which end with it. */
function withStandbyDetails(permission: Permission): Permission[] {
  const { kind, xpath } = permission;
  const last = xpath.at(-1);
  const index = last?.conditions.findIndex(({ name, value }) => name === "name" && value === "standby") ?? -1;
  if (kind !== "write" || !last || index < 0) return [permission];
  return STANDBY_ATTRIBUTES.map((value) => ({
    kind,
    xpath: xpath.with(-1, { ...last, conditions: last.conditions.with(index, { name: "name", value }) }),
  }));
}

const PRECEDENCE: readonly PermissionKind[] = ["deny", "write", "read"];

/** The path from the root to an element, and the access that applies to that element. */
interface AclScope {
  readonly chain: readonly CibElement[];
  readonly access: PermissionKind;
}

const ROOT_SCOPE: AclScope = { chain: [], access: "deny" };

function childScope(
  permissions: readonly Permission[],
  { chain: parent, access }: AclScope,
  element: CibElement,
): AclScope {
  const chain = [...parent, element];
  const matchingKinds = permissions.filter(({ xpath }) => selects(xpath, chain)).map(({ kind }) => kind);
  return { chain, access: PRECEDENCE.find((kind) => matchingKinds.includes(kind)) ?? access };
}

/** Returns the access to the element at a path of tags, such as `"cib", "status"`. */
export function accessAt(permissions: readonly Permission[], ...tags: readonly string[]): PermissionKind {
  const elements = tags.map((tag): CibElement => ({ tag, attributes: {}, children: [] }));
  return elements.reduce((scope, element) => childScope(permissions, scope, element), ROOT_SCOPE).access;
}

export function canWriteCib(permissions: readonly Permission[]): boolean {
  return accessAt(permissions, "cib") === "write";
}

export function canReadAll(permissions: readonly Permission[]): boolean {
  return accessAt(permissions, "cib") !== "deny" && permissions.every(({ kind }) => kind !== "deny");
}

/** Attributes that identify an element. They stay visible on a denied element that has readable descendants. */
const IDENTITY_ATTRIBUTES = ["id", "uname", "class", "provider", "type", "template", "name", "interval"];

/**
 * Filters a CIB down to its readable elements, plus the identifying attributes of their ancestors. Returns `root`
 * itself if nothing is hidden, and undefined if everything is.
 */
export function filterReadable<T extends CibElement>(permissions: readonly Permission[], root: T): T | undefined {
  return filterElement(permissions, ROOT_SCOPE, root) as T | undefined;
}

function filterElement(
  permissions: readonly Permission[],
  parent: AclScope,
  element: CibElement,
): CibElement | undefined {
  const scope = childScope(permissions, parent, element);
  const children = element.children.flatMap((child) => filterElement(permissions, scope, child) ?? []);
  const isUnchanged = areIdentical(children, element.children);
  if (scope.access !== "deny") return isUnchanged ? element : { ...element, children };
  if (children.length === 0) return undefined;
  const identityAttributes = Object.entries(element.attributes).filter(([name]) => IDENTITY_ATTRIBUTES.includes(name));
  return { ...element, attributes: Object.fromEntries(identityAttributes), children };
}

/** Finds the first changed element that the permissions do not allow writing, and returns its path from the root. */
export function findDeniedChange(
  permissions: readonly Permission[],
  before: CibElement,
  after: CibElement,
): readonly CibElement[] | undefined {
  const boundPermissions = permissions
    .flatMap((permission) => bindToObjects(permission, before))
    .flatMap((permission) => bindToLocations(permission, before, after));
  return findDenied(boundPermissions, { above: ROOT_SCOPE, element: before }, { above: ROOT_SCOPE, element: after });
}

/** Resources keep their identity when they move into or out of a group or clone. */
export const RESOURCE_TAGS = ["primitive", "group", "clone"];
/** Constraints may be created under a permission that names only their id, such as `write ref:cli-prefer-vip`. */
const CONSTRAINT_TAGS = ["rsc_location", "rsc_colocation", "rsc_order"];

/**
 * Binds a write permission for "any element with this id" to the elements that have the id now. The author of a change
 * chooses the ids of new elements, so `write ref:x` would otherwise cover a set named x on any other object.
 * `meta:x`, `params:x` and `utilization:x` cover only a resource, and not a node, template or alert named x.
 */
function bindToObjects(permission: Permission, cib: CibElement): readonly Permission[] {
  const [firstStep, ...laterSteps] = permission.xpath;
  const selectsById =
    firstStep?.tag === "*" && firstStep.conditions.some(({ name, value }) => name === "id" && value !== undefined);
  if (permission.kind !== "write" || !selectsById) return [permission];
  if (["meta_attributes", "instance_attributes", "utilization"].includes(laterSteps[0]?.tag ?? ""))
    return RESOURCE_TAGS.map((tag) => ({ kind: "write", xpath: [{ ...firstStep, tag }, ...laterSteps] }));
  const existingPaths = selectedChains([firstStep], [], cib).map((chain): XPath => {
    const boundStep = { ...firstStep, tag: chain.at(-1)?.tag ?? "" };
    return RESOURCE_TAGS.includes(boundStep.tag)
      ? [boundStep]
      : [...chain.slice(0, -1).map(stepTo), { ...boundStep, deep: false }];
  });
  const prefixes = existingPaths.length > 0 ? existingPaths : CONSTRAINT_TAGS.map((tag) => [{ ...firstStep, tag }]);
  return prefixes.map((prefix) => ({ kind: "write", xpath: [...prefix, ...laterSteps] }));
}

/**
 * Binds `write location:x` to the constraints of `move` and `ban`, and to new ones. Any other constraint may be a ban
 * that root relies on, and the CIB does not record who wrote it.
 */
function bindToLocations(permission: Permission, before: CibElement, after: CibElement): readonly Permission[] {
  const [step, ...laterSteps] = permission.xpath;
  const isShortForm =
    step?.tag === "rsc_location" && laterSteps.length === 0 && step.conditions.map(({ name }) => name).join() === "rsc";
  if (permission.kind !== "write" || !isShortForm) return [permission];
  const idsIn = (cib: CibElement) => selectedChains([step], [], cib).map((chain) => chain.at(-1)?.attributes.id ?? "");
  const existing = idsIn(before);
  return [...existing.filter(isCliConstraintId), ...idsIn(after).filter((id) => !existing.includes(id))].map((id) => ({
    kind: "write",
    xpath: [{ ...step, conditions: [...step.conditions, { name: "id", value: id }] }],
  }));
}

/** Returns whether `write location:RSC` would cover this location constraint of RSC in a change of `cib`. */
export function isCoveredByLocation({ tag, attributes: { id = "" } }: CibElement, cib: CibElement): boolean {
  const step = { deep: true, tag, conditions: [{ name: "id", value: id }] };
  return isCliConstraintId(id) || selectedChains([step], [], cib).length === 0;
}

function selectedChains(xpath: XPath, parent: readonly CibElement[], element: CibElement): CibElement[][] {
  const chain = [...parent, element];
  const descendantChains = element.children.flatMap((child) => selectedChains(xpath, chain, child));
  return selects(xpath, chain) ? [chain, ...descendantChains] : descendantChains;
}

function stepTo({ tag, attributes: { id } }: CibElement): XPath[number] {
  return { deep: false, tag, conditions: id === undefined ? [] : [{ name: "id", value: id }] };
}

/** Returns whether `write ref:ID` would cover this element in a change of `cib`. */
export function isCoveredById(chain: readonly CibElement[], cib: CibElement): boolean {
  const step = chain.map(stepTo).at(-1);
  const refPermission: Permission = { kind: "write", xpath: step ? [{ ...step, deep: true, tag: "*" }] : [] };
  return bindToObjects(refPermission, cib).some(({ xpath }) => selects(xpath, chain));
}

interface DiffSide {
  readonly above: AclScope;
  readonly element: CibElement | undefined;
}

function findDenied(
  permissions: readonly Permission[],
  before: DiffSide,
  after: DiffSide,
): readonly CibElement[] | undefined {
  const scopes = [before, after].flatMap(({ above: parent, element }) =>
    element ? [childScope(permissions, parent, element)] : [],
  );
  const deniedScope = scopes.find(({ access }) => access !== "write");
  if (
    deniedScope &&
    !(before.element && after.element
      ? isShallowEqual(before.element, after.element)
      : isPureContainer(before.element ?? after.element))
  )
    return deniedScope.chain;
  const [oldChildren, newChildren] = [before, after].map(({ element }) => keyedChildren(element?.children ?? []));
  const [beforeScope = ROOT_SCOPE, afterScope = beforeScope] = scopes;
  for (const key of new Set([...(oldChildren?.keys() ?? []), ...(newChildren?.keys() ?? [])])) {
    const deniedChain = findDenied(
      permissions,
      { above: beforeScope, element: oldChildren?.get(key) },
      { above: afterScope, element: newChildren?.get(key) },
    );
    if (deniedChain) return deniedChain;
  }
  return undefined;
}

/** Compares attributes and the relative order of the children that both sides have, but not the children's content. */
function isShallowEqual(before: CibElement, after: CibElement): boolean {
  const oldChildren = keyedChildren(before.children);
  const newChildren = keyedChildren(after.children);
  const oldOrder = [...oldChildren.keys()].filter((key) => newChildren.has(key));
  const newOrder = [...newChildren.keys()].filter((key) => oldChildren.has(key));
  return deepEqual(before.attributes, after.attributes) && deepEqual(oldOrder, newOrder);
}

/**
 * Returns whether an element is only a container, which may be created and deleted by a user who may write its
 * contents. That includes a node's entry, which the configuration has only while the node has attributes.
 */
function isPureContainer(element: CibElement | undefined): boolean {
  return (
    element !== undefined &&
    element.children.length > 0 &&
    Object.keys(element.attributes).every((name) => name === "id" || name === "uname")
  );
}
