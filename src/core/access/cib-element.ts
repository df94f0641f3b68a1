/** The configuration as Pacemaker's CIB has it, element by element: access control lists speak of these. */
import type { CibElement } from "../cib/xpath.js";

/** Named by ids of our model, which stay with them when others come and go; all else is counted. */
const NAMED: ReadonlySet<string> = new Set([
  ...["primitive", "template", "group", "clone", "op", "fencing-level"],
  ...["rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket", "resource_set", "resource_ref", "tag", "obj_ref"],
  ...["rule", "expression", "date_expression", "rsc_expression", "op_expression", "alert", "recipient"],
  ...["acl_role", "acl_target", "role"],
]);

/** Children by what identifies them among their siblings. `resolve`: what a reference stands for. */
export function keyedChildren<T extends CibElement>(
  children: readonly T[],
  resolve: (element: T) => CibElement = (element) => element,
): ReadonlyMap<string, T> {
  const result = new Map<string, T>();
  const counts = new Map<string, number>();
  for (const child of children) {
    const key = keyOf(resolve(child));
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    result.set(count === 1 ? key : `${key}~${count}`, child);
  }
  return result;
}

function keyOf({ tag, attributes }: CibElement): string {
  if (tag === "nvpair") return `nvpair ${attributes.name}`;
  if (tag === "node") return `node ${attributes.uname ?? attributes.id}`;
  return NAMED.has(tag) && attributes.id !== undefined ? `${tag} ${attributes.id}` : tag;
}
