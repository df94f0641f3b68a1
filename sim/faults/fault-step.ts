/**
 * Any fault as a scenario step: `fault KIND FIELD=VALUE... [for=5s]`. The fields are those of fault.ts. A value is a
 * word, or JSON without spaces.
 */
import { formatDuration, type Millis, parseDuration } from "../../src/core/model/duration.js";
import type { Fault } from "./fault.js";

/**
 * Returns the scenario step that injects the fault. With a duration of 0, the fault is never ended. Numbers are rounded
 * to four decimals.
 */
export function faultStep({ kind, ...fields }: Fault, durationMs: Millis): string {
  const round = (_key: string, value: unknown) => (typeof value === "number" ? Number(value.toFixed(4)) : value);
  const words = Object.entries(fields).map(
    ([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value, round)}`,
  );
  const duration = durationMs > 0 ? [`for=${formatDuration(Math.ceil(durationMs))}`] : [];
  return ["fault", kind, ...words, ...duration].join(" ");
}

/** Parses the words after the verb. Throws a RangeError for bad syntax, but does not check the fields of the kind. */
export function parseFaultStep([kind, ...words]: readonly string[]): { fault: Fault; durationMs: Millis } {
  const { for: duration = "0s", ...fields } = Object.fromEntries(words.map(parseField));
  const durationMs = parseDuration(String(duration));
  if (kind === undefined || durationMs === undefined) throw new RangeError("usage: fault KIND FIELD=VALUE... [for=5s]");
  return { fault: { kind, ...fields } as Fault, durationMs };
}

function parseField(word: string): readonly [string, unknown] {
  const [, name, text] = /^(\w+)=(.+)$/.exec(word) ?? [];
  if (name === undefined || text === undefined) throw new RangeError(`expected FIELD=VALUE, not "${word}"`);
  try {
    return [name, JSON.parse(text)];
  } catch {
    if (/^[[{]/.test(text)) throw new RangeError(`the value of ${name} is not valid JSON: ${text}`);
    return [name, text];
  }
}
