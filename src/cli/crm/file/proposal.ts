/** `crm file add --resource RSC` without paths: proposes the files that a proxy reads, and rolls them out. */
import { findReloadTarget } from "../../../core/cib/files/file-changes.js";
import { type FileUpdate, findFile, listPaths } from "../../../core/cib/files/managed-files.js";
import { nameInCommand } from "../../../core/cib/setups/resource-names.js";
import type { ResourceId } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { commandFailed, usageError } from "../../common/command-error.js";
import { requireResource } from "../../operations/object-names.js";
import type { Confirmation } from "../../operations/pending-changes.js";
import type { Session } from "../../operations/session.js";
import { formatTable } from "../columns.js";
import type { Invocation } from "../command.js";
import { confirmDeletions } from "./deletions.js";
import { type Discovery, discoverFiles, type ProposedFile } from "./discovery.js";
import { INCOMPLETE_REASON, listProxies, manageCommand } from "./inputs.js";
import { managedFiles } from "./paths.js";
import { FileQuota } from "./quota.js";
import { findEdit, registration } from "./updates.js";

type Listing = Extract<Discovery, { kind: "listed" }>;

/** The options that describe single files. */
const FILE_OPTIONS = ["from", "owner", "mode", "secret", "template", "set", "unset", "literal"];

export interface Proposal {
  readonly updates: readonly FileUpdate[];
  readonly confirmation: Confirmation | undefined;
}

/**
 * Returns the new files of the named proxies, and prints them. Edits of their managed files are included, because a new
 * file and the line that uses it must be tested together.
 */
export async function proposeProxyFiles({ options, session }: Invocation, state: ClusterState): Promise<Proposal> {
  const proxies = requireProxies(state, options);
  const managed = managedFiles(state).filter(({ resources }) => resources.some((id) => proxies.includes(id)));
  const quota = new FileQuota(managedFiles(state));
  await quota.reserve(managed.map(({ path }) => path));
  const listings: Listing[] = [];
  for (const proxy of proxies) {
    const discovery = await discoverFiles(session, state, proxy, quota);
    if (discovery.kind === "unknown")
      throw commandFailed(`${describeFailure(state, discovery)}; name them: ${addPathCommand(state, proxy)}`);
    listings.push(discovery);
  }
  const edits: FileUpdate[] = [];
  for (const file of managed) edits.push(...(await findEdit(session, state, file)));
  const proposal = await propose(session, state, listings, edits);
  for (const listing of listings) printOmissions(session, state, listing);
  if (proposal.updates.length === 0 && managed.length === 0)
    throw commandFailed(`no file of ${proxies.join(", ")} can be managed without naming it; nothing was changed`);
  return proposal;
}

/**
 * Returns what `crm file push` without paths rolls out. If a proxy reads files that other nodes lack, it offers to add
 * them on a terminal, and otherwise throws CommandError: a script must not spread a file that is meant for one node.
 */
export async function proposePush(
  session: Session,
  state: ClusterState,
  edits: readonly FileUpdate[],
): Promise<Proposal> {
  const withNewFiles: Listing[] = [];
  for (const proxy of listProxies(state)) {
    const discovery = await discoverFiles(session, state, proxy);
    const isManaged = managedFiles(state).some(({ resources }) => resources.includes(proxy));
    if (discovery.kind === "unknown") session.warn(describeFailure(state, discovery));
    else if (isManaged && newPaths(discovery).length > 0) withNewFiles.push(discovery);
    else warnOfUnpushed(session, state, discovery, edits.length === 0);
  }
  if (withNewFiles.length === 0) return { updates: edits, confirmation: await confirmDeletions(session, state, edits) };
  const { yes, force } = session.options;
  if (session.terminal.isTty && !yes && !force) return propose(session, state, withNewFiles, edits);
  const consent = (await confirmDeletions(session, state, edits)) ? " --yes" : "";
  const lines = withNewFiles.map((listing) => describeNewFiles(state, listing) + consent);
  throw commandFailed([...lines, "nothing was pushed; to push without the new files, name the paths"].join("\n"));
}

/** Warns if one of the resources is a proxy that reads files which other nodes lack. */
export async function warnOfNewFiles(
  session: Session,
  state: ClusterState,
  resources: readonly ResourceId[],
): Promise<void> {
  for (const proxy of listProxies(state).filter((id) => resources.includes(id))) {
    const discovery = await discoverFiles(session, state, proxy);
    if (discovery.kind === "listed" && newPaths(discovery).length > 0) session.warn(describeNewFiles(state, discovery));
  }
}

