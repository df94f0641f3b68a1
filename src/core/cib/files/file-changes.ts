/** The changes of the managed files in a revision: beginning and ending a rollout, unregistering, and renames. */

import { sum } from "../../model/collections.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { ResourceId } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { shellQuote } from "../../model/shell.js";
import { allResources, type Configuration, primitivesOf, primitivesOnlyIn } from "../configuration.js";
import { nameInCommand } from "../setups/resource-names.js";
import { quoteInput } from "../validation/issue.js";
import { GROUP_READS, OTHERS_READ } from "./access.js";
import { isLossName, isTcpPortLoss, LOSS_NAME_SYNTAX, MAX_REPORTED } from "./canary-report.js";
import { findBrokenLink } from "./links.js";
import {
  FILE_LIMITS,
  type FileData,
  type FileSettings,
  type FileUpdate,
  findFile,
  findTemplateError,
  listPaths,
  type ManagedFile,
  type ManagedFiles,
  mapFiles,
  type Rollout,
  type RolloutResult,
  resourcesOf,
  withFiles,
} from "./managed-files.js";
import { withoutRefusedRenewals, withRefusedRenewal } from "./refused-renewals.js";

const KEPT_RESULTS = 10;
const ROLLOUT_ID = /^[A-Za-z0-9-]{1,32}$/;
const ACCOUNT = /^\w[\w.@$-]{0,63}$/;

type Origin = Pick<ManagedFile, "rollout" | "author" | "time">;

/** Returns `files` with a rollout of the updates in progress. */
export function beginRollout(
  files: ManagedFiles,
  configuration: Configuration,
  updates: readonly FileUpdate[],
  origin: Origin,
  { skipsCanary, acceptedLosses = [] }: Pick<Rollout, "skipsCanary" | "acceptedLosses"> = {},
): ManagedFiles | Refusal {
  const id = origin.rollout;
  if (files.rollout) return rolloutInProgress(files.rollout.files);
  if (!ROLLOUT_ID.test(id)) return invalid("the id of a rollout must be 1 to 32 letters, digits and hyphens");
  if (files.results.some((result) => result.id === id) || files.current.some(({ rollout }) => rollout === id))
    return { code: "already-exists", message: `the rollout id ${id} has been used before` };
  if (updates.length === 0) return invalid("a rollout needs at least one file");
  if (updates.length > FILE_LIMITS.files) return invalid(tooManyFiles(updates.length));
  if (acceptedLosses.length > MAX_REPORTED || !acceptedLosses.every(isLossName))
    return invalid(`a rollout accepts up to ${MAX_REPORTED} losses, each of the form ${LOSS_NAME_SYNTAX}`);
  const candidates: ManagedFile[] = [];
  const named = new Set<string>();
  for (const update of updates) {
    const candidate = buildCandidate(files, configuration, update, origin);
    if ("code" in candidate) return candidate;
    if (named.has(update.path)) return invalid(`${update.path} is named twice`);
    named.add(update.path);
    candidates.push(candidate);
  }
  const after = withFiles(files.current, candidates);
  const limitError = fileLimitError(after.map(({ size }) => size));
  if (limitError) return invalid(limitError);
  const brokenLink = findBrokenLink(
    after,
    candidates.map(({ path }) => path),
    (resource) => nameInCommand(configuration, resource, "server"),
  );
  if (brokenLink) return invalid(brokenLink);
  const values = after.flatMap(({ template }) => Object.entries(template?.values ?? {}).flat());
  if (values.join("").length > FILE_LIMITS.templateValues)
    return invalid(`the values of all templates may have at most ${FILE_LIMITS.templateValues} characters`);
  // A rollback or a deletion can be undone, like any other mistake.
  const keepPrevious = updates
    .filter((update) => update.keepPrevious || update.previous || update.data?.special?.kind === "deleted")
    .map(({ path }) => path);
  return {
    ...files,
    rollout: {
      id,
      files: candidates,
      ...(skipsCanary && { skipsCanary }),
      ...(acceptedLosses.length > 0 && { acceptedLosses }),
      ...(keepPrevious.length > 0 && { keepPrevious }),
    },
  };
}

