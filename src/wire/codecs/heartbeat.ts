/** Codecs for heartbeats (proto/heartbeat.proto). */

import * as enums from "#enums";
import { type AnnouncedFault, FAULT_KINDS } from "../../core/cluster/membership/faults.js";
import type {
  Absence,
  DownLinks,
  HeardGeneration,
  Heartbeat,
  HeartbeatAcks,
  ImpairedPath,
  OverduePeer,
  PeerInfo,
  Stall,
} from "../../core/cluster/membership/heartbeat.js";
import {
  count,
  enumeration,
  flag,
  list,
  name,
  number,
  optional,
  optionalItems,
  publicText,
  record,
  text,
} from "../codec.js";
import { member, revisionVersion, timing, viewId } from "./common.js";

const stall = record<Stall>({ lateMs: number, time: number });

const announcedFault = record<AnnouncedFault>({
  kind: enumeration(enums.FaultKind, FAULT_KINDS),
  subject: text,
});

export const heartbeat = record<Heartbeat>({
  incarnation: count,
  number: count,
  broadcastNumber: optional(count),
  reachable: list(member),
  overdue: list(record<OverduePeer>({ node: name, silentMs: count })),
  impaired: optionalItems(list(record<ImpairedPath>({ node: name, lossPercent: count, hadFault: flag }))),
  unreachable: list(member),
  view: optional(viewId),
  inView: flag,
  eligible: flag,
  epoch: count,
  revision: revisionVersion,
  stall: optional(stall),
  faults: optionalItems(list(announcedFault)),
  fenced: optionalItems(list(member)),
  acks: optional(
    record<HeartbeatAcks>({
      watchdogArmed: flag,
      quorate: flag,
      numbers: list(count),
      quorateMs: optional(number),
      claimMs: optional(number),
      allowsExtension: optional(flag),
      absences: optionalItems(list(record<Absence>({ node: name, epoch: count }))),
    }),
  ),
  downLinks: list(record<DownLinks>({ node: name, links: list(count) })),
  peerInfo: optional(
    record<PeerInfo>({
      version: text,
      clock: count,
      steadyClock: optional(count),
      featureLevel: optional(count),
      requiredLevel: optional(count),
      tokenMs: optional(number),
      timing: optional(timing),
      keyFileProblem: optional(publicText),
      fileDigest: optional(text),
      fileProblem: optional(publicText),
      gateProblem: optional(text),
      etcdProblem: optional(text),
      bootId: optional(count),
      keptGeneration: optional(count),
      heardGeneration: optional(record<HeardGeneration>({ node: text, generation: count })),
    }),
  ),
});
