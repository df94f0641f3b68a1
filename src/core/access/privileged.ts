/**
 * Decides which changes need more than a permission for their element. Pacemaker's ACLs cover whole subtrees, so
 * `write meta:db` would otherwise reach from `target-role` to `promoted-max`.
 *
 * A *privileged setting* can weaken safety, reveal a parameter, or affect more than its own object. Options are
 * privileged unless the registry marks them `delegable`. A change is judged by comparing all privileged settings
 * before and after it, with the conditions under which they apply. Removing or overriding one therefore counts too.
 */

import { FALLBACK_ATTRIBUTE } from "../addresses/handover/reports.js";
import type { Permission } from "../cib/acl/permission.js";
import { type CibElement, selects } from "../cib/acl/xpath.js";
import { ALERT_USER } from "../cib/alert-users.js";
import type { Values } from "../cib/configuration.js";
import { isCliConstraintId, isCliConstraintOf } from "../cib/constraints/cli-constraints.js";
import { failureAttributeResource } from "../cib/operations/failure-attributes.js";
import { BOOTSTRAP_SET } from "../cib/options/attribute-sets.js";
import { findOption, type OptionSpec } from "../cib/options/option.js";
import { CLUSTER_PROPERTIES, NODE_ATTRIBUTES, OPERATION_OPTIONS, RESOURCE_META } from "../cib/options/registry.js";
import { deepEqual } from "../model/deep-equal.js";
import { suggestSubject } from "./required-access.js";
import { canReadAll, canWriteCib } from "./rules.js";

/** The path from the root of the CIB to an element. */
type Chain = readonly CibElement[];

/** `action` completes "USER may not ...", and `permission` would allow it. */
interface PrivilegedChange {
  readonly action: string;
  readonly permission: string;
}

interface Setting {
  /** Identifies the setting, as in "promoted-max of db". It has several entries if several sets have a value for it. */
  readonly name: string;
  /** The value, and everything that decides whether it applies. */
  readonly content: unknown;
  readonly chain: Chain;
  readonly delegable?: OptionSpec["delegable"];
}

/** Finds the first change between two CIBs that the permissions do not allow, whichever elements they cover. */
export function findPrivilegedChange(
  permissions: readonly Permission[],
  before: CibElement,
  after: CibElement,
): PrivilegedChange | undefined {
  const oldChains = allChains([before]);
  const newChains = allChains([after]);
  const revealed = findRevealedAttribute(oldChains, newChains);
  if (revealed !== undefined && !canReadAll(permissions))
    return { action: `test the node attribute ${revealed} while a part of the CIB is hidden`, permission: "read cib" };
  if (canWriteCib(permissions)) return undefined;
  const attributeAccess = nodeAttributeAccess(oldChains);
  // A resource takes its settings with it when it is deleted.
  const remaining = new Set(newChains.map(resourceOf));
  const keptChains = oldChains.filter((chain) => remaining.has(resourceOf(chain)));
  const oldSettings = privilegedSettings(keptChains, attributeAccess);
  const newSettings = privilegedSettings(newChains, attributeAccess);
  for (const name of new Set([...oldSettings.keys(), ...newSettings.keys()])) {
    const sides = [oldSettings.get(name) ?? [], newSettings.get(name) ?? []];
    const [oldContent, newContent] = sides.map((entries) => entries.map(({ content }) => content));
    if (deepEqual(oldContent, newContent)) continue;
    const denied = sides.flat().find((setting) => !isGrantedByName(permissions, setting));
    if (!denied) continue;
    const subject = denied.delegable === "by-name" ? suggestSubject(denied.chain, before) : "cib";
    return { action: `change ${name}`, permission: `write ${subject}` };
  }
  return undefined;
}

/** Finds a transient node attribute among `names` that `write status` does not cover. */
export function findPrivilegedAttribute(cib: CibElement, names: readonly string[]): string | undefined {
  const access = nodeAttributeAccess(allChains([cib]));
  return names.find((name) => access(name, "transient") !== "always");
}

function isGrantedByName(permissions: readonly Permission[], { delegable, chain }: Setting): boolean {
  const namesOption = ({ xpath }: Permission) =>
    xpath.at(-1)?.conditions.some(({ name, value }) => name === "name" && value !== undefined);
  return (
    delegable === "by-name" &&
    permissions.some((each) => each.kind === "write" && namesOption(each) && selects(each.xpath, chain))
  );
}

// ---- settings ----

