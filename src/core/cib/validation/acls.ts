/** Validates ACL roles and targets. Users need not exist, because accounts can differ between nodes. */
import { type Permission, parsePermission } from "../acl/permission.js";
import type { Configuration } from "../configuration.js";
import { findOption } from "../options/option.js";
import { CLUSTER_PROPERTIES, RESOURCE_META } from "../options/registry.js";
import { type Issues, quoteInput, reportUnknownName } from "./issue.js";
import { checkId, checkText } from "./options.js";

export function checkAcls(issues: Issues, { aclRoles = [], aclTargets = [] }: Configuration): void {
  const roles = aclRoles.map(({ id }) => id);
  for (const { id, permissions } of aclRoles) {
    checkId(issues, ["acl_roles", id], "role", id);
    for (const [index, text] of permissions.entries()) {
      const itemPath = ["acl_roles", id, String(index)];
      const parsed = parsePermission(text);
      if (checkText(issues, itemPath, "a permission", text) && "problem" in parsed)
        issues.error(itemPath, `${quoteInput(text)} ${parsed.problem}`);
      else if ("kind" in parsed && namesPrivilegedOption(parsed))
        issues.warning(itemPath, `${quoteInput(text)} has no effect: only \`write cib\` allows changing this option`);
    }
  }
  for (const target of aclTargets) {
    const path = ["acl_targets", target.id];
    if (!/^[a-z_][a-z0-9_.-]*\$?$/i.test(target.id))
      issues.keyError(path, `${quoteInput(target.id)} is not a valid user name`);
    for (const [index, role] of target.roles.entries())
      if (!roles.includes(role)) reportUnknownName(issues, [...path, String(index)], "value", "role", role, roles);
  }
}

function namesPrivilegedOption({ kind, xpath }: Permission): boolean {
  const [parent, last] = xpath.slice(-2);
  const option = last?.conditions.find(({ name }) => name === "name")?.value;
  const table = parent?.tag === "crm_config" ? CLUSTER_PROPERTIES : RESOURCE_META;
  const isOption = parent?.tag === "crm_config" || (parent?.tag === "meta_attributes" && xpath[0]?.tag === "*");
  return kind === "write" && isOption && option !== undefined && !findOption(table, option)?.delegable;
}
