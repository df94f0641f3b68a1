/** The `CRM_meta_notify_*` variables of a clone (Pacemaker Administration, "Clone Notifications"). */
import type { Values } from "../../../cib/configuration.js";
import type { NodeName } from "../../../model/names.js";

/** Where an instance is active before the transition, and on which nodes the transition acts on it. */
export interface NotifiedInstance {
  /** As in `db:0`. */
  readonly label: string;
  readonly current: readonly { readonly node: NodeName; readonly promoted: boolean }[];
  readonly start?: NodeName | undefined;
  readonly promote?: NodeName | undefined;
  readonly stop: readonly NodeName[];
  readonly demote: readonly NodeName[];
}

export interface CloneTransition {
  /** Only promotable clones list their unpromoted instances. */
  readonly promotable: boolean;
  readonly instances: readonly NotifiedInstance[];
  /** The nodes on which the clone may run. */
  readonly availableNodes: readonly NodeName[];
  readonly allNodes: readonly NodeName[];
}

type NodeSelector = (instance: NotifiedInstance, promotable: boolean) => readonly NodeName[];

const promoted: NodeSelector = ({ current }) => current.filter((each) => each.promoted).map(({ node }) => node);
const unpromoted: NodeSelector = ({ current }, promotable) =>
  current.filter((each) => promotable && !each.promoted).map(({ node }) => node);

/** Each entry becomes two parallel lists, `NAME_resource` and `NAME_uname`. */
const NOTIFY_LISTS: Readonly<Record<string, NodeSelector>> = {
  start: ({ start }) => (start === undefined ? [] : [start]),
  promote: ({ promote }) => (promote === undefined ? [] : [promote]),
  stop: ({ stop }) => stop,
  demote: ({ demote }) => demote,
  active: ({ current }) => current.map(({ node }) => node),
  promoted,
  unpromoted,
  // Many agents still read the deprecated names.
  master: promoted,
  slave: unpromoted,
};

/** Returns the variables that all actions of a clone share within one transition. */
export function notificationVariables({ promotable, instances, availableNodes, allNodes }: CloneTransition): Values {
  const sorted = [...instances].sort((a, b) => Number(a.label > b.label) - Number(a.label < b.label));
  const inactive = sorted.filter(({ current }) => current.length === 0);
  const variables: Record<string, string> = {
    CRM_meta_notify_inactive_resource: formatList(inactive.map(({ label }) => label)),
    CRM_meta_notify_available_uname: formatList(availableNodes),
    CRM_meta_notify_all_uname: formatList(allNodes),
  };
  for (const [name, nodesOf] of Object.entries(NOTIFY_LISTS)) {
    const pairs = sorted.flatMap((each) => nodesOf(each, promotable).map((node) => ({ label: each.label, node })));
    variables[`CRM_meta_notify_${name}_resource`] = formatList(pairs.map(({ label }) => label));
    variables[`CRM_meta_notify_${name}_uname`] = formatList(pairs.map(({ node }) => node));
  }
  return variables;
}

/** Returns the variables of a `notify` action that is sent before or after `operation`. */
export function notifyVariables(shared: Values, type: "pre" | "post", operation: string): Values {
  return { ...shared, CRM_meta_notify_type: type, CRM_meta_notify_operation: operation };
}

/** Returns the words separated by spaces. Agents expect an empty list to be a single space. */
function formatList(words: readonly string[]): string {
  return words.join(" ") || " ";
}
