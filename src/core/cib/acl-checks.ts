/** Validates ACL roles and targets. Users need not exist, because accounts can differ between nodes. */
import { readPermission } from "./acl-permission.js";
import type { Configuration } from "./configuration.js";
import { type Issues, shown, unknownName } from "./issue.js";
import { checkId, checkText } from "./option-checks.js";

export function checkAccess(issues: Issues, { aclRoles = [], aclTargets = [] }: Configuration): void {
  const roles = aclRoles.map(({ id }) => id);
  for (const { id, permissions } of aclRoles) {
    checkId(issues, ["acl_roles", id], "role", id);
    for (const [index, text] of permissions.entries()) {
      const place = ["acl_roles", id, String(index)];
      const read = readPermission(text);
      if (checkText(issues, place, "a permission", text) && "problem" in read)
        issues.error(place, `${shown(text)} ${read.problem}`);
    }
  }
  for (const target of aclTargets) {
    const path = ["acl_targets", target.id];
    if (!/^[a-z_][a-z0-9_.-]*\$?$/i.test(target.id)) issues.keyError(path, `${shown(target.id)} is no name of a user`);
    for (const [index, role] of target.roles.entries())
      if (!roles.includes(role)) unknownName(issues, [...path, String(index)], "value", "role", role, roles);
  }
}
