/**
 * `property`, `rsc_defaults` and `op_defaults`: cluster-wide options. `NAME=` removes an option, restoring its default.
 * Sets with an id, a score or a rule go through the crm syntax parser.
 */

import type { Configuration, Values } from "../../../core/cib/configuration.js";
import { translateOption } from "../../../core/cib/legacy/options.js";
import { DEFAULT_SET_IDS, definedNames } from "../../../core/cib/options/attribute-sets.js";
import type { ValueChanges } from "../../../core/cib/options/changes.js";
import {
  CLUSTER_PROPERTIES,
  canonicalProperty,
  effectiveProperty,
  propertyNames,
} from "../../../core/cib/options/registry.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import {
  applyOptionChanges,
  type OptionKeyword,
  requireProperty,
  SECTION_BY_KEYWORD,
} from "../../operations/cluster-options.js";
import { currentValues } from "../../operations/current-values.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { addStatement } from "./objects.js";

export async function runOptionsCommand(keyword: OptionKeyword, call: Invocation): Promise<number> {
  const settings = call.args[0] === `${DEFAULT_SET_IDS[SECTION_BY_KEYWORD[keyword]]}:` ? call.args.slice(1) : call.args;
  const state = await call.session.pendingChanges.state();
  const { configuration } = state.revision;
  if (settings.length === 0) {
    call.session.print(formatSettings(currentValues(configuration[SECTION_BY_KEYWORD[keyword]])));
    return ExitCode.ok;
  }
  if (settings.some((word) => /^(rule|.*:|\$id=.*)$/.test(word))) return addStatement(keyword, call);
  const changes = parseSettings(settings);
  if (keyword === "property" && !call.session.options.force) refuseMisspelledProperties(configuration, changes);
  return validateAndStage(call, state, applyOptionChanges(configuration, keyword, changes));
}

/**
 * Throws if an unknown property resembles a known one. As in crmsh, a mistyped command fails unless it is forced. The
 * same name in a file gets only a warning.
 */
function refuseMisspelledProperties(configuration: Configuration, { set, remove }: ValueChanges): void {
  const existing = definedNames(configuration.properties);
  for (const name of [...Object.keys(set), ...remove]) {
    const isKnown = existing.includes(name) || translateOption("property", name, "") !== undefined;
    if (!isKnown && nearestName(name, propertyNames()) !== undefined) requireProperty(name);
  }
}

function formatSettings(values: Values): string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value}`);
}

/** Parses `NAME=VALUE` arguments. `NAME=` removes the option. */
export function parseSettings(settings: readonly string[]): ValueChanges {
  const set: Record<string, string> = {};
  const remove: string[] = [];
  for (const setting of settings) {
    const equalsIndex = setting.indexOf("=");
    if (equalsIndex <= 0) throw usageError(`invalid setting '${setting}': expected NAME=VALUE`);
    const name = setting.slice(0, equalsIndex);
    const value = setting.slice(equalsIndex + 1);
    if (Object.hasOwn(set, name) || remove.includes(name)) throw usageError(`${name} is set twice`);
    if (value === "") remove.push(name);
    else set[name] = value;
  }
  return { set, remove };
}

export async function getProperty({ args, session, options: commandOptions }: Invocation): Promise<void> {
  const [name] = args;
  if (name === undefined) {
    session.print(CLUSTER_PROPERTIES.map((option) => option.name));
    return;
  }
  const canonical = canonicalProperty(requireProperty(name));
  const value = effectiveProperty(
    currentValues((await session.pendingChanges.state()).revision.configuration.properties),
    canonical,
  );
  session.print([commandOptions.true ? String(parseBoolean(value ?? "") === true) : (value ?? "")]);
}
