/**
 * Pacemaker options that Quorate does not implement yet. They are refused, so that an administrator cannot rely on an
 * option that is silently ignored.
 */
import { parseBoolean } from "../../model/boolean.js";

type OptionScope = "property" | "resource-meta" | "operation" | "fence-device";

/** Each unsupported option, with the values that are still accepted because they equal the default behaviour. */
const UNSUPPORTED_OPTIONS: Readonly<Record<OptionScope, Readonly<Record<string, readonly string[]>>>> = {
  property: {},
  "resource-meta": {
    "remote-node": [],
  },
  operation: {
    "record-pending": ["true"],
  },
  "fence-device": {},
};

/** The error message for an unsupported option or value. Undefined if it is supported. */
export function unsupportedReason(scope: OptionScope, name: string, value: string): string | undefined {
  const table = UNSUPPORTED_OPTIONS[scope];
  const accepted = Object.hasOwn(table, name) ? table[name] : undefined;
  return accepted && !isAccepted(value, accepted) ? `${name} is not supported yet` : undefined;
}

function isAccepted(value: string, accepted: readonly string[]): boolean {
  return accepted.includes(value) || accepted.includes(String(parseBoolean(value)));
}

/** The configuration model cannot hold a bundle, so the readers refuse it with this message. */
export function bundleRefusal(id: string): string {
  return `bundle ${id}: bundles are not supported; run the container with ocf:heartbeat:podman instead`;
}
