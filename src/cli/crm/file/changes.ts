/** The commands of `crm file` that change something. */

import { statSync } from "node:fs";
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { isSameData } from "../../../core/cib/files/file-changes.js";
import { fileState } from "../../../core/cib/files/file-status.js";
import {
  type FileData,
  type FileSettings,
  type FileTemplate,
  type FileUpdate,
  findFile,
  listPaths,
} from "../../../core/cib/files/managed-files.js";
import { deepEqual } from "../../../core/model/deep-equal.js";
import { pick } from "../../../core/model/records.js";
import { shellLine } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { containsPrivateKey } from "../../../formats/managed-files/content.js";
import { fileProblems } from "../../../status/resources/files.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { requireResource } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import { runProcess } from "../cluster/ssh.js";
import type { Invocation } from "../command.js";
import { clusterState, managedFiles, requireFile, selectFiles } from "./paths.js";
import { rollOut } from "./rollout.js";
import { assignSources, readContent } from "./sources.js";
import { applyTemplateOptions, checkValues, templateOfEdit } from "./templates.js";

export async function addFiles(call: Invocation): Promise<number> {
  const { args, options, session } = call;
  const state = await clusterState(session);
  const paths = args.map((name) => resolve(name));
  const updates: FileUpdate[] = [];
  for (const [index, sources] of assignSources(paths, options.from).entries()) {
    const path = paths[index] ?? "";
    const current = findFile(managedFiles(state), path);
    if (options.literal === true && current?.template && sources.length === 0)
      throw usageError(`--literal needs --from, because ${path} differs between the nodes`);
    const template = applyTemplateOptions(current?.template, options);
    const content = await readNewContent(session, state, path, sources);
    const requested = applyOptions(current ? settingsOf(current) : await defaultSettings(path, sources), options);
    const settings = secure(session, path, requested, content);
    if (options.mode !== undefined && settings.mode !== requested.mode)
      throw usageError(`${path} is secret, so others must have no access: use --mode ${settings.mode.toString(8)}`);
    const resources = [...new Set(settings.resources.map((id) => requireResource(state, id, "server")))];
    if (resources.length === 0) session.warn(`without --resource, nothing validates ${path} or is reloaded for it`);
    updates.push({
      path,
      settings: { ...settings, resources },
      data: addContent(session, state, path, content, template),
    });
  }
  return rollOut(call, updates);
}

export async function pushFiles(call: Invocation): Promise<number> {
  const { args, options, session } = call;
  const state = await clusterState(session);
  if (args.length === 0 && options.from !== undefined) throw usageError("--from needs the path of a managed file");
  const files = selectFiles(state, args);
  const sources = assignSources(
    files.map(({ path }) => path),
    options.from,
  );
  const outdated = fileProblems(state, Date.now()).flatMap(({ kind, path }) =>
    kind === "outdated" && args.length > 0 ? path : [],
  );
  const updates: FileUpdate[] = [];
  for (const [index, file] of files.entries()) {
    const content = await readNewContent(session, state, file.path, sources[index] ?? []);
    const data = addContent(session, state, file.path, content, file.template);
    // The same content is sent again if a node is outdated, because the cluster may have lost it.
    if (isSameData(data, file) && !outdated.includes(file.path)) continue;
    const settings = secure(session, file.path, settingsOf(file), content);
    updates.push({
      path: file.path,
      data,
      ...(options.keepPrevious === true && { keepPrevious: true }),
      ...(!deepEqual(settings, settingsOf(file)) && { settings }),
    });
  }
  if (updates.length === 0) {
    session.info(files.length > 0 ? "nothing to push: the cluster already has this content" : "no files are managed");
    return ExitCode.ok;
  }
  const edits = options.from === undefined ? await readLocalFiles(updates) : undefined;
  const exitCode = await rollOut(call, updates);
  if (exitCode !== ExitCode.ok && edits) await reportEdits(session, state, updates, edits);
  return exitCode;
}

/** Says where the edits are after a failed push. The rollout has replaced them only if it has reached this node. */
async function reportEdits(
  session: Session,
  state: ClusterState,
  updates: readonly FileUpdate[],
  edits: readonly (Buffer | undefined)[],
): Promise<void> {
  if (isDeepStrictEqual(await readLocalFiles(updates), edits)) {
    const restore = `crm file restore ${shellLine(updates.map(({ path }) => path))}`;
    session.warn(
      `your edit is still on ${state.self}, where a reload would load it: correct it and push again, or run: ${restore}`,
    );
    return;
  }
  session.info(
    `your edit on ${state.self} was replaced; unless it is secret, a copy is in files/replaced in the state directory, by default /var/lib/quorate`,
  );
}