function buildCandidate(
  files: ManagedFiles,
  configuration: Configuration,
  update: FileUpdate,
  origin: Origin,
): ManagedFile | Refusal {
  const { path } = update;
  if (!isNormalPath(path))
    return invalid(`${quoteInput(path)} must be an absolute path of at most 255 characters, without "." or ".."`);
  const current = findFile(files.current, path);
  const requested = update.settings ?? current;
  if (!requested) return notManaged(path);
  // Stored settings too: after a resource was deleted, the rollout would succeed without any validation.
  const settings = checkSettings(configuration, path, requested, current !== undefined);
  if ("code" in settings) return settings;
  if (update.data && update.previous) return invalid(`${path}: give either a content or the previous version`);
  const data = requestedData(files, update);
  if (!data) return invalid(update.previous && current ? noPreviousVersion(current) : `${path} needs a content`);
  const { hash, size, expires, template, special } = data;
  if (special && template) return invalid(`${path}: only a regular file can be a template`);
  if (size > FILE_LIMITS.fileBytes)
    return invalid(`${path} has ${mib(size)}: the limit for a managed file is ${mib(FILE_LIMITS.fileBytes)}`);
  if (!isContentHash(hash)) return invalid(`${path}: the hash of the content must be SHA-256, in hexadecimal`);
  const templateError = template && findTemplateError(template);
  if (templateError) return invalid(`${path}: ${templateError}`);
  const { secret, resources } = settings;
  const { owner, group, mode } = update.previous ? settingsAfterRollback(files, path, settings) : settings;
  const version = (current?.version ?? 0) + (current && isSameData(current, data) ? 0 : 1);
  const restored = findRestoredVersion(files, update, data);
  const optional = {
    ...(restored && { restores: restored.version }),
    ...(expires !== undefined && { expires }),
    ...(template && { template }),
    ...(special && { special }),
  };
  return { path, owner, group, mode, secret, resources, hash, size, ...optional, version, ...origin };
}

/** Returns the present settings of a path, without the readers that its previous version did not have. */
export function settingsAfterRollback({ previous }: ManagedFiles, path: string, present: FileSettings): FileSettings {
  const earlier = findFile(previous, path);
  if (!earlier || earlier.special || earlier.mode & OTHERS_READ) return present;
  const keepsGroup = earlier.mode & GROUP_READS && (earlier.group === present.group || present.mode & OTHERS_READ);
  return {
    ...present,
    owner: earlier.owner === present.owner || present.mode & OTHERS_READ ? earlier.owner : "root",
    group: keepsGroup ? earlier.group : present.group,
    mode: present.mode & (keepsGroup ? 0o700 | (earlier.mode & 0o70) : 0o700),
  };
}

/** Returns the stored version that the update installs again. A push counts as new even if it repeats the previous content. */
function findRestoredVersion(
  files: ManagedFiles,
  { path, previous }: FileUpdate,
  data: FileData,
): ManagedFile | undefined {
  const stored = findFile(previous ? files.previous : files.current, path);
  return stored && isSameData(stored, data) ? stored : undefined;
}

/** Returns the content that an update installs. Undefined if there is none. */
export function requestedData(files: ManagedFiles, { path, data, previous }: FileUpdate): FileData | undefined {
  return data ?? findFile(previous ? files.previous : files.current, path);
}

/** Returns whether every node gets the same content from both. */
export function isSameData(a: FileData, b: FileData): boolean {
  return a.hash === b.hash && a.special?.kind === b.special?.kind && deepEqual(a.template, b.template);
}

