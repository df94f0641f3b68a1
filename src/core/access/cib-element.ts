/** The configuration as a tree of Pacemaker CIB elements, which is what ACL permissions refer to. */
import type { CibElement } from "../cib/acl/xpath.js";

/** Elements with stable ids from the configuration model. Other elements are identified by their position. */
const TAGS_WITH_IDS: ReadonlySet<string> = new Set([
  ...["primitive", "template", "group", "clone", "op", "fencing-level"],
  ...["rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket", "resource_set", "resource_ref", "tag", "obj_ref"],
  ...["rule", "expression", "date_expression", "rsc_expression", "op_expression", "alert", "recipient"],
  ...["acl_role", "acl_target", "role"],
]);

/** Indexes children by a key that is unique among siblings. `resolve` follows an `id-ref` to its target. */
export function keyedChildren<T extends CibElement>(
  children: readonly T[],
  resolve: (element: T) => CibElement = (element) => element,
): ReadonlyMap<string, T> {
  const result = new Map<string, T>();
  const counts = new Map<string, number>();
  for (const child of children) {
    const key = siblingKey(resolve(child));
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    result.set(count === 1 ? key : `${key}~${count}`, child);
  }
  return result;
}

function siblingKey({ tag, attributes }: CibElement): string {
  if (tag === "nvpair") return `nvpair ${attributes.name}`;
  if (tag === "node") return `node ${attributes.uname ?? attributes.id}`;
  return TAGS_WITH_IDS.has(tag) && attributes.id !== undefined ? `${tag} ${attributes.id}` : tag;
}
