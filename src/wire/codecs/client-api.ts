/** Codecs for administrator requests and their responses (proto/client-api.proto). */

import * as enums from "#enums";
import type { Edit } from "../../core/cib/editing/edits.js";
import type { MembershipEdit } from "../../core/cluster/quorum/membership-edits.js";
import type { PlannedOperation } from "../../core/protocol/activity.js";
import type { Request, RequestAttempt, RequestBody, Response } from "../../core/protocol/client-api.js";
import { HOST_CHANGES, HOST_QUERIES } from "../../core/protocol/host-tasks.js";
import type { Traffic, TrafficSample } from "../../core/protocol/traffic.js";
import {
  count,
  DecodeError,
  dictionary,
  enumeration,
  flag,
  lazy,
  list,
  name,
  number,
  optional,
  optionalItems,
  record,
  strict,
  text,
  union,
} from "../codec.js";
import { clusterState } from "./cluster-state.js";
import { nameList, refusalCode, revisionVersion, stringMap } from "./common.js";
import { configuration } from "./configuration.js";
import { credentialChange, joinTokenInfo } from "./credentials.js";
import { journalEntry } from "./journal.js";
import { chunk, chunkRef, fileUpdate, managedFiles, nodeFile, renewal } from "./managed-files.js";
import { etcdOptions, ticketOptions } from "./membership-config.js";
import { operationSpec } from "./operations.js";
import { appliedFile, revision } from "./revision.js";
import { fencingAction } from "./status.js";

const promoted = enumeration(enums.Role, ["Promoted"]);

const edit = union<Edit>({
  property: { set: stringMap, remove: list(text), propertySet: optional(text) },
  "node-attribute": { node: text, set: stringMap, remove: list(text) },
  "resource-meta": { resource: text, set: stringMap, remove: list(text) },
  "resource-params": { resource: text, set: stringMap, remove: list(text) },
  "resource-utilization": { resource: text, set: stringMap, remove: list(text) },
  "node-utilization": { node: text, set: stringMap, remove: list(text) },
  "add-location": { resource: text, node: text, score: number, until: optional(text), role: optional(promoted) },
  "clear-locations": { resource: text, node: optional(text), expiredBy: optional(number) },
});

const membershipEdit = union<MembershipEdit>({
  "add-node": { node: text, id: optional(number), addresses: list(text), votes: optional(number) },
  "remove-node": { node: text },
  "node-addresses": { node: text, addresses: list(text) },
  "node-votes": { node: text, votes: number },
  quorum: { set: stringMap, remove: list(text) },
  ticket: { ticket: text, options: optional(ticketOptions) },
  etcd: { options: optional(etcdOptions) },
});