function privilegedSettings(
  chains: readonly Chain[],
  attributeAccess: AttributeAccess,
): ReadonlyMap<string, readonly Setting[]> {
  const settings = chains.flatMap((chain) => settingsAt(chain, attributeAccess));
  const privileged = settings.filter(({ delegable }) => delegable !== "always");
  return Map.groupBy(privileged, ({ name }) => name);
}

function settingsAt(chain: Chain, attributeAccess: AttributeAccess): readonly Setting[] {
  const [owner, set, element] = chain.slice(-3);
  if (!owner || !set || !element) return [];
  const { id, name = "", value, uname, type } = element.attributes;
  if (isPrivilegedElement(element)) return [{ name: `${element.tag} ${id}`, content: withoutIds(element), chain }];
  if (element.tag === "node" && type === "remote") return [{ name: `the type of ${uname}`, content: type, chain }];
  if (element.tag === "op") {
    const { id: _id, name: _name, interval: _interval, ...options } = element.attributes;
    return Object.entries(options).map(([option, content]) => ({
      name: `${option} of ${describeOwner(chain)}`,
      content,
      chain,
      delegable: findOption(OPERATION_OPTIONS, option)?.delegable,
    }));
  }
  if (element.tag !== "nvpair") return [];
  const delegable = owner.tag === "node" && set.tag !== "utilization" ? attributeAccess(name) : optionAccess(chain);
  if (delegable === "always") return [];
  const rules = set.children.filter(({ tag }) => tag === "rule").map(withoutIds);
  const content = [value, set.attributes.score, set.attributes.id === BOOTSTRAP_SET, rules];
  return [{ name: `${name} of ${describeOwner(chain.slice(0, -2))}`, content, chain, delegable }];
}

/**
 * Returns the access needed to change the option at the end of `chain`. An unknown one is privileged, because agents
 * receive it.
 */
function optionAccess(chain: Chain): OptionSpec["delegable"] {
  const [owner, set, pair] = chain.slice(-3);
  const lookUp = (table: readonly OptionSpec[]) => findOption(table, pair?.attributes.name ?? "")?.delegable;
  if (owner?.tag === "crm_config") return lookUp(CLUSTER_PROPERTIES);
  // A default timeout applies to every stop, and a stop that times out fences its node.
  if (owner?.tag === "op_defaults") return undefined;
  if (owner?.tag === "op") return lookUp(OPERATION_OPTIONS);
  if (set?.tag === "meta_attributes" && !chain.some(({ tag }) => tag === "alert")) return lookUp(RESOURCE_META);
  // A permission for parameters or alerts is root's explicit choice.
  return "always";
}

function describeOwner(chain: Chain): string {
  const { tag = "", attributes = {} } = chain.at(-1) ?? {};
  if (tag === "op") return `the ${attributes.name} operation of ${resourceOf(chain)}`;
  if (tag === "node") return `node ${attributes.uname}`;
  return tag === "crm_config" ? "the cluster" : (attributes.id ?? tag);
}

/** Returns whether an element is privileged as a whole. */
function isPrivilegedElement(element: CibElement): boolean {
  const { tag, attributes } = element;
  const { id = "", rsc } = attributes;
  if (tag === "fencing-level" || tag === "rsc_ticket") return true;
  if (tag === "alert") return namesUser(element);
  if (!["rsc_location", "rsc_colocation", "rsc_order"].includes(tag)) return false;
  // `write ref:cli-prefer-db` must not reach other resources.
  if (isCliConstraintId(id) && (tag !== "rsc_location" || !isCliConstraintOf(id, rsc ?? ""))) return true;
  return (tag === "rsc_location" && rsc === undefined) || limitsProbes(element) || readsResource(element);
}

/**
 * Returns whether the alert runs as a user other than the default. Anyone who can change the path, a variable or a
 * recipient of an alert can act as its user.
 */
function namesUser(alert: CibElement): boolean {
  return alert.children
    .filter(({ tag }) => tag === "meta_attributes")
    .flatMap(({ children }) => children)
    .some(({ attributes }) => attributes.name === "user" && attributes.value !== ALERT_USER);
}

/**
 * Returns whether a location constraint turns off probes on some nodes. The cluster does not notice a resource that is
 * active where it does not probe.
 */
function limitsProbes({ attributes }: CibElement): boolean {
  return (attributes["resource-discovery"] ?? "always") !== "always";
}

/**
 * Returns whether a rule in the element compares with a parameter or meta-attribute of a resource. The placement shows
 * the result of a comparison, so a user who controls one side can read the other.
 */
