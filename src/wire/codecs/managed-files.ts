/** Codecs for managed files (proto/managed-files.proto). */
import * as enums from "#enums";
import type {
  FileData,
  FileSettings,
  FileUpdate,
  ManagedFile,
  ManagedFiles,
  Rollout,
  RolloutResult,
} from "../../core/cib/managed-files.js";
import { count, enumeration, flag, list, number, optional, record, text } from "../codec.js";

const settings = { owner: text, group: text, mode: count, secret: flag, resources: list(text) };
const data = { content: text, hash: text, expires: optional(number) };

export const managedFile = record<ManagedFile>({
  path: text,
  ...settings,
  ...data,
  size: count,
  version: count,
  rollout: text,
  author: text,
  time: number,
});

export const fileUpdate = record<FileUpdate>({
  path: text,
  settings: optional(record<FileSettings>(settings)),
  data: optional(record<FileData>(data)),
  previous: optional(flag),
});

const rolloutResult = record<RolloutResult>({
  id: text,
  paths: list(text),
  outcome: enumeration(enums.RolloutStep, ["committed", "rejected", "rolled-back"]),
  reason: text,
  time: number,
});

export const managedFiles = record<ManagedFiles>({
  current: list(managedFile),
  previous: list(managedFile),
  rollout: optional(record<Rollout>({ id: text, files: list(managedFile) })),
  results: list(rolloutResult),
});
