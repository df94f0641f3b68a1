/**
 * Uncommitted changes to the configuration, visible only to this session.
 *
 * A single command (`crm configure delete x`) commits when it ends. In the shell, `commit` writes all changes as one
 * revision. If another client committed first, the changes are rebased onto its revision. The commit fails if both
 * changed the same object, or if the changes replace the whole configuration.
 */

import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../core/cib/configuration.js";
import { threeWayMerge } from "../../core/cib/editing/three-way-merge.js";
import { formatPath } from "../../core/cib/path.js";
import {
  type AppliedFile,
  compareVersions,
  formatVersion,
  type Revision,
  type RevisionVersion,
  type SecretValues,
} from "../../core/cib/revisions/revision.js";
import { addSecrets } from "../../core/cib/secrets/secret-values.js";
import type { StateScope } from "../../core/client/state-scope.js";
import { type ClusterState, confirmationRequest, type Request } from "../../core/protocol/client-api.js";
import { ChangeStands, CommandEnded, CommandError, RequestError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

/** Limits how often a commit is rebased and retried. */
const MAX_ATTEMPTS = 10;

/** A question that a command asks whatever the impact is. `notice` is printed before it. */
export interface Confirmation {
  /** Without the question mark. */
  readonly question: string;
  readonly notice?: readonly string[];
  /** The command has described the changes to the configuration, so a dry run does not list them. */
  readonly hasShownChanges?: boolean;
  /** The plan promises a working service, whereas a file may declare an address before its service is installed. */
  readonly requiresPassingChecks?: boolean;
}

/** The part of a session that pending changes need. */
interface ClusterAccess {
  state(scope?: StateScope): Promise<ClusterState>;
  request(request: Request): Promise<string>;
}

export class PendingChanges {
  /** The committed state on which the changes are based. */
  private base: ClusterState | undefined;
  private configuration: Configuration | undefined;
  private applied: AppliedFile | undefined;
  /** The secrets that the commit adds or replaces. */
  secrets: SecretValues | undefined;
  private restores: RevisionVersion | undefined;
  private readonly comments: string[] = [];
  /** Whether the changes replace the whole configuration, which rules out merging. */
  private whole = false;
  /** The state in which a command found nothing to change. */
  private unchanged: ClusterState | undefined;
  /** Whether an earlier commit of these changes had an unknown outcome. */
  private inDoubt = false;

  constructor(private readonly cluster: ClusterAccess) {}

  /** Returns the cluster state with the pending changes applied. */
  async state(scope?: StateScope): Promise<ClusterState> {
    const state = this.base ?? (await this.cluster.state(scope));
    const { configuration = state.revision.configuration, applied } = this;
    return { ...state, revision: { ...state.revision, configuration, ...(applied && { applied }) } };
  }

  /** Returns the configuration without the pending changes. */
  async before(): Promise<Configuration> {
    return (this.base ?? (await this.cluster.state({ kind: "configuration" }))).revision.configuration;
  }

  /**
   * Stages `configuration`, which was derived from `baseState`. `comment` is recorded in the configuration history.
   * With `replaceAll`, it replaces the configuration and is never merged with concurrent changes.
   */
  stage(baseState: ClusterState, configuration: Configuration, comment: string, replaceAll = false): void {
    this.base ??= baseState;
    this.whole ||= replaceAll;
    this.configuration = configuration;
    this.restores = undefined;
    this.comments.push(comment);
  }

  /** Marks the staged configuration as a return to `version`, until another change is staged. */
  markAsRollback(version: RevisionVersion): void {
    this.restores = version;
  }

  /** Adds the record of a file to the staged configuration. */
  stageAppliedFile(applied: AppliedFile): void {
    this.applied = applied;
  }

  /** Adds secrets to the staged configuration. They must differ from the stored ones. */
  stageSecrets(secrets: SecretValues): void {
    this.secrets = addSecrets(this.secrets, secrets);
  }

  /**
   * Records that a command found nothing to change in `state`. That state may be stale or uncommitted, so `commit` asks
   * the cluster to confirm it.
   */
  confirmUnchanged(state: ClusterState): void {
    this.unchanged ??= state;
  }

  get hasChanges(): boolean {
    if (!this.base || !this.configuration) return false;
    const { configuration, applied } = this.base.revision;
    const isOtherFile = this.applied !== undefined && !isDeepStrictEqual(this.applied, applied);
    return isOtherFile || this.secrets !== undefined || !isDeepStrictEqual(this.configuration, configuration);
  }

  /** Commits atomically. Throws CommandError if the cluster refuses; the changes then stay pending. */
  async commit(): Promise<void> {
    try {
      await this.write();
    } catch (error) {
      if (!(error instanceof CommandError) || error instanceof CommandEnded) throw error;
      if (error instanceof ChangeStands) this.discard();
      if (this.inDoubt && error.exitCode !== ExitCode.outcomeUnknown) {
        throw new RequestError(
          "outcome-unknown",
          `the earlier commit may have been applied; this one failed: ${error.message}`,
        );
      }
      this.inDoubt = error.exitCode === ExitCode.outcomeUnknown;
      throw error;
    } finally {
      if (!this.hasChanges) this.discard();
    }
    this.discard();
  }

  private async write(): Promise<void> {
    for (let attempt = 1; this.base && this.configuration && this.hasChanges; attempt++) {
      const { configuration, base, applied, secrets, restores } = this;
      const comment = this.comments.join("; ");
      try {
        const request = { kind: "replace-configuration", configuration, base: base.revision.version, comment } as const;
        await this.cluster.request({
          ...request,
          ...(applied && { applied }),
          ...(secrets && { secrets }),
          ...(restores && { restores }),
        });
        return;
      } catch (error) {
        if (!(error instanceof CommandError) || error.exitCode !== ExitCode.outdated || attempt === MAX_ATTEMPTS)
          throw error;
        await this.rebase(configuration, base, error);
      }
    }
    const observedState = this.base ?? this.unchanged;
    if (observedState) await this.cluster.request(confirmationRequest(observedState));
  }

  /** Rebases the changes onto the newest revision, or throws if that could overwrite another change. */
  private async rebase(ours: Configuration, base: ClusterState, conflict: CommandError): Promise<void> {
    const latest = await this.cluster.state();
    if (compareVersions(latest.revision.version, base.revision.version) === 0) throw conflict;
    const isCurrent = (configuration: Configuration) => isDeepStrictEqual(latest.revision.configuration, configuration);
    if (isCurrent(ours) || isCurrent(base.revision.configuration)) {
      this.base = latest;
      return;
    }
    if (this.whole) throw conflict;
    const merged = threeWayMerge(base.revision.configuration, ours, latest.revision.configuration);
    if (merged.kind === "conflict") {
      const paths = merged.paths.map(formatPath).join(", ");
      const message = `${paths} was changed concurrently; the latest change is by ${describeRevision(latest.revision)}`;
      throw new CommandError(conflict.exitCode, message);
    }
    this.base = latest;
    this.configuration = merged.configuration;
  }

  discard(): void {
    this.base = undefined;
    this.configuration = undefined;
    this.applied = undefined;
    this.secrets = undefined;
    this.restores = undefined;
    this.comments.length = 0;
    this.whole = false;
    this.unchanged = undefined;
    this.inDoubt = false;
  }
}

export function describeRevision({ author, version, comment }: Revision): string {
  return `${author} (${formatVersion(version)}: ${comment})`;
}
