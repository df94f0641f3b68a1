/**
 * Merges the revisions that the two nodes of a pair have written without each other. See
 * docs/internals/two-node-availability.md.
 *
 * Never: a change of either side is left out without being named in the result.
 */

import { deepEqual } from "../../model/deep-equal.js";
import { getOwn, pick } from "../../model/records.js";
import { type Configuration, withoutEmptyNodes } from "../configuration.js";
import { mergeRecords } from "../editing/three-way-merge.js";
import { isSameData } from "../files/file-changes.js";
import {
  findFile,
  type ManagedFile,
  type ManagedFiles,
  NO_FILES,
  resourcesOf,
  withFiles,
} from "../files/managed-files.js";
import { mergeRefusedRenewals } from "../files/refused-renewals.js";
import {
  formatServerStates,
  haproxyResources,
  parseServerStates,
  SERVER_STATES,
  type ServerOverrides,
  serverStatesOf,
  withServerStates,
} from "../health/server-states.js";
import type { Path } from "../path.js";
import { referencedSecrets } from "../secrets/secret-values.js";
import { compareVersions, type Revision, type SecretValues } from "./revision.js";

/** The configuration together with its secrets, because a resource and its secret must be merged consistently. */
type Document = Configuration & { readonly secrets: SecretValues };

export interface MergeInput {
  /** The newest common ancestor. Undefined if neither node has it any more; `preferred` is then kept as it is. */
  readonly base: Revision | undefined;
  /** The side that wins conflicts. */
  readonly preferred: Revision;
  readonly other: Revision;
  /** Returns whether a combination of both sides may be used. It is not asked about `preferred` itself. */
  readonly isAcceptable: (content: Pick<Revision, "configuration" | "secrets">) => boolean;
  /** Limits the calls of `isAcceptable` in the search for the changes that can be kept. */
  readonly maxTrials: number;
}

export type MergeSides = Pick<MergeInput, "base" | "preferred" | "other">;

export interface MergedRevision {
  readonly content: Omit<Revision, "version" | "author" | "time" | "comment">;
  /** The changes that `content` lacks. */
  readonly omitted: readonly Path[];
}

export function mergeRevisions(input: MergeInput): MergedRevision {
  const { base, preferred, other } = input;
  const omitted: Path[] = [];
  const { secrets: allSecrets, ...configuration } = withoutEmptyNodes(mergeDocuments(input, omitted));
  const files = preferred.files || other.files ? mergeFiles(input, omitted) : undefined;
  const [older, newer] =
    compareVersions(preferred.version, other.version) < 0 ? [preferred, other] : [other, preferred];
  // These follow protocols of their own, which rely on the newer revision winning.
  const mergeWhole = <K extends keyof Revision>(...keys: readonly [K, ...K[]]): Pick<Revision, K> => {
    const before = base && pick(base, ...keys);
    const first = pick(older, ...keys);
    const second = pick(newer, ...keys);
    if (deepEqual(second, before)) return first;
    if (!deepEqual(first, before) && !deepEqual(first, second)) omitted.push([keys[0]]);
    return second;
  };
  const cluster = {
    ...mergeWhole("membership", "previousMembership"),
    ...mergeWhole("credentials"),
    ...mergeWhole("timing"),
  };
  // A pending change is a whole configuration, so it would undo the changes of the other side.
  const isNewerIntact = base === older && omitted.length === 0;
  if ([older, newer].some((side) => side.pending && side !== base) && !isNewerIntact) omitted.push(["pending"]);
  const featureLevel = Math.max(older.featureLevel ?? 0, newer.featureLevel ?? 0);
  const applied = deepEqual(preferred.applied, base?.applied) && base ? other.applied : preferred.applied;
  const content = {
    configuration,
    ...pick(referencedSecrets(configuration, allSecrets), "secrets"),
    ...(files && { files }),
    ...(applied && { applied }),
    ...cluster,
    ...(isNewerIntact && pick(newer, "pending")),
    ...(featureLevel > 0 && { featureLevel }),
  };
  return { content, omitted };
}

// --- The configuration ---

