/** Starts a rollout, and reports its progress and outcome. The cluster finishes it even if the command is interrupted. */

import { randomUUID } from "node:crypto";
import { reloadedResources } from "../../../core/change/reloads.js";
import { type FileUpdate, listPaths, type Renewal } from "../../../core/cib/files/managed-files.js";
import { faultsOfKind } from "../../../core/cib/health/node-faults.js";
import { describeRevivedBackends } from "../../../core/health/forecast/backend-advice.js";
import { listNames } from "../../../core/health/forecast/faults.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { describeRolloutStep, fileProblems, fileRows } from "../../../status/resources/files.js";
import { RequestError } from "../../common/command-error.js";
import { ExitCode, refusalExitCode } from "../../common/exit-codes.js";
import { waitUntilQuiet } from "../../operations/changes/wait.js";
import type { Confirmation } from "../../operations/pending-changes.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { reportActivation } from "./activation.js";
import { askAboutLosses, previewCanary, readCanaryOptions, reportCanary } from "./canary.js";
import { clusterState } from "./paths.js";
import { describeSkippedTests } from "./skipped-tests.js";

const MAX_ATTEMPTS = 10;

/** Returns 0 if the rollout was committed, 78 if validation rejected it, and 69 if it was rolled back. */
export async function rollOut(
  call: Invocation,
  files: readonly FileUpdate[],
  confirmation?: Confirmation,
  renewal?: Renewal,
): Promise<number> {
  const { line, session } = call;
  const id = randomUUID().slice(0, 18);
  const paths = files.map(({ path }) => path);
  const request = {
    kind: "roll-out-files",
    id,
    files,
    ...(renewal && { renewal }),
    ...readCanaryOptions(call),
    comment: session.options.comment ?? line,
  } as const;
  const before = await clusterState(session);
  if (session.options.dryRun) await previewCanary(session, before, request);
  const hasEarlierChange = session.hasChanged;
  await afterOtherRollouts(session, paths, () => session.request(request, confirmation));
  const names = files.map(({ path, data }) => (data?.special?.kind === "deleted" ? `${path} (deleted)` : path));
  session.info(`rolling out ${listPaths(names, " ")}`);
  const state = await followRollout(session, id);
  const result = state.revision.files?.results.find((each) => each.id === id);
  if (!result)
    throw new RequestError("outcome-unknown", "the result of the rollout is not recorded; run: crm file history");
  for (const line of describeSkippedTests(result.skippedTests ?? [])) session.warn(line);
  if (result.outcome === "committed") {
    await reportCommitted(session, state, new Set(paths));
    await reportCanary(session, before, request, result.report);
    warnOfServers(session, before, state, reloadedResources(state, request));
    for (const warning of describeRevivedBackends(before, state)) session.warn(warning);
    return ExitCode.ok;
  }
  if (!hasEarlierChange) session.noteUndone();
  const isRejected = result.outcome === "rejected";
  const outcome = isRejected ? "rejected, nothing was installed" : "rolled back";
  session.terminal.printError(`ERROR: ${outcome}: ${result.reason}`);
  const acceptLoss = result.report && (await askAboutLosses(session, request, result.report));
  if (acceptLoss) return rollOut({ ...call, options: { ...call.options, acceptLoss } }, files, undefined, renewal);
  for (const { kind, path, text } of fileProblems(state, Date.now()))
    if (kind === "outdated" && paths.includes(path)) session.warn(text);
  return isRejected ? ExitCode.invalidConfiguration : ExitCode.undone;
}

/**
 * Calls `begin` again after each rollout of other files that makes it fail, because a renewal hook is not repeated. A
 * rollout of one of `paths` stays an error: the caller would overwrite a change that it has not seen.
 */
async function afterOtherRollouts(
  session: Session,
  paths: readonly string[],
  begin: () => Promise<unknown>,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await begin();
      return;
    } catch (error) {
      const isConflict = error instanceof RequestError && error.exitCode === refusalExitCode("conflict");
      if (!isConflict || attempt === MAX_ATTEMPTS) throw error;
      const { files } = (await clusterState(session)).revision;
      // The other rollout may have ended since the refusal.
      const otherPaths = files?.rollout?.files.map(({ path }) => path) ?? files?.results.at(-1)?.paths;
      if (!otherPaths || otherPaths.some((path) => paths.includes(path))) throw error;
      const subject = `the rollout of ${listPaths(otherPaths, " ")}`;
      session.info(`waiting for ${subject}`);
      await waitUntilQuiet(session, ({ revision }) =>
        revision.files?.rollout ? `${subject} is still in progress; nothing was changed` : undefined,
      );
    }
  }
}

function followRollout(session: Session, id: string): Promise<ClusterState> {
  const reported = new Set(["starting", "installing"]);
  const describeWork = (state: ClusterState) => {
    const step = describeRolloutStep(state, id);
    // This node keeps its verdict until it has set aside the edit of a rollout that has failed.
    const hasVerdict = state.status.nodes[state.self]?.conditions?.files?.rollout?.id === id;
    const isRejected = state.revision.files?.results.some((each) => each.id === id && each.outcome === "rejected");
    if (step === undefined)
      return hasVerdict && isRejected ? "the rollout was rejected; run: crm file history" : undefined;
    // Nodes validate and roll back in parallel, so only the first list of them is news.
    const key = /^(installing|testing)/.test(step) ? step : step.replace(/ on .*/, "");
    if (!reported.has(key)) session.info(step);
    reported.add(key);
    return `the rollout is still ${step}; for its outcome, run: crm file history`;
  };
  return waitUntilQuiet(session, describeWork, undefined, (state) => isConcluded(state, id));
}

/**
 * Returns whether the rollout was committed after a canary test, and every member has inspected its files since. The test
 * has given the checks their time, so the command need not wait for their results.
 */
function isConcluded({ revision, status }: ClusterState, id: string): boolean {
  const result = revision.files?.results.find((each) => each.id === id);
  const isTested = result?.outcome === "committed" && result.report !== undefined;
  return isTested && Object.values(status.nodes).every(({ conditions }) => conditions?.files?.rollout?.id !== id);
}

async function reportCommitted(session: Session, state: ClusterState, paths: ReadonlySet<string>): Promise<void> {
  const rows = fileRows(state).filter(({ path }) => paths.has(path));
  const isBehind = ({ state }: { readonly state: string }) => state === "offline" || state === "outdated";
  await reportActivation(session, state, rows);
  for (const { node, state } of rows[0]?.nodes.filter(isBehind) ?? [])
    session.warn(`${node} is ${state}: it will install the files before it may take over`);
  for (const { node, path, text } of fileProblems(state, Date.now()))
    if (node === undefined && paths.has(path)) session.warn(text);
}

/**
 * Warns of servers that have gone down during the rollout. A mistyped server does not fail the canary test while its
 * backend has others, or is new.
 */
function warnOfServers(session: Session, before: ClusterState, after: ClusterState, proxies: readonly string[]): void {
  const downIn = ({ revision, status }: ClusterState) =>
    Object.values(status.nodes)
      .flatMap((node) => proxies.flatMap((proxy) => faultsOfKind(revision.configuration, node, "server-down", proxy)))
      .map(({ backend, server }) => `${backend}/${server}`);
  const known = new Set(downIn(before));
  const added = downIn(after).filter((name) => !known.has(name));
  if (added.length > 0)
    session.warn(`servers that are down since this rollout: ${listNames(added)}; check \`crm backend list\``);
}
