/**
 * The commit of `crm setup` and `crm configure apply`: review the change, start its new checks, commit it, watch the
 * services, and undo it if one goes down against the prediction. See docs/internals/changes.md.
 *
 * Never: an undo discards somebody else's change.
 * Never: the command fails after its commit without saying whether the change stands.
 */
import { isDeepStrictEqual } from "node:util";
import { checksToStartFirst } from "../../../core/change/health-checks.js";
import { applyChanges } from "../../../core/change/predict.js";
import { awaitsManualCleanup, mayCleanUpAfterUndo } from "../../../core/change/undo-cleanup.js";
import { describeWork, newFailures, planWatch, type Watch } from "../../../core/change/watch.js";
import { NO_APPLIED_FILE } from "../../../core/cib/applied-file/record.js";
import { type Configuration, primitivesOf, type Resource } from "../../../core/cib/configuration.js";
import { findCheck } from "../../../core/cib/health/checks.js";
import { type AppliedFile, formatVersion, type Revision } from "../../../core/cib/revisions/revision.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { ResourceId } from "../../../core/model/names.js";
import { mapValues } from "../../../core/model/records.js";
import {
  type ClusterState,
  confirmationRequest,
  type Request,
  type RequestOf,
} from "../../../core/protocol/client-api.js";
import { runScheduler } from "../../../core/scheduler/pipeline.js";
import { describeUnseenBackends } from "../../../core/services/backend-advice.js";
import { asCommandError, CommandError, commandFailed, ignoring } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Confirmation } from "../pending-changes.js";
import type { CommandContext, Session } from "../session.js";
import { readState, waitFor } from "./wait.js";
import { findOutage } from "./watch.js";

/** Limits the retries after revisions that the cluster writes by itself, such as the steps of a change of timing. */
const MAX_ATTEMPTS = 10;
const RECOVERY_ROUNDS = 3;

type Replacement = RequestOf<"replace-configuration">;
type Content = Omit<Replacement, "kind" | "base">;

interface Candidate {
  /** The state from which `configuration` was derived. */
  readonly before: ClusterState;
  readonly configuration: Configuration;
  readonly applied?: AppliedFile;
  readonly confirmation?: Confirmation;
  /** New primitives whose failure also undoes the change. */
  readonly required?: readonly ResourceId[];
  /** False with `--no-undo`. */
  readonly mayUndo: boolean;
}

/** The requests that lead to `configuration`, for a prediction. */
export function stepsTo({ revision }: ClusterState, configuration: Configuration): Replacement[] {
  const checks = checksToStartFirst(revision.configuration, configuration);
  const steps = checks.length > 0 ? [withResources(revision.configuration, checks), configuration] : [configuration];
  return steps.map((each) => ({ kind: "replace-configuration", configuration: each, comment: "" }));
}

function withResources(configuration: Configuration, added: readonly Resource[]): Configuration {
  return { ...configuration, resources: [...configuration.resources, ...added] };
}

/**
 * Throws CommandError: exit code 69 if the change was undone, 103 if another change came first, and 1 or 124 if it stands
 * although the services are not known to be up.
 */
export async function commitAndWatch({ session, line }: CommandContext, candidate: Candidate): Promise<void> {
  const { before, configuration, confirmation, required = [] } = candidate;
  for (const warning of describeUnseenBackends(before.revision.configuration, configuration)) session.warn(warning);
  const steps = stepsTo(before, configuration);
  const send = await session.approveSteps(steps, [], confirmation);
  const after = applyChanges(before, steps, Date.now());
  // If the scheduler cannot read the old configuration, the review has said so, and the change may be the repair.
  const watch = unlessThrown(() => planWatch(before, after, session.impact, required, Date.now()));

  const commit = new WatchedCommit(session, send, candidate, line);
  await session.interruption.ignoringHangup(() =>
    session.interruption.catching(async () => {
      await commit.write();
      if (watch?.services.length && candidate.mayUndo && !session.options.force) await commit.confirmOrUndo(watch);
    }),
  );
}

class WatchedCommit {
  constructor(
    private readonly session: Session,
    private readonly send: (request: Request) => Promise<string>,
    private readonly candidate: Candidate,
    private readonly comment: string,
  ) {}

