/**
 * The path of a change to the live configuration: review it, start its new checks, commit it, watch the services that it
 * touches, and undo it if it breaks one against the prediction. See docs/internals/changes.md.
 *
 * Never: an undo discards somebody else's change.
 * Never: the command fails after its commit without saying whether the change stands.
 */

import { isDeepStrictEqual } from "node:util";
import { checksToStartFirst } from "../../../core/change/health-checks.js";
import { addressMoves } from "../../../core/change/moves.js";
import { applyChanges } from "../../../core/change/predict.js";
import { awaitsManualCleanup, mayCleanUpAfterUndo } from "../../../core/change/undo-cleanup.js";
import { describeWork, newFailures } from "../../../core/change/verdict.js";
import {
  changesDefinitions,
  endsMaintenance,
  planRecovery,
  planWatch,
  setupsToReview,
  setupsWithNewDelivery,
  type Watch,
} from "../../../core/change/watch.js";
import { describeWaysBack } from "../../../core/change/way-back.js";
import { NO_APPLIED_FILE } from "../../../core/cib/applied-file/record.js";
import { type Configuration, primitivesOf, type Resource } from "../../../core/cib/configuration.js";
import { findCheck } from "../../../core/cib/health/checks.js";
import { differingObjects } from "../../../core/cib/objects.js";
import { formatVersion, type Revision } from "../../../core/cib/revisions/revision.js";
import { RETRY_PAUSE_MS } from "../../../core/client/retry.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import type { Millis } from "../../../core/model/duration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { mapValues } from "../../../core/model/records.js";
import { shellQuote } from "../../../core/model/shell.js";
import {
  type ClusterState,
  confirmationRequest,
  type Request,
  type RequestOf,
} from "../../../core/protocol/client-api.js";
import { tryView } from "../../../core/resources/scheduler/checked-view.js";
import { compile } from "../../../core/resources/scheduler/compile/compile.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import { runScheduler } from "../../../core/resources/scheduler/pipeline.js";
import { asCommandError, ChangeStands, CommandError, ignoring } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeOwnActivity } from "../activity.js";
import { type Confirmation, describeRevision } from "../pending-changes.js";
import type { SessionServices } from "../session-services.js";
import { readState, waitFor } from "./wait.js";
import { findOutage, findReachedPorts, type ReachedPorts } from "./watch.js";

/** Limits the retries after revisions that the cluster writes by itself, such as the steps of a change of timing. */
const MAX_ATTEMPTS = 10;
const RECOVERY_ROUNDS = 3;
const UNDO_RETRY_MS: Millis = 60_000;
/** The errors of a write while the cluster recovers from the loss of a node. */
const TRANSIENT_CODES: readonly number[] = [ExitCode.temporary, ExitCode.noQuorum, ExitCode.outcomeUnknown];
const HOW_TO_INSIST =
  "correct the change and try again; if the outage was intended, or has another cause, run the command again with --no-undo";

type Send = (request: Request) => Promise<string>;
type Replacement = RequestOf<"replace-configuration">;
type Content = Omit<Replacement, "kind" | "base">;

interface Candidate {
  /** The state from which `request` was derived. */
  readonly before: ClusterState;
  readonly request: Replacement | RequestOf<"edit">;
  readonly confirmation?: Confirmation | undefined;
}

/** Returns the state to pass to `makeChange`, or undefined if the request needs no watch. */
export async function findBase(
  session: SessionServices,
  request: Candidate["request"],
): Promise<ClusterState | undefined> {
  // A user who may not read the status may still write.
  const before = await session.recentState().catch(ignoring());
  if (!before) return undefined;
  const { version, configuration } = before.revision;
  // The cluster refuses an outdated request, and its sender then makes a new one.
  if (request.kind === "replace-configuration" && !isDeepStrictEqual(request.base, version)) return undefined;
  const after = applyChanges(before, [request], Date.now());
  if (changesDefinitions(configuration, after.revision.configuration)) return before;
  return unlessThrown(() => endsMaintenance(before, after, Date.now())) ? before : undefined;
}

/**
 * Returns the requests that lead to `configuration`, for a prediction. A cluster that has yet to load its quorate.yaml accepts
 * only those with `applied`.
 */