function mergeDocuments({ base, preferred, other, isAcceptable, maxTrials }: MergeInput, omitted: Path[]): Document {
  const nodes = [preferred, other, base ?? other].flatMap(({ configuration }) => Object.keys(configuration.nodes));
  const ours = toDocument(preferred, nodes);
  const theirs = toDocument(other, nodes);
  if (!base) {
    omitted.push(...differingParts(ours, theirs));
    return ours;
  }
  const { merged: combined, conflicts } = mergeRecords(toDocument(base, nodes), ours, theirs);
  omitted.push(...conflicts);
  const merged = keepBackendsUsable(combined, ours, theirs, omitted);
  const accepts = (document: Document) => {
    const { secrets, ...configuration } = withoutEmptyNodes(document);
    return !referencedSecrets(configuration, secrets).missing && isAcceptable({ configuration, secrets });
  };
  if (deepEqual(merged, ours) || accepts(merged)) return merged;

  let result = ours;
  let remaining = differingParts(ours, merged);
  let trials = maxTrials;
  // One part may need another, as a constraint needs its resource, so the search repeats while it makes progress.
  for (let previous: Document | undefined; previous !== result;) {
    previous = result;
    remaining = remaining.filter((part) => {
      const candidate = withPart(result, merged, part);
      if (trials-- > 0 && accepts(candidate)) result = candidate;
      return result !== candidate;
    });
  }
  omitted.push(...remaining);
  return result;
}

/**
 * Returns the merged document without the server overrides that together could empty a backend, and adds their paths to
 * `omitted`. `crm backend` refuses to take out the last server of a backend, but each side has checked only its own
 * changes. Only haproxy.cfg lists the servers, so if each side has taken out a different server of a backend, theirs
 * stays in service.
 */
function keepBackendsUsable(merged: Document, ours: Document, theirs: Document, omitted: Path[]): Document {
  const isOut = (overrides: ServerOverrides, server: string) =>
    overrides.get(server)?.state !== undefined || overrides.get(server)?.weight === 0;
  const backendOf = (server: string) => server.split("/")[0];
  let result = merged;
  for (const { id } of haproxyResources(merged)) {
    const overridesIn = (document: Document) => {
      const proxy = haproxyResources(document).find((each) => each.id === id);
      return parseServerStates(proxy && serverStatesOf(proxy, document));
    };
    const own = overridesIn(ours);
    const foreign = overridesIn(theirs);
    const both = overridesIn(merged);
    const out = [...both.keys()].filter((server) => isOut(both, server));
    const backends = out.filter((server) => !isOut(foreign, server)).map(backendOf);
    const restored = out.filter((server) => !isOut(own, server) && backends.includes(backendOf(server)));
    if (restored.length === 0) continue;
    const kept = new Map([...both, ...restored.map((server) => [server, own.get(server) ?? {}] as const)]);
    result = { ...result, ...withServerStates(result, id, formatServerStates(kept)) };
    omitted.push(...restored.map((server) => ["resources", id, "params", SERVER_STATES, server]));
  }
  return result;
}

/** Lists every node, so that the first attributes that both sides give a node are no conflict. */
function toDocument({ configuration, secrets = {} }: Revision, nodes: readonly string[]): Document {
  const empty = Object.fromEntries(nodes.map((node) => [node, { attributes: [] }]));
  return { ...configuration, nodes: { ...empty, ...configuration.nodes }, secrets };
}

/** The sections that are taken or left entry by entry. Any other section is one part. */
const RECORD_SECTIONS = ["secrets", "nodes"] as const;
const LIST_SECTIONS = ["resources", "constraints"] as const;

function entriesOf(document: Document, section: string): Readonly<Record<string, unknown>> | undefined {
  const list = LIST_SECTIONS.find((each) => each === section);
  if (list) return Object.fromEntries(document[list].map((entry) => [entry.id, entry]));
  const record = RECORD_SECTIONS.find((each) => each === section);
  return record && document[record];
}

function differingKeys(a: object, b: object): readonly string[] {
  const first = new Map(Object.entries(a));
  const second = new Map(Object.entries(b));
  return [...new Set([...first.keys(), ...second.keys()])].filter((key) => !deepEqual(first.get(key), second.get(key)));
}

function differingParts(a: Document, b: Document): readonly Path[] {
  return differingKeys(a, b).flatMap((section) => {
    const ids = differingKeys(entriesOf(a, section) ?? {}, entriesOf(b, section) ?? {});
    return ids.length > 0 ? ids.map((id) => [section, id]) : [[section]];
  });
}

