/** Codecs for managed files (proto/managed-files.proto). */

import * as enums from "#enums";
import type {
  ContentRef,
  FileData,
  FileSettings,
  FileTemplate,
  FileUpdate,
  ManagedFile,
  ManagedFiles,
  Renewal,
  Rollout,
  RolloutResult,
  RolloutSummary,
  SpecialFile,
} from "../../core/cib/files/managed-files.js";
import { type NodeSkippedTest, SKIP_CAUSES, type SkippedTest } from "../../core/cib/files/skipped-tests.js";
import { RETIRED_FIELDS } from "../../core/cib/migrations/retired-fields.js";
import type { Chunk, ChunkRef } from "../../core/protocol/content-chunks.js";
import type { NodeFile } from "../../core/protocol/file-tasks.js";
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
  recordWithRetired,
  text,
  union,
} from "../codec.js";
import { canaryReport } from "./canary-report.js";

const settings = { owner: text, group: text, mode: count, secret: flag, resources: list(text) };
const content = { hash: text, size: count };
const data = {
  ...content,
  expires: optional(number),
  template: optional(record<FileTemplate>({ values: dictionary(text) })),
  special: optional(union<SpecialFile>({ link: { target: text }, deleted: {} })),
};

export const contentRef = record<ContentRef>(content);
export const chunkRef = record<ChunkRef>({ ...content, offset: count });
export const chunk = record<Chunk>({ ...content, offset: count, data: text });
export const nodeFile = record<NodeFile>({ hash: text, content: optional(text) });

const managedFile = record<ManagedFile>({
  path: text,
  ...settings,
  ...data,
  version: count,
  restores: optional(count),
  rollout: text,
  author: text,
  time: number,
});

export const fileUpdate = record<FileUpdate>({
  path: text,
  settings: optional(record<FileSettings>(settings)),
  data: optional(record<FileData>(data)),
  previous: optional(flag),
  keepPrevious: optional(flag),
});

export const rolloutSummary = record<RolloutSummary>({
  author: text,
  versions: list(record<RolloutSummary["versions"][number]>({ version: count, restores: optional(count) })),
});

const skippedTestFields = { resource: text, cause: enumeration(enums.SkipCause, SKIP_CAUSES) };
export const skippedTest = record<SkippedTest>(skippedTestFields);

const rolloutResult = recordWithRetired<RolloutResult>(RETIRED_FIELDS.rolloutResult, {
  id: text,
  summary: optional(rolloutSummary),
  paths: list(text),
  outcome: enumeration(enums.RolloutStep, ["committed", "rejected", "rolled-back"]),
  reason: text,
  report: optional(canaryReport),
  skippedTests: optionalItems(list(record<NodeSkippedTest>({ ...skippedTestFields, node: text }))),
  time: number,
});

export const renewal = record<Renewal>({ paths: list(text), node: text, command: optional(text) });

export const managedFiles = record<ManagedFiles>({
  current: list(managedFile),
  previous: list(managedFile),
  rollout: optional(
    record<Rollout>({
      id: text,
      files: list(managedFile),
      renewal: optional(renewal),
      keepPrevious: optionalItems(list(text)),
      skipsCanary: optional(flag),
      acceptedLosses: optionalItems(list(text)),
    }),
  ),
  results: list(rolloutResult),
  refusedRenewals: optionalItems(list(renewal)),
  portChanges: optionalItems(dictionary(text)),
});
