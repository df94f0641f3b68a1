/**
 * Validates ids, option names and option values.
 *
 * Names and values end up in command lines, environment variables and a fence agent's standard input. Control
 * characters are rejected because they could inject another line or argument.
 */

import { isPrintable } from "../../model/printable.js";
import type { Values } from "../configuration.js";
import {
  checkValue,
  findOption,
  isDefaultValue,
  type OptionSpec,
  optionNames,
  type ValueKind,
} from "../options/option.js";
import type { Path } from "../path.js";
import { type Issues, likelyName, quoteInput, reportUnknownName } from "./issue.js";
import { LIMITS, nameLengthError, utf8Length } from "./limits.js";
import { type OptionScope, unsupportedReason } from "./unsupported.js";

/** Reports an invalid id. Ids are restricted to ASCII XML ids, so that every tool can print them unquoted. */
export function checkId(issues: Issues, path: Path, label: string, id: string): void {
  if (/^[A-Za-z_][A-Za-z0-9_.-]*$/.test(id) && id.length <= LIMITS.nameLength && !(id in {})) return;
  const rule = 'start with a letter and use only letters, digits, ".", "_" and "-"';
  issues.keyError(path, `${label} ${nameLengthError(id) ?? `${quoteInput(id)} is not a valid id: ${rule}`}`);
}

/** Returns true for a valid parameter or attribute name, which may contain `:` and `#`. Otherwise reports an error. */
export function checkName(issues: Issues, path: Path, name: string): boolean {
  if (/^[A-Za-z0-9_#][A-Za-z0-9_.:#-]*$/.test(name) && name.length <= LIMITS.nameLength && !(name in {})) return true;
  const rule = 'use only letters, digits, ".", "_" and "-"';
  issues.keyError(path, nameLengthError(name) ?? `${quoteInput(name)} is not a valid name: ${rule}`);
  return false;
}

/** Reports an error if the text is too long or contains control characters. Returns true if it is valid. */
export function checkText(issues: Issues, path: Path, label: string, text: string): boolean {
  if (utf8Length(text) > LIMITS.valueBytes) issues.error(path, `${label} is longer than ${LIMITS.valueBytes} bytes`);
  else if (!isPrintable(text))
    issues.error(path, `${label} is ${quoteInput(text)}, but must be one line without control characters`);
  else return true;
  return false;
}

/**
 * Applies `checkText` to every string and key in `value`, so that a field without a check of its own cannot hold control
 * characters either. Reports the first error at `path`, unless another check has refused something there.
 */
export function checkAllText(issues: Issues, path: Path, value: unknown): void {
  const invalid = findInvalidText(value, path.at(-1) ?? "");
  if (!invalid) return;
  const isReported = issues.list.some(
    (issue) => issue.severity === "error" && path.every((key, index) => issue.path[index] === key),
  );
  if (!isReported) checkText(issues, path, invalid.label, invalid.text);
}

function findInvalidText(value: unknown, label: string): { label: string; text: string } | undefined {
  if (typeof value === "string") return isPrintable(value) ? undefined : { label, text: value };
  if (typeof value !== "object" || value === null) return undefined;
  for (const [key, child] of Object.entries(value)) {
    const invalid = findInvalidText(key, "a name") ?? findInvalidText(child, Array.isArray(value) ? label : key);
    if (invalid) return invalid;
  }
  return undefined;
}

/** Validates user-defined options, which may have any well-formed name and value. */
export function checkUserDefinedValues(issues: Issues, path: Path, values: Values): void {
  for (const [name, value] of Object.entries(values)) {
    checkName(issues, [...path, name], name);
    checkText(issues, [...path, name], name, value);
  }
}

export function checkOptionValue(issues: Issues, path: Path, name: string, kind: ValueKind, value: string): void {
  if (!checkText(issues, path, name, value)) return;
  const problem = checkValue(kind, value);
  if (problem) issues.error(path, `${name} is ${quoteInput(value)}, but must be ${problem.expected}`, problem.hint);
}

const CUSTOM_LABELS = { property: "property", "resource-meta": "meta attribute", operation: "operation option" };

/**
 * Checks an option that is not in `table`. Administrators and agents may add their own, except for the `pcmk_`
 * parameters of a fence device. A name that resembles a known one produces a warning.
 */
export function checkCustomOption(
  issues: Issues,
  path: Path,
  scope: OptionScope,
  table: readonly OptionSpec[],
  [name, value]: readonly [string, string],
): void {
  const known = [...table.flatMap(optionNames), ...(scope === "operation" ? ["interval"] : [])];
  if (scope === "fence-device") reportUnknownName(issues, path, "key", "fence device parameter", name, known);
  else if (checkName(issues, path, name) && checkText(issues, path, name, value)) {
    const hint = likelyName(issues, name, known);
    const message = `unknown ${CUSTOM_LABELS[scope]} ${quoteInput(name)}: it is kept, but the cluster does not use it`;
    if (hint !== undefined && hint !== name) issues.warning(path, message, hint);
  }
}

/** Checks that an option is supported and has a valid value. */
export function checkOption(
  issues: Issues,
  path: Path,
  scope: OptionScope,
  table: readonly OptionSpec[],
  name: string,
  values: Values,
): void {
  const spec = findOption(table, name);
  const value = values[name] ?? "";
  if (!spec) {
    checkCustomOption(issues, path, scope, table, [name, value]);
    return;
  }
  const reason = unsupportedReason(scope, spec.name);
  if (reason) issues.unsupported(path, reason);
  else if (name !== spec.name && Object.hasOwn(values, spec.name) && values[spec.name] !== value)
    issues.keyError(path, `${name} is an alias of ${spec.name}, which is also set: remove one of them`);
  else checkOptionValue(issues, path, name, spec.value, value);
  if (spec.noEffect && !isDefaultValue(spec, value)) issues.warning(path, `${name} has no effect: ${spec.noEffect}`);
}

export function checkOptions(
  issues: Issues,
  path: Path,
  scope: OptionScope,
  table: readonly OptionSpec[],
  values: Values,
): void {
  for (const name of Object.keys(values)) checkOption(issues, [...path, name], scope, table, name, values);
}