export function stepsTo(
  { revision }: ClusterState,
  configuration: Configuration,
  {
    secrets,
    restores,
    applied,
  }: { readonly [Key in "secrets" | "restores" | "applied"]?: Replacement[Key] | undefined } = {},
): Replacement[] {
  const checks = checksToStartFirst(revision.configuration, configuration);
  const steps = checks.length > 0 ? [withResources(revision.configuration, checks), configuration] : [configuration];
  return steps.map((each) => ({
    kind: "replace-configuration",
    configuration: each,
    comment: "",
    ...(secrets && { secrets }),
    ...(restores && { restores }),
    ...(applied && { applied }),
  }));
}

function withResources(configuration: Configuration, added: readonly Resource[]): Configuration {
  return { ...configuration, resources: [...configuration.resources, ...added] };
}

/**
 * Returns the cluster's message. Throws CommandError: exit code 69 if the change was undone, 103 if another change came
 * first, and 1 or 124 if it stands although the services are not known to be up.
 */
export async function makeChange(session: SessionServices, candidate: Candidate): Promise<string> {
  const { before, request, confirmation } = candidate;
  const steps = request.kind === "edit" ? [request] : stepsTo(before, request.configuration, request);
  const send = await session.approveSteps(steps, [], confirmation);
  const { interruption } = session;
  return interruption.ignoringHangup(() => interruption.catching(() => commitAndWatch(session, send, candidate)));
}

async function commitAndWatch(session: SessionServices, send: Send, candidate: Candidate): Promise<string> {
  const { request } = candidate;
  // A service may have failed while the user was reading the question.
  const before = await readState(session);
  const after = applyChanges(before, [request], Date.now());
  // An edit applies to the newest configuration, and a replacement only to the one from which it was derived.
  const commit = new WatchedCommit(session, send, request.kind === "edit" ? { before, request } : candidate);
  // Even with --force, the command waits for a provider, and may have to take the address from another server.
  session.unreviewedSetups.push(...setupsWithNewDelivery(before.revision.configuration, after.revision.configuration));
  const { force, noUndo, isTool } = session.options;
  const write = async () => {
    const message = await commit.write();
    if (noUndo || (force && !isTool)) await restartUntested(send, after);
    return message;
  };
  if (force) return write();

  const mayUndo = changesDefinitions(before.revision.configuration, after.revision.configuration);
  // The end of maintenance is judged only by the restarts that bring a change into effect.
  const impact = session.impact.filter(({ kind }) => mayUndo || kind === "restart");

  // If the scheduler cannot read the old configuration, the review has said so, and the change may be the repair.
  const planned = unlessThrown(() => planWatch(before, after, impact, Date.now()));
  const watch = planned?.services.length && !noUndo ? planned : undefined;
  const reached = watch ? await findReachedPorts(session, watch) : [];
  const message = await write();
  if (watch) await (mayUndo ? commit.confirmOrUndo(watch, reached) : requireNoOutage(session, watch, reached));
  session.unreviewedSetups.push(...(unlessThrown(() => setupsToReview(before, after, Date.now())) ?? []));
  return message;
}

/** Restarts the proxies whose parameters the change has altered. The cluster's own restart would stop at an intended loss. */
async function restartUntested(send: Send, after: ClusterState): Promise<void> {
  const view = tryView(inputWithSecrets(after, Date.now()));
  const changed = view && unlessThrown(() => compile(view.input, view.settings, view.observation).changedProxies);
  for (const { clone } of changed?.filter(({ newRequest }) => newRequest) ?? [])
    await send({ kind: "restart", resource: clone, skipsCanary: true }).catch((error: unknown) => {
      throw new ChangeStands(
        ExitCode.error,
        `${asCommandError(error).message}; the change stands: check \`crm status\``,
      );
    });
}

/** Throws ChangeStands. A return to maintenance would only keep the cluster from repairing the service. */
async function requireNoOutage(
  session: SessionServices,
  watch: Watch,
  reached: readonly ReachedPorts[],
): Promise<void> {
  const outage = await findOutage(session, watch, reached);
  if (outage === undefined) return;
  const advice = "if a change made in maintenance is the cause, undo it with: crm configure rollback";
  throw new ChangeStands(ExitCode.error, `${outage}; the end of maintenance stands\n${advice}`);
}

class WatchedCommit {
  private readonly comment: string;

  constructor(
    private readonly session: SessionServices,
    private readonly send: Send,
    private readonly candidate: Candidate,
  ) {
    this.comment = candidate.request.comment;
  }

