/** Codecs for the witness protocol (proto/witness.proto). */

import * as enums from "#enums";
import type { RemovalRecord } from "../../core/cib/membership/credentials.js";
import type { Fitness, RemainingClaim, WitnessRequest, WitnessResponse } from "../../core/cluster/witness/messages.js";
import {
  bytes,
  count,
  dictionary,
  enumeration,
  flag,
  list,
  name,
  number,
  optional,
  optionalItems,
  record,
  text,
  union,
} from "../codec.js";
import type { ProtocolVersion } from "../frames.js";
import { nameList, revisionVersion, view } from "./common.js";
import { tieBreaker } from "./membership-config.js";

export type WitnessFrame =
  | ({ readonly kind: "hello" } & ProtocolVersion)
  | ({ readonly kind: "request" } & WitnessRequest)
  | ({ readonly kind: "response" } & WitnessResponse)
  | { readonly kind: "stage-key"; readonly number: number; readonly key: Uint8Array }
  | { readonly kind: "commit-key"; readonly number: number; readonly key: Uint8Array }
  | { readonly kind: "key-stored"; readonly number: number }
  | { readonly kind: "goodbye"; readonly reason: string };

export const witnessFrame = union<WitnessFrame>({
  hello: { major: count, minor: count },
  request: {
    number: count,
    incarnation: count,
    tokenMs: number,
    leaseMs: number,
    algorithm: enumeration(enums.WitnessAlgorithm, ["ffsplit", "lms"]),
    tieBreaker,
    nodeIds: dictionary(count),
    view: optional(view),
    revision: revisionVersion,
    reconfiguring: flag,
    holdsLease: flag,
    claimMs: number,
    nonVoters: optional(nameList),
    removals: optionalItems(list(record<RemovalRecord>({ node: name, time: number }))),
    fitness: optional(record<Fitness>({ penalty: count, activeServices: count, allowsTransfer: flag })),
  },
  response: {
    number: count,
    verdict: enumeration(enums.WitnessVerdict, ["granted", "wait", "refused", "noted"]),
    leaseMs: number,
    retryMs: number,
    longestLeaseMs: optional(number),
    holderEpoch: optional(count),
    otherNodes: optional(nameList),
    reason: text,
    claimAcknowledged: optional(flag),
    otherClaims: optionalItems(list(record<RemainingClaim>({ node: name, leftMs: number }))),
  },
  "stage-key": { number: count, key: bytes },
  "commit-key": { number: count, key: bytes },
  "key-stored": { number: count },
  goodbye: { reason: text },
});
