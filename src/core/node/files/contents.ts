/**
 * Keeps in this node's content store the contents that its newest revision names, and no others.
 *
 * A *sweep* erases what is no longer needed, and finds out what is on disk. If something is missing, a *search* follows,
 * which asks the other members in turn. One task or message is outstanding at a time.
 *
 * Never: a content is erased while a revision that may still come into effect names it.
 */

import { allVersions, type ContentRef, findFile, type ManagedFile, NO_FILES } from "../../cib/files/managed-files.js";
import { findRevision } from "../../cib/revisions/history.js";
import { compareVersions, type Revision } from "../../cib/revisions/revision.js";
import { actingView } from "../../cluster/membership/membership.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import { sameViewId } from "../../model/view-id.js";
import { batchChunks, CHUNK_BYTES, isLastChunk } from "../../protocol/content-chunks.js";
import type { FileTask, FileTaskResult } from "../../protocol/file-tasks.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import type { ContentsState, Demand, NodeState, Search, StepContext } from "./state.js";
import { setFilesState } from "./writer.js";

const SWEEP_INTERVAL_MS: Millis = 60_000;
const RETRY_MS: Millis = 5000;
const FETCH_TIMEOUT_MS: Millis = 10_000;
/** Shorter than the time for which a client waits, so that it learns which node is slow. */
const DEMAND_TIMEOUT_MS: Millis = 50_000;
const RESERVATION_MS: Millis = 300_000;
const NO_SOURCE = "no other online node has an intact copy; push the file again";

/**
 * Handles timeouts, and continues the sweep or the search for contents. Called in every step. The timeouts are long, so
 * noticing them at a heartbeat is enough.
 */
export function updateContents(context: StepContext): void {
  const { job, demands, sweepAt, sweptFor, search } = context.state.files.contents;
  const { mono } = context.now;
  for (const demand of demands) if (demand.until <= mono) answerDemand(context, demand, "the transfer timed out");
  if (job?.kind === "fetch" && search && (job.until <= mono || !context.isActiveView(search.view)))
    update(context, {
      job: undefined,
      search: withNextPeer({ ...search, error: `${search.peers[0]} did not answer` }),
    });
  if (context.state.files.contents.job) return;
  const revision = newestRevision(context.state);
  const isChanged = revision !== sweptFor && (revision.files ?? sweptFor?.files) !== undefined;
  if (sweepAt <= mono || (isChanged && !hasSameContents(revision, sweptFor))) startSweep(context);
  else if (search) continueSearch(context);
  else if (isChanged) update(context, { sweptFor: revision });
}

function hasSameContents(revision: Revision, other: Revision | undefined): boolean {
  if (!other) return false;
  const a = versionsIn(revision);
  const b = versionsIn(other);
  return a.length === b.length && a.every(({ hash }, index) => hash === b[index]?.hash);
}

/** Returns the first of `files` whose content is not known to be on disk. */
export function findUnstored<T extends ContentRef>(state: NodeState, files: readonly T[]): T | undefined {
  const stored = new Set(state.files.contents.stored);
  return files.find(({ hash }) => !stored.has(hash));
}

export function sweepSoon(context: StepContext): void {
  update(context, { sweepAt: context.now.mono });
}

export function noteCommitted(context: StepContext, { view, version }: MessageOf<"files-committed">): void {
  update(context, { committed: { view, version } });
  sweepSoon(context);
}

/** Protects contents from sweeps until a revision names them, or the request that they belong to must have failed. */
export function reserveContents(context: StepContext, contents: readonly ContentRef[]): void {
  const { reserved, sweepAt } = context.state.files.contents;
  const hashes = new Set(contents.map(({ hash }) => hash));
  const until = context.now.mono + RESERVATION_MS;
  update(context, {
    reserved: [...reserved.filter(({ hash }) => !hashes.has(hash)), ...[...hashes].map((hash) => ({ hash, until }))],
    sweepAt: Math.min(sweepAt, until),
  });
}

