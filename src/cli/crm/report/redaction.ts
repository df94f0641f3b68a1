/**
 * Redacts a report before it leaves the cluster: only the public configuration is included, and hidden values are
 * masked in all text.
 */
import { type Projection, PUBLIC_PROJECTION } from "../../../core/access/projection.js";
import { valueMask } from "../../../core/access/secret-masking.js";
import { allResources } from "../../../core/cib/configuration.js";
import { OBSCURED } from "../../../core/cib/passwords.js";
import type { Revision } from "../../../core/cib/revision.js";
import type { NodeName } from "../../../core/model/names.js";

/** Unlike the public projection, this keeps agent output, which is needed to diagnose failures. */
export function reportProjection(revisions: readonly Revision[], nodes: readonly NodeName[]): Projection {
  const shown = new Set([
    ...nodes,
    ...revisions.flatMap((each) => stringsIn(PUBLIC_PROJECTION.configuration(each.configuration))),
  ]);
  const values = revisions.flatMap(
    ({ configuration: { xmlNotes: _, aclRoles: _roles, aclTargets: _users, ...rest }, secrets }) =>
      stringsIn([rest, secrets]),
  );
  const ids = revisions.flatMap(({ configuration }) => allResources(configuration).map(({ id }) => id));
  const names = new Set([...nodes, ...ids]);
  return {
    ...PUBLIC_PROJECTION,
    comment: (text) => commandOutline(text, names),
    output: valueMask(values.filter((value) => !shown.has(value))),
  };
}

function stringsIn(value: unknown): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

/**
 * Keeps `crm LEVEL COMMAND` and the names that follow it. Masking known values is not enough here: those of a refused
 * command are in no revision.
 */
function commandOutline(line: string, names: ReadonlySet<string>): string {
  const words = line.split(" ");
  if (words[0] !== "crm") return "";
  const end = words.findIndex((word, index) => index > 2 && !names.has(word));
  return end < 0 ? line : [...words.slice(0, end), OBSCURED].join(" ");
}
