/** The parameters of a simulated cluster. */
import {
  DEFAULT_ETCD_PREFIX,
  isEtcdWitness,
  type MembershipConfig,
  type QuorumOptions,
} from "../../src/core/cib/membership/membership-config.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";

export interface WorldOptions {
  readonly seed: number;
  /** The name of the cluster; by default `sim`. */
  readonly name?: string;
  /** Whether the cluster is configured to use the simulated etcd from the start. */
  readonly etcd?: boolean;
  readonly nodes: readonly NodeName[];
  readonly tokenMs: Millis;
  readonly quorum: QuorumOptions;
  /**
   * The members at the start; by default all nodes. The quorate.yaml of these nodes lists only them. The quorate.yaml
   * of a machine that is added later lists all nodes.
   */
  readonly initialNodes?: readonly NodeName[];
  /** By default each node has one vote. */
  readonly votes?: Readonly<Record<NodeName, number>>;
  /** The number of links between any two nodes; by default one. */
  readonly links?: number;
  /** The time from a fencing reboot to the start of the daemon. With Infinity, the machine stays off. */
  readonly bootMs: Millis;
  /** The timeout of each machine's watchdog; by default machines have none. */
  readonly watchdogMs?: Millis;
  readonly withoutWatchdog?: readonly NodeName[];
  /** Whether the nodes have a `reboot` command. Default: true. */
  readonly canReboot?: boolean;
  /** The duration of a scheduler run; by default 0. */
  readonly schedulerMs?: Millis;
}

/** Returns the membership configuration that lists `members`. Ids and addresses follow the order of `options.nodes`. */
export function membershipConfig(options: WorldOptions, members: readonly NodeName[]): MembershipConfig {
  const { nodes, links = 1, quorum, votes = {} } = options;
  const entries = nodes.map((name, index) => {
    const addresses = Array.from({ length: links }, (_, link) => `198.18.${link}.${index + 1}`);
    return [name, { id: index + 1, addresses, votes: votes[name] ?? 1 }] as const;
  });
  const etcd = { endpoints: ["https://198.18.9.8:2379"], prefix: DEFAULT_ETCD_PREFIX, clusterId: `id-${nodes[0]}` };
  return {
    nodes: Object.fromEntries(entries.filter(([name]) => members.includes(name))),
    quorum,
    ...((options.etcd || isEtcdWitness(options.quorum.witness)) && { etcd }),
  };
}