function readsResource({ attributes, children }: CibElement): boolean {
  return (attributes["value-source"] ?? "literal") !== "literal" || children.some(readsResource);
}

// ---- node attributes ----

type AttributeAccess = (name: string, lifetime?: "transient") => OptionSpec["delegable"];

/** Fencing and shutdown requests, promotion scores, and the cluster's own records. Health only repels resources. */
const RESERVED_ATTRIBUTE = /^(terminate$|shutdown$|master-|#(?!health))/;

/**
 * Returns a function that gives the access needed to change a node attribute. Administrators invent most node
 * attributes, so these are delegable unless the cluster gives them a meaning.
 */
function nodeAttributeAccess(chains: readonly Chain[]): AttributeAccess {
  const tests = chains.filter((chain) => testedAttributes(chain).length > 0);
  const switches = [...new Set(tests.filter(isSwitch).flatMap(testedAttributes))].map(attributePattern);
  return (name, lifetime) => {
    if (RESERVED_ATTRIBUTE.test(name) || name.startsWith(FALLBACK_ATTRIBUTE)) return undefined;
    if (switches.some((matches) => matches(name) || (name === "site-name" && matches("#site-name")))) return undefined;
    if (failureAttributeResource(name) !== undefined) return lifetime === "transient" ? "always" : undefined;
    const spec = findOption(NODE_ATTRIBUTES, name);
    return spec ? spec.delegable : "always";
  };
}

/** Returns whether a test of a node attribute in this element does more than steer the placement. */
function isSwitch(chain: Chain): boolean {
  const location = chain.find(({ tag }) => tag === "rsc_location");
  if (location) return limitsProbes(location) || readsResource(location);
  const setIndex = chain.findIndex(({ tag }) => tag === "meta_attributes");
  const pairs = chain[setIndex]?.children.filter(({ tag }) => tag === "nvpair");
  return !pairs || pairs.some((pair) => optionAccess([...chain.slice(0, setIndex + 1), pair]) !== "always");
}

/**
 * Finds an attribute about which the new rules reveal more than the old ones. Any test reveals through the placement
 * whether the attribute is set, and a comparison also makes its value public (public-configuration.ts).
 */
function findRevealedAttribute(oldChains: readonly Chain[], newChains: readonly Chain[]): string | undefined {
  const findNew = (attributesAt: (chain: Chain) => readonly string[]) => {
    const known = new Set(["#uname", ...oldChains.flatMap(attributesAt)]);
    return newChains.flatMap(attributesAt).find((name) => !known.has(name));
  };
  return findNew(testedAttributes) ?? findNew(publishedAttributes);
}

function publishedAttributes(chain: Chain): readonly string[] {
  const { operation, "value-source": source } = chain.at(-1)?.attributes ?? {};
  return source === "param" || operation === "defined" || operation === "not_defined" ? [] : testedAttributes(chain);
}

function testedAttributes(chain: Chain): readonly string[] {
  const { tag, attributes = {} as Values } = chain.at(-1) ?? {};
  const names = [attributes["score-attribute"], attributes["node-attribute"], attributes["target-attribute"]];
  return [...names, tag === "expression" ? attributes.attribute : undefined].flatMap((name) => name ?? []);
}

/**
 * Returns a predicate for the attribute names that `tested` may stand for. `%0` to `%9` stand for parts of a resource's
 * id. Matches anything between the first and the last of them.
 */
function attributePattern(tested: string): (name: string) => boolean {
  const [prefix = "", ...rest] = tested.split(/%\d/);
  const suffix = rest.at(-1);
  return (name) => (suffix === undefined ? name === tested : name.startsWith(prefix) && name.endsWith(suffix));
}

// ---- the CIB ----

function allChains(chain: Chain): readonly Chain[] {
  return [chain, ...(chain.at(-1)?.children ?? []).flatMap((child) => allChains([...chain, child]))];
}

/** Returns the id of the innermost resource or template on the path. */
function resourceOf(chain: Chain): string | undefined {
  return chain.findLast(({ tag }) => ["primitive", "group", "clone", "template"].includes(tag))?.attributes.id;
}

/**
 * Returns the element and its descendants without ids. Generated ids depend on an element's position. Only the id of a
 * `resource_ref` has a meaning.
 */
function withoutIds({ tag, attributes, children }: CibElement): CibElement {
  const { id: _, ...others } = attributes;
  return { tag, attributes: tag === "resource_ref" ? attributes : others, children: children.map(withoutIds) };
}
