/** The names and values of a set-up's options, and the error for a wrong one. */

import type { SetupKind } from "../../core/cib/setups/setup-owner.js";
import { parseBoolean } from "../../core/model/boolean.js";

const COMMON_OPTIONS = [
  "name",
  "vip",
  "port",
  "nic",
  "prefer",
  "provider",
  "endpoint",
  "metadata-url",
  "token-file",
] as const;

/** The options of each kind of set-up. */
export const SETUP_OPTIONS = {
  "load-balancer": [...COMMON_OPTIONS, "drain-timeout", "proxy", "config", "check", "expect"],
  address: [...COMMON_OPTIONS, "drain-timeout", "check", "primary-check"],
  service: [...COMMON_OPTIONS, "unit", "mount", "drbd", "needs", "nodes", "address-last", "check", "may-run-twice"],
} as const;

export type SetupOption = (typeof SETUP_OPTIONS)[SetupKind][number];

/** The options that may have several values. */
export const LIST_OPTIONS: readonly SetupOption[] = [
  "vip",
  "port",
  "expect",
  "check",
  "primary-check",
  "mount",
  "needs",
  "nodes",
];

export type SetupValues = Readonly<Partial<Record<SetupOption, readonly string[]>>>;

/** The message continues a sentence that begins with the name of the option. */
export class SetupOptionError extends Error {
  constructor(
    readonly option: SetupOption,
    problem: string,
  ) {
    super(problem);
  }
}

/** Returns the option's only value, if it has one. Throws SetupOptionError unless that matches the pattern. */
export function matching(
  values: SetupValues,
  option: SetupOption,
  pattern: RegExp,
  problem: string,
): string | undefined {
  const value = values[option]?.[0];
  if (value !== undefined && !pattern.test(value)) throw new SetupOptionError(option, `'${value}' ${problem}`);
  return value;
}

/** Returns the value of an option that is false by default. */
export function readFlag(values: SetupValues, option: SetupOption): boolean {
  const [text = "false"] = values[option] ?? [];
  const flag = parseBoolean(text);
  if (flag === undefined) throw new SetupOptionError(option, `'${text}' must be true or false`);
  return flag;
}