function withPart(target: Document, source: Document, [section = "", id]: Path): Document {
  if (id === undefined) return withValueOf(target, source, section);
  const entries = withValueOf(entriesOf(target, section) ?? {}, entriesOf(source, section) ?? {}, id);
  return { ...target, [section]: LIST_SECTIONS.some((each) => each === section) ? Object.values(entries) : entries };
}

/** Copies one key, or deletes it if `source` lacks it. */
function withValueOf<T extends object>(target: T, source: T, key: string): T {
  const value = getOwn(source as Readonly<Record<string, unknown>>, key);
  return Object.fromEntries(Object.entries({ ...target, [key]: value }).filter(([, each]) => each !== undefined)) as T;
}

// --- Managed files ---

/**
 * Returns the merged managed files, and adds the paths of discarded changes to `omitted`. A resource's files were
 * validated together, so their new contents come from one side only. The content that loses a conflict becomes the
 * previous version, which `crm file rollback` validates and restores.
 */
function mergeFiles({ base, preferred, other }: MergeInput, omitted: Path[]): ManagedFiles {
  const ours = preferred.files ?? NO_FILES;
  const theirs = other.files ?? NO_FILES;
  const paths = [...new Set([...ours.current, ...theirs.current].map(({ path }) => path))];
  const isChangedAt = (path: string, file: ManagedFile | undefined) =>
    !base || !deepEqual(file, findFile(base.files?.current ?? [], path));
  const changedResources = resourcesOf(
    ours.current.filter(
      (file) => isChangedAt(file.path, file) && !isSameFile(file, findFile(theirs.current, file.path)),
    ),
  );
  const current: ManagedFile[] = [];
  const previous: ManagedFile[] = [];
  for (const path of paths) {
    const own = findFile(ours.current, path);
    const foreign = findFile(theirs.current, path);
    const sharesChangedResource = own && foreign?.resources.some((id) => changedResources.includes(id));
    const keepsOwn = isChangedAt(path, own) || sharesChangedResource || !isChangedAt(path, foreign);
    const isConflict = keepsOwn && isChangedAt(path, foreign) && !isSameFile(own, foreign);
    if (isConflict) omitted.push(["files", path]);
    const side = keepsOwn ? ours : theirs;
    const file = findFile(side.current, path);
    if (!file) continue;
    current.push({ ...file, version: Math.max(own?.version ?? 0, foreign?.version ?? 0) });
    const replaced = isConflict && foreign && !isSameData(foreign, file) ? foreign : undefined;
    const before = replaced ?? findFile(side.previous, path);
    if (before) previous.push({ ...before, secret: before.secret || file.secret });
  }
  const results = mergeResults(ours, theirs);
  const [rollout, second] = [ours.rollout, theirs.rollout].filter(
    (each) => each && !results.some(({ id }) => id === each.id),
  );
  if (second && second.id !== rollout?.id) omitted.push(...second.files.map(({ path }) => ["files", path]));
  const refusedRenewals = mergeRefusedRenewals(base?.files ?? NO_FILES, ours, theirs);
  const portChanges = deepEqual(ours.portChanges, base?.files?.portChanges) ? theirs.portChanges : ours.portChanges;
  return {
    current: withFiles([], current),
    previous,
    ...(rollout && { rollout }),
    results,
    ...(portChanges && { portChanges }),
    ...(refusedRenewals.length > 0 && { refusedRenewals }),
  };
}

/**
 * Returns whether two files are equal apart from their version, rollout, author and time. Both sides may have been
 * given the same content, in different rollouts.
 */
function isSameFile(a: ManagedFile | undefined, b: ManagedFile | undefined): boolean {
  const essentials = (file: ManagedFile | undefined) =>
    file && { ...file, version: 0, rollout: "", author: "", time: 0 };
  return deepEqual(essentials(a), essentials(b));
}

/**
 * Returns the rollout results of both sides, one for each rollout, oldest first. A rollout that began before the split
 * ends on both sides. Its files are current if either side committed it.
 */
function mergeResults(ours: ManagedFiles, theirs: ManagedFiles): ManagedFiles["results"] {
  const all = [...theirs.results, ...ours.results];
  const byId = new Map(
    [...all, ...all.filter(({ outcome }) => outcome === "committed")].map((each) => [each.id, each]),
  );
  return [...byId.values()].sort((a, b) => a.time - b.time);
}