function readLocalFiles(updates: readonly FileUpdate[]): Promise<(Buffer | undefined)[]> {
  return Promise.all(updates.map(({ path }) => readContent(path, []).catch(() => undefined)));
}

/** Rolls out a version that the cluster already has. */
export async function rollOutStored(call: Invocation, version: Pick<FileUpdate, "previous">): Promise<number> {
  const updates = selectFiles(await clusterState(call.session), call.args).map(({ path }) => ({ path, ...version }));
  return rollOut(call, updates);
}

export async function removeFiles({ args, line, session }: Invocation): Promise<void> {
  const state = await clusterState(session);
  const paths = args.map((name) => requireFile(state, name).path);
  await session.request({ kind: "unregister-files", paths, comment: session.options.comment ?? line });
  session.info(`no longer managed, but still on the nodes: ${listPaths(paths, " ")}`);
}

/**
 * Returns the content to push, from `sources` or else from this node's file. Throws CommandError if that file is an old
 * version because the node has not caught up: pushing it would undo a rollout.
 */
async function readNewContent(
  session: Session,
  state: ClusterState,
  path: string,
  sources: readonly string[],
): Promise<Buffer> {
  const { files } = state.revision;
  const file = findFile(managedFiles(state), path);
  if (sources.length > 0 || !files || !file) return readContent(path, sources);
  if (["current", "drifted"].includes(fileState(files, file, state.status, state.self).state))
    return templateOfEdit(session, state, file, await readContent(path, sources));
  const reason = `${state.self} does not have the cluster's current version of ${path}`;
  throw new CommandError(ExitCode.temporary, `${reason}: try again later, use another node, or use --from`);
}

function addContent(
  session: Session,
  state: ClusterState,
  path: string,
  content: Buffer,
  template: FileTemplate | undefined,
): FileData {
  if (template) checkValues(session, state, path, content, template);
  return { ...session.contents.add(content), ...(template && { template }) };
}

function secure(session: Session, path: string, settings: FileSettings, content: Buffer): FileSettings {
  const secured = protectSecret(settings, content);
  if (secured.secret && !settings.secret)
    session.info(`${path} contains a private key: it is secret, and gets mode ${secured.mode.toString(8)}`);
  return secured;
}

const OTHERS = 0o007;

/** Decides the owner, mode and secrecy of a managed file. */
function settingsOf(file: FileSettings): FileSettings {
  return pick(file, "owner", "group", "mode", "secret", "resources");
}

/** Returns the settings of the file at `path`. A new file belongs to root, and is no more readable than its sources. */
async function defaultSettings(path: string, sources: readonly string[]): Promise<FileSettings> {
  const { code, stdout } = await runProcess("stat", ["--dereference", "--format", "%U:%G:%a", "--", path]);
  const [owner = "", group = "", mode = ""] = stdout.toString().trim().split(":");
  const common = { secret: false, resources: [] };
  if (code === 0) return { ...common, owner, group, mode: Number.parseInt(mode, 8) & 0o777 };
  const modes = sources.map((source) => statSync(source, { throwIfNoEntry: false })?.mode ?? 0);
  return { ...common, owner: "root", group: "root", mode: modes.reduce((a, b) => a & (b | 0o600), 0o644) };
}

/** Applies the options of `crm file add`. Throws CommandError if one is invalid. */
function applyOptions(settings: FileSettings, options: Invocation["options"]): FileSettings {
  const { owner, mode, secret, resource } = options;
  return {
    ...settings,
    ...(owner !== undefined && parseOwner(String(owner))),
    ...(mode !== undefined && { mode: parseMode(String(mode)) }),
    ...(secret === true && { secret }),
    ...(Array.isArray(resource) && { resources: resource.map(String) }),
  };
}

/**
 * Returns the settings, tightened if the file is secret. A private key makes a file secret, and a secret file is not
 * readable by everyone.
 */
function protectSecret(settings: FileSettings, content: Buffer): FileSettings {
  if (!settings.secret && !containsPrivateKey(content)) return settings;
  return { ...settings, secret: true, mode: settings.mode & ~OTHERS };
}

function parseOwner(text: string): { owner: string; group?: string } {
  const [, owner, group] = /^([^:\s]+)(?::([^:\s]+))?$/.exec(text) ?? [];
  if (owner === undefined) throw usageError(`invalid owner '${text}': use USER or USER:GROUP`);
  return group === undefined ? { owner } : { owner, group };
}

function parseMode(text: string): number {
  if (!/^0?[0-7]{3}$/.test(text)) throw usageError(`invalid mode '${text}': use three octal digits, such as 640`);
  return Number.parseInt(text, 8);
}
