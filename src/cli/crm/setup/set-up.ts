/** The commands that create, change and remove a set-up: they check the nodes, show a plan, and commit it. */

import { isDeepStrictEqual } from "node:util";
import { unmanagedPrimitives } from "../../../core/change/services.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { changeOptions } from "../../../core/cib/options/changes.js";
import { nameInCommand } from "../../../core/cib/setups/resource-names.js";
import type { SetupKind } from "../../../core/cib/setups/setup-owner.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { initialConfiguration } from "../../../core/cluster/joining/initial-configuration.js";
import { shellLine } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import { resolve } from "../../../core/resources/scheduler/resolve/resolve.js";
import { problemText } from "../../../formats/common/problem.js";
import { applySetup, removeSetup, SetupConflict, type SetupPlan } from "../../../formats/setups/configuration.js";
import type { Setup } from "../../../formats/setups/options.js";
import { CommandError, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeOwnActivity } from "../../operations/activity.js";
import { makeChange } from "../../operations/changes/change.js";
import { describeChanges } from "../../operations/changes/plan-text.js";
import { requireCarriedOut } from "../../operations/changes/result.js";
import { readState, waitUntilQuiet } from "../../operations/changes/wait.js";
import { requireValid } from "../../operations/configuration-issues.js";
import { requireNode, requireSetup } from "../../operations/object-names.js";
import { describeNewTokens } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { refuseMaintenance, stateForPlanning } from "./hosts.js";
import { recordUnitListener, withListenerUsers } from "./listener-users.js";
import { describeProvider, describeSetupMode, tryUnit } from "./mode.js";
import { readOptions } from "./options.js";
import { reportResult } from "./result.js";
import { reviewSetups } from "./review.js";
import { Steps, section } from "./steps.js";
import { readSetupToken } from "./token.js";

const CONFIRMATION = { question: "Do you want to apply this plan", hasShownChanges: true, requiresPassingChecks: true };

export async function setUp(kind: SetupKind, call: Invocation): Promise<number> {
  const { session } = call;
  const { dryRun, force } = session.options;
  const state = await stateForPlanning(session);
  const before = state.revision.configuration;
  const setup = await withListenerUsers(session, state, readOptions(kind, call.options, before));
  if (setup.prefer !== undefined) requireNode(state, setup.prefer);
  if (setup.kind === "service") for (const node of setup.nodes) requireNode(state, node);
  const plan = planSetup(before, setup, call.options.timing as string | undefined);
  // The host checks report a missing unit for each node.
  const issues = await requireValid(state, plan.configuration, !force && kind !== "service");
  const mode = describeSetupMode(state, plan, await tryUnit(session, state, plan));
  const secrets = await readSetupToken(session, state.revision, setup, plan);
  const hasChanges = secrets !== undefined || !isDeepStrictEqual(plan.configuration, before);
  session.print(section(`Mode: ${mode.name}`, mode.explanation));
  if (setup.provider) session.print(section(`Provider: ${setup.provider.driver}`, describeProvider(setup.provider)));
  for (const issue of issues) session.warn(problemText(issue));
  session.print(
    hasChanges
      ? [...describeChanges(before, plan.configuration, session.options), ...describeNewTokens(state.revision, secrets)]
      : ["The configuration is already up to date.", ""],
  );
  if (dryRun) session.print(mode.advice);
  const request = {
    kind: "replace-configuration",
    configuration: plan.configuration,
    comment: call.line,
    ...(secrets && { secrets }),
  } as const;
  if (hasChanges) await makeChange(session, { before: state, request, confirmation: CONFIRMATION });
  else await confirmUnchanged(call, state);
  await requireInEffect(session, plan);
  await reviewSetups(call, [setup.name], async (result) => {
    await recordUnitListener(session, setup, call.line);
    reportResult(session, result, setup, plan, mode);
  });
  return ExitCode.ok;
}