export function isContentHash(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

export function noPreviousVersion({ path, secret }: ManagedFile): string {
  const reason = secret
    ? ": a secret file is erased when it is replaced, unless it is pushed with --keep-previous"
    : "";
  return `${path} has no previous version${reason}`;
}

/** Returns whether a managed file may have this path. */
export function isNormalPath(path: string): boolean {
  const [root, ...names] = path.split("/");
  const isName = (name: string) => !["", ".", ".."].includes(name) && !/\p{Cc}/u.test(name);
  return root === "" && names.length > 0 && path.length <= FILE_LIMITS.pathLength && names.every(isName);
}

function checkSettings(
  configuration: Configuration,
  path: string,
  settings: FileSettings,
  isManaged: boolean,
): FileSettings | Refusal {
  const account = [settings.owner, settings.group].find((name) => !ACCOUNT.test(name));
  if (account !== undefined) return invalid(`${path}: ${quoteInput(account)} is not the name of a user or group`);
  if (settings.mode > 0o777) return invalid(`${path}: the mode must be between 0000 and 0777`);
  const resources = new Set<ResourceId>();
  for (const id of new Set(settings.resources)) {
    const primitive = findReloadTarget(configuration, id);
    if (typeof primitive !== "string") {
      const remedy = isManaged ? `; ${registrationRemedy(path)}` : "";
      return { ...primitive, message: `${path}: ${primitive.message}${remedy}` };
    }
    resources.add(primitive);
  }
  return { ...settings, resources: [...resources] };
}

/** Returns the advice for a file that is registered for the wrong resource, or for one that no longer exists. */
export function registrationRemedy(path: string): string {
  return `name its resource with \`crm file add ${shellQuote(path)} --resource RSC\`, or run \`crm file remove ${shellQuote(path)}\``;
}

/**
 * Registers the files of renamed primitives under the new ids. Clients send whole configurations, so a rename is
 * inferred: a primitive is gone, and exactly one new primitive has its agent and parameters. The files of a deleted
 * primitive keep its id, and apply again if it is recreated.
 */
export function followRenames(files: ManagedFiles, before: Configuration, after: Configuration): ManagedFiles {
  const used = resourcesOf([...files.current, ...(files.rollout?.files ?? [])]);
  const added = primitivesOnlyIn(after, before);
  const renames = new Map<ResourceId, ResourceId>();
  for (const { id, agent, params } of primitivesOnlyIn(before, after).filter((each) => used.includes(each.id))) {
    const [match, ...others] = added.filter((each) => deepEqual([each.agent, each.params], [agent, params]));
    if (match && others.length === 0) renames.set(id, match.id);
  }
  if (renames.size === 0) return files;
  const rename = (id: ResourceId) => renames.get(id) ?? id;
  return mapFiles(files, (file) => ({ ...file, resources: [...new Set(file.resources.map(rename))] }));
}

/**
 * Returns the primitive that `id` names, directly or as its clone. A group is refused: its address, say, cannot reload.
 */
export function findReloadTarget(configuration: Configuration, id: ResourceId): ResourceId | Refusal {
  const resource = allResources(configuration).find((each) => each.id === id);
  if (!resource) return { code: "no-such-object", message: `Resource '${id}' not found` };
  const ids = primitivesOf(resource).map((each) => each.id);
  return (ids.length === 1 && ids[0]) || invalid(`${id} has several members: name one of ${ids.join(", ")}`);
}

/** Ends the rollout in progress. Only a committed one changes the current versions. */
export function endRollout({ rollout, ...files }: ManagedFiles, result: RolloutResult): ManagedFiles {
  const results = appendResult(files.results, result);
  if (rollout?.renewal && result.outcome !== "committed")
    return withRefusedRenewal({ ...files, results }, rollout.renewal);
  if (!rollout || result.outcome !== "committed") return { ...files, results };
  const current = withFiles(files.current, rollout.files);
  const replaced = files.current.filter((file) => !isSameData(file, findFile(current, file.path) ?? file));
  const isErased = ({ path }: ManagedFile) =>
    findFile(rollout.files, path) && findFile(files.current, path)?.secret && !rollout.keepPrevious?.includes(path);
  // The most recently replaced come last, and always fit.
  const previous = [...files.previous.filter(({ path }) => !findFile(replaced, path)), ...replaced]
    .filter((file) => !isErased(file))
    .map((file) => (findFile(current, file.path)?.secret ? { ...file, secret: true } : file));
  while (totalSize(previous) > FILE_LIMITS.totalBytes) previous.shift();
  // `crm file add` of a proxy's unchanged files renews nothing. Only a restore of certificates alone gives up a renewal.
  const isRestore = rollout.files.every(({ expires, secret }) => expires !== undefined || secret);
  const settled = rollout.files.filter(({ restores, version }) => isRestore || restores !== version);
  const closed = closesPorts(rollout, result) ? resourcesOf(rollout.files).map((id) => [id, rollout.id]) : [];
  const portChanges = { ...files.portChanges, ...Object.fromEntries(closed) };
  return withoutRefusedRenewals(
    { ...files, current, previous, results, ...(closed.length > 0 && { portChanges }) },
    settled.map(({ path }) => path),
  );
}

/** Returns whether the rollout has closed a TCP port on purpose. Without a test, as of a stopped proxy, the consent decides. */
function closesPorts({ acceptedLosses = [] }: Rollout, { report }: RolloutResult): boolean {
  return report ? report.closedPorts.length > 0 : acceptedLosses.some(isTcpPortLoss);
}

/** Drops the older reports. Only the command that waits for a rollout reads its report, and every revision would repeat it. */
function appendResult(earlier: readonly RolloutResult[], result: RolloutResult): RolloutResult[] {
  const older = earlier.slice(0, -1).map(({ report: _, ...others }) => others);
  return [...older, ...earlier.slice(-1), result].slice(-KEPT_RESULTS);
}

export function unregisterFiles(files: ManagedFiles, paths: readonly string[]): ManagedFiles | Refusal {
  if (files.rollout) return rolloutInProgress(files.rollout.files);
  if (paths.length === 0) return invalid("name at least one path");
  const unknown = paths.find((path) => !findFile(files.current, path));
  if (unknown !== undefined) return notManaged(unknown);
  const isKept = ({ path }: ManagedFile) => !paths.includes(path);
  const current = files.current.filter(isKept);
  const brokenLink = findBrokenLink(current, paths);
  if (brokenLink) return invalid(brokenLink);
  return { ...withoutRefusedRenewals(files, paths), current, previous: files.previous.filter(isKept) };
}

function notManaged(path: string): Refusal {
  return {
    code: "no-such-object",
    message: `${quoteInput(path)} is not a managed file: root can register it with \`crm file add\``,
  };
}

function rolloutInProgress(files: readonly ManagedFile[]): Refusal {
  const paths = listPaths(files.map(({ path }) => path));
  return { code: "conflict", message: `a rollout of ${paths} is in progress: try again when it has finished` };
}

/** Returns the limit that managed files with these sizes in bytes exceed together, or undefined. */
export function fileLimitError(sizes: readonly number[]): string | undefined {
  if (sizes.length > FILE_LIMITS.files) return tooManyFiles(sizes.length);
  if (sum(sizes) <= FILE_LIMITS.totalBytes) return undefined;
  return `all managed files would take ${mib(sum(sizes))}: the limit is ${mib(FILE_LIMITS.totalBytes)}`;
}

function tooManyFiles(count: number): string {
  return `too many managed files: ${count}, and the limit is ${FILE_LIMITS.files}`;
}

function totalSize(files: readonly ManagedFile[]): number {
  return sum(files.map(({ size }) => size));
}

function mib(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}

function invalid(message: string): Refusal {
  return { code: "invalid", message };
}
