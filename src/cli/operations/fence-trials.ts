/** Has the nodes ask a fence device that is not stored yet. Nothing else sends `try-fence-agent`. */

import { CREDENTIAL_NAME, valueMask } from "../../core/access/secret-masking.js";
import type { SecretValues } from "../../core/cib/revisions/revision.js";
import {
  addSecrets,
  lookUpSecret,
  SECRET_PLACEHOLDER,
  withSecretValues,
} from "../../core/cib/secrets/secret-values.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { formatDuration } from "../../core/model/duration.js";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import { mapValues } from "../../core/model/records.js";
import { shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import type { FenceAgentResult } from "../../core/resources/fencing/agent-call.js";
import {
  DeclarationError,
  type DeclaredDevice,
  type FenceTarget,
  passwordParameter,
  plugSeparator,
  withHosts,
} from "../../core/resources/fencing/declaration.js";
import { fenceDevices, hasAction, reportsPower } from "../../core/resources/fencing/device.js";
import {
  buildTrialCall,
  chooseAsker,
  findMixUps,
  formatMachines,
  listsMachines,
  parseMachines,
  resolvePlugs,
  type TrialAction,
} from "../../core/resources/fencing/device-trial.js";
import { controlsOneMachine } from "../../core/resources/fencing/target-parameters.js";
import { isOff, isValidAnswer } from "../../core/resources/fencing/targets.js";
import { CommandError, commandFailed, invalidConfiguration } from "../common/command-error.js";
import type { SessionServices } from "./session-services.js";

/** `failure` is absent if the device has answered. */
interface Answer {
  readonly result: FenceAgentResult;
  readonly failure?: string;
}

/**
 * Prints each node's result, and returns the devices with the plugs that they list. Their parameters must have the real
 * values of the secrets. Throws CommandError or DeclarationError if a check fails.
 */
export async function tryDevices(
  session: SessionServices,
  state: ClusterState,
  devices: readonly DeclaredDevice[],
): Promise<DeclaredDevice[]> {
  const tried: DeclaredDevice[] = [];
  // One call at a time: many devices allow only one session, and lock an account after a few wrong passwords.
  for (const device of devices) tried.push(await new DeviceTrial(session, state, device).run());
  return tried;
}

/** Returns the device with the real values of its secrets. */
export function withSecrets(device: DeclaredDevice, secrets: SecretValues | undefined): DeclaredDevice {
  const resolve = (value: string, name: string) =>
    value === SECRET_PLACEHOLDER ? (lookUpSecret(secrets, device.id, name) ?? value) : value;
  return { ...device, params: mapValues(device.params, resolve) };
}

/**
 * Tries those devices of a quorate.yaml that are new or changed. `added` are the new secrets. The file is stored as it is
 * written, so it must have the plugs themselves. Throws CommandError.
 */
export async function tryDevicesOfFile(
  session: SessionServices,
  state: ClusterState,
  declared: readonly DeclaredDevice[],
  added: SecretValues | undefined,
): Promise<void> {
  const { force, dryRun, no, runChecks } = session.options;
  const stored = fenceDevices(withSecretValues(state.revision));
  const devices = declared
    .map((device) => withSecrets(device, addSecrets(state.revision.secrets, added)))
    .filter((device) => {
      const params = stored.find(({ id, agent }) => id === device.id && agent === device.agent)?.params;
      return Object.entries(withHosts(device).params).some(([name, value]) => params?.[name] !== value);
    });
  if (devices.length === 0) return;
  if (force || ((dryRun || no) && !runChecks))
    return session.warn(`not verified: ${devices.map(({ id }) => id).join(", ")}, because no device was asked`);
  try {
    for (const [index, tried] of (await tryDevices(session, state, devices)).entries())
      requireSamePlugs(devices[index] ?? tried, tried);
  } catch (error) {
    const failure = error instanceof DeclarationError ? invalidConfiguration(error.message) : error;
    if (!(failure instanceof CommandError)) throw failure;
    const advice = "nothing was changed; to apply the file without asking its fence devices, add --force";
    throw new CommandError(failure.exitCode, `${failure.message}\n${advice}`);
  }
}

function requireSamePlugs(written: DeclaredDevice, { id, params, targets }: DeclaredDevice): void {
  const plugOf = ({ node, plug = node }: FenceTarget) => plug;
  if (plugSeparator(written.params) !== plugSeparator(params))
    throw invalidConfiguration(
      `a plug of ${id} contains a comma: add the parameter plug_separator: "${plugSeparator(params)}"`,
    );
  if (deepEqual(written.targets.map(plugOf), targets.map(plugOf))) return;
  const nodes = targets.map((target) => `${target.node}: ${JSON.stringify(plugOf(target))}`).join(", ");
  throw invalidConfiguration(`${id} needs its plugs, not the machines' names: write nodes: { ${nodes} }`);
}

export function onlineNodes({ membership, status }: ClusterState): NodeName[] {
  return sortedKeys(membership.nodes).filter((node) => status.nodes[node]?.state === "member");
}

class DeviceTrial {
  private readonly online: readonly NodeName[];

  constructor(
    private readonly session: SessionServices,
    private readonly state: ClusterState,
    private device: DeclaredDevice,
  ) {
    this.online = onlineNodes(state);
  }

  async run(): Promise<DeclaredDevice> {
    const listFailure = listsMachines(this.device) ? await this.lookUpPlugs() : undefined;
    for (const target of this.device.targets)
      await (reportsPower(this.device) ? this.checkPower(target, listFailure) : this.checkMonitor(target));
    if (listFailure) this.session.warn(`${listFailure}; the plugs were not compared with a list`);
    return this.device;
  }

  /** Returns why there is no list. That is no reason to refuse: vCenter, for one, lists at most 1000 machines. */
  private async lookUpPlugs(): Promise<string | undefined> {
    const { self } = this.state;
    const { result, failure } = await this.ask(self, "list");
    const machines = failure === undefined ? parseMachines(result.output) : [];
    if (machines.length === 0) {
      const problem = `${self} cannot list the machines of ${this.device.id}: ${failure ?? "the list is empty"}`;
      if (result.kind !== "exited") throw commandFailed(`${problem}\n${this.adviceFor(result)}`);
      return problem;
    }
    const resolved = resolvePlugs(this.device, machines);
    this.session.print([`${this.device.id} lists these machines:`, ...formatMachines(machines)]);
    for (const text of findMixUps(this.device, machines, sortedKeys(this.state.membership.nodes)))
      this.session.warn(text);
    this.device = resolved;
    return undefined;
  }

  private async checkPower(target: FenceTarget, listFailure: string | undefined): Promise<void> {
    const { node } = target;
    const asker = chooseAsker(this.device, node, this.online);
    const machine = this.describeMachine(target);
    const { result, failure } = await this.ask(asker, "status", node);
    if (failure !== undefined) {
      const problem = `${asker} cannot read the power state of ${node} (${machine}): ${failure}`;
      const context = listFailure && !listFailure.endsWith(failure) ? [listFailure] : [];
      throw commandFailed([...context, problem, this.adviceFor(result)].join("\n"));
    }
    const isOnline = this.online.includes(node);
    if (isOnline && isOff(result))
      throw commandFailed(
        `${node} is running, but ${machine} is off, so that is another machine: correct the node's plug or address`,
      );
    const doubts = [
      ...(isOnline ? [] : [`not verified, because ${node} is offline`]),
      ...(asker === node ? ["not verified from another node, because none is online"] : []),
    ];
    const power = `${node}: ${machine} is ${isOff(result) ? "off" : "on"} (asked by ${asker})`;
    this.session.print([[power, ...doubts].join("; ")]);
  }

  private async checkMonitor({ node }: FenceTarget): Promise<void> {
    const { id, agent, unfences } = this.device;
    const asker = chooseAsker(this.device, node, this.online);
    const monitor = await this.ask(asker, "monitor");
    // The monitor of fence_scsi fails until the node has registered, whereas `status` needs only the disks.
    const mayLackKey = monitor.failure !== undefined && unfences && hasAction(this.device, "status");
    const { result, failure } = mayLackKey ? await this.ask(asker, "status", node) : monitor;
    if (failure !== undefined) throw commandFailed(`${asker} cannot use ${id}: ${failure}\n${this.adviceFor(result)}`);
    const finding = mayLackKey ? `${asker} reaches the device` : `the monitor passes on ${asker}`;
    this.session.print([`${node}: not verified, because ${agent} cannot report a power state; ${finding}`]);
  }

  private describeMachine({ node, plug = node }: FenceTarget): string {
    const { params } = this.device;
    return controlsOneMachine(this.device) ? `the machine at ${params.ip ?? params.ipaddr}` : `plug ${plug}`;
  }

  private adviceFor({ kind }: FenceAgentResult): string {
    const { agent, params, profile } = this.device;
    if (kind === "not-run") return `install ${agent} on every node`;
    if (kind === "timed-out") return "check the device's address, and that every node can reach it";
    const password = profile && passwordParameter(profile);
    if (password === undefined) return `check the parameters: crm ra info ${shellQuote(`stonith:${agent}`)}`;
    const secret = Object.hasOwn(params, password) ? "the password" : "whether the device needs a password";
    const subjects = `the address, the user, ${secret}${controlsOneMachine(this.device) ? "" : ", the plug"}`;
    const verifiesCertificate = profile?.parameters.includes("ssl_insecure") && params.ssl_insecure === undefined;
    const certificate = verifiesCertificate
      ? ", whether the nodes trust the device's certificate (or set ssl_insecure=1)"
      : "";
    return `check ${subjects}${certificate} and the other parameters: crm ra info ${shellQuote(`stonith:${agent}`)}`;
  }

  private async ask(node: NodeName, action: TrialAction, target?: NodeName): Promise<Answer> {
    const call = buildTrialCall(this.device, action, this.state.revision.configuration, target);
    const request = { kind: "inspect-host", node, task: "try-fence-agent", subject: JSON.stringify(call) } as const;
    const result: FenceAgentResult = JSON.parse(await this.session.requestLive(request));
    if (isValidAnswer(action === "status" ? "status" : "list", result)) return { result };
    if (result.kind === "timed-out") return { result, failure: `no answer within ${formatDuration(call.timeoutMs)}` };
    // An agent may quote its input, or the command that it has run.
    const mask = valueMask(Object.entries(call.params).flatMap(([name, value]) => (isCredential(name) ? value : [])));
    return { result, failure: mask(result.exitReason) || `exit code ${result.rc}` };
  }
}

/** Returns whether a parameter of a fence agent has a secret itself, rather than the path of one. */
export function isCredential(name: string): boolean {
  return (CREDENTIAL_NAME.test(name) || name === "apikey") && !/(script|file)$/.test(name);
}
