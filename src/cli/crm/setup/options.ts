/** Combines the options of `crm setup KIND` with those of the set-up that the command changes. */
import type { Configuration } from "../../../core/cib/configuration.js";
import type { SetupKind } from "../../../core/cib/setups/setup-owner.js";
import { listSetups, type StoredSetup } from "../../../core/cib/setups/setups.js";
import { SETUP_OPTIONS, SetupOptionError, type SetupValues } from "../../../formats/setups/option-values.js";
import { type CurrentSetup, defaultName, parseSetup, type Setup } from "../../../formats/setups/options.js";
import { readSetup } from "../../../formats/setups/stored.js";
import { usageError } from "../../common/command-error.js";
import { requireTiming } from "../../operations/timing.js";
import type { Invocation } from "../command.js";

const REQUIRED_OPTIONS = ["vip", "proxy", "unit"];

/** Returns the set-up as it is after the command. Throws a usage error. */
export function readOptions(kind: SetupKind, options: Invocation["options"], configuration: Configuration): Setup {
  if (options.timing !== undefined) requireTiming(String(options.timing));
  const values = namedValues(kind, options);
  const stored = findChangedSetup(configuration, kind, values);
  const current = stored && readSetup(stored);
  try {
    if (current && kind === "address" && values.vip && !values.name) refuseUnrelated(current, parseSetup(kind, values));
    return parseSetup(kind, values, current);
  } catch (error) {
    throw error instanceof SetupOptionError ? usageError(`--${error.option} ${error.message}`) : error;
  }
}

/** Returns the values of the options on the command line, by name. An option that `--unset` names has an empty list. */
function namedValues(kind: SetupKind, options: Invocation["options"]): SetupValues {
  const values: Record<string, readonly string[]> = {};
  for (const option of SETUP_OPTIONS[kind]) {
    const value = options[option.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())];
    if (value !== undefined) values[option] = [value].flat().map(String);
  }
  const removable: readonly string[] = SETUP_OPTIONS[kind].filter(
    (option) => option !== "name" && !REQUIRED_OPTIONS.includes(option),
  );
  for (const option of (options.unset ?? []) as readonly string[]) {
    if (!removable.includes(option)) throw usageError(`--unset cannot remove '${option}': use ${removable.join(", ")}`);
    if (values[option]?.length) throw usageError(`--${option} contradicts --unset ${option}: omit one of them`);
    values[option] = [];
  }
  return values;
}

/**
 * Returns the existing set-up that the command changes, or undefined if it creates one. A command that lacks a required
 * option cannot create a set-up. It needs a name only if it could mean several.
 */
function findChangedSetup(configuration: Configuration, kind: SetupKind, values: SetupValues): StoredSetup | undefined {
  const setups = listSetups(configuration).filter((setup) => setup.kind === kind);
  const name = values.name?.[0] ?? defaultName(kind, values.unit?.[0] ?? "");
  const named = setups.find((setup) => setup.name === name);
  const missing = SETUP_OPTIONS[kind].find((option) => REQUIRED_OPTIONS.includes(option) && !values[option]);
  if (named || !missing || setups.length === 0) return named;
  if (setups.length === 1 && !values.name && !values.unit) return setups[0];
  const names = setups.map((setup) => setup.name).join(", ");
  throw usageError(`--${missing} is required for a new set-up; to change one, use --name with one of ${names}`);
}

/**
 * Throws if the new set-up shares neither an address nor a check with the current one. Another address with other
 * checks is more likely a second set-up that lacks a name than a change of the first.
 */
function refuseUnrelated(current: CurrentSetup, { name, families, checks }: Setup): void {
  const addresses = current.families.flatMap((family) => family.addresses);
  const known = [...addresses, ...current.checks.map(({ target }) => target)];
  const wanted = [...families.flatMap((family) => family.addresses), ...checks.map(({ target }) => target)];
  if (addresses.length === 0 || wanted.some((each) => known.includes(each))) return;
  throw usageError(
    `a set-up of ${addresses.join(", ")} exists: add another with --name NAME, or replace it with --name ${name}`,
  );
}