  async write(): Promise<string> {
    const { before, request: content } = this.candidate;
    if (content.kind === "edit") return this.send(content);
    const original = before.revision.configuration;
    const { configuration } = content;
    const checks = checksToStartFirst(original, configuration);
    if (checks.length === 0) return this.replace(original, content);

    const prepared = withResources(original, checks);
    await this.commit((latest) => {
      // Another host has applied the same file.
      if (isDeepStrictEqual(latest.configuration, configuration)) return undefined;
      return replacing(latest, original, { configuration: prepared, comment: this.comment });
    });
    try {
      await waitFor(this.session, (state) => describeCheckStart(state, checks), { announces: true });
      return await this.replace(prepared, content);
    } catch (error) {
      const { exitCode, message } = asCommandError(error);
      if (exitCode === ExitCode.outcomeUnknown) throw error;
      await this.session.interruption.deferring(() => this.removeUnusedChecks(checks));
      this.session.noteUndone();
      throw new CommandError(exitCode, `${message}; nothing was changed`);
    }
  }

  private removeUnusedChecks(checks: readonly Resource[]): Promise<string> {
    return this.commit(({ configuration }) => {
      const isUnused = (resource: Resource) =>
        checks.some((check) => isDeepStrictEqual(check, resource)) &&
        primitivesOf(resource).every(({ id }) => findCheck(configuration, id)?.dependents.length === 0);
      if (!configuration.resources.some(isUnused)) return undefined;
      const resources = configuration.resources.filter((each) => !isUnused(each));
      const restored = { ...configuration, resources };
      const original = this.candidate.before.revision;
      const isOriginal = isDeepStrictEqual(restored, original.configuration);
      return {
        configuration: restored,
        comment: `undo: ${this.comment}`,
        ...(isOriginal && { restores: original.version }),
      };
    });
  }

  async confirmOrUndo(watch: Watch, reached: readonly ReachedPorts[]): Promise<void> {
    const rollback = `crm configure rollback ${shellQuote(formatVersion(watch.before.revision.version))}`;
    const outage = await findOutage(this.session, watch, reached).catch((error: unknown) => {
      const { exitCode, message } = asCommandError(error);
      throw new ChangeStands(
        exitCode === ExitCode.timeout ? exitCode : ExitCode.error,
        `${message}; the change stands, and is no longer watched: check \`crm status\`; to undo it, run: ${rollback}`,
      );
    });
    if (outage === undefined) return this.requireNotUndone();
    await this.session.interruption
      .deferring(() => this.undo())
      .catch((error: unknown) => {
        const { exitCode, message } = asCommandError(error);
        if (exitCode === ExitCode.outcomeUnknown) throw new CommandError(exitCode, `${outage}\nundo: ${message}`);
        const advice = `correct it, or discard it and all later changes with: ${rollback}`;
        throw new ChangeStands(
          ExitCode.error,
          `${outage}\nthe change stands, because it cannot be undone: ${message}\n${advice}`,
        );
      });
    const problem = await this.recover(watch)
      .then((cause) => cause ?? this.awaitRemovals())
      .catch((error: unknown) => asCommandError(error).message);
    this.session.noteUndone();
    const remark = problem === undefined ? "" : `\nthe services are not back yet (${problem}): check \`crm status\``;
    const lines = [`${outage}; the change was undone${remark}`, ...(await this.describeWaysBack(watch)), HOW_TO_INSIST];
    throw new CommandError(ExitCode.undone, lines.join("\n"));
  }

  /** Waits until the resources that the undo has deleted have stopped. The user's next step may be to mount their disk. */
  private async awaitRemovals(): Promise<undefined> {
    await waitFor(this.session, (state) => describeOwnActivity(state, [], "ignore"));
    return undefined;
  }

  /** An address that the change has moved stays on its new node after the undo, unless it prefers the old one. */
  private async describeWaysBack({ before }: Watch): Promise<string[]> {
    const moves = addressMoves(currentView(inputWithSecrets(before, Date.now())), this.session.impact);
    const after = moves.length > 0 ? await readState(this.session).catch(() => undefined) : undefined;
    return after ? describeWaysBack(moves, [], before, after, Date.now()) : [];
  }

  /**
   * Throws if a later revision has restored the earlier configuration. The services are also up if another host, which
   * applied the same file, was the first to undo it.
   */
  private async requireNotUndone(): Promise<void> {
    const { revision } = await this.session.recentState();
    const { version, configuration } = this.candidate.before.revision;
    if (isDeepStrictEqual(revision.version, version) || !isDeepStrictEqual(revision.configuration, configuration))
      return;
    this.session.noteUndone();
    throw new CommandError(ExitCode.undone, `the change was undone by ${describeRevision(revision)}`);
  }

