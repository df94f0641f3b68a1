/** Validates health checks, so that a typo is refused instead of failing the check on every node. */

import type { Configuration, Primitive, Values } from "../configuration.js";
import { checkMetaName, parseCheck } from "../health/check-settings.js";
import { type ConfiguredCheck, findCheck } from "../health/checks.js";
import { primitiveValues } from "../options/attribute-sets.js";
import type { Path } from "../path.js";
import { SECRET_PLACEHOLDER } from "../secrets/secret-values.js";
import type { Issues } from "./issue.js";
import { resourcesWithPaths } from "./resource-paths.js";
import { checkStrictness } from "./strict-checks.js";

export function checkHealthChecks(issues: Issues, configuration: Configuration): void {
  for (const { resource, path } of resourcesWithPaths(configuration)) {
    if (resource.kind !== "primitive") continue;
    const check = findCheck(configuration, resource.id);
    const stray = Object.keys(primitiveValues(resource, configuration).meta).find((name) => /^check(-|$)/.test(name));
    if (check?.owner === "resource") checkResourceCheck(issues, path, check);
    else if (check) checkAgent(issues, path, resource, check);
    checkStrictness(issues, path, configuration, resource);
    if (stray && check?.owner !== "resource") {
      const remedy = check ? "set the parameters of the agent instead" : "set the meta-attribute check too";
      issues.warning([...path, "meta", stray], `${stray} has no effect: ${remedy}`);
    }
  }
}

function checkResourceCheck(issues: Issues, path: Path, { id, params, monitorMs }: ConfiguredCheck): void {
  const parsed = parseCheck("resource", id, params);
  if (!parsed.ok) {
    const name = checkMetaName(parsed.parameter);
    issues.error([...path, "meta", name], `${name} of ${id} ${parsed.problem}`);
  } else if (monitorMs === undefined)
    issues.error(
      [...path, "meta", "check"],
      `a check of ${id} fails its monitor, but it has none: add op monitor interval=10s`,
    );
}

/**
 * Reports the first invalid parameter of a check. Each set of parameters that depends on a rule is validated together
 * with those that do not.
 */
function checkAgent(issues: Issues, path: Path, primitive: Primitive, { id, owner, params }: ConfiguredCheck): void {
  const variants = primitive.params.flatMap(({ rule, values }): Values[] => (rule ? [{ ...params, ...values }] : []));
  for (const values of variants.length > 0 ? variants : [params]) {
    const parsed = parseCheck(owner, id, values);
    if (parsed.ok || values[parsed.parameter] === SECRET_PLACEHOLDER) continue;
    issues.error([...path, "params", parsed.parameter], `parameter ${parsed.parameter} of ${id} ${parsed.problem}`);
    return;
  }
}
