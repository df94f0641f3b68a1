/** The commands of `crm file` that change nothing. They never print the content or the hash of a secret file. */

import { resolve } from "node:path";
import { noPreviousVersion } from "../../../core/cib/files/file-changes.js";
import { findFile, type ManagedFile, resourcesOf, valuesOn } from "../../../core/cib/files/managed-files.js";
import { formatExpiry } from "../../../core/health/forecast/certificates.js";
import type { RolloutEvent } from "../../../core/journal/rollout-text.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { renderTemplate } from "../../../formats/managed-files/template.js";
import { type FileRow, fileProblems, fileRows } from "../../../status/resources/files.js";
import { formatDate } from "../../../status/text/date.js";
import { CommandError, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { exactValue, splitLines } from "../../common/output.js";
import { compareVersions, type FileVersion } from "../../operations/file-differences.js";
import { requireNode } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import { formatTable } from "../columns.js";
import type { Invocation } from "../command.js";
import { describeNothingManaged } from "./inputs.js";
import { clusterState, requireFile, selectFiles, withLinkTargets } from "./paths.js";
import { warnOfNewFiles } from "./proposal.js";
import { readLocalEntry } from "./sources.js";

export async function listFiles({ session }: Invocation): Promise<void> {
  const state = await clusterState(session);
  const rows = fileRows(state);
  const header = ["PATH", "VERSION", "OWNER", "MODE", "RESOURCES", "EXPIRES", "STATE"];
  if (rows.length === 0) session.info(describeNothingManaged(state));
  else session.print(formatTable([header, ...rows.map(listCells)]));
  for (const { text, remedy } of fileProblems(state, Date.now())) session.warn(`${text}; ${remedy}`);
}

function describePath({ path, secret, special }: FileRow): string {
  if (special) return special.kind === "link" ? `${path} -> ${special.target}` : `${path} (deleted)`;
  return secret ? `${path} (secret)` : path;
}

function listCells(row: FileRow): string[] {
  const { version, owner, group, mode, special, resources, expires, nodes } = row;
  const exceptions = nodes.filter(({ state }) => state !== "current").map(({ node, state }) => `${node} ${state}`);
  return [
    describePath(row),
    String(version),
    special ? "-" : `${owner}:${group}`,
    special ? "-" : mode.toString(8).padStart(3, "0"),
    resources.join(",") || "-",
    expires === undefined ? "-" : formatExpiry(expires),
    exceptions.join(", ") || "in sync",
  ];
}

export async function showFile({ args, options, session }: Invocation): Promise<void> {
  const state = await clusterState(session);
  const current = requireFile(state, args[0] ?? "");
  const file = options.previous === true ? previousVersion(state, current) : current;
  const { path } = file;
  if (file.special?.kind === "deleted") throw noSuchObject(`${path} is deleted in version ${file.version}`);
  const stored = await session.contents.read(file);
  if (file.secret) throw new CommandError(ExitCode.notPermitted, `${path} is secret: read it on a node's disk instead`);
  if (options.values === true) {
    if (options.node !== undefined) throw usageError("--values cannot be combined with --node");
    session.print(valueLines(file));
    return;
  }
  const content =
    options.node === undefined ? stored : renderFor(file, stored, requireNode(state, String(options.node)));
  const text = content.toString();
  if (!Buffer.from(text).equals(content))
    throw new CommandError(ExitCode.data, `${path} is not UTF-8 text: read it on a node's disk instead`);
  session.print(splitLines(text).map(exactValue));
}

export async function diffFiles({ args, options, session }: Invocation): Promise<number> {
  const state = await clusterState(session);
  const findPrevious = (path: string) => findFile(state.revision.files?.previous ?? [], path);
  const named = selectFiles(state, args);
  const files = options.previous
    ? named.filter(({ path }) => args.length > 0 || findPrevious(path))
    : withLinkTargets(state, named);
  const earlier = options.previous ? files.flatMap(({ path }) => findPrevious(path) ?? []) : [];
  await session.contents.prefetch([...files, ...earlier]);
  const lines: string[] = [];
  for (const file of files) lines.push(...(await (options.previous ? lastChange : localChange)(session, state, file)));
  session.print(lines);
  if (!options.previous && args.length === 0) await warnOfNewFiles(session, state, resourcesOf(files));
  return lines.length === 0 ? ExitCode.ok : ExitCode.error;
}

export async function showHistory({ args, session }: Invocation): Promise<void> {
  await clusterState(session);
  const [path] = args.map((name) => resolve(name));
  const rows = (await session.journal()).flatMap(({ time, event }) => {
    if (event.kind !== "rollout" || event.step === "started" || event.step === "installing") return [];
    return event.paths.flatMap((each, index) =>
      path === undefined || each === path ? [[formatDate(time), each, ...historyCells(event, index)]] : [],
    );
  });
  if (rows.length === 0) session.info(`the journal has no rollouts${path === undefined ? "" : ` of ${path}`}`);
  else session.print(formatTable([["TIME", "PATH", "VERSION", "AUTHOR", "RESULT"], ...rows]));
}

/** Returns the version, author and result for the path at `index`. Only a committed rollout uses up its version. */
function historyCells({ step, reason, summary }: RolloutEvent, index: number): string[] {
  const author = summary?.author ?? "-";
  if (step === "rejected") return ["-", author, `rejected: ${reason}`];
  if (step === "rolled-back") return ["-", author, `rolled back automatically: ${reason}`];
  const { version = "-", restores } = summary?.versions[index] ?? {};
  if (restores === undefined) return [String(version), author, "committed"];
  return [String(version), author, restores === version ? "installed again" : `rollback to version ${restores}`];
}

async function lastChange(session: Session, state: ClusterState, file: ManagedFile): Promise<string[]> {
  const previous = previousVersion(state, file);
  const before = await fetchVersion(session, previous);
  const after = await fetchVersion(session, file);
  const values = (version: FileVersion, each: ManagedFile) => {
    const lines = valueLines(each).map((line) => `${line}\n`);
    return { ...version, content: Buffer.from(lines.join("")) };
  };
  return [
    ...compareVersions(file.path, before, after),
    ...compareVersions(`values of ${file.path}`, values(before, previous), values(after, file)),
  ];
}

async function localChange(session: Session, { self }: ClusterState, file: ManagedFile): Promise<string[]> {
  const current = await fetchVersion(session, file);
  const expected = { ...current, content: renderFor(file, current.content, self) };
  const { content, special } = await readLocalEntry(file.path);
  const label = `${special?.kind === "deleted" ? "missing " : ""}on ${self}`;
  return compareVersions(file.path, expected, { label, content, secret: false });
}

function previousVersion({ revision }: ClusterState, file: ManagedFile): ManagedFile {
  const previous = findFile(revision.files?.previous ?? [], file.path);
  if (previous) return previous;
  throw noSuchObject(noPreviousVersion(file));
}

async function fetchVersion(session: Session, file: ManagedFile): Promise<FileVersion> {
  return { label: `version ${file.version}`, content: await session.contents.read(file), secret: file.secret };
}

function renderFor({ path, template }: ManagedFile, content: Buffer, node: string): Buffer {
  try {
    return template ? renderTemplate(path, content, valuesOn(template, node)) : content;
  } catch (error) {
    throw new CommandError(ExitCode.data, (error as Error).message);
  }
}

function valueLines({ template }: ManagedFile): string[] {
  return Object.entries(template?.values ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .sort();
}