const requestBody = union<RequestBody>({
  "get-state": {},
  "get-activity": {},
  "get-history": {},
  "get-journal": { since: optional(number), limit: optional(number) },
  "replace-configuration": {
    configuration,
    base: optional(revisionVersion),
    applied: optional(appliedFile),
    restores: optional(revisionVersion),
    secrets: optionalItems(dictionary(stringMap)),
    comment: text,
  },
  "restore-backup": {
    configuration,
    secrets: dictionary(stringMap),
    files: optional(managedFiles),
    applied: optional(appliedFile),
    comment: text,
  },
  "confirm-configuration": { version: revisionVersion, epoch: count },
  edit: { edit, comment: text },
  "change-secret": {
    resource: text,
    name: text,
    change: enumeration(enums.SecretChange, ["set", "stash", "unstash", "delete"]),
    value: optional(text),
    comment: text,
  },
  move: { resource: text, to: optional(text), from: optional(text) },
  restart: { resource: text, skipsCanary: optional(flag) },
  reload: { resource: text, node: optional(text), skipsCanary: optional(flag) },
  "roll-out-files": {
    id: text,
    files: list(fileUpdate),
    renewal: optional(renewal),
    acceptedLosses: optionalItems(list(text)),
    comment: text,
    skipsCanary: optional(flag),
  },
  "record-refused-renewal": { renewal, comment: text },
  "unregister-files": { paths: list(text), comment: text },
  "read-node-file": { node: text, path: text },
  "store-contents": { chunks: list(chunk) },
  "read-contents": { chunks: list(chunkRef) },
  cleanup: { resource: optional(text), node: optional(text), operation: optional(text), isAutomatic: optional(flag) },
  refresh: { resource: optional(text), node: optional(text) },
  fence: { node: text, action: optional(fencingAction), tag: optional(text) },
  "force-operation": { resource: text, operation: text, timeoutMs: optional(number), level: optional(text) },
  fail: { resource: text, node: text },
  "change-ticket": { ticket: text, set: stringMap, remove: list(text), cleanup: optional(flag) },
  "clear-fencing-history": { node: optional(text) },
  "confirm-fenced": { node: text },
  "set-status-attributes": {
    node: text,
    set: stringMap,
    remove: list(text),
    delayMs: optional(number),
    otherNodes: optional(nameList),
  },
  "change-membership": { edits: list(membershipEdit), force: flag, comment: text },
  "switch-ticket": { ticket: text, site: text, force: flag },
  "cancel-wait-for-all": {},
  "stop-nodes": { nodes: list(text) },
  "withdraw-stop": { nodes: list(text) },
  "force-quorum": { nodes: list(text), comment: text },
  "get-join-tokens": {},
  "inspect-host": { node: text, task: enumeration(enums.HostTask, HOST_QUERIES), subject: text },
  "change-host": { node: text, task: enumeration(enums.HostTask, HOST_CHANGES), subject: text },
  "get-traffic": { resource: text, node: text, since: number },
  "check-readiness": {},
  "compare-standbys": {},
  "check-resource": { node: text, operation: operationSpec },
  "change-credentials": { change: credentialChange, comment: text },
  "query-device": {
    device: text,
    query: enumeration(enums.DeviceQuery, ["monitor", "list", "status"]),
    node: optional(text),
  },
});

/** Request ids are stored on every node, so their size is limited. */
const MAX_REQUEST_ID_LENGTH = 64;

const attempt = optional(record<RequestAttempt>({ id: name, retrySince: optional(revisionVersion) }));

export const request = strict<Request>({
  toWire: (value) => ({
    ...(requestBody.toWire(value) as object),
    attempt: attempt.toWire(value.attempt),
    validateOnly: value.validateOnly,
  }),
  fromWire: (wire) => {
    const body = requestBody.fromWire(wire);
    const requestAttempt = attempt.fromWire((wire as { attempt?: unknown }).attempt);
    if (requestAttempt && requestAttempt.id.length > MAX_REQUEST_ID_LENGTH)
      throw new DecodeError("the request id is too long");
    const validateOnly = optional(flag).fromWire((wire as { validateOnly?: unknown }).validateOnly);
    if (validateOnly && body.kind === "force-operation")
      throw new DecodeError("a forced operation cannot be validated");
    return { ...body, ...(requestAttempt && { attempt: requestAttempt }), ...(validateOnly && { validateOnly }) };
  },
});

const trafficSample = record<TrafficSample>({ time: number, rate: number, sessions: number });

const traffic = record<Traffic>({
  current: trafficSample,
  history: list(trafficSample),
  servers: list(record<Traffic["servers"][number]>({ name: text, sessions: number })),
});

const plannedOperation = record<PlannedOperation>({ resource: text, operation: text, node: text });

export const response = union<Response>({
  activity: { text, operations: optionalItems(list(plannedOperation)) },
  traffic: { traffic },
  done: { message: text },
  state: { state: clusterState },
  history: { revisions: list(revision) },
  journal: { entries: list(lazy(() => journalEntry)) },
  refused: { code: refusalCode, message: text },
  contents: { chunks: list(chunk) },
  "node-file": { file: optional(nodeFile) },
  "join-tokens": { tokens: list(joinTokenInfo) },
  operation: { timedOut: flag, rc: number, reason: text, leftover: optional(text) },
});