/**
 * Queues the DC's demand to obtain contents. The answer follows a new sweep, because an earlier one may be erasing
 * these very contents.
 */
export function handleDemand(context: StepContext, { view, id, contents }: MessageOf<"obtain-contents">): void {
  const demand = { view, id, contents, until: context.now.mono + DEMAND_TIMEOUT_MS };
  reserveContents(context, contents);
  update(context, { demands: [...context.state.files.contents.demands, demand] });
  sweepSoon(context);
}

function answerDemand(context: StepContext, demand: Demand, error: string): void {
  const { view, id } = demand;
  update(context, { demands: context.state.files.contents.demands.filter((each) => each !== demand) });
  context.send([view.node], { kind: "contents-obtained", view, id, error });
}

function versionsIn({ files, pending }: Revision): readonly ManagedFile[] {
  return [...allVersions(files ?? NO_FILES), ...allVersions(pending?.files ?? NO_FILES)];
}

/**
 * Returns whether unused contents may be erased. A join can replace this node's revisions, so the node erases nothing
 * until the DC of the new view has decided.
 */
function mayErase(context: StepContext): boolean {
  const { state } = context;
  const { committed } = state.files.contents;
  if (committed && context.isActiveView(committed.view)) return true;
  return currentQuorum(state) !== undefined && !state.revisions.some(({ files }) => files);
}

function startSweep(context: StepContext): void {
  const { revisions } = context.state;
  const { committed, reserved, demands, sweptFor } = context.state.files.contents;
  const { mono } = context.now;
  const newest = newestRevision(context.state);
  const hashesOf = (contents: readonly { hash: string }[]) => contents.map(({ hash }) => hash);
  // A reservation ends when a revision takes over, so that a rejected key does not stay for the rest of its time.
  const knownRollouts = new Set((sweptFor ? versionsIn(sweptFor) : []).map(({ rollout }) => rollout));
  const newlyNamed = new Set(hashesOf(versionsIn(newest).filter(({ rollout }) => !knownRollouts.has(rollout))));
  const stillReserved = reserved.filter(({ hash, until }) => until > mono && !newlyNamed.has(hash));
  const possible = revisions.filter(({ version }) => !committed || compareVersions(version, committed.version) >= 0);
  const keep = [...possible.flatMap(versionsIn), ...stillReserved, ...demands.flatMap(({ contents }) => contents)];
  const settled = (committed && findRevision(revisions, committed.version)?.files) ?? NO_FILES;
  const id = runTask(context, {
    kind: "sweep",
    ...(mayErase(context) && { keep: [...new Set(hashesOf(keep))] }),
    committed: settled.current.filter(
      ({ path, rollout }) => findFile(newest.files?.current ?? [], path)?.rollout === rollout,
    ),
  });
  update(context, {
    job: { kind: "sweep", id },
    sweepAt: mono + SWEEP_INTERVAL_MS,
    sweptFor: newest,
    reserved: stillReserved,
  });
}

function continueSearch(context: StepContext): void {
  const { stored, demands, search } = context.state.files.contents;
  if (!search) return;
  for (const demand of demands) if (!findUnstored(context.state, demand.contents)) answerDemand(context, demand, "");
  const present = new Set(stored);
  const needed = [...demands.flatMap(({ contents }) => contents), ...versionsIn(newestRevision(context.state))];
  const missing = [...new Map(needed.map((each) => [each.hash, each])).values()].filter(
    ({ hash }) => !present.has(hash),
  );
  const [peer] = search.peers;
  if (missing.length === 0) {
    update(context, { search: undefined, error: undefined });
  } else if (!context.isActiveView(search.view)) {
    update(context, { search: undefined, sweepAt: context.now.mono + RETRY_MS });
  } else if (peer === undefined) {
    const error = search.error ?? NO_SOURCE;
    update(context, { search: undefined, error, sweepAt: context.now.mono + RETRY_MS });
    for (const demand of context.state.files.contents.demands) answerDemand(context, demand, error);
  } else {
    const first = missing
      .filter(({ hash }) => !search.skipped.includes(hash))
      .map(({ hash, size }) => ({ hash, size, offset: 0 }));
    const { next } = search;
    const [chunks] = batchChunks(next && !present.has(next.hash) ? [next] : first);
    if (!chunks) {
      update(context, { search: withNextPeer(search) });
      continueSearch(context);
      return;
    }
    const id = context.allocateCorrelationId();
    update(context, { job: { kind: "fetch", id, chunks, until: context.now.mono + FETCH_TIMEOUT_MS } });
    context.send([peer], { kind: "fetch-chunks", view: search.view, id, chunks });
  }
}

