/**
 * Runs many scenarios concurrently on one two-node cluster. Each resource starts, recovers from an injected fault,
 * survives a node failure and stops cleanly.
 *
 * The cluster's status is not trusted alone: each scenario also checks its service directly.
 */
import { appendFileSync, chmodSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../../lab/common/monotonic.js";
import type { Lab } from "../../../../lab/lab.js";
import type { Machine } from "../../../../lab/namespaces/machine.js";
import { type ActiveView, instanceViews } from "../../../../src/core/resources/scheduler/current.js";
import type { StatusModel } from "../../../../src/status/model.js";
import type { AgentScenario, NodeObservation, ScenarioEnvironment } from "./scenario.js";

const TIMEOUT_MS = 90_000;
/** Long enough that polling does not dominate the load on a two-core machine. */
const POLL_MS = 250;

export class ScenarioRunner {
  /** The next status query, shared by all concurrent waiters. */
  private pendingStatus: Promise<StatusModel | undefined> | undefined;

  private constructor(
    private readonly lab: Lab,
    readonly cluster: Cluster,
    private readonly environment: ScenarioEnvironment,
    private readonly scenarios: readonly AgentScenario[],
  ) {}

  /** Starts the cluster and loads the resources, without waiting for them to start. */
  static async start(lab: Lab, scenarios: readonly AgentScenario[]): Promise<ScenarioRunner> {
    const neighbour = await lab.startClient("neighbour");
    const cluster = await Cluster.start(lab, { size: 2, twoNode: true });
    const runner = new ScenarioRunner(lab, cluster, createEnvironment(lab, cluster, neighbour), scenarios);
    await runner.prepare();
    await cluster.waitFor("all are members", (status) => cluster.nodes.every(({ name }) => isMember(status, name)));
    await cluster.load(runner.configuration());
    return runner;
  }

  /** Waits until the resource is working. Returns the milliseconds waited. */
  waitUntilWorking(scenario: AgentScenario): Promise<number> {
    return this.pollUntil(`${scenario.agent} serves`, (status) => this.isWorking(scenario, status));
  }

  /** Injects the fault. Returns the time until the cluster detected it, and from then until recovery. */
  async breakAndRecover(
    scenario: AgentScenario,
  ): Promise<{ readonly detectedMs: number; readonly recoveredMs: number }> {
    const before = await this.cluster.waitFor("the status is available", () => true);
    const victim = this.cluster.nodes.find(({ name }) => name === primaryNode(activeInstances(scenario, before)));
    if (!victim) throw new Error(`${scenario.id} is not running`);
    const { machine, name } = victim;
    const failures = failCount(scenario, before, name);
    await scenario.injectFault(machine);
    const detectedMs = await this.pollUntil(`the fault of ${scenario.agent} is detected`, async (status) =>
      scenario.attributeFault
        ? scenario.attributeFault.isVisible(observe(scenario, status, name))
        : failCount(scenario, status, name) > failures,
    );
    await scenario.attributeFault?.repair(machine);
    return { detectedMs, recoveredMs: await this.waitUntilWorking(scenario) };
  }

  /** Cuts the power of the node that runs the most resources. */
  async failBusiestNode(): Promise<void> {
    const status = await this.cluster.waitUntilSettled(TIMEOUT_MS);
    const resourceCount = (node: string) =>
      this.scenarios.filter((each) => activeNode(status, each.id) === node).length;
    const [victim] = [...this.cluster.nodes].sort((a, b) => resourceCount(b.name) - resourceCount(a.name));
    await victim?.machine.cutPower();
  }

  async stopEverything(): Promise<void> {
    await this.cluster.waitUntilSettled(TIMEOUT_MS);
    await this.cluster.crm("configure", "property", "stop-all-resources=true");
    await this.cluster.waitFor(
      "all resources are stopped",
      (status) => this.scenarios.every((scenario) => activeInstances(scenario, status).length === 0),
      TIMEOUT_MS,
    );
  }

  /** The nodes on which the service still works; should be empty after a stop. */
  async nodesStillServing(scenario: AgentScenario): Promise<readonly string[]> {
    const status = await this.cluster.waitFor("the status is available", () => true);
    const serving = await Promise.all(
      this.cluster.nodes.map(({ machine, name }) =>
        scenario.isWorking(machine, observe(scenario, status, name)).catch(() => false),
      ),
    );
    return this.cluster.nodes.filter((_, index) => serving[index]).map(({ name }) => name);
  }

  private async prepare(): Promise<void> {
    const [first] = this.cluster.nodes;
    for (const scenario of this.scenarios) if (first) await scenario.setUpOnce?.(first.machine, this.environment);
    await Promise.all(
      this.cluster.nodes.map(async ({ machine }) => {
        const boot = machine.boot;
        machine.boot = async () => {
          await this.prepareNode(machine);
          await boot();
        };
        await this.prepareNode(machine);
      }),
    );
  }

  private async prepareNode(machine: Machine): Promise<void> {
    for (const scenario of this.scenarios) await scenario.prepare?.(machine, this.environment);
  }

  private configuration(): string {
    const names = this.cluster.nodes.map(({ name }) => name);
    const params = { switch: this.lab.powerDirectory, pcmk_host_list: names.join(" ") };
    const resources = Object.assign({}, ...this.scenarios.map((scenario) => scenario.resources(this.environment)));
    return stringify({
      rsc_defaults: { "resource-stickiness": 100 },
      resources: { power: { agent: "stonith:fence_lab", params }, ...resources },
    });
  }

  private async isWorking(scenario: AgentScenario, status: StatusModel): Promise<boolean> {
    const instances = activeInstances(scenario, status);
    if (
      instances.length !== expectedInstances(scenario, status) ||
      instances.some(({ pending, failed }) => pending || failed)
    )
      return false;
    if (scenario.clone === "promotable" && instances.filter(isPromoted).length !== 1) return false;
    const results = instances.map(({ node }) =>
      scenario.isWorking(this.cluster.node(node).machine, observe(scenario, status, node)).catch(() => false),
    );
    return (await Promise.all(results)).every(Boolean);
  }

  private nextStatus(): Promise<StatusModel | undefined> {
    this.pendingStatus ??= delay(POLL_MS).then(() => {
      this.pendingStatus = undefined;
      return this.cluster.dcStatus();
    });
    return this.pendingStatus;
  }

  private async pollUntil(description: string, condition: (status: StatusModel) => Promise<boolean>): Promise<number> {
    const startMs = monotonicMs();
    while (monotonicMs() - startMs < TIMEOUT_MS) {
      const status = await this.nextStatus();
      if (status && (await condition(status))) return monotonicMs() - startMs;
    }
    throw new Error(`timed out after ${TIMEOUT_MS} ms waiting until ${description}\n${await this.cluster.status()}`);
  }
}

/** Creates the shared directory, and adds the nodes to /etc/hosts, because replicating servers connect by name. */
function createEnvironment(lab: Lab, cluster: Cluster, neighbour: Machine): ScenarioEnvironment {
  const directory = join(lab.settings.directory, "shared");
  mkdirSync(directory);
  for (const each of [lab.settings.directory, directory]) chmodSync(each, 0o755);
  const hosts = cluster.nodes.map(({ name, machine }) => `${machine.address} ${name}\n`);
  appendFileSync("/etc/hosts", hosts.join(""));
  return { directory, neighbour: neighbour.address };
}

function activeInstances(scenario: AgentScenario, status: StatusModel): readonly ActiveView[] {
  const instances = status.view.resources.flatMap(instanceViews);
  return instances.filter(({ historyId }) => historyId === scenario.id).flatMap(({ on }) => on);
}

function expectedInstances({ clone }: AgentScenario, status: StatusModel): number {
  const members = Object.keys(status.state.membership.nodes).filter((node) => isMember(status, node));
  return clone ? members.length : 1;
}

/** The node of the promoted instance, or else of the first one. */
function primaryNode(instances: readonly ActiveView[]): string | undefined {
  return (instances.find(isPromoted) ?? instances[0])?.node;
}

function isPromoted({ role }: ActiveView): boolean {
  return role === "Promoted";
}

function observe(scenario: AgentScenario, status: StatusModel, node: string): NodeObservation {
  const promoted = activeInstances(scenario, status).some((instance) => instance.node === node && isPromoted(instance));
  return { status, promoted, attribute: (name) => status.state.status.nodes[node]?.attributes[name] };
}

function failCount({ id }: AgentScenario, status: StatusModel, node: string): number {
  const counts = Object.entries(status.state.status.nodes[node]?.attributes ?? {});
  const failCounts = counts.filter(([name]) => name.startsWith(`fail-count-${id}#`));
  return failCounts.reduce((sum, [, count]) => sum + (count === "INFINITY" ? 1_000_000 : Number(count)), 0);
}
