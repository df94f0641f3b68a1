/** `crm configure apply`: merges a file into the configuration, and undoes that if a service goes down. */

import { ageOfFile, recordFile } from "../../../core/cib/applied-file/record.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { differingObjects } from "../../../core/cib/objects.js";
import { withoutOperatingState } from "../../../core/cib/operating-state.js";
import { changeUnconditionalSets } from "../../../core/cib/options/changes.js";
import { formatPath } from "../../../core/cib/path.js";
import { formatVersion } from "../../../core/cib/revisions/revision.js";
import { restoreSecrets } from "../../../core/cib/secrets/passwords.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeChanges, listChanges } from "../../operations/changes/plan-text.js";
import { commitAndWatch } from "../../operations/changes/watched-commit.js";
import { readInput } from "../../operations/configuration-text.js";
import { requirePermissionToPlan } from "../../operations/hidden-values.js";
import { stageChange, warnOfChange } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { confirmRemovalOfAll } from "./load.js";
import { type ParsedConfiguration, type ReadOptions, readConfiguration } from "./reader.js";

export async function apply(call: Invocation): Promise<number> {
  const { args, session, options } = call;
  const [file = ""] = args;
  const text = await readInput(session, file);
  const before = await session.pendingChanges.state();
  await requirePermissionToPlan(session, before);
  requireBase(before, options.base, file);
  const parsed = await readConfiguration(text, before, applyOptions(call, file));
  const { configuration, warnings } = parsed;
  const current = before.revision.configuration;
  const applied = recordFile(before.revision.applied, parsed.declared, Date.now());
  const changes = listChanges(current, configuration);
  if (changes.length > 0) session.print(describeChanges(current, configuration, session.options));
  describeOwnership(call, before, parsed);
  await confirmRemovalOfAll(session, before, configuration);

  if (changes.length > 0 && session.isLive && !call.isStaged) {
    await warnOfChange(session, before, configuration, warnings);
    await commitAndWatch(call, { before, configuration, applied, mayUndo: options.undo !== false });
  } else {
    const staged = changes.length > 0 ? configuration : current;
    await stageChange(call, before, staged, warnings, true);
    // A file that changes nothing still becomes the owner of what it declares.
    if (session.isLive && applied !== before.revision.applied) {
      if (changes.length === 0) session.pendingChanges.stage(before, staged, call.line, true);
      session.pendingChanges.stageAppliedFile(applied);
    }
  }
  return changes.length > 0 && options.detailedExitCode ? ExitCode.changed : ExitCode.ok;
}

/** How `apply` and `plan` read their file. */
export function applyOptions({ options, session }: Invocation, file: string): ReadOptions {
  return {
    file,
    method: options.prune ? "prune" : "apply",
    checkAgents: !session.options.force,
    resetsState: options.resetState === true,
  };
}

/** Names what stays although the file lacks it, and warns of a file that a later one has replaced. */
export function describeOwnership({ session }: Invocation, { revision }: ClusterState, parsed: ParsedConfiguration) {
  const { configuration, declared } = parsed;
  const pruned = restoreSecrets(declared.configuration, configuration);
  const kept = differingObjects(declarablePart(pruned), declarablePart(configuration));
  if (kept.length > 0)
    session.info(
      `keeping what the file has never declared in ${kept.map(formatPath).join(", ")}; --prune deletes that`,
    );
  if (ageOfFile(revision.applied, declared, Number.POSITIVE_INFINITY) === "older")
    session.warn("this file is older than the one that was applied last, and takes back that file's changes");
}

/** `crm cluster init` sets `cluster-name`, which would otherwise be mentioned at every apply. */
function declarablePart(configuration: Configuration): Configuration {
  const properties = changeUnconditionalSets(configuration.properties, { set: {}, remove: ["cluster-name"] });
  return withoutOperatingState({ ...configuration, properties });
}

export function requireBase({ revision }: ClusterState, base: unknown, file: string): void {
  const version = formatVersion(revision.version);
  if (base === undefined || base === version) return;
  const reason = `the configuration changed from version ${base} to ${version}`;
  throw new CommandError(
    ExitCode.outdated,
    `${reason}; to preview the change again, run: crm configure apply ${file} --dry-run`,
  );
}