function withNextPeer({ view, peers, error }: Search): Search {
  return { view, peers: peers.slice(1), skipped: [], error };
}

export function handleChunks(context: StepContext, { id, chunks }: MessageOf<"chunks">): void {
  const { job, search } = context.state.files.contents;
  if (job?.kind !== "fetch" || job.id !== id || !search) return;
  const lacking = job.chunks.map(({ hash }) => hash).filter((hash) => !chunks.some((chunk) => chunk.hash === hash));
  const received = job.chunks.filter(({ hash }) => !lacking.includes(hash));
  update(context, {
    search: { ...search, skipped: [...search.skipped, ...lacking], next: undefined },
    job:
      received.length > 0
        ? { kind: "store", id: runTask(context, { kind: "store-chunks", chunks }), chunks: received }
        : undefined,
  });
}

/** Handles the result of a task on file contents, and ignores those of other tasks. */
export function handleContentTaskResult(
  context: StepContext,
  id: number,
  { stored = [], error }: FileTaskResult,
): void {
  const { job, search, demands, sweepAt, stored: before = [] } = context.state.files.contents;
  if (job?.id !== id) return;
  if (job.kind === "store" && search) {
    const failed = job.chunks.filter(
      (chunk) => !stored.includes(chunk.hash) && (error !== undefined || isLastChunk(chunk)),
    );
    const partial = error === undefined ? job.chunks.find((chunk) => !isLastChunk(chunk)) : undefined;
    const next = partial && { ...partial, offset: partial.offset + CHUNK_BYTES };
    const skipped = [...search.skipped, ...failed.map(({ hash }) => hash)];
    update(context, {
      job: undefined,
      stored: [...before, ...stored],
      search: { ...search, skipped, next, error: error ?? search.error },
    });
  } else if (error !== undefined) {
    update(context, { job: undefined, search: undefined, error, sweepAt: context.now.mono + RETRY_MS });
    for (const demand of demands) answerDemand(context, demand, error);
  } else {
    const view = actingView(context.state.membership);
    // A large content continues where it was.
    const resumed = search && sameViewId(search.view, view?.id) ? search : undefined;
    const peers = [...new Set([...(resumed?.peers ?? []), ...memberNames(view)])].filter(
      (node) => node !== context.self,
    );
    update(context, {
      job: undefined,
      stored,
      search: view && { view: view.id, peers, skipped: [], next: resumed?.next },
      sweepAt: view ? sweepAt : Math.min(sweepAt, context.now.mono + RETRY_MS),
    });
  }
}

export function runTask(context: StepContext, task: FileTask): number {
  const correlationId = context.allocateCorrelationId();
  context.emit({ kind: "run-file-task", correlationId, task });
  return correlationId;
}

function update(context: StepContext, change: Partial<ContentsState>): void {
  setFilesState(context, { contents: { ...context.state.files.contents, ...change } });
}

/** Returns whether `updateContents` is waiting for a time. */
export function hasContentWork({ files: { contents } }: NodeState): boolean {
  return contents.demands.length > 0 || contents.search !== undefined || contents.sweepAt !== Infinity;
}
