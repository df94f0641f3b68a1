/**
 * `crm fence add`: checks a device, and then stores it with its secrets and its monitor in one change.
 *
 * Never: anything is stored after a failed check, not even with --force.
 */
import { isDeepStrictEqual } from "node:util";
import { newFailures } from "../../../core/change/verdict.js";
import type { Configuration, Values } from "../../../core/cib/configuration.js";
import { clusterProperty } from "../../../core/cib/options/registry.js";
import type { Revision, SecretValues } from "../../../core/cib/revisions/revision.js";
import { OBSCURED } from "../../../core/cib/secrets/passwords.js";
import { lookUpSecret, SECRET_PLACEHOLDER } from "../../../core/cib/secrets/secret-values.js";
import { sortedKeys } from "../../../core/model/names.js";
import { mapValues } from "../../../core/model/records.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import {
  DeclarationError,
  type DeclaredDevice,
  declareDevices,
  passwordParameter,
  withDevices,
} from "../../../core/resources/fencing/declaration.js";
import { fenceDevices, leavesRunning } from "../../../core/resources/fencing/device.js";
import { hasEnabledDevice } from "../../../core/resources/fencing/plan.js";
import { SBD_PROBLEMS, sbdProblem } from "../../../core/resources/fencing/sbd.js";
import { findTopologyLevels } from "../../../core/resources/fencing/topology.js";
import { problemText } from "../../../formats/common/problem.js";
import { ChangeStands, CommandError, invalidConfiguration } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeOwnActivity } from "../../operations/activity.js";
import { makeChange } from "../../operations/changes/change.js";
import { describeChanges } from "../../operations/changes/plan-text.js";
import { waitUntilQuiet } from "../../operations/changes/wait.js";
import { requireValid } from "../../operations/configuration-issues.js";
import { isCredential, onlineNodes, tryDevices, withSecrets } from "../../operations/fence-trials.js";
import { describeNewTokens } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { stateForPlanning } from "../setup/hosts.js";
import { readDeclaration } from "./arguments.js";
import { readPassword } from "./password.js";

export async function addDevices(call: Invocation): Promise<void> {
  const { session } = call;
  const state = await stateForPlanning(session);
  const devices = await checkDevices(call, state).catch(sayNothingWasStored);
  const before = state.revision.configuration;
  const configuration = withDevices(before, devices.map(withPlaceholders));
  const secrets = newSecrets(state.revision, devices);
  const ids = devices.map(({ id }) => id).join(", ");
  if (!secrets && isDeepStrictEqual(configuration, before)) {
    session.pendingChanges.confirmUnchanged(state);
    await session.pendingChanges.commit();
    if (session.options.dryRun) await session.approve([]);
    session.print([`Nothing to change in ${ids}.`]);
  } else {
    const isChange = devices.some(({ id }) => before.resources.some((each) => each.id === id));
    if (isChange && !session.options.dryRun) session.print(describeChanges(before, configuration, session.options));
    session.print(describeNewTokens(state.revision, secrets));
    const comment = withoutCredentials(call.line, devices);
    const request = { kind: "replace-configuration", configuration, comment, ...(secrets && { secrets }) } as const;
    // A monitor with the old password may have failed during the checks.
    const latest = await session.state();
    await makeChange(session, { before: state, request });
    session.print([`Stored ${ids}. Nothing was switched off.`]);
    await requireStarted(session, latest, devices);
  }
  for (const device of devices) warnOfObstacles(session, state, configuration, device);
  const uncovered = sortedKeys(state.membership.nodes).filter(
    (node) =>
      !hasEnabledDevice(configuration, node) &&
      !devices.some(({ targets }) => targets.some((each) => each.node === node)),
  );
  if (uncovered.length > 0) session.print([`There is no fence device for ${uncovered.join(", ")} yet.`]);
  session.print([describeRealTest(state, devices)]);
}

/** Returns the devices with their plugs, and with the real values of their secrets. */
async function checkDevices(call: Invocation, state: ClusterState): Promise<readonly DeclaredDevice[]> {
  const { session, options } = call;
  const { dryRun, no, runChecks } = session.options;
  const { revision, membership } = state;
  const declaration = await readDeclaration(call);
  const declared = declareDevices(declaration, sortedKeys(membership.nodes), revision.configuration);
  const name = passwordParameter(declaration.profile);
  const withPassword = (password: string | undefined) =>
    declared.map((device) => withParams(device, name && password !== undefined ? { [name]: password } : {}));
  // A mistake in the parameters is reported before the prompt, although some agents require the password.
  const draft = withDevices(revision.configuration, withPassword(SECRET_PLACEHOLDER).map(withPlaceholders));
  for (const issue of await requireValid(state, draft, true)) session.warn(problemText(issue));
  const file = options.passwordFile as string | undefined;
  const isPreview = (dryRun || no) && !runChecks;
  const password =
    isPreview && file === undefined ? undefined : await readPassword(session, declaration, declared, file);
  const devices = withPassword(password).map((device) => withSecrets(device, revision.secrets));
  if (!isPreview) return tryDevices(session, state, devices);
  session.print(["Not verified: a preview asks neither for the password nor the device, unless you add --run-checks."]);
  return devices;
}