  async write(): Promise<void> {
    const { before, configuration, applied } = this.candidate;
    const original = before.revision.configuration;
    const content = { configuration, comment: this.comment, ...(applied && { applied }) };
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
      await this.replace(prepared, content);
    } catch (error) {
      const { exitCode, message } = asCommandError(error);
      if (exitCode === ExitCode.outcomeUnknown) throw error;
      await this.session.interruption.deferring(() => this.removeUnusedChecks(checks));
      this.session.noteUndone();
      throw new CommandError(exitCode, `${message}; nothing was changed`);
    }
  }

  private removeUnusedChecks(checks: readonly Resource[]): Promise<void> {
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

  async confirmOrUndo(watch: Watch): Promise<void> {
    const rollback = `crm configure rollback ${formatVersion(watch.before.revision.version)}`;
    const outage = await findOutage(this.session, watch).catch((error: unknown) => {
      const { exitCode, message } = asCommandError(error);
      throw new CommandError(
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
        throw commandFailed(`${outage}\nthe change stands, because it cannot be undone: ${message}\n${advice}`);
      });
    const problem = await this.recover(watch).catch((error: unknown) => asCommandError(error).message);
    this.session.noteUndone();
    const remark = problem === undefined ? "" : `\nthe services are not back yet (${problem}): check \`crm status\``;
    throw new CommandError(ExitCode.undone, `${outage}; the change was undone${remark}`);
  }

  /** The services are also up if another host, which applied the same file, was the first to undo it. */
  private async requireNotUndone(): Promise<void> {
    const { revision } = await this.session.recentState();
    const { version, configuration } = this.candidate.before.revision;
    if (isDeepStrictEqual(revision.version, version) || !isDeepStrictEqual(revision.configuration, configuration))
      return;
    this.session.noteUndone();
    throw new CommandError(ExitCode.undone, `the change was undone by ${describeRevision(revision)}`);
  }

  private undo(): Promise<void> {
    const { configuration, secrets, applied = NO_APPLIED_FILE } = this.candidate.before.revision;
    return this.commit((latest) =>
      replacing(latest, this.candidate.configuration, {
        configuration,
        comment: `undo: ${this.comment}`,
        restores: this.candidate.before.revision.version,
        ...(this.candidate.applied && { applied }),
        // The secrets of a deleted resource were deleted with it.
        ...(secrets && { secrets: mapValues(secrets, (values, id) => ({ ...values, ...latest.secrets?.[id] })) }),
      }),
    );
  }

  /** Clears the failures that the change has caused, which would ban the services. Returns why one is still down. */
  private async recover({ before, services }: Watch): Promise<string | undefined> {
    const parts = services.flatMap((service) => service.parts.map(({ id }) => id));
    const restored = planWatch(before, before, [], [], Date.now());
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
        await this.send({ kind: "cleanup", resource, node }).catch(ignoring());
      const outage = await findOutage(this.session, { ...restored, before: state });
      if (round === RECOVERY_ROUNDS || findFailures(await readState(this.session)).length === 0) return outage;
    }
  }

  private replace(expected: Configuration, content: Content): Promise<void> {
    return this.commit((latest) => replacing(latest, expected, content));
  }

  /** Writes what `build` derives from the newest revision, unless that changes meanwhile. Undefined writes nothing. */
  private async commit(build: (latest: Revision) => Content | undefined): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const state = await readState(this.session);
      const content = build(state.revision);
      const base = state.revision.version;
      try {
        await this.send(content ? { kind: "replace-configuration", ...content, base } : confirmationRequest(state));
        return;
      } catch (error) {
        if (asCommandError(error).exitCode !== ExitCode.outdated || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  }
}

/** Returns `content`, or undefined if it is in effect. Throws CommandError if `latest` has any third configuration. */
function replacing(latest: Revision, expected: Configuration, content: Content): Content | undefined {
  if (isDeepStrictEqual(latest.configuration, expected)) return content;
  if (isDeepStrictEqual(latest.configuration, content.configuration)) return undefined;
  throw new CommandError(ExitCode.outdated, `the configuration was changed meanwhile by ${describeRevision(latest)}`);
}

function describeRevision({ author, version, comment }: Revision): string {
  return `${author} (${formatVersion(version)}: ${comment})`;
}

function describeCheckStart(state: ClusterState, checks: readonly Resource[]): string | undefined {
  const ids = checks.flatMap(primitivesOf).map(({ id }) => id);
  return describeWork(runScheduler(inputWithSecrets(state, Date.now())), ids);
}
