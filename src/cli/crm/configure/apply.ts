/** `crm configure apply`: merges a file into the configuration, and undoes that if a service goes down. */

import { deferredOfFile } from "../../../core/change/deferred-file.js";
import { deletedServices } from "../../../core/change/deleted-services.js";
import { pruneToFile } from "../../../core/cib/applied-file/merge.js";
import { findOverlaps, type Overlap } from "../../../core/cib/applied-file/overlap.js";
import { ageOfFile, listRecords, NO_APPLIED_FILE, recordFile } from "../../../core/cib/applied-file/record.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { constraintReferences } from "../../../core/cib/editing/references.js";
import { listPaths } from "../../../core/cib/files/managed-files.js";
import { differingObjects } from "../../../core/cib/objects.js";
import { withoutOperatingState } from "../../../core/cib/operating-state.js";
import { changeUnconditionalSets } from "../../../core/cib/options/changes.js";
import { formatPath, type Path } from "../../../core/cib/path.js";
import { formatVersion } from "../../../core/cib/revisions/revision.js";
import { restoreSecrets } from "../../../core/cib/secrets/passwords.js";
import { addressesOf, listSetups } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { hasEnabledDevice } from "../../../core/resources/fencing/plan.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import { CommandError, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { findNewAlerts, testNewAlerts } from "../../operations/alert-tests.js";
import { makeChange } from "../../operations/changes/change.js";
import { describeChanges, listChanges } from "../../operations/changes/plan-text.js";
import { requireCarriedOut } from "../../operations/changes/result.js";
import { readInput } from "../../operations/configuration-text.js";
import { tryDevicesOfFile } from "../../operations/fence-trials.js";
import { requirePermissionToPlan } from "../../operations/hidden-values.js";
import { describeNewTokens, readTokenFiles } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";
import { stageChange, warnOfChange } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { applyArbitration, planArbitration } from "./arbitration.js";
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
  const applied = recordFile(before.revision, parsed.identity, parsed.declared, Date.now());
  const secrets = await readTokenFiles(session, before.revision, parsed);
  const arbitration = planArbitration(before, parsed.declared);
  const hasChanges = secrets !== undefined || listChanges(current, configuration).length > 0;
  if (hasChanges)
    session.print([
      ...describeChanges(current, configuration, session.options),
      ...describeNewTokens(before.revision, secrets),
    ]);
  describeOwnership(call, before, parsed);
  await confirmRemovalOfAll(session, before, configuration);

  if (hasChanges && session.isLive && !call.isStaged) {
    await warnOfChange(session, before, configuration, warnings);
    await tryDevicesOfFile(session, before, parsed.fenceDevices, secrets);
    const request = { kind: "replace-configuration", configuration, applied, comment: call.line } as const;
    await makeChange(session, { before, request: { ...request, ...(secrets && { secrets }) } });
    await testNewAlerts(session, findNewAlerts(current, configuration));
  } else {
    const staged = hasChanges ? configuration : current;
    await stageChange(call, before, staged, warnings, true, secrets);
    // A file that changes nothing still becomes the owner of what it declares.
    if (session.isLive && applied !== (before.revision.applied ?? NO_APPLIED_FILE)) {
      if (!hasChanges) session.pendingChanges.stage(before, staged, call.line, true);
      session.pendingChanges.stageAppliedFile(applied);
    }
    if (session.options.wait && session.isLive && !call.isStaged) await requireInEffect(session, before, parsed);
  }
  await applyArbitration(call, arbitration);
  return (hasChanges || arbitration.length > 0) && options.detailedExitCode ? ExitCode.changed : ExitCode.ok;
}

/** Throws CommandError (exit code 1) if maintenance still delays a file that changes nothing, as it did the first time. */
async function requireInEffect(
  session: Session,
  state: ClusterState,
  { declared }: ParsedConfiguration,
): Promise<void> {
  await session.pendingChanges.commit();
  const impact = unlessThrown(() => deferredOfFile(state, declared.configuration, Date.now())) ?? [];
  requireCarriedOut({ changes: [], impact }, state, "the cluster has this file, but");
}

