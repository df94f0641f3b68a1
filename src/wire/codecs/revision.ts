/** Codecs for revisions, on the wire and on disk (proto/revision.proto). */

import type { AppliedFile, FileRecord, PendingChange, Revision } from "../../core/cib/revisions/revision.js";
import { count, dictionary, flag, list, number, optional, optionalItems, record, strict, text } from "../codec.js";
import { revisionVersion, stringMap, timing } from "./common.js";
import { configuration } from "./configuration.js";
import { credentials } from "./credentials.js";
import { managedFiles } from "./managed-files.js";
import { membershipConfig } from "./membership-config.js";

const fileRecord = { name: optional(text), declared: list(text), digests: list(text), time: number };

export const appliedFile = record<AppliedFile>({
  ...fileRecord,
  others: optionalItems(list(record<FileRecord>(fileRecord))),
});

const pendingChange = record<PendingChange>({
  comment: text,
  configuration,
  secrets: optionalItems(dictionary(stringMap)),
  files: optional(managedFiles),
  applied: optional(appliedFile),
  restores: optional(revisionVersion),
});

export const revision = strict(
  record<Revision>({
    featureLevel: optional(count),
    version: revisionVersion,
    author: text,
    time: number,
    comment: text,
    configuration,
    parent: optional(revisionVersion),
    forkedFrom: optional(revisionVersion),
    merged: optional(revisionVersion),
    requestId: optional(text),
    revertsParent: optional(flag),
    restores: optional(revisionVersion),
    membership: optional(membershipConfig),
    timing: optional(timing),
    previousMembership: optional(membershipConfig),
    secrets: optionalItems(dictionary(stringMap)),
    credentials: optional(credentials),
    files: optional(managedFiles),
    applied: optional(appliedFile),
    pending: optional(pendingChange),
  }),
);
