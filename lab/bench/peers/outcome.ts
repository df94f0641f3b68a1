/** The result of one run of a scenario. Plain data, because the lab process passes it to the report as JSON. */

/** The faults of the comparison of pairs, with their titles. */
export const PAIR_FAULTS = {
  "power-cut": "Power cut of the holder",
  "pulled-cable": "The holder's cable is pulled",
  split: "Split, and its end",
  "one-way-loss": "One-way loss in each direction, and its end",
  "daemon-crash": "The holder's daemon is killed",
  "proxy-crash": "HAProxy is killed on the holder",
  "both-reboot": "Both nodes reboot",
  "one-returns": "Both lose power, and only the standby returns",
} as const;

/** The faults of a pair with an inner network, with their titles. */
export const CABLE_FAULTS = {
  "holder-inner-cable": "The holder's inner cable",
  "holder-outer-cable": "The holder's outer cable",
  "standby-inner-cable": "The standby's inner cable",
  "standby-outer-cable": "The standby's outer cable",
} as const;

/** The faults of the comparison with many services. `name` is for the command line. */
export const SERVICE_FAULTS = [
  { scenario: "proxy-crash", name: "crash", title: "The checked server crashes" },
  { scenario: "planned-move", name: "standby", title: "Standby" },
  { scenario: "power-cut", name: "power-cut", title: "Power cut" },
] as const;

export type ServiceFault = (typeof SERVICE_FAULTS)[number]["scenario"];
export type CableFault = keyof typeof CABLE_FAULTS;
export type PairFault = keyof typeof PAIR_FAULTS;
export type ScenarioName = PairFault | CableFault | "planned-move" | "crash-between-checks" | "idle" | "soak";

/** Each scenario reports a subset. */
export interface Metrics {
  /** The longest gap between two responses. */
  readonly outageMs?: number;
  readonly failedRequests?: number;
  readonly brokenConnections?: number;
  /** The time for which two nodes answered at once. */
  readonly conflictMs?: number;
  /** The same since the start of the cluster, which includes the return of nodes after earlier faults. */
  readonly totalConflictMs?: number;
  readonly moves?: number;
  readonly viewChanges?: number;
  /** The longest delay of the client itself. A shorter outage may be noise. */
  readonly clientDelayMs?: number;
  /** The longest time that a successful request took. */
  readonly slowestMs?: number;
  /** The addresses of the node that the fault hit. */
  readonly movedAddresses?: number;
  /** Since the previous run. A move is needless if no fault has hit the address's node. */
  readonly leaseLapses?: number;
  readonly needlessMoves?: number;
  /** The durations of `crm configure apply` and of `crm --wait node standby`. */
  readonly applyMs?: number;
  readonly waitMs?: number;
  /** The resident memory of the node that grew most, and the ratio of the two. */
  readonly idleResidentMiB?: number;
  readonly peakResidentMiB?: number;
  readonly memoryGrowth?: number;
  /** The most that ran on one node at once. */
  readonly drainProcesses?: number;
  /** The phases of a failover (phases.ts), which add up to the outage. */
  readonly detectionMs?: number;
  readonly viewChangeMs?: number;
  readonly joinMs?: number;
  readonly leaseWaitMs?: number;
  readonly schedulerMs?: number;
  readonly recordMs?: number;
  readonly startMs?: number;
  /** In ms per second. */
  readonly holderCpu?: number;
  readonly standbyCpu?: number;
  /** The proportional set size: the mean of all nodes, and the largest. */
  readonly memoryMiB?: number;
  readonly maxMemoryMiB?: number;
  /** The remaining metrics are the holder's. */
  readonly processes?: number;
  /** New processes and threads per second. */
  readonly spawnRate?: number;
  /** Per second. */
  readonly sentKilobytes?: number;
  readonly sentDatagrams?: number;
}

export interface Outcome {
  /** The name of the contender. */
  readonly contender: string;
  readonly scenario: ScenarioName;
  readonly metrics: Metrics;
  /** The error that ended the run, in which case there are no metrics. */
  readonly error?: string;
}
