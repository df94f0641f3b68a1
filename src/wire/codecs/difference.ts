/**
 * The codec for a difference between a standby and the holder (proto/status.proto).
 *
 * Quorate 0.8.0 knows a subject only in words, and drops the typed one when it relays the status. The words are therefore
 * sent too, and are parsed if they arrive alone.
 */

import * as enums from "#enums";
import { DIFFERENCE_KINDS, type Difference } from "../../core/cib/health/comparisons.js";
import { ADDRESS_FAMILIES, describeSubject, PROTOCOLS, type Subject } from "../../core/model/subject.js";
import { type Codec, count, enumeration, flag, number, optional, publicText, record, text, union } from "../codec.js";

const subject = union<Subject>({
  cluster: {},
  node: { id: text },
  resource: { id: text },
  port: { protocol: enumeration(enums.Protocol, PROTOCOLS), port: count, address: optional(text) },
  clients: { family: optional(enumeration(enums.AddressFamily, ADDRESS_FAMILIES)) },
  frontend: { id: text },
  backend: { id: text },
  server: { id: text },
  site: { id: text },
  certificate: { id: text },
});

const message = record<Omit<Difference, "subject"> & { subject: string; typedSubject?: Subject | undefined }>({
  kind: enumeration(enums.DifferenceKind, DIFFERENCE_KINDS),
  resource: text,
  subject: text,
  reason: publicText,
  since: number,
  isConfirmed: flag,
  typedSubject: optional(subject),
});

export const difference: Codec<Difference> = {
  toWire: (value) => {
    // The words of a resource are its id, so unknown words are relayed as they came.
    const typedSubject = value.subject.kind === "resource" ? undefined : value.subject;
    return message.toWire({ ...value, subject: describeSubject(value.subject), typedSubject });
  },
  fromWire: (wire) => {
    const { typedSubject, ...fields } = message.fromWire(wire);
    return { ...fields, subject: typedSubject ?? parseSubject(fields.subject) };
  },
};

/** The inverse of `describeSubject`, for the subjects of 0.8.0. Any other words count as the id of a resource. */
function parseSubject(words: string): Subject {
  const [, udp, port, address] = /^(UDP )?port (\d{1,5})(?: of (.+))?$/.exec(words) ?? [];
  if (port) return { kind: "port", protocol: udp ? "udp" : "tcp", port: Number(port), ...(address && { address }) };
  const [, kind, id = ""] = /^(backend|site) (.+)$/.exec(words) ?? [];
  if (kind === "backend" || kind === "site") return { kind, id };
  if (words.includes("://")) return { kind: "site", id: words };
  const family = ADDRESS_FAMILIES.find((each) => words === `${each} clients in other networks`);
  if (family) return { kind: "clients", family };
  return words === "the clients" ? { kind: "clients" } : { kind: "resource", id: words };
}
