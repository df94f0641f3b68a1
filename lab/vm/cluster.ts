/** A cluster of the nodes lb1 to lb3, of which some have their own kernel. Commands run on a native node, which is fast. */
import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { stringify } from "yaml";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { buildStatusModel, type StatusModel } from "../../src/status/model.js";
import { isMember, RunningCluster } from "../cluster/running-cluster.js";
import { LabError, runOrFail } from "../common/command.js";
import type { Lab } from "../lab.js";
import { switchName } from "../namespaces/network.js";
import { EmulatedNode, type EmulationSettings } from "./emulated-node.js";
import { CONTROL_ADDRESS, NativeNode, quote, VM_TIMEOUT_MS, type VmNode } from "./node.js";

const NAMES = ["lb1", "lb2", "lb3"];
const POLL_MS: Millis = 250;

export interface VmClusterSettings extends EmulationSettings {
  /** The nodes that QEMU emulates; default lb1. Each needs about one core. At least one node must remain native. */
  readonly emulated?: readonly NodeName[];
}

export class VmCluster extends RunningCluster<VmNode> {
  private constructor(
    nodes: readonly VmNode[],
    private readonly settings: VmClusterSettings,
  ) {
    super(nodes);
  }

  /** Boots the nodes, without starting Quorate. */
  static async boot(lab: Lab, settings: VmClusterSettings = {}): Promise<VmCluster> {
    const { emulated = ["lb1"], sharedDisk } = settings;
    const nodes = NAMES.map((name) => {
      const machine = lab.addMachine(name, "node", 2);
      return emulated.includes(name)
        ? new EmulatedNode(machine, settings)
        : new NativeNode(machine, lab.powerDirectory, sharedDisk);
    });
    for (const { machine } of nodes) await machine.powerOn();
    await runOrFail(["ip", "address", "add", `${CONTROL_ADDRESS}/24`, "dev", switchName(1)]);
    await Promise.all(nodes.map((node) => node.waitUntilBooted()));
    return new VmCluster(nodes, settings);
  }

  /** Returns the last native node. */
  get admin(): NativeNode {
    const node = this.nodes.findLast((each) => each instanceof NativeNode);
    if (!node) throw new LabError("the VM lab needs a native node");
    return node;
  }

  emulated(name: NodeName): EmulatedNode {
    const node = this.node(name);
    if (!(node instanceof EmulatedNode)) throw new LabError(`${name} is not emulated`);
    return node;
  }

  /**
   * Forms the cluster. `emulatedConfig` is added to quorate.yaml of the emulated nodes. A token of 4 s suits a guest that
   * gets half a core.
   */
  async start(token = "4s", emulatedConfig: object = {}): Promise<void> {
    const key = randomBytes(32).toString("hex");
    const nodes = this.nodes.map(({ name, machine }, index) => ({ name, id: index + 1, address: machine.address }));
    const start = async (node: VmNode) => {
      const isEmulated = node instanceof EmulatedNode;
      const config = stringify({
        cluster: "lab",
        token,
        nodes,
        quorum: { two_node: false },
        ...(isEmulated && emulatedConfig),
      });
      await node.sh(`
        (umask 077; echo ${key} >/etc/quorate/key)
        printf %s ${quote(config)} >/etc/quorate/quorate.yaml
        ${isEmulated && this.settings.systemd ? "systemctl --quiet enable --now quorated" : START_DAEMON}
        ${isEmulated ? "sync" : ""}`);
    };
    await Promise.all(this.nodes.map(start));
    await this.waitForMembers();
  }

  /** Adds or replaces configuration elements, given in crm syntax. Does not wait for the resources. */
  async configure(text: string): Promise<void> {
    await this.admin.sh(`crm --force configure load update - <<<${quote(text.replace(/^ +/gm, ""))}`);
  }

  waitForMembers(): Promise<StatusModel> {
    return this.waitFor("all nodes are members", (model) => NAMES.every((name) => isMember(model, name)));
  }

  override waitFor(description: string, condition: (model: StatusModel) => boolean, timeoutMs = VM_TIMEOUT_MS) {
    return super.waitFor(description, condition, timeoutMs);
  }

  /** Returns the replica of the status on a quorate native node, since the lab cannot reach an emulated DC's socket. */
  override async dcStatus(): Promise<StatusModel | undefined> {
    await delay(POLL_MS);
    const state = await this.admin.state(5000);
    return state?.quorate ? buildStatusModel(state, Date.now()) : undefined;
  }
}

const START_DAEMON = "setsid lab-daemon </dev/null >/dev/null 2>&1 &";
