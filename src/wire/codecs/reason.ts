/** Codecs for scheduling reasons, on the wire and on disk (proto/journal.proto). */
import type { Reason } from "../../core/scheduler/reason.js";
import { type Codec, DecodeError, record, text } from "../codec.js";

const textReason = record<{ requested: { what: string } }>({ requested: record({ what: text }) });

/** Always written as the member `requested`, whose text all versions display verbatim. */
export const reason: Codec<Reason> = {
  toWire: (reasonText) => textReason.toWire({ requested: { what: reasonText } }),
  fromWire: (wire) => {
    const [kind, details] = Object.entries(wire ?? {})[0] ?? [];
    if (kind === undefined || kind.startsWith("$") || !details) throw new DecodeError("expected a reason");
    return kind === "requested" ? textReason.fromWire(wire).requested.what : formatLegacyReason(kind, details);
  },
};

/** Renders a structured reason of an earlier version, for example as `highest score (node: lb2, score: 100)`. */
export function formatLegacyReason(kind: string, details: object): Reason {
  const name = kind.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).replaceAll("-", " ");
  const fields = Object.entries(details)
    .filter(([field, value]) => !field.startsWith("$") && String(value) !== "")
    .map(([field, value]) => `${field}: ${value}`);
  return fields.length === 0 ? name : `${name} (${fields.join(", ")})`;
}
