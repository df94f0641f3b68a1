/** Reads parameters by the types in an agent's description. */
import { parseBoolean } from "../../core/model/boolean.js";
import type { Millis } from "../../core/model/duration.js";
import { type AgentCall, notConfigured } from "./agent.js";
import type { ParameterDescription } from "./description.js";

export type ParameterRule = Omit<ParameterDescription, "summary" | "description">;

const TYPES = {
  string: { isValid: () => true, expected: "" },
  integer: { isValid: (text: string) => /^(0|[1-9]\d{0,8})$/.test(text), expected: "a whole number" },
  boolean: { isValid: (text: string) => parseBoolean(text) !== undefined, expected: "true or false" },
  time: {
    isValid: (text: string) => /^(0|[1-9]\d{0,8})(ms|(\.\d*)?s?)$/.test(text),
    expected: "a time in seconds, as in 5, 0.5, 5s or 500ms",
  },
};

/**
 * Returns the values of the parameters by name, with defaults. Each is empty or of its type. Throws an AgentFailure
 * otherwise, except in a stop, which must work even with an invalid parameter.
 */
export function readParameters(
  call: AgentCall,
  { parameters }: { readonly parameters: readonly ParameterRule[] },
): Readonly<Record<string, string>> {
  const entries = parameters.map(({ name, type, flags, default: byDefault = "" }) => {
    const value = call.parameter(name) || byDefault;
    if (value === "" && flags?.includes("required")) throw notConfigured(`parameter ${name} is required and not set`);
    if (value === "" || TYPES[type].isValid(value)) return [name, value];
    const problem = `parameter ${name}: '${value}' is not ${TYPES[type].expected}`;
    if (call.action !== "stop") throw notConfigured(problem);
    call.log(`${problem}; stopping as if it were not set`);
    return [name, byDefault];
  });
  return Object.fromEntries(entries);
}

/** Converts a valid value of type `time`. */
export function timeToMs(value: string): Millis {
  return Math.round(Number.parseFloat(value) * (value.endsWith("ms") ? 1 : 1000));
}