function requireProxies(state: ClusterState, options: Invocation["options"]): ResourceId[] {
  if (!Array.isArray(options.resource)) throw usageError("name the files, or a proxy with --resource");
  const option = FILE_OPTIONS.find((name) => options[name] !== undefined);
  if (option) throw usageError(`--${option} needs the path of a file`);
  const proxies = options.resource.map(String).map((name) => {
    const id = findReloadTarget(state.revision.configuration, requireResource(state, name, "server"));
    if (typeof id !== "string") throw usageError(id.message);
    if (listProxies(state).includes(id)) return id;
    throw usageError(`the agent of ${id} cannot list its files; name them: ${addPathCommand(state, id)}`);
  });
  return [...new Set(proxies)];
}

async function propose(
  session: Session,
  state: ClusterState,
  listings: readonly Listing[],
  edits: readonly FileUpdate[],
): Promise<Proposal> {
  const added = new Map(listings.flatMap(({ proposed }) => proposed).map((file) => [file.path, file]));
  const updates = edits.filter(({ path }) => !added.has(path));
  const readersOf = Map.groupBy(
    listings.flatMap(({ proxy, proposed }) => proposed.map(({ path }) => ({ path, proxy }))),
    ({ path }) => path,
  );
  for (const { path, isSecret } of added.values()) {
    const readers = readersOf.get(path) ?? [];
    const resource = [...(findFile(managedFiles(state), path)?.resources ?? []), ...readers.map(({ proxy }) => proxy)];
    updates.push(await registration(session, state, path, [], { resource, secret: isSecret }));
  }
  const rows = updates.map((update) => [update.path, describeUpdate(update, added.get(update.path))]);
  printTable(session, "Files to roll out:", rows);
  const asks = session.terminal.isTty || session.options.no;
  const question = `Do you want to keep these files as they are on ${state.self} on all nodes`;
  return { updates, confirmation: asks ? { question } : await confirmDeletions(session, state, updates) };
}

function describeUpdate({ data }: FileUpdate, added: ProposedFile | undefined): string {
  const special = data?.special;
  if (special?.kind === "deleted") return "deleted";
  const link = special ? ` link to ${special.target}` : "";
  const missing = added?.missingOn.length ? `, missing on ${added.missingOn.join(" ")}` : "";
  return `${added ? "new" : "changed"}${link}${missing}`;
}

function printOmissions(session: Session, state: ClusterState, { proxy, omitted, isComplete }: Listing): void {
  const rows = omitted.map(({ path, reason }) => [path, reason]);
  printTable(session, `Files of ${proxy} that are left out:`, rows);
  if (omitted.some(({ kind }) => kind === "different"))
    session.warn(
      `the nodes have different files, so a failover may change what clients get; ${adviseOnDifference(state, proxy)}`,
    );
  if (!isComplete)
    session.warn(
      `${proxy} may read further files, because ${INCOMPLETE_REASON}; name them: ${addPathCommand(state, proxy)}`,
    );
}

/** Names the unmanaged files in which the user may have made the edit that the push was meant for. */
function warnOfUnpushed(
  session: Session,
  state: ClusterState,
  { proxy, proposed, omitted }: Listing,
  isEmptyPush: boolean,
): void {
  const different = omitted.filter(({ kind }) => kind === "different" || (isEmptyPush && kind === "unmanageable"));
  if (different.length > 0) {
    const files = listPaths(different.map(({ path, reason }) => `${path} (${reason})`));
    session.warn(`not managed, and so not pushed: ${files}; ${adviseOnDifference(state, proxy)}`);
  }
  if (isEmptyPush && proposed.length > 0)
    session.warn(
      `${proxy} also reads ${listPaths(proposed.map(({ path }) => path))}; to manage all its files, run: ${manageCommand(state, proxy)}`,
    );
}

function newPaths({ proposed }: Listing): string[] {
  return proposed.filter(({ missingOn }) => missingOn.length > 0).map(({ path }) => path);
}

function describeNewFiles(state: ClusterState, listing: Listing): string {
  const { proxy } = listing;
  return `${proxy} reads files that are not managed, and that other nodes lack: ${listPaths(newPaths(listing))}; to roll them out with your edits, run: ${manageCommand(state, proxy)}`;
}

function describeFailure({ self }: ClusterState, { proxy, reason }: Extract<Discovery, { kind: "unknown" }>): string {
  return `cannot list the files of ${proxy} on ${self}: ${reason}`;
}

function adviseOnDifference(state: ClusterState, proxy: ResourceId): string {
  return `to compare a file and give all nodes one version, run on the node that has it: ${addPathCommand(state, proxy)}`;
}

function addPathCommand({ revision }: ClusterState, resource: ResourceId): string {
  return `crm file add PATH --resource ${shellQuote(nameInCommand(revision.configuration, resource, "server"))}`;
}

function printTable(session: Session, heading: string, rows: readonly string[][]): void {
  if (rows.length > 0) session.print([heading, ...formatTable(rows).map((line) => `  ${line}`)]);
}
