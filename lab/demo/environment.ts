/**
 * The demo's environment: three nodes that each run a proxy, a floating address, two web servers, and a client that
 * sends 200 requests per second. A lease protects the address until `useFenceDevice` is called.
 */
import { stringify } from "yaml";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { Lab } from "../lab.js";
import type { AddressWatch } from "../measure/address-watch.js";
import type { Prober } from "../measure/prober.js";
import { signalProcess } from "../namespaces/processes.js";
import { makeProxy, PROXY_PORT, type WebProxy } from "./proxy.js";

const CLUSTER_SIZE = 3;
export const REQUESTS_PER_SECOND = 200;

export class DemoEnvironment {
  hasFenceDevice = false;

  private constructor(
    readonly lab: Lab,
    readonly cluster: Cluster,
    readonly proxy: WebProxy,
    readonly vip: string,
    readonly prober: Prober,
    readonly watch: AddressWatch,
  ) {}

  /** Powers everything on. The cluster has no resources until `configure` is called. */
  static async build(directory: string, fenceDelayMs: Millis = 0): Promise<DemoEnvironment> {
    const lab = await Lab.open({ directory, fenceDelayMs });
    const [cluster, client, ...servers] = await Promise.all([
      Cluster.start(lab, { size: CLUSTER_SIZE, tokenMs: TIMING_PROFILES.default }),
      lab.startClient("client"),
      lab.startWebServer("web1"),
      lab.startWebServer("web2"),
    ]);
    const vip = lab.nextAddress("floating");
    const proxy = makeProxy(directory, servers);
    const prober = lab.startProber({ machine: client, host: vip, port: PROXY_PORT, rate: REQUESTS_PER_SECOND });
    const machines = cluster.nodes.map((node) => node.machine);
    return new DemoEnvironment(lab, cluster, proxy, vip, prober, lab.watchAddress(vip, machines));
  }

  /** Waits for all nodes, and loads the resources. */
  async configure(): Promise<void> {
    await this.cluster.waitFor("all nodes are members", (model) =>
      Object.values(model.state.status.nodes).every((node) => node.state === "member"),
    );
    await this.cluster.load(this.configuration());
  }

  /** Adds the power switch as a fence device, and lets a takeover wait for it instead of the lease. */
  async useFenceDevice(): Promise<void> {
    const hosts = this.cluster.nodes.map((node) => node.name).join(" ");
    const params = [`switch=${this.lab.powerDirectory}`, `pcmk_host_list=${hosts}`];
    await this.cluster.crm("--wait", "configure", "primitive", "power", "stonith:fence_lab", "params", ...params);
    await this.cluster.crm("--wait", "resource", "meta", "vip", "set", "requires", "fencing");
    this.hasFenceDevice = true;
  }

  /** Waits until the address is active and returns its node. Rejects on timeout. */
  async activeNode(timeoutMs?: Millis): Promise<NodeName> {
    const isActive = (model: Parameters<typeof activeNode>[0]) => activeNode(model, "vip") !== undefined;
    const node = activeNode(await this.cluster.waitFor("the address is active", isActive, timeoutMs), "vip");
    if (!node) throw new LabError("the address is not active on any node");
    return node;
  }

  /** Sends SIGKILL to every proxy process on the node. Returns how many received it. */
  killProxy(node: NodeName): number {
    const targets = this.cluster.node(node).machine.processes().filter(this.proxy.isProcess);
    // Killing one process may end the others first.
    return targets.filter((each) => signalProcess(each.pid, "SIGKILL")).length;
  }

  private configuration(): string {
    const monitor = { interval: "1s", timeout: "10s" };
    const vip = { ip: this.vip, cidr_netmask: "24", nic: "eth0" };
    return stringify({
      rsc_defaults: { "resource-stickiness": 100 },
      resources: {
        proxies: { clone: { proxy: { ...this.proxy.primitive, meta: { requires: "quorum" }, op: { monitor } } } },
        vip: { agent: "ocf:quorate:vip", params: vip, meta: { requires: "lease" }, op: { monitor } },
      },
      constraints: {
        "vip-with-proxy": { colocation: "vip", with: "proxies", score: "INFINITY" },
        "vip-after-proxy": { order: ["proxies", "vip"], kind: "Mandatory" },
      },
    });
  }
}
