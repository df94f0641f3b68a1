/** Turns this node's files, or the sources of `--from`, into the updates of a rollout. */

import { isSameData } from "../../../core/cib/files/file-changes.js";
import { fileState } from "../../../core/cib/files/file-status.js";
import { linkTarget } from "../../../core/cib/files/links.js";
import {
  type FileData,
  type FileSettings,
  type FileTemplate,
  type FileUpdate,
  findFile,
  type ManagedFile,
} from "../../../core/cib/files/managed-files.js";
import { deepEqual } from "../../../core/model/deep-equal.js";
import { memoize, pick } from "../../../core/model/records.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { containsPrivateKey } from "../../../formats/managed-files/content.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { requireResource } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { managedFiles } from "./paths.js";
import { defaultOwnership, Lookups, narrowSettings, readOriginals } from "./permissions.js";
import { type Entry, readContent, readLocalEntry } from "./sources.js";
import { applyTemplateOptions, checkValues, templateOfEdit } from "./templates.js";

/** Each command reads the state again, so no answer outlasts its command. */
const lookupsFor = memoize((_: ClusterState) => new Lookups());

/** Returns the update that starts managing a path or changes its settings. `options` are those of `crm file add`. */
export async function registration(
  session: Session,
  state: ClusterState,
  path: string,
  sources: readonly string[],
  options: Invocation["options"],
): Promise<FileUpdate> {
  const current = findFile(managedFiles(state), path);
  if (options.literal === true && current?.template && sources.length === 0)
    throw usageError(`--literal needs --from, because ${path} differs between the nodes`);
  const template = applyTemplateOptions(current?.template, options);
  const entry = await readNewEntry(session, state, path, sources);
  if (entry.special?.kind === "deleted")
    throw new CommandError(ExitCode.noInput, `cannot read ${path}: there is no such file`);
  if (entry.special && template) throw usageError(`${path} is a symbolic link: make its target a template instead`);
  const lookups = lookupsFor(state);
  const originals = await readOriginals(lookups, path, sources, current !== undefined);
  const base = current ?? { ...(await defaultOwnership(lookups, path, originals)), secret: false, resources: [] };
  const requested = applyOptions(settingsOf(base), options);
  const secured = secure(session, path, requested, entry.content);
  if (options.mode !== undefined && secured.mode !== requested.mode)
    throw usageError(`${path} is secret, so others must have no access: use --mode ${secured.mode.toString(8)}`);
  const named = options.owner === undefined ? {} : parseOwner(String(options.owner));
  const isFinal = options.mode !== undefined || entry.special !== undefined;
  const settings = isFinal ? secured : await narrowSettings(session, lookups, path, secured, originals, named);
  const resources = [...new Set(settings.resources.map((id) => requireResource(state, id, "server")))];
  if (resources.length === 0) session.warn(`without --resource, nothing validates ${path} or is reloaded for it`);
  return { path, settings: { ...settings, resources }, data: addContent(session, state, path, entry, template) };
}

/** Returns the update that pushes a managed file, or none if the cluster has that content, unless `resends`. */
export async function findEdit(
  session: Session,
  state: ClusterState,
  file: ManagedFile,
  sources: readonly string[] = [],
  resends = false,
): Promise<FileUpdate[]> {
  const { path } = file;
  const entry = await readNewEntry(session, state, path, sources);
  const data = addContent(session, state, path, entry, file.template);
  if (isSameData(data, file) && !resends) return [];
  if (file.special?.kind === "link" && !entry.special)
    session.warn(`${path} is no longer a link to ${linkTarget(file)}, so it becomes a file of its own on all nodes`);
  const secured = secure(session, path, settingsOf(file), entry.content);
  const lookups = lookupsFor(state);
  const settings = entry.special
    ? secured
    : await narrowSettings(session, lookups, path, secured, await readOriginals(lookups, path, sources, true));
  return [{ path, data, ...(!deepEqual(settings, settingsOf(file)) && { settings }) }];
}

/**
 * Returns the content to push, from `sources` or else from this node's file. Throws CommandError if that file is an old
 * version because the node has not caught up: pushing it would undo a rollout.
 */
async function readNewEntry(
  session: Session,
  state: ClusterState,
  path: string,
  sources: readonly string[],
): Promise<Entry> {
  const { files } = state.revision;
  const file = findFile(managedFiles(state), path);
  if (sources.length > 0 && file?.special?.kind === "link")
    throw usageError(`${path} is a symbolic link: use --from with its target, ${linkTarget(file)}`);
  if (sources.length > 0) return { content: await readContent(path, sources) };
  if (!files || !file) return readLocalEntry(path);
  if (["current", "drifted"].includes(fileState(files, file, state.status, state.self).state)) {
    const entry = await readLocalEntry(path);
    return entry.special ? entry : { content: await templateOfEdit(session, state, file, entry.content) };
  }
  const reason = `${state.self} does not have the cluster's current version of ${path}`;
  throw new CommandError(ExitCode.temporary, `${reason}: try again later, use another node, or use --from`);
}

function addContent(
  session: Session,
  state: ClusterState,
  path: string,
  { content, special }: Entry,
  template: FileTemplate | undefined,
): FileData {
  if (special) return { ...session.contents.add(content), special };
  if (template) checkValues(session, state, path, content, template);
  return { ...session.contents.add(content), ...(template && { template }) };
}

/** Returns the settings, tightened if the file is secret. A private key makes a file secret, and others may not read one. */
function secure(session: Session, path: string, settings: FileSettings, content: Buffer): FileSettings {
  if (!settings.secret && !containsPrivateKey(content)) return settings;
  const mode = settings.mode & ~OTHERS;
  if (!settings.secret) session.info(`${path} contains a private key: it is secret, and gets mode ${mode.toString(8)}`);
  return { ...settings, secret: true, mode };
}

const OTHERS = 0o007;

function settingsOf(file: FileSettings): FileSettings {
  return pick(file, "owner", "group", "mode", "secret", "resources");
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

function parseOwner(text: string): { owner: string; group?: string } {
  const [, owner, group] = /^([^:\s]+)(?::([^:\s]+))?$/.exec(text) ?? [];
  if (owner === undefined) throw usageError(`invalid owner '${text}': use USER or USER:GROUP`);
  return group === undefined ? { owner } : { owner, group };
}

function parseMode(text: string): number {
  if (!/^0?[0-7]{3}$/.test(text)) throw usageError(`invalid mode '${text}': use three octal digits, such as 640`);
  return Number.parseInt(text, 8);
}