/** The first start runs the monitor, and may do so on a node that the checks have not used. Throws ChangeStands. */
async function requireStarted(
  session: Session,
  before: ClusterState,
  devices: readonly DeclaredDevice[],
): Promise<void> {
  const ids = devices.map(({ id }) => id);
  const findFailure = (state: ClusterState) =>
    newFailures(before, state).find(({ resource }) => ids.includes(resource));
  const after = await waitUntilQuiet(session, (state) =>
    findFailure(state) ? undefined : describeOwnActivity(state, ids, "ignore"),
  );
  const failure = findFailure(after);
  if (failure)
    throw new ChangeStands(
      ExitCode.error,
      `${failure.description}\nthe device is stored: repair it, and run: crm resource cleanup ${shellQuote(failure.resource)}`,
    );
}

function sayNothingWasStored(error: unknown): never {
  const failure = error instanceof DeclarationError ? invalidConfiguration(error.message) : error;
  if (!(failure instanceof CommandError)) throw failure;
  const isAboutNodes = error instanceof DeclarationError && error.field === "nodes";
  const hint = isAboutNodes ? "; to name a node and its plug, add --node NODE=PLUG" : "";
  // The devices of several BMCs have the same mistakes.
  const lines = new Set([...failure.message.split("\n"), `nothing was stored${hint}`]);
  throw new CommandError(failure.exitCode, [...lines].join("\n"));
}

function withParams(device: DeclaredDevice, params: Values): DeclaredDevice {
  return { ...device, params: { ...device.params, ...params } };
}

function credentialsOf({ params }: DeclaredDevice): Values {
  return Object.fromEntries(Object.entries(params).filter(([name]) => isCredential(name)));
}

function withPlaceholders(device: DeclaredDevice): DeclaredDevice {
  return withParams(
    device,
    mapValues(credentialsOf(device), () => SECRET_PLACEHOLDER),
  );
}

/** Returns the secrets of the devices that have a new one, or undefined if none has. */
function newSecrets({ secrets }: Revision, devices: readonly DeclaredDevice[]): SecretValues | undefined {
  const changed = devices.filter((device) =>
    Object.entries(credentialsOf(device)).some(([name, value]) => lookUpSecret(secrets, device.id, name) !== value),
  );
  return changed.length > 0 ? Object.fromEntries(changed.map((each) => [each.id, credentialsOf(each)])) : undefined;
}

/** The line goes into the history and the journal. */
function withoutCredentials(line: string, devices: readonly DeclaredDevice[]): string {
  return Object.entries(devices[0] ? credentialsOf(devices[0]) : {}).reduce(
    (masked, [name, value]) => masked.replaceAll(`${name}=${value}`, `${name}=${OBSCURED}`),
    line,
  );
}

/** Warns of what keeps the stored device from doing what the user expects. */
function warnOfObstacles(session: Session, state: ClusterState, after: Configuration, device: DeclaredDevice): void {
  const { id, agent, targets } = device;
  if (!clusterProperty(after, "stonith-enabled"))
    session.warnOnce("the cluster fences no node until you run: crm configure property stonith-enabled=true");
  if (!fenceDevices(after).some((each) => each.id === id))
    session.warn(`${id} is disabled, and fences no node until you run: crm resource start ${shellQuote(id)}`);
  if (leavesRunning(device))
    session.warn(`${agent} does not restart a node that it has fenced: reboot the node yourself`);
  for (const { node } of targets) {
    if (findTopologyLevels(after, node)?.every(({ devices }) => !devices.includes(id)))
      session.warn(`${id} is not used for ${node} until you add it to that node's fencing_topology`);
    const problem = sbdProblem(device, state.status.nodes[node]);
    if (problem) session.warn(`${id} cannot fence ${node}: ${SBD_PROBLEMS[problem]}; see docs/how-to/fencing.md`);
  }
}

/** A node cannot test its own fencing, and the test needs a target that is online. */
function describeRealTest(state: ClusterState, devices: readonly DeclaredDevice[]): string {
  const online = onlineNodes(state);
  const targets = devices.flatMap((device) => device.targets.map(({ node }) => node));
  const running = targets.filter((node) => online.includes(node));
  const target = running.find((node) => node !== state.self) ?? running[0] ?? targets[0] ?? "";
  const tester = target === state.self ? online.find((node) => node !== target) : state.self;
  const when = online.includes(target) ? "" : `When ${target} is online, `;
  const where = tester === undefined ? "on another node, once one is online" : `on ${tester}`;
  const advice = `${when}${when ? "run" : "Run"} this ${where}: crm fence test ${shellQuote(target)}`;
  return `Only a real test proves that fencing works, and it does fence ${target}. ${advice}`;
}