/** Returns the options with which `apply` and `plan` read their file. */
export function applyOptions({ options, session }: Invocation, file: string): ReadOptions {
  return {
    file,
    alias: options.as === undefined ? undefined : String(options.as),
    method: options.prune ? "prune" : "apply",
    checkAgents: !session.options.force,
    resetsState: options.resetState === true,
  };
}

/**
 * Names what stays although the file lacks it, and warns of a file that a later version has replaced. Throws CommandError
 * (exit code 107) if the file would take an address or a program away from another file's service, or defy `--no-delete`.
 */
export function describeOwnership({ session, options }: Invocation, state: ClusterState, parsed: ParsedConfiguration) {
  const { revision } = state;
  const { configuration, declared, identity } = parsed;
  if (options.delete === false) refuseDeletion(state, configuration);
  for (const overlap of findOverlaps(revision.configuration, configuration, identity, declared))
    reportOverlap(session, configuration, overlap);
  const pruned = restoreSecrets(pruneToFile(configuration, identity, declared), configuration);
  const kept = differingObjects(declarablePart(pruned), declarablePart(configuration));
  if (kept.length > 0) {
    session.info(
      `keeping what the file has never declared in ${nameObjects(configuration, kept).join(", ")}; --prune deletes that`,
    );
    if (identity.name === undefined)
      session.info("the cluster does not remember what a pipe declares, unless you name it with --as PATH");
  }
  const candidates = identity.own ? [identity.own] : listRecords(revision.applied);
  if (candidates.some((record) => ageOfFile(record, declared, Number.POSITIVE_INFINITY) === "older"))
    session.warn("this file is older than the one that was applied last, and takes back that file's changes");
}

function refuseDeletion(state: ClusterState, after: Configuration): void {
  const deleted = deletedServices(currentView(inputWithSecrets(state, Date.now())), after);
  if (deleted.length > 0)
    throw unsafe(
      `this file would delete a running service (${deleted.join(", ")}); nothing was changed, because of --no-delete`,
    );
  const unfenced = Object.keys(state.membership.nodes).filter(
    (node) => hasEnabledDevice(state.revision.configuration, node) && !hasEnabledDevice(after, node),
  );
  if (unfenced.length > 0)
    throw unsafe(
      `this file would leave ${unfenced.join(", ")} without a fence device; nothing was changed, because of --no-delete`,
    );
}

function reportOverlap(
  session: Session,
  configuration: Configuration,
  { name, kept, mayBeSameFile, changed, lost }: Overlap,
): void {
  const ifSameFile = `if this is a new version of that file, add --as ${shellQuote(name)}`;
  if (lost.length > 0 && !session.options.force)
    throw unsafe(
      `this file would remove ${lost.join(", ")} from a service that ${name} declares under the same name\n` +
        `nothing was changed; give the new service a name of its own, or, ${ifSameFile}`,
    );
  if (changed.length > 0) session.warn(`this changes ${listPaths(changed)}, which ${name} declares`);
  if (kept.length === 0) return;
  const objects = listPaths(
    nameObjects(
      configuration,
      kept.map((key) => key.split("/")),
    ),
  );
  session.info(`keeping what ${name} declares: ${objects}${mayBeSameFile ? `; ${ifSameFile}` : ""}`);
}

/** Returns the names of the objects. The clones of a set-up, and the constraints within it, are represented by its address. */
function nameObjects(configuration: Configuration, paths: readonly Path[]): string[] {
  const isListed = (id: string) => paths.some((path) => path.length === 2 && path[1] === id);
  const implied = listSetups(configuration)
    .filter(({ vips }) => vips.some(({ id }) => isListed(id)))
    .flatMap(({ resources }) => {
      const isPart = (id: string) => resources.some((each) => each.id === id);
      const constraints = configuration.constraints.filter((each) => constraintReferences(each).every(isPart));
      return [...resources.filter((each) => addressesOf(each).length === 0), ...constraints].map(({ id }) => id);
    });
  return paths.filter(([, id = ""]) => !implied.includes(id)).map(formatPath);
}

/**
 * Returns the configuration without operating state and the cluster's name. `crm cluster init` sets `cluster-name`,
 * which would otherwise be mentioned at every apply.
 */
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
    `${reason}; to preview the change again, run: crm configure apply ${shellQuote(file)} --dry-run`,
  );
}
