/** The data of the overview (status/overview.ts). */
import type { BackendServer } from "../backends.js";
import type { HealthProblem } from "../health.js";

/** `quiet` is a state that needs no attention and is not active either, such as a disabled resource. */
export type Tone = "good" | "warning" | "bad" | "quiet";

/** A state in words. The text is sufficient without the tone. */
export interface Label {
  readonly text: string;
  readonly tone: Tone;
}

export interface Overview {
  readonly cluster: string;
  /** The node whose daemon reported the state. */
  readonly self: string;
  readonly dc?: string;
  readonly quorate: boolean;
  /** For example `2 of 3 votes`. */
  readonly quorum: string;
  readonly revision: string;
  readonly time: number;
  readonly verdict: Verdict;
  readonly nodes: readonly NodeRow[];
  readonly links: readonly LinkRow[];
  /** In configuration order. The members of a group follow it. */
  readonly resources: readonly ResourceRow[];
  readonly backends: readonly BackendRow[];
  /** The servers of HAProxy's backends. Other proxies report only `backends`. */
  readonly servers: readonly ServerRow[];
  readonly files: readonly FileRow[];
  readonly tickets: readonly TicketRow[];
}

export interface Verdict {
  /** As in `crm_mon -s`, but also `warning` if a backend server is down or a node's loss would stop a service. */
  readonly level: "ok" | "warning" | "critical";
  /** Whether the services are up. `degraded`: some are down. `unknown`: another partition may run them. */
  readonly service: Label & { readonly state: "up" | "degraded" | "down" | "unknown" | "none" };
  /** Whether the running services would survive the loss of any one node and, if not, why. */
  readonly redundancy: Label & { readonly survives: boolean };
  /** Critical ones first. */
  readonly problems: readonly HealthProblem[];
}

export interface NodeRow {
  readonly name: string;
  readonly addresses: readonly string[];
  /** For example `online`, `standby`, `UNCLEAN (offline)` or `OFFLINE (fenced)`. */
  readonly state: Label;
  readonly online: boolean;
  readonly dc: boolean;
  readonly votes: number;
  /** The primitives that are or may be active on the node, without fence devices. */
  readonly resources: readonly string[];
  /** The links from `Overview.self`, for example `1/2 up`. Absent for that node itself. */
  readonly links?: Label;
  /** Absent if the cluster has no fence device. */
  readonly fencing?: Label;
}

/** A link from `Overview.self` to a peer. */
export interface LinkRow {
  readonly from: string;
  readonly to: string;
  readonly link: number;
  readonly address: string;
  readonly up: boolean;
  readonly since: number;
}

/** A group or a primitive. All instances of a cloned primitive share one row. */
export interface ResourceRow {
  readonly id: string;
  readonly kind: "group" | "primitive" | "fence-device";
  readonly group?: string;
  readonly clone?: string;
  /** Empty for a group. */
  readonly agent: string;
  /** The IP addresses that the resource manages, separated by spaces. */
  readonly address?: string;
  /** Where the resource is or may be active. */
  readonly nodes: readonly string[];
  readonly promoted: readonly string[];
  /** For example `Started`, `Started 2/3`, `FAILED` or `Stopped (disabled)`. */
  readonly state: Label;
  /** At least one instance is running on a reachable node and has not failed. */
  readonly serving: boolean;
  readonly disabled: boolean;
  /** When the resource entered its state, if known. */
  readonly since?: number;
  /** The sum of the fail counts on all nodes, at most 1000000 (INFINITY). */
  readonly failures: number;
  /** The latest failed operation, with the agent's exit reason. */
  readonly lastFailure?: { readonly time: number; readonly node: string; readonly text: string };
  /** What happens if the resource's node fails. Absent if it is not serving, and for fence devices. */
  readonly standby?: Standby;
}

/** `text` is short, such as `lb2 ready`, `running` (other instances of a clone) or `none`. */
export interface Standby extends Label {
  readonly ready: boolean;
  /** The node that would take over. */
  readonly node?: string;
  /** Why the resource would not be recovered. */
  readonly reason?: string;
}

/** A proxy backend, as seen by the proxies on `nodes`. Nodes that disagree have separate rows. */
export interface BackendRow {
  readonly resource: string;
  readonly name: string;
  readonly nodes: readonly string[];
  readonly up: number;
  readonly total: number;
  /** For example `2/3 up`. */
  readonly state: Label;
}

export interface ServerRow extends BackendServer {
  /** Combines `state` and `health`, for example `up`, `DOWN`, `down on lb2`, `draining` or `disabled`. */
  readonly status: Label;
}

/** A managed file. `time` is when its current version was rolled out. */
export interface FileRow {
  readonly path: string;
  readonly version: number;
  readonly time: number;
  /** The primitives that read it. */
  readonly resources: readonly string[];
  /** For example `current` or `drifted on lb2`. */
  readonly state: Label;
  /** For example `expires in 20 days`. Absent if the file contains no certificate. */
  readonly certificate?: Label;
}

export interface TicketRow {
  readonly name: string;
  /** For example `granted` or `revoked (standby)`. */
  readonly state: Label;
  readonly lastGranted?: number;
  /** The phase and the holder of an automatic ticket. */
  readonly arbitration?: Label;
}
