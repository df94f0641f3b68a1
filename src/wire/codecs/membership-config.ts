/** Codecs for the membership configuration (proto/membership-config.proto). */
import * as enums from "#enums";
import type {
  EtcdOptions,
  MembershipConfig,
  MembershipNode,
  QuorumAdjustments,
  QuorumOptions,
  TicketOptions,
  TieBreaker,
  WitnessOptions,
} from "../../core/cib/membership/membership-config.js";
import {
  count,
  dictionary,
  enumeration,
  flag,
  list,
  number,
  optional,
  optionalItems,
  record,
  text,
  union,
} from "../codec.js";
import { nameList } from "./common.js";

export const tieBreaker = union<TieBreaker>({ lowest: {}, highest: {}, nodes: { nodes: list(text) } });

export const witnessOptions = record<WitnessOptions>({
  address: text,
  port: number,
  algorithm: enumeration(enums.WitnessAlgorithm, ["ffsplit", "lms"]),
  tieBreaker,
});

export const etcdOptions = record<EtcdOptions>({
  endpoints: list(text),
  prefix: text,
  caFile: optional(text),
  certFile: optional(text),
  keyFile: optional(text),
  user: optional(text),
  passwordFile: optional(text),
  clusterId: text,
  replacesOwner: optional(text),
});

export const ticketOptions = record<TicketOptions>({ leaseMs: number, preferredSite: optional(text) });

export const quorumOptions = record<QuorumOptions>({
  expectedVotes: optional(count),
  twoNode: flag,
  waitForAll: flag,
  autoTieBreaker: optional(tieBreaker),
  lastManStanding: flag,
  lastManStandingWindowMs: number,
  witness: optional(witnessOptions),
});

export const membershipConfig = record<MembershipConfig>({
  nodes: dictionary(record<MembershipNode>({ id: number, addresses: list(text), votes: count })),
  quorum: quorumOptions,
  adjustments: optional(
    record<QuorumAdjustments>({
      voters: optional(nameList),
      tieBreaker: optional(text),
      confirmedOff: optional(nameList),
    }),
  ),
  etcd: optional(etcdOptions),
  tickets: optionalItems(dictionary(ticketOptions)),
});
