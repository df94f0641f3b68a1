/** Codecs for cluster keys and join tokens (proto/revision.proto). */
import type {
  AdmissionRecord,
  ClusterKeys,
  Credentials,
  JoinTokenInfo,
  JoinTokenRecord,
  RemovalRecord,
} from "../../core/cib/membership/credentials.js";
import type { CredentialChange } from "../../core/protocol/client-api.js";
import { count, flag, list, number, optional, optionalItems, record, text, union } from "../codec.js";
import { quorumOptions } from "./membership-config.js";

const publicFields = { id: text, author: text, expires: number, maxUses: count, usedBy: list(text) };

export const joinTokenInfo = record<JoinTokenInfo>(publicFields);

export const credentials = record<Credentials>({
  tokens: list(record<JoinTokenRecord>({ ...publicFields, secret: text, created: number, pending: list(text) })),
  keys: optional(
    record<ClusterKeys>({ current: text, next: optional(text), previous: optional(text), retired: list(text) }),
  ),
  admissions: optionalItems(
    list(record<AdmissionRecord>({ node: text, addresses: list(text), quorumBefore: optional(quorumOptions) })),
  ),
  removals: optionalItems(list(record<RemovalRecord>({ node: text, time: number }))),
  rotationRequested: flag,
  excluded: list(text),
});

export const credentialChange = union<CredentialChange>({
  "create-token": { id: text, secret: text, ttlMs: number, maxUses: count },
  "revoke-token": { id: optional(text) },
  "redeem-token": { id: text, node: text, addresses: list(text) },
  "rotate-key": { excludeOffline: flag },
});