  /**
   * Restores the original configuration, with retries, and returns the daemon's reply. A write names the
   * revision that it follows, so it is safe to repeat one whose outcome is unknown.
   */
  private async undo(): Promise<string> {
    const { now, sleep } = this.session.clock;
    const deadline = now() + UNDO_RETRY_MS;
    let doubt: unknown;
    for (;;) {
      try {
        return await this.writeOriginal();
      } catch (error) {
        const { exitCode } = asCommandError(error);
        if (exitCode === ExitCode.outcomeUnknown) doubt = error;
        if (!TRANSIENT_CODES.includes(exitCode) || now() > deadline) throw doubt ?? error;
      }
      await sleep(RETRY_PAUSE_MS);
    }
  }

  private writeOriginal(): Promise<string> {
    const { before, request } = this.candidate;
    const { configuration, secrets, applied = NO_APPLIED_FILE } = before.revision;
    const changed = applyChanges(before, [request], Date.now()).revision.configuration;
    const ownSecrets = (request.kind === "replace-configuration" && request.secrets) || {};
    const laterSecrets = (latest: Revision, id: string) => (id in ownSecrets ? {} : latest.secrets?.[id]);
    return this.commit((latest) =>
      replacing(latest, changed, {
        configuration,
        comment: `undo: ${this.comment}`,
        restores: before.revision.version,
        ...("applied" in request && { applied }),
        // The secrets of a deleted resource were deleted with it.
        ...(secrets && { secrets: mapValues(secrets, (values, id) => ({ ...values, ...laterSecrets(latest, id) })) }),
      }),
    );
  }

  /** Clears the failures that the change has caused, which would ban the services. Returns why one is still down. */
  private async recover(watch: Watch): Promise<string | undefined> {
    const { before, services } = watch;
    const parts = services.flatMap((service) => service.parts.map(({ id }) => id));
    const findFailures = (state: ClusterState) =>
      newFailures(before, state).filter(
        ({ resource, node }) =>
          parts.includes(resource) &&
          mayCleanUpAfterUndo(before, resource, node, Date.now()) &&
          !awaitsManualCleanup(state, resource, node, Date.now()),
      );
    // A start with the bad definition may still be running, and fail after the first round.
    for (let round = 1; ; round++) {
      const state = await readState(this.session);
      for (const { resource, node } of findFailures(state))
        await this.send({ kind: "cleanup", resource, node, isAutomatic: true }).catch(ignoring());
      const outage = await findOutage(this.session, planRecovery(watch, state));
      if (round === RECOVERY_ROUNDS || findFailures(await readState(this.session)).length === 0) return outage;
    }
  }

  private replace(expected: Configuration, content: Content): Promise<string> {
    return this.commit((latest) => replacing(latest, expected, content));
  }

  /** Writes what `build` derives from the newest revision, unless that changes meanwhile. Undefined writes nothing. */
  private async commit(build: (latest: Revision) => Content | undefined): Promise<string> {
    for (let attempt = 1; ; attempt++) {
      const state = await readState(this.session);
      const content = build(state.revision);
      const base = state.revision.version;
      try {
        return await this.send(
          content ? { kind: "replace-configuration", ...content, base } : confirmationRequest(state),
        );
      } catch (error) {
        if (asCommandError(error).exitCode !== ExitCode.outdated || attempt === MAX_ATTEMPTS) throw error;
        if (isDeepStrictEqual((await readState(this.session)).revision.version, base)) throw error;
      }
    }
  }
}

/** Returns `content`, or undefined if it is in effect. Throws CommandError if `latest` has any third configuration. */
function replacing(latest: Revision, expected: Configuration, content: Content): Content | undefined {
  // A configuration that the command has computed may differ from the stored one in empty fields.
  if (differingObjects(latest.configuration, expected).length === 0) return content;
  if (isDeepStrictEqual(latest.configuration, content.configuration)) return undefined;
  throw new CommandError(ExitCode.outdated, `the configuration was changed meanwhile by ${describeRevision(latest)}`);
}

function describeCheckStart(state: ClusterState, checks: readonly Resource[]): string | undefined {
  const ids = checks.flatMap(primitivesOf).map(({ id }) => id);
  return describeWork(runScheduler(inputWithSecrets(state, Date.now())), ids);
}
