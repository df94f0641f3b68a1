/**
 * Redacts reports and the output of quorate-web before they leave the cluster: only the public configuration is included, and hidden values are
 * masked in all text.
 */

import { allResources } from "../cib/configuration.js";
import { OBSCURED } from "../cib/passwords.js";
import type { Revision } from "../cib/revision.js";
import type { NodeName } from "../model/names.js";
import { type Projection, PUBLIC_PROJECTION } from "./projection.js";
import { valueMask } from "./secret-masking.js";

/**
 * Returns the redaction rules for a report: those for unprivileged users (`PUBLIC`), except that agent output is kept,
 * with hidden values masked, because it is needed to diagnose failures.
 */
export function reportProjection(revisions: readonly Revision[], nodes: readonly NodeName[]): Projection {
  const publicStrings = new Set([
    ...nodes,
    ...revisions.flatMap((each) => collectStrings(PUBLIC_PROJECTION.configuration(each.configuration))),
  ]);
  const allStrings = revisions.flatMap(
    ({ configuration: { xmlNotes: _, aclRoles: _roles, aclTargets: _users, ...rest }, secrets }) =>
      collectStrings([rest, secrets]),
  );
  const ids = revisions.flatMap(({ configuration }) => allResources(configuration).map(({ id }) => id));
  const objectNames = new Set([...nodes, ...ids]);
  return {
    ...PUBLIC_PROJECTION,
    comment: (text) => redactCommandLine(text, objectNames),
    output: valueMask(allStrings.filter((value) => !publicStrings.has(value))),
  };
}

function collectStrings(value: unknown): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(collectStrings) : [];
}

/**
 * Keeps `crm LEVEL COMMAND` and the node and resource names that follow it, and masks the rest. Masking known values is
 * not enough, because the values in a refused command were never stored in a revision.
 */
function redactCommandLine(line: string, objectNames: ReadonlySet<string>): string {
  const words = line.split(" ");
  if (words[0] !== "crm") return "";
  const end = words.findIndex((word, index) => index > 2 && !objectNames.has(word));
  return end < 0 ? line : [...words.slice(0, end), OBSCURED].join(" ");
}
