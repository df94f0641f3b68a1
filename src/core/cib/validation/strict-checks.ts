/** Validates that the parameter `strict` of a check agrees with the rules that read the check. */

import { memoize } from "../../model/records.js";
import { isAddressAgent, isAnnouncedAddress } from "../agent-traits.js";
import { type Configuration, type Primitive, primitivesOf } from "../configuration.js";
import { type ConfiguredCheck, findCheck } from "../health/checks.js";
import type { Path } from "../path.js";
import { setupOf } from "../setups/setups.js";
import type { Issues } from "./issue.js";

/** Returns the problem and its cure if the primitive is the check of a set-up, and lacks `strict`. */
export function describeMissingStrict(configuration: Configuration, primitive: Primitive): string | undefined {
  const check = findCheck(configuration, primitive.id);
  if (check?.owner !== "check" || check.params.strict || !setupOf(primitive)) return undefined;
  return (
    `${check.id} lacks the parameter strict, which the check of a set-up needs: ` +
    "set it to true to stop the address when the check fails on every node, or to false to keep the address up"
  );
}

/**
 * Validates the parameter `strict` of a check, and the rules that must agree with it. `path` is that of the primitive.
 */
export function checkStrictness(issues: Issues, path: Path, configuration: Configuration, primitive: Primitive): void {
  const check = findCheck(configuration, primitive.id);
  if (check?.owner !== "check") return;
  const missing = describeMissingStrict(configuration, primitive);
  if (missing) issues.error(path, missing);
  if (primitive.params.some(({ rule, values }) => rule && values.strict !== undefined))
    issues.error(path, `parameter strict of ${check.id} cannot depend on a rule: set it without one`);
  if (check.strict === undefined) return;
  for (const id of new Set(check.dependents.map(({ resource }) => resource))) {
    const address = addressesById(configuration.resources).get(id);
    if (address) checkRules(issues, check, address);
  }
}

const addressesById = memoize((resources: Configuration["resources"]) => {
  const addresses = resources.flatMap(primitivesOf).filter(({ agent }) => isAddressAgent(agent));
  return new Map(addresses.map((address) => [address.id, address]));
});

function checkRules(issues: Issues, { id, attribute, strict, dependents }: ConfiguredCheck, address: Primitive): void {
  const ruleOf = (kind: (typeof dependents)[number]["kind"]) =>
    dependents.find((each) => each.resource === address.id && each.kind === kind)?.constraint;
  const ban = ruleOf("required");
  if (ban && !strict)
    issues.warning(
      ["constraints", ban],
      `${ban} stops ${address.id} when ${id} fails on every node, although the check has strict=false: ` +
        `to keep the address up, write the rule as \`-inf: not_defined ${attribute}\``,
    );
  const lenient = ruleOf(strict ? "result-only" : "fail-open");
  if (ban || !lenient) return;
  if (strict)
    issues.error(
      ["constraints", lenient],
      `${lenient} lets ${address.id} run where ${id} fails, although the check has strict=true: ` +
        `write the rule as \`-inf: ${attribute} ne 1\``,
    );
  else if (isAnnouncedAddress(address.agent))
    issues.error(
      ["constraints", lenient],
      `the routed address ${address.id} must be withdrawn when ${id} fails, because another site may announce it: ` +
        `set strict=true, and write the rule of ${lenient} as \`-inf: ${attribute} ne 1\``,
    );
}
