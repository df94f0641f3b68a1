/**
 * Redacts reports and the output of quorate-web before they leave the cluster: only the public configuration is included, and hidden values are
 * masked in all text.
 */

import { allResources } from "../cib/configuration.js";
import { isPrivateAttribute } from "../cib/private-attributes.js";
import type { Revision } from "../cib/revisions/revision.js";
import { OBSCURED } from "../cib/secrets/passwords.js";
import { assumePublic } from "../model/public-text.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type Projection, PUBLIC_PROJECTION, projectState } from "./projection.js";
import { valueMask } from "./secret-masking.js";

/**
 * Returns the redaction rules for a report: those of the public view, except that agent output is kept, with hidden
 * values masked, because it is needed to diagnose failures. `history` supplies the values that older output can quote.
 */
export function reportProjection(state: ClusterState, history: readonly Revision[]): Projection {
  const revisions = [state.revision, ...history];
  const nodes = Object.keys(state.membership.nodes);
  const publicConfigurations = revisions.map((each) => PUBLIC_PROJECTION.configuration(each.configuration));
  const publicStrings = new Set([
    ...nodes,
    ...collectStrings([publicConfigurations, projectState(state, PUBLIC_PROJECTION)]),
  ]);
  const attributes = Object.values(state.status.nodes).flatMap((node) =>
    Object.entries(node.attributes).flatMap(([name, value]) => (isOutputAttribute(name) ? [] : [value])),
  );
  const hiddenValues = collectStrings([
    revisions.map(({ configuration: { xmlNotes: _, aclRoles: _roles, aclTargets: _users, ...rest } }) => rest),
    revisions.map(({ secrets }) => secrets),
    attributes,
    Object.values(state.status.tickets ?? {}).map((ticket) => ticket.attributes),
  ]).filter((value) => !publicStrings.has(value));
  const parts = hiddenValues.flatMap(tokens).filter((each) => !publicStrings.has(each));
  const ids = revisions.flatMap(({ configuration }) => allResources(configuration).map(({ id }) => id));
  const objectNames = new Set([...nodes, ...ids]);
  // The log and the triggers of transitions quote comments.
  const comments = revisions
    .map(({ comment }) => comment)
    .filter((text) => redactCommandLine(text, objectNames) !== text);
  const mask = valueMask([...hiddenValues, ...parts, ...comments]);
  return {
    ...PUBLIC_PROJECTION,
    comment: (text) => assumePublic(redactCommandLine(text, objectNames)),
    output: (text) => assumePublic(mask(text)),
  };
}

/**
 * Returns whether the attribute is one of the cluster's own, in which it stores the output of checks and validators.
 */
function isOutputAttribute(name: string): boolean {
  return name.startsWith("#") && !isPrivateAttribute(name);
}

/**
 * Returns the parts of a command line or URL, because a program may quote only one. Short words of letters are left
 * out: masking `start` or `failed` would garble the logs.
 */
function tokens(value: string): readonly string[] {
  return value.split(/[\s"'=:;,@&?]+/).filter((token) => !/^[A-Za-z][a-z]{0,7}\.?$/.test(token));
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
  const end = words.findIndex((word, index) => !objectNames.has(word) && (index > 2 || !/^[a-z_-]+$/.test(word)));
  return end < 0 ? line : [...words.slice(0, end), OBSCURED].join(" ");
}
