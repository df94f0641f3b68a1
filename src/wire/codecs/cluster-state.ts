/** Codecs for the cluster state that clients display (proto/cluster-state.proto). */

import * as enums from "#enums";
import { quorate } from "#messages";
import type { LinkStatus } from "../../core/cluster/links/links.js";
import type { FaultReport } from "../../core/cluster/membership/faults.js";
import {
  type ClusterState,
  type EtcdStatus,
  MISMATCH_SETTINGS,
  type Mismatch,
  type PeerReport,
  type StallReport,
  type WitnessStatus,
} from "../../core/protocol/client-api.js";
import { count, enumeration, flag, list, number, optional, optionalItems, publicText, record, text } from "../codec.js";
import { encodedOnce } from "../shared-messages.js";
import { view } from "./common.js";
import { deletion } from "./deletion.js";
import { membershipConfig } from "./membership-config.js";
import { revision } from "./revision.js";
import { clusterStatus } from "./status.js";

const faultReports = list(
  record<FaultReport>({ node: text, code: optional(text), message: text, publicMessage: optional(publicText) }),
);

export const clusterState = record<ClusterState>({
  cluster: text,
  self: text,
  version: text,
  membership: membershipConfig,
  view: optional(view),
  dc: optional(text),
  quorate: flag,
  quorumNote: publicText,
  fileTokenMs: optional(number),
  // These two make up nearly all of a state, and clients ask more often than they change.
  revision: encodedOnce(quorate.Revision, revision),
  deletions: optionalItems(list(deletion)),
  status: encodedOnce(quorate.ClusterStatus, clusterStatus),
  activity: text,
  keyRotation: optional(record({ waitingFor: list(text) })),
  links: list(record<LinkStatus>({ peer: text, link: count, address: text, up: flag, since: number })),
  peers: list(record<PeerReport>({ node: text, version: text, clockAheadMs: number })),
  faults: optionalItems(faultReports),
  mismatches: optionalItems(
    list(
      record<Mismatch>({
        node: text,
        setting: enumeration(enums.MismatchSetting, MISMATCH_SETTINGS),
        message: publicText,
      }),
    ),
  ),
  isJoining: optional(flag),
  stalls: list(
    record<StallReport>({ node: text, lateMs: number, time: number, tokenMs: number, suggestedTokenMs: number }),
  ),
  etcd: optional(record<EtcdStatus>({ checked: flag, problems: faultReports, otherOwner: optional(text) })),
  witness: optional(
    record<WitnessStatus>({
      address: text,
      port: number,
      algorithm: enumeration(enums.WitnessAlgorithm, ["ffsplit", "lms"]),
      contact: enumeration(enums.WitnessContact, ["none", "answers", "silent"]),
      grantedVotes: number,
      maxVotes: number,
      reason: text,
      leaseLeftMs: number,
    }),
  ),
});
