/** The commands that create, change and remove a set-up: they check the nodes, show a plan, and commit it. */
import { isDeepStrictEqual } from "node:util";
import {
  allResources,
  type Configuration,
  EMPTY_CONFIGURATION,
  type Resource,
} from "../../../core/cib/configuration.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../../core/cib/options/changes.js";
import { schedulerInput } from "../../../core/impact/forecast.js";
import { initialConfiguration } from "../../../core/joining/initial-configuration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { resolve } from "../../../core/scheduler/resolve/resolve.js";
import { problemText } from "../../../formats/common/problem.js";
import {
  addressesOf,
  applySetup,
  removeSetup,
  resourcesOfSetup,
  SetupConflict,
  type SetupPlan,
} from "../../../formats/setups/configuration.js";
import { setupOf } from "../../../formats/setups/objects.js";
import type { Setup, SetupKind } from "../../../formats/setups/options.js";
import { parseSetup, SETUP_OPTIONS, SetupOptionError } from "../../../formats/setups/options.js";
import { CommandError, noSuchObject, unsafe, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { formatChanges } from "../../operations/change-lines.js";
import { requireValid } from "../../operations/configuration-issues.js";
import { requireNode } from "../../operations/object-names.js";
import { describeTimingChange, requireTiming } from "../../operations/timing.js";
import { describeActivity, waitUntilIdle, waitUntilQuiet } from "../../operations/wait-idle.js";
import type { Invocation } from "../command.js";
import { formatImpact } from "../configure/plan.js";
import { checkHosts } from "./host-checks.js";
import { refuseMaintenance, requireLiveCluster } from "./hosts.js";
import { describeSetupMode } from "./mode.js";
import { describeUnitStart, findUnitFailure, reportResult, waitForStart } from "./result.js";
import { idsIn, Steps, section } from "./steps.js";

export async function setUp(kind: SetupKind, call: Invocation): Promise<number> {
  const { session } = call;
  const { dryRun, force } = session.options;
  const setup = readOptions(kind, call.options);
  requireLiveCluster(session);
  const state = await session.state();
  const before = state.revision.configuration;
  if (setup.prefer !== undefined) requireNode(state, setup.prefer);
  if (call.options.name === undefined) refuseUnrelated(before, setup);
  const planFrom = (current: Configuration) => planSetup(current, setup, call.options.timing as string | undefined);
  const plan = planFrom(before);
  const hasChanges = !isDeepStrictEqual(plan.configuration, before);
  // The host checks report a missing unit for each node.
  const issues = await requireValid(state, plan.configuration, !force && kind !== "service");
  const expected = hasChanges || dryRun ? await checkHosts(session, state, plan) : state;
  const mode = describeSetupMode(state, plan, force);
  session.print(section(`Mode: ${mode.name}`, mode.explanation));
  for (const issue of issues) session.warn(problemText(issue));
  session.print(
    hasChanges ? formatPlan(call, expected, plan.configuration) : ["The configuration is already up to date.", ""],
  );
  if (dryRun) session.print(mode.advice);
  if (hasChanges) await commit(call, state, plan, planFrom);
  else await confirmUnchanged(call, state);
  const settled = await waitUntilQuiet(session, (each) => describeActivity(each) ?? describeTimingChange(each));
  reportResult(session, await waitForStart(session, settled, plan), setup, plan, mode);
  return ExitCode.ok;
}

/** New checks start first, because a running address would stop until they have a result. */
async function commit(
  call: Invocation,
  state: ClusterState,
  plan: SetupPlan,
  planFrom: (current: Configuration) => SetupPlan,
) {
  const isNew = ({ id }: Resource) => !allResources(state.revision.configuration).some((each) => each.id === id);
  const newChecks = plan.configuration.resources.filter(
    (each) => each.kind === "clone" && isNew(each) && plan.checks.some(({ id }) => id === each.child.id),
  );
  const dependents = newChecks.length > 0 ? idsIn([...plan.vips, ...(plan.server ? [plan.server] : [])]) : [];
  const steps = await approve(call, state, plan.configuration, dependents);
  if (newChecks.length > 0 && !plan.vips.every(isNew)) {
    await steps.configure((current) => ({ ...current, resources: [...current.resources, ...newChecks] }));
    await waitUntilIdle(call.session);
  }
  await steps.configure((current) => planFrom(current).configuration);
  if (!call.session.options.force) await undoIfUnitFails(steps, state, plan);
}

/** A unit cannot be tested before it runs, so a change that breaks it is undone. Throws CommandError in that case. */
async function undoIfUnitFails(steps: Steps, before: ClusterState, plan: SetupPlan): Promise<void> {
  const { server: unit } = plan;
  if (unit?.agent.class !== "systemd") return;
  let failure: string | undefined;
  const { revision } = await waitUntilQuiet(steps.session, (state) => {
    failure ??= findUnitFailure(state, unit, before);
    return failure ? undefined : (describeActivity(state) ?? describeUnitStart(state, unit));
  });
  if (failure === undefined) return;
  // Somebody else has changed the configuration meanwhile.
  if (!isDeepStrictEqual(revision.configuration, plan.configuration)) throw new CommandError(ExitCode.error, failure);
  await steps.configure(() => before.revision.configuration);
  await waitUntilIdle(steps.session);
  throw new CommandError(ExitCode.error, `${failure}; the change was undone`);
}

export async function remove(call: Invocation): Promise<number> {
  const { session } = call;
  const [name = ""] = call.args;
  requireLiveCluster(session);
  const state = await session.state();
  const { configuration: current } = state.revision;
  const ids = resourcesOfSetup(current, name).map(({ id }) => id);
  if (ids.length === 0) {
    const names = [...new Set(allResources(current).flatMap((resource) => setupOf(resource)?.name ?? []))];
    throw noSuchObject(`there is no set-up named ${name}; the cluster has ${names.join(", ") || "none"}`);
  }
  // The resources would keep running, with nothing left to stop them.
  refuseMaintenance(state);
  refuseUnmanaged(state, ids);
  const configuration = removeSetup(current, name);
  await requireValid(state, configuration, false);
  session.print(formatPlan(call, state, configuration));
  const paths = (state.revision.files?.current ?? [])
    .filter(({ resources }) => resources.length > 0 && resources.every((id) => ids.includes(id)))
    .map(({ path }) => path);
  if (paths.length > 0) session.print(section("Files that stay on the nodes, but are no longer managed:", paths));
  const steps = await approve(call, state, configuration, ids);
  if (paths.length > 0) await steps.request({ kind: "unregister-files", paths, comment: call.line });
  await steps.configure((latest) => removeSetup(latest, name));
  await waitUntilIdle(session);
  session.print([`Removed ${name}.`]);
  return ExitCode.ok;
}

/** A deleted resource loses its own `maintenance` and `is-managed`, so it would be stopped at once. */
function refuseUnmanaged(state: ClusterState, ids: readonly string[]): void {
  const { primitives } = resolve(schedulerInput(state, Date.now()));
  const resource = primitives.find(({ id, managed }) => ids.includes(id) && !managed);
  if (!resource) return;
  const [problem, command] = resource.maintenance
    ? ["in maintenance", `maintenance ${resource.originOf("maintenance")} off`]
    : ["unmanaged", `manage ${resource.originOf("is-managed")}`];
  throw unsafe(`${resource.id} is ${problem}: run \`crm resource ${command}\` first; nothing was changed`);
}

function readOptions(kind: SetupKind, options: Invocation["options"]): Setup {
  if (options.timing !== undefined) requireTiming(String(options.timing));
  const values = SETUP_OPTIONS[kind].map((option) => {
    const value = options[option.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())] ?? [];
    return [option, [value].flat().map(String)];
  });
  try {
    return parseSetup(kind, Object.fromEntries(values));
  } catch (error) {
    throw error instanceof SetupOptionError ? usageError(`--${error.option} ${error.message}`) : error;
  }
}

