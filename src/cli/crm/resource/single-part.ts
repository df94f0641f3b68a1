/** Finds the part that the name of a set-up stands for in a command that can act on only one resource. */

import { builtInDescription } from "../../../agents/builtin/descriptions.js";
import type { Primitive } from "../../../core/cib/configuration.js";
import { definedNames } from "../../../core/cib/options/attribute-sets.js";
import { setupNamed } from "../../../core/cib/setups/resource-names.js";
import { at } from "../../../core/model/collections.js";
import { shellLine } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { usageError } from "../../common/command-error.js";

/**
 * Returns the id of the only part that fits, or `word` itself unless it names a set-up. The parts that pass `matches`
 * fit or, if none does, all but the checks. If several fit, throws a usage error with one command for each.
 * `commandFor` returns the arguments of `crm` for a part.
 */
export function requireSinglePart(
  { revision }: ClusterState,
  word: string,
  commandFor: (id: string) => readonly string[],
  matches: (part: Primitive) => boolean = () => false,
): string {
  const setup = setupNamed(revision.configuration, word);
  if (!setup) return word;
  const parts = [...setup.vips, setup.server, ...setup.mounts, setup.drbd, ...setup.checks].flatMap(
    (part) => part ?? [],
  );
  const fitting = [parts.filter(matches), parts.filter((part) => !setup.checks.includes(part)), parts];
  const ids = fitting.find((each) => each.length > 0)?.map(({ id }) => id) ?? [word];
  if (ids.length === 1) return at(ids, 0);
  const commands = ids.map((id) => `  ${shellLine(["crm", ...commandFor(id)])}`);
  throw usageError([`this command acts on one part of ${word}; run one of these:`, ...commands].join("\n"));
}

/** Returns whether the parameter is set, or belongs to the primitive's built-in agent. */
export function hasParameter({ agent, params }: Primitive, name: string): boolean {
  const declared = builtInDescription(agent)?.parameters.map((parameter) => parameter.name) ?? [];
  return [...definedNames(params), ...declared].includes(name);
}
