/** What commands ask and what they are answered, as it travels: the second half of proto/cluster.proto. */

import type { Edit } from "../core/cib/edits.js";
import type { LinkStatus } from "../core/links/links.js";
import type { FaultReport } from "../core/membership/faults.js";
import type {
  Attempt,
  ClusterState,
  MachineReport,
  Request,
  RequestBody,
  Response,
  StallReport,
  WitnessStatus,
} from "../core/protocol/client-api.js";
import type { MembershipEdit } from "../core/quorum/membership-edits.js";
import { credentialChange, joinTokenInfo } from "./credential-shapes.js";
import { journalEntry } from "./journal-shapes.js";
import {
  clusterStatus,
  configuration,
  fencingAction,
  layout,
  refusalCode,
  revision,
  revisionVersion,
  values,
  view,
} from "./model-shapes.js";
import {
  choice,
  count,
  DecodeError,
  flag,
  list,
  name,
  number,
  optional,
  optionally,
  record,
  strict,
  text,
  union,
} from "./shape.js";

const promoted = choice<"Promoted">({ Promoted: 4 });

const edit = union<Edit>({
  property: { set: values, remove: list(text), agentsSet: optional(text) },
  "node-attribute": { node: text, set: values, remove: list(text) },
  "resource-meta": { resource: text, set: values, remove: list(text) },
  "resource-params": { resource: text, set: values, remove: list(text) },
  "resource-utilization": { resource: text, set: values, remove: list(text) },
  "node-utilization": { node: text, set: values, remove: list(text) },
  pin: { resource: text, node: text, score: number, until: optional(text), role: optional(promoted) },
  "clear-pins": { resource: text, node: optional(text), endedBy: optional(number) },
});

const layoutEdit = union<MembershipEdit>({
  "add-node": { node: text, id: optional(number), addresses: list(text), votes: optional(number) },
  "remove-node": { node: text },
  "node-addresses": { node: text, addresses: list(text) },
  "node-votes": { node: text, votes: number },
  quorum: { set: values, remove: list(text) },
});

const requestBody = union<RequestBody>({
  "get-state": {},
  "get-history": {},
  "get-journal": { since: optional(number), limit: optional(number) },
  "replace-configuration": { configuration, base: optional(revisionVersion), comment: text },
  "confirm-configuration": { version: revisionVersion, epoch: count },
  edit: { edit, comment: text },
  "change-secret": {
    resource: text,
    name: text,
    change: choice({ set: 1, stash: 2, unstash: 3, delete: 4 }),
    value: optional(text),
    comment: text,
  },
  move: { resource: text, to: optional(text), from: optional(text) },
  restart: { resource: text },
  cleanup: { resource: optional(text), node: optional(text), operation: optional(text) },
  refresh: { resource: optional(text), node: optional(text) },
  fence: { node: text, action: optional(fencingAction), tag: optional(text) },
  "run-by-hand": { resource: text, operation: text, timeoutMs: optional(number), level: optional(text) },
  fail: { resource: text, node: text },
  "tidy-fencing": { node: optional(text) },
  "confirm-off": { node: text },
  "set-status-attributes": { node: text, set: values, remove: list(text), delayMs: optional(number) },
  "change-layout": { edits: list(layoutEdit), force: flag, comment: text },
  "cancel-wait-for-all": {},
  "get-join-tokens": {},
  "change-credentials": { change: credentialChange, comment: text },
  "ask-device": {
    device: text,
    question: choice({ monitor: 1, list: 2, status: 3 }),
    node: optional(text),
  },
});

/** Request ids are stored on every node, so their size is limited. */
const MAX_REQUEST_ID_LENGTH = 64;

const attempt = optional(record<Attempt>({ id: name, retrySince: optional(revisionVersion) }));

export const request = strict<Request>({
  toWire: (value) => ({ ...(requestBody.toWire(value) as object), attempt: attempt.toWire(value.attempt) }),
  fromWire: (wire) => {
    const body = requestBody.fromWire(wire);
    const given = attempt.fromWire((wire as { attempt?: unknown }).attempt);
    if (given && given.id.length > MAX_REQUEST_ID_LENGTH) throw new DecodeError("the request id is too long");
    return given ? { ...body, attempt: given } : body;
  },
});

export const clusterState = record<ClusterState>({
  cluster: text,
  self: text,
  version: text,
  layout,
  view: optional(view),
  dc: optional(text),
  quorate: flag,
  quorumNote: text,
  revision,
  status: clusterStatus,
  activity: text,
  keyRotation: optional(record({ waitingFor: list(text) })),
  links: list(record<LinkStatus>({ peer: text, link: count, address: text, up: flag, since: number })),
  machines: list(record<MachineReport>({ node: text, version: text, clockAheadMs: number })),
  faults: optionally(list(record<FaultReport>({ node: text, message: text }))),
  stalls: list(
    record<StallReport>({ node: text, lateMs: number, time: number, tokenMs: number, suggestedTokenMs: number }),
  ),
  witness: optional(
    record<WitnessStatus>({
      address: text,
      port: number,
      algorithm: choice({ ffsplit: 1, lms: 2 }),
      contact: choice({ none: 1, answers: 2, silent: 3 }),
      lent: number,
      most: number,
      why: text,
      leaseLeftMs: number,
    }),
  ),
});

export const response = union<Response>({
  done: { message: text },
  state: { state: clusterState },
  history: { revisions: list(revision) },
  journal: { entries: list(journalEntry) },
  refused: { code: refusalCode, message: text },
  "join-tokens": { tokens: list(joinTokenInfo) },
  ran: { timedOut: flag, rc: number, reason: text },
});
