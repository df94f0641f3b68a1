/** The target of a fencing level: `NODE`, `pattern:REGEX` or `attr:NAME=VALUE`. */
import type { FencingLevel } from "../../core/cib/configuration.js";

/**
 * Returns the target of a fencing level, given `NODE`, `pattern:REGEX` or `attr:NAME=VALUE`. This is the inverse of
 * `formatLevelTarget`.
 */
export function parseFencingTarget(name: string): Pick<FencingLevel, "target" | "targetPattern" | "targetAttribute"> {
  if (name.startsWith("pattern:")) return { target: "", targetPattern: name.slice("pattern:".length) };
  const [, attribute, value] = /^attr:([^=]+)=(.*)$/s.exec(name) ?? [];
  if (attribute === undefined) return { target: name };
  return { target: "", targetAttribute: { name: attribute, value: value ?? "" } };
}
