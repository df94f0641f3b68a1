/**
 * Describes how to test one of Debian's agents: its prerequisites, its configuration, a check that the service works,
 * and a fault to inject. runner.ts runs these scenarios.
 */

import type { Machine } from "../../../../lab/namespaces/machine.js";
import type { StatusModel } from "../../../../src/status/model.js";

export interface ScenarioEnvironment {
  /** Storage shared by all machines. */
  readonly directory: string;
  /** The address of a machine outside the cluster. */
  readonly neighbour: string;
}

export interface AgentScenario {
  /** The id of the primitive that uses the agent. */
  readonly id: string;
  /** For example `ocf:heartbeat:IPaddr2`. */
  readonly agent: string;
  /** Why the scenario cannot run on this machine, or false. */
  readonly skipReason: string | false;
  /** Slow enough to delay the other scenarios, so only `npm run conformance -- ocf --life` runs it. */
  readonly slow?: true;
  /** `all` for a clone, `promotable` for a promotable clone; unset for a single instance. */
  readonly clone?: "all" | "promotable";
  /** The `resources` section of the cluster YAML. Must define `id`. */
  readonly resources: (environment: ScenarioEnvironment) => Readonly<Record<string, object>>;
  /** Runs once, before any resource is configured. */
  readonly setUpOnce?: (machine: Machine, environment: ScenarioEnvironment) => Promise<void>;
  /** Runs at every boot of a node. */
  readonly prepare?: (machine: Machine, environment: ScenarioEnvironment) => Promise<void>;
  /** Checks directly whether the service works on this node. */
  readonly isWorking: (machine: Machine, observation: NodeObservation) => Promise<boolean>;
  /** Breaks the service without informing the cluster. */
  readonly injectFault: (machine: Machine) => Promise<unknown>;
  /** For agents that report a fault in an attribute instead of failing the monitor: how to detect and repair it. */
  readonly attributeFault?: {
    readonly isVisible: (observation: NodeObservation) => boolean;
    readonly repair: (machine: Machine) => Promise<unknown>;
  };
}

/** The cluster's status for one node at one moment. */
export interface NodeObservation {
  readonly status: StatusModel;
  readonly promoted: boolean;
  readonly attribute: (name: string) => string | undefined;
}

export function monitored(agent: string, params: Params): object {
  return { agent, params, op: { ...OPERATIONS, monitor: MONITOR } };
}

/** A clone with an instance on every node. */
export function cloned(id: string, agent: string, params: Params): Readonly<Record<string, object>> {
  return { [`${id}-clone`]: { clone: { [id]: monitored(agent, params) } } };
}

/** A promotable clone with an instance on every node. */
export function promotable(id: string, agent: string, params: Params): Readonly<Record<string, object>> {
  const monitors = [
    { ...MONITOR, role: "Promoted" },
    { ...MONITOR, interval: "3100ms", role: "Unpromoted" },
  ];
  const primitive = { agent, params, op: { ...OPERATIONS, ...ROLE_OPERATIONS, monitor: monitors } };
  return { [`${id}-clone`]: { clone: { [id]: primitive }, meta: { promotable: true, notify: true } } };
}

type Params = Readonly<Record<string, string | number>>;
const MONITOR = { interval: "3s", timeout: "20s" };
const OPERATIONS = { start: { timeout: "60s" }, stop: { timeout: "60s" } };
/** The timeouts that the redis agent's metadata advises. That agent sleeps for up to 12 s in these actions. */
const ROLE_OPERATIONS = { promote: { timeout: "120s" }, demote: { timeout: "120s" } };

export async function succeeds(machine: Machine, ...argv: readonly string[]): Promise<boolean> {
  return (await machine.run(argv)).code === 0;
}

export function killByName(machine: Machine, ...names: readonly string[]): void {
  const killed = names.map((name) => machine.signalByName(name, "SIGKILL"));
  if (killed.every((count) => count === 0)) throw new Error(`no process ${names.join(" or ")} on ${machine.name}`);
}
