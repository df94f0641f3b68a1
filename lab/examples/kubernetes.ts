/** An address for three Kubernetes API servers. `kubectl get --watch` uses it from a client and from every node. */
import { copyFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { activeNode } from "../cluster/cluster.js";
import { RUN_DIRECTORY } from "../cluster/cluster-node.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { formatMs } from "../measure/outage.js";
import type { Machine } from "../namespaces/machine.js";
import {
  API_ADDRESS,
  KUBECONFIG,
  KUBERNETES_PROGRAMS,
  startApiServer,
  startControlPlane,
  whyKubernetesUnavailable,
} from "../services/kubernetes.js";
import type { Setup, Site } from "./site.js";

const NODES = ["lb1", "lb2", "lb3"];
const TIMEOUT_MS = 120_000;

/**
 * Prints each value of the ConfigMap. Like a controller, it watches again whenever the connection ends.
 *
 * It watches a list. For a single object, kubectl drops the first event, and so misses a change just after it has read the object.
 */
const WATCH_SCRIPT = `
while :; do
  kubectl get configmaps --field-selector metadata.name=example --watch \\
    --output 'jsonpath={.data.value}{"\\n"}' 2>>"$0/kubectl.log"
  echo ended
  sleep 0.5
done`;

export const kubernetes: Setup = {
  name: "kubernetes",
  title: "The Kubernetes API: watches continue after a crash, a hang, a stall of etcd, a move and a power cut",
  nodes: NODES.length,
  files: {},
  resources: { recipe: "The Kubernetes API" },
  servers: [],
  whyProgramsMissing: whyKubernetesUnavailable,
  beforeLoad: startKubernetes,
  run,
};

class Watcher {
  reconnections = 0;
  /** When each value was first seen. */
  private readonly seenAtMs = new Map<string, Millis>();

  constructor(readonly machine: Machine) {
    const { stdout } = machine.spawn(["sh", "-c", WATCH_SCRIPT, machine.disk], ["ignore", "pipe", "ignore"]);
    if (!stdout) throw new LabError("the watcher has no standard output");
    createInterface({ input: stdout }).on("line", (line) => {
      if (line === "ended") this.reconnections++;
      else if (!this.seenAtMs.has(line)) this.seenAtMs.set(line, monotonicMs());
    });
  }

  /** Resolves with the time at which the value arrived. */
  async waitForValue(value: string): Promise<Millis> {
    for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(50)) {
      const seenAtMs = this.seenAtMs.get(value);
      if (seenAtMs !== undefined) return seenAtMs;
    }
    throw new LabError(`the watch on ${this.machine.name} has not seen "${value}": see its kubectl.log`);
  }
}

async function startKubernetes(site: Site): Promise<void> {
  const { directory } = site.lab.settings;
  const kubeconfig = join(directory, "kubeconfig");
  // The programs on all machines inherit these.
  process.env.PATH = `${KUBERNETES_PROGRAMS}:${process.env.PATH}`;
  process.env.KUBECONFIG = kubeconfig;
  process.env.KUBECACHEDIR = join(directory, "kubectl-cache");
  await startControlPlane(NODES.map((name) => site.machine(name)));
  copyFileSync(site.machine("lb1").pathInside(KUBECONFIG), kubeconfig);
}

async function run(site: Site): Promise<void> {
  const machines = NODES.map((name) => site.machine(name));
  const addressWatch = site.lab.watchAddress(API_ADDRESS, machines);
  await site.client.runOrFail(["kubectl", "create", "configmap", "example", "--from-literal=value=first"]);
  const clientWatcher = new Watcher(site.client);
  const watchers = [clientWatcher, ...machines.map((machine) => new Watcher(machine))];
  for (const watcher of watchers) await watcher.waitForValue("first");

  /** Runs the action on a healthy cluster, and reports how long after its start each watch saw a change. */
  async function step(label: string, action: (holder: Machine) => Promise<void>): Promise<Machine> {
    await site.waitForCheck("kube-check", NODES);
    const holder = site.machine(await site.holder("kube-vip"));
    const startMs = monotonicMs();
    await action(holder);
    await writeValue(site.client, label);
    const delays: string[] = [];
    for (const watcher of watchers.filter(({ machine }) => machine.powered))
      delays.push(`${watcher.machine.name} ${formatMs((await watcher.waitForValue(label)) - startMs)}`);
    site.log(`* ${label} (${holder.name} to ${addressWatch.holder()}): next change seen by ${delays.join(", ")}`);
    return holder;
  }

  await step("planned move", async (holder) => {
    await site.cluster.crm("resource", "move", "kube-vip", site.otherNode(holder.name));
    await waitUntilLeft(site, holder);
  });
  site.expect("reconnections of the client's watch", clientWatcher.reconnections, 0);

  const crashed = await step("API server killed", async (holder) => {
    holder.signalByName("kube-apiserver", "SIGKILL");
    await waitUntilLeft(site, holder);
  });
  await startApiServer(crashed);

  const hung = await step("API server hangs", async (holder) => {
    holder.signalByName("kube-apiserver", "SIGSTOP");
    await waitUntilLeft(site, holder);
  });
  hung.signalByName("kube-apiserver", "SIGCONT");

  await step("etcd stalls", async () => {
    for (const machine of machines) machine.signalByName("etcd", "SIGSTOP");
    await site.waitForCheck("kube-check", []);
    await site.waitUntilSettled();
    const status = await site.httpStatus(`https://${API_ADDRESS}:6443/version`, "--insecure");
    site.expect("the check fails everywhere, and the address answers with", status, "200");
    for (const machine of machines) machine.signalByName("etcd", "SIGCONT");
  });

  await waitUntilRecorded(site, watchers);
  await step("power cut", async (holder) => {
    await holder.cutPower();
    await waitUntilLeft(site, holder);
  });
  site.expect("samples with two holders of the address", addressWatch.conflicts.length, 0);
}

async function waitUntilLeft(site: Site, { name }: Machine): Promise<void> {
  await site.cluster.waitFor(`kube-vip has left ${name}`, (model) => (activeNode(model, "kube-vip") ?? name) !== name);
}

/**
 * Waits until a standby knows the watchers' connections, which takes up to 20 s. After a power cut, the next holder can
 * reset only the connections that the old one has reported.
 */
async function waitUntilRecorded(site: Site, watchers: readonly Watcher[]): Promise<void> {
  await site.cluster.waitFor("a standby knows the connections of the watches", (model) => {
    const holder = activeNode(model, "kube-vip");
    if (holder === undefined) return false;
    const file = site.machine(site.otherNode(holder)).pathInside(`${RUN_DIRECTORY}/handover-data/kube-vip`);
    const recorded = existsSync(file) ? readFileSync(file, "utf8") : "";
    return watchers.every(({ machine }) => machine.name === holder || recorded.includes(` ${machine.address} `));
  });
}

/** Retries, because writes fail while etcd elects a leader. */
async function writeValue(client: Machine, value: string): Promise<void> {
  const patch = JSON.stringify({ data: { value } });
  let error = "";
  for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(200)) {
    const result = await client.run(["kubectl", "patch", "configmap", "example", "--request-timeout=3s", "-p", patch]);
    if (result.code === 0) return;
    error = result.stderr;
  }
  throw new LabError(`cannot write through the address: ${error}`);
}