/** Throws CommandError if maintenance delays the start of the set-up, or a change that an earlier command may have made. */
async function requireInEffect(session: Session, { vips, server }: SetupPlan): Promise<void> {
  const state = await readState(session);
  const deferred = unmanagedPrimitives(currentView(inputWithSecrets(state, Date.now())))
    .filter((id) => id === server?.id || vips.some((vip) => vip.id === id))
    .map((resource) => ({ kind: "deferred-change", resource }) as const);
  const starts = session.impact.filter(({ kind }) => kind === "deferred-start");
  requireCarriedOut({ changes: [], impact: [...deferred, ...starts] }, state, "the set-up is configured, but");
}

export async function remove(call: Invocation): Promise<number> {
  const { session } = call;
  const state = await stateForPlanning(session);
  const { configuration: current } = state.revision;
  const { name, resources: parts } = requireSetup(state, call.args[0] ?? "");
  const ids = parts.map(({ id }) => id);
  // The resources would keep running, with nothing left to stop them.
  refuseMaintenance(state);
  refuseUnmanaged(state, ids);
  const configuration = reportingConflicts(() => removeSetup(current, name));
  await requireValid(state, configuration, false);
  session.print(describeChanges(current, configuration, session.options));
  const paths = (state.revision.files?.current ?? [])
    .filter(({ resources }) => resources.length > 0 && resources.every((id) => ids.includes(id)))
    .map(({ path }) => path);
  if (paths.length > 0) session.print(section("Files that stay on the nodes, but are no longer managed:", paths));
  const steps = await approve(call, state, configuration, ids);
  if (paths.length > 0) await steps.request({ kind: "unregister-files", paths, comment: call.line });
  await steps.configure((latest) => removeSetup(latest, name));
  await waitUntilQuiet(session, (latest) => describeOwnActivity(latest, ids, "await"));
  session.print([`Removed ${name}.`]);
  return ExitCode.ok;
}

/**
 * Throws if one of the resources is unmanaged or in maintenance. A deleted resource loses its own `maintenance` and
 * `is-managed`, so it would be stopped at once.
 */
function refuseUnmanaged(state: ClusterState, ids: readonly string[]): void {
  const { primitives } = resolve(inputWithSecrets(state, Date.now()));
  const resource = primitives.find(({ id, managed }) => ids.includes(id) && !managed);
  if (!resource) return;
  const origin = resource.originOf(resource.maintenance ? "maintenance" : "is-managed") ?? resource.id;
  const name = nameInCommand(state.revision.configuration, origin, "serving");
  const [problem, ...command] = resource.maintenance
    ? ["in maintenance", "maintenance", name, "off"]
    : ["unmanaged", "manage", name];
  throw unsafe(`${resource.id} is ${problem}: run \`crm resource ${shellLine(command)}\` first; nothing was changed`);
}

function planSetup(current: Configuration, setup: Setup, timing: string | undefined): SetupPlan {
  // A cluster whose quorate.yaml lists only nodes has not had the defaults of `crm cluster init`.
  const base = isDeepStrictEqual(current, EMPTY_CONFIGURATION) ? initialConfiguration(undefined) : current;
  const properties = changeOptions(base.properties, { set: timing ? { timing } : {}, remove: [] });
  return reportingConflicts(() => applySetup({ ...base, properties }, setup));
}

function reportingConflicts<T>(plan: () => T): T {
  try {
    return plan();
  } catch (error) {
    if (!(error instanceof SetupConflict)) throw error;
    throw new CommandError(ExitCode.invalidConfiguration, `${error.message}; nothing was changed`);
  }
}

/**
 * Obtains approval for the change, and returns the `Steps` that carry it out. For the resources `explained`, the
 * printed plan replaces the usual warnings.
 */
async function approve(call: Invocation, state: ClusterState, configuration: Configuration, explained: string[]) {
  const { session, line: comment } = call;
  const change = { kind: "replace-configuration", configuration, base: state.revision.version, comment } as const;
  const send = await session.approveSteps([change], explained, CONFIRMATION);
  return new Steps(session, send, comment);
}

async function confirmUnchanged({ session }: Invocation, state: ClusterState): Promise<void> {
  session.pendingChanges.confirmUnchanged(state);
  await session.pendingChanges.commit();
  if (session.options.dryRun) await session.approve([]);
}
