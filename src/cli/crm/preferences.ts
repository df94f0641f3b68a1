/**
 * The user's preferences, stored in ~/.config/quorate/crm.conf by `crm options` or given for one run with `-o
 * NAME=VALUE`.
 *
 * Invalid lines in the file are ignored, so that a bad preference never blocks access to the cluster.
 */

import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { removeFile, writePrivateFile } from "../../agents/safe-path.js";
import { BOOLEAN, checkValue, type OptionSpec, oneOf, TEXT } from "../../core/cib/options/option.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { suggestName } from "../../core/model/nearest-name.js";
import { decodeText } from "../../core/model/text.js";
import { usageError } from "../common/command-error.js";

export const DISPLAY_STYLES = ["plain", "color", "color-always"];

export const PREFERENCES = [
  {
    name: "editor",
    value: TEXT,
    defaultValue: "",
    description: "Set the editor for `configure edit` (default: $VISUAL or $EDITOR).",
  },
  {
    name: "pager",
    value: TEXT,
    defaultValue: "",
    description: "Set the pager for long output in the shell (default: $PAGER or less). Use cat to disable paging.",
  },
  {
    name: "output",
    value: oneOf(...DISPLAY_STYLES),
    defaultValue: "color",
    description: "Set the output style: plain, color, or color-always (also when piped).",
  },
  {
    name: "wait",
    value: BOOLEAN,
    defaultValue: "false",
    description: "Set whether every change waits for the cluster, as with --wait.",
  },
] as const satisfies readonly OptionSpec[];

export type PreferenceName = (typeof PREFERENCES)[number]["name"];

type PreferenceValues = Partial<Record<PreferenceName, string>>;

let overrides: PreferenceValues = {};
let savedPreferences: PreferenceValues | undefined;

export function preference(name: PreferenceName): string {
  savedPreferences ??= readPreferencesFile();
  return (
    overrides[name] ?? savedPreferences[name] ?? PREFERENCES.find((each) => each.name === name)?.defaultValue ?? ""
  );
}

/** Overrides preferences for this run. Each setting is `NAME=VALUE`. */
export function overridePreferences(settings: readonly string[]): void {
  overrides = Object.fromEntries(settings.map(parseSetting));
}

/** Sets a preference (`NAME=VALUE`) and saves it. */
export function savePreference(setting: string): void {
  const [name, value] = parseSetting(setting);
  delete overrides[name];
  writePreferencesFile({ ...readPreferencesFile(), [name]: value });
}

/** Saves the overrides of this run. */
export function saveOverrides(): void {
  writePreferencesFile({ ...readPreferencesFile(), ...overrides });
}

export function resetPreferences(): void {
  overrides = {};
  savedPreferences = {};
  removeFile(preferencesPath());
}

/** Parses `NAME=VALUE`, also accepting crmsh's `core.` prefix. Throws CommandError if it is invalid. */
function parseSetting(setting: string): [name: PreferenceName, value: string] {
  const [, givenName = "", value = ""] = /^(?:core\.)?([^=]*)=(.*)$/s.exec(setting) ?? [];
  const option = PREFERENCES.find(({ name }) => name === givenName);
  if (!option) {
    const names = PREFERENCES.map(({ name }) => name);
    throw usageError(
      `unknown option in '${setting}'${suggestName(givenName || setting, names, `, known: ${names.join(" ")}`)}`,
    );
  }
  const problem = checkValue(option.value, value);
  if (problem) throw usageError(`${givenName} must be ${problem.expected}, not '${value}'`);
  return [option.name, value];
}

function preferencesPath(): string {
  return join(process.env.XDG_CONFIG_HOME || join(homedir(), ".config"), "quorate", "crm.conf");
}

function readPreferencesFile(): PreferenceValues {
  // The file may be missing or unreadable.
  return (
    unlessThrown(() =>
      Object.fromEntries(decodeText(readFileSync(preferencesPath())).split(/\r?\n/).flatMap(parseLine)),
    ) ?? {}
  );
}

function parseLine(line: string): [PreferenceName, string][] {
  return unlessThrown(() => [parseSetting(line.replace(/\s*=\s*/, "="))]) ?? [];
}

function writePreferencesFile(values: PreferenceValues): void {
  savedPreferences = values;
  const lines = Object.entries(values).map(([name, value]) => `${name} = ${value}\n`);
  writePrivateFile(preferencesPath(), lines.join(""), "truncate", 0o700);
}