function planSetup(current: Configuration, setup: Setup, timing: string | undefined): SetupPlan {
  // A cluster whose quorate.yaml lists only nodes has not had the defaults of `crm cluster init`.
  const base = isDeepStrictEqual(current, EMPTY_CONFIGURATION) ? initialConfiguration(undefined) : current;
  try {
    const properties = changeOptions(base.properties, { set: timing ? { timing } : {}, remove: [] });
    return applySetup({ ...base, properties }, setup);
  } catch (error) {
    if (!(error instanceof SetupConflict)) throw error;
    throw new CommandError(ExitCode.invalidConfiguration, `${error.message}; nothing was changed`);
  }
}

/** Another address with other checks is more likely a second set-up that lacks a name than a change of the first. */
function refuseUnrelated(current: Configuration, { kind, name, families, checks }: Setup): void {
  const existing = resourcesOfSetup(current, name);
  const addresses = existing.flatMap(addressesOf);
  const known = [...addresses, ...existing.map(({ params }) => effectiveValues(params).target)];
  const wanted = [...families.flatMap((family) => family.addresses), ...checks.map(({ target }) => target)];
  if (kind !== "address" || addresses.length === 0 || wanted.some((each) => known.includes(each))) return;
  throw usageError(
    `a set-up of ${addresses.join(", ")} exists: add another with --name NAME, or replace it with --name ${name}`,
  );
}

function formatPlan({ session }: Invocation, state: ClusterState, configuration: Configuration): string[] {
  const changes = section("Changes to the configuration:", formatChanges(state.revision.configuration, configuration));
  const impact = formatImpact({ ...state, revision: { ...state.revision, configuration } });
  // The review of a dry run lists the changes itself.
  return [...(session.options.dryRun ? [] : changes), ...impact, ""];
}

/** For the resources `explained`, the printed plan replaces the usual warnings. */
async function approve(call: Invocation, state: ClusterState, configuration: Configuration, explained: string[]) {
  const { session, line: comment } = call;
  const change = { kind: "replace-configuration", configuration, base: state.revision.version, comment } as const;
  const send = await session.approveSteps([change], explained, { question: "Do you want to apply this plan" });
  return new Steps(session, send, comment);
}

async function confirmUnchanged({ session }: Invocation, state: ClusterState): Promise<void> {
  session.pendingChanges.confirmUnchanged(state);
  await session.pendingChanges.commit();
  if (session.options.dryRun) await session.approve([]);
}
