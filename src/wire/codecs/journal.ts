/** Codecs for journal entries, on the wire and on disk (proto/journal.proto). */

import * as enums from "#enums";
import { type HolderRecord, OUTAGE_CAUSES, type OutagePort } from "../../core/cib/health/comparisons.js";
import type { EntryId, JournalEntry, JournalNote } from "../../core/journal/entry.js";
import {
  type CommandSummary,
  type DispatchedAction,
  DOUBT_REASONS,
  END_REASONS,
  type JournalEvent,
  type ServingDoubt,
  type ServingEnd,
  type ServingPeriod,
} from "../../core/journal/event.js";
import type { JournalSpan } from "../../core/journal/span.js";
import {
  EFFECTS,
  MESSAGE_LEVELS,
  type ReportedProblem,
  type VerdictMessage,
} from "../../core/journal/verdict-message.js";
import type { Refusal } from "../../core/model/refusal.js";
import { ADDRESS_FAMILIES } from "../../core/model/subject.js";
import { CHANGE_KINDS, type ServiceFault, type SummaryLine } from "../../core/resources/scheduler/graph.js";
import {
  count,
  enumeration,
  flag,
  list,
  number,
  optional,
  optionalItems,
  publicText,
  record,
  text,
  union,
} from "../codec.js";
import { refusalCode, revisionVersion, stringMap, viewId } from "./common.js";
import { rolloutSummary } from "./managed-files.js";
import { addressOwner, fencingRecord, operationOutcome, probedPorts, probeFailures } from "./status.js";
import { endpoints } from "./survey.js";

const summaryLine = record<SummaryLine>({
  change: enumeration(enums.Change, CHANGE_KINDS),
  subject: text,
  from: optional(text),
  to: optional(text),
  publicBecause: optionalItems(list(publicText)),
  because: list(text),
  fault: optional(record<ServiceFault>({ kind: enumeration(enums.ServiceFaultKind, ["check", "resource"]), id: text })),
});

const dispatchedAction = record<DispatchedAction>({ resource: text, operation: text, interval: number, node: text });

const commandSummary = record<CommandSummary>({
  request: text,
  resource: optional(text),
  node: optional(text),
  to: optional(text),
  from: optional(text),
  names: list(text),
  comment: text,
});

const servingEnd = record<ServingEnd>({
  time: number,
  errorMs: optional(number),
  reason: enumeration(enums.ServingEndReason, END_REASONS),
  resource: text,
});

const servingPeriod = record<ServingPeriod>({
  service: text,
  since: number,
  isLeased: flag,
  wasFound: flag,
  wasMigrated: optional(flag),
  end: optional(servingEnd),
});

const servingDoubt = record<ServingDoubt>({
  service: text,
  reason: enumeration(enums.ServingDoubtReason, DOUBT_REASONS),
});

const messageLevel = enumeration(enums.MessageLevel, MESSAGE_LEVELS);

const verdictMessage = record<VerdictMessage>({
  level: messageLevel,
  headline: text,
  text,
  problems: list(
    record<ReportedProblem>({
      id: text,
      group: text,
      effect: optional(enumeration(enums.ProblemEffect, EFFECTS)),
      level: messageLevel,
      title: text,
      service: optional(text),
      isNew: flag,
    }),
  ),
  failovers: list(text),
  cutOffFrom: optionalItems(list(text)),
});

const event = union<JournalEvent>({
  view: { members: list(text), joined: list(text), lost: list(text), left: list(text), silentMs: optional(number) },
  quorum: { quorate: flag, note: publicText },
  decided: {
    transition: count,
    why: text,
    summary: list(summaryLine),
    more: count,
    leasesExpiredAt: optional(number),
    savedInput: optional(text),
  },
  ordered: { actions: list(dispatchedAction) },
  operation: {
    resource: text,
    operation: text,
    interval: number,
    node: text,
    outcome: operationOutcome,
    rc: number,
    expectedRc: number,
    exitReason: text,
    execMs: number,
    queueMs: number,
  },
  "transition-ended": {
    transition: count,
    how: enumeration(enums.TransitionEnd, ["complete", "failed", "stopped"]),
    why: text,
    uneventfulMonitors: count,
  },
  revision: {
    version: revisionVersion,
    author: text,
    comment: text,
    time: number,
    orphaned: flag,
    deleted: optionalItems(list(text)),
  },
  fencing: { record: fencingRecord },
  command: {
    author: text,
    command: commandSummary,
    refused: optional(record<Refusal>({ code: refusalCode, message: text })),
  },
  stall: { lateMs: number, tokenMs: number, suggestedTokenMs: number },
  disk: {
    what: enumeration(enums.DiskComponent, ["epoch", "configuration", "journal", "state"]),
    condition: enumeration(enums.DiskCondition, ["damaged", "refuses", "works"]),
    detail: text,
  },
  link: { peer: text, link: count, up: flag },
  fault: { peer: text, message: text, publicMessage: optional(publicText), isCrash: optional(flag) },
  scheduler: { error: optional(text) },
  retry: { resource: text, node: text, attempt: number, delayMs: number },
  awaited: { peer: text, forMs: number, announced: optional(flag) },
  repair: {
    resource: text,
    what: text,
    how: enumeration(enums.RepairOutcome, ["repaired", "failed", "left"]),
    why: text,
    tookMs: number,
  },
  rollout: {
    id: text,
    step: enumeration(enums.RolloutStep, ["started", "installing", "committed", "rejected", "rolled-back"]),
    paths: list(text),
    summary: optional(rolloutSummary),
    node: optional(text),
    reason: text,
  },
  check: {
    check: text,
    node: text,
    isPassing: flag,
    since: number,
    reason: publicText,
    output: optional(text),
    passesOnOne: flag,
    hasStopped: optional(flag),
  },
  "address-probe": { service: text, node: text, failures: probeFailures, isProbed: flag },
  holders: {
    records: list(
      record<HolderRecord>({
        service: text,
        address: text,
        node: text,
        servedAt: optional(number),
        isServing: optional(flag),
        wasLeft: optional(flag),
        isRequested: optional(flag),
        routedFamilies: optionalItems(list(enumeration(enums.AddressFamily, ADDRESS_FAMILIES))),
        outage: optional(
          record<NonNullable<HolderRecord["outage"]>>({
            ports: endpoints,
            causes: optionalItems(
              list(
                record<OutagePort>({
                  address: text,
                  port: count,
                  cause: optional(enumeration(enums.OutageCause, OUTAGE_CAUSES)),
                  unexplainedSince: optional(number),
                }),
              ),
            ),
            since: number,
            isWhole: flag,
            isBlamed: flag,
          }),
        ),
      }),
    ),
  },
  verdict: { message: verdictMessage, recipients: list(text) },
  "verdict-delivered": { message: text, recipient: text, isSkipped: optional(flag) },
  "probed-ports": { service: text, digest: text, ports: probedPorts },
  "address-owner": { resource: text, addresses: list(text), owner: addressOwner },
  "provider-servers": { resource: text, provider: text, servers: stringMap },
  stopping: {},
  serving: { periods: list(servingPeriod), doubts: optionalItems(list(servingDoubt)) },
});

const entryId = record<EntryId>({ view: viewId, number: count });

export const journalEntry = record<JournalEntry>({
  id: entryId,
  time: number,
  node: text,
  clockShiftMs: optional(number),
  cause: optional(entryId),
  event,
});

export const journalNote = record<JournalNote>({ time: number, clockShiftMs: optional(number), node: text, event });

export const journalSpan = record<JournalSpan>({ view: viewId, first: count, last: count });
