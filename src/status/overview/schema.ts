/**
 * The tables of the screens (status/overview/overview.ts). They are not a published format: what other programs need belongs in
 * the JSON status. Times are in milliseconds since 1970.
 */
import type { LabelJson, StatusJson } from "../json/schema.js";

export type Label = LabelJson;
export type Tone = Label["tone"];
export type Verdict = StatusJson["verdict"];
export type CheckRow = Omit<StatusJson["checks"][number], "since"> & { readonly since: number };
export type BackendRow = StatusJson["backends"][number];
export type ServerRow = StatusJson["servers"][number];

export interface ServiceRow {
  /** The name of the set-up, or else the id of the top-level resource. */
  readonly name: string;
  /** The row of its address, or of its top-level resource. A set-up also has a row with its name. */
  readonly resource: string;
  readonly addresses: readonly string[];
  /** The state of the assessment, `up, not probed`, `up, UDP not tested` or `disabled`. */
  readonly state: Label;
  /** The nodes that serve clients or, if none does, those on which its resource or its whole group still runs. */
  readonly nodes: readonly string[];
  /** The outcome if one of `nodes` fails. Absent unless clients are served. */
  readonly failover?: Failover;
}

export interface Failover extends Label {
  /** Replaces `text` where that does not fit. */
  readonly brief?: string;
}

export interface NodeRow {
  readonly name: string;
  readonly addresses: readonly string[];
  /** For example `online`, `standby`, `UNCLEAN (offline)` or `OFFLINE (fenced)`. */
  readonly state: Label;
  readonly online: boolean;
  /** The node has neither left nor been fenced, so it may run more than `resources`. */
  readonly unreachable: boolean;
  readonly dc: boolean;
  readonly votes: number;
  /** The primitives that are or may be active on the node, without fence devices. */
  readonly resources: readonly string[];
  /** The service addresses that the node answers for. */
  readonly holds: readonly string[];
  /** Sentences about the addresses that have left the node, but still have connections there. */
  readonly drains: readonly string[];
  /** Why the node is in standby. Absent if nobody has said that, or if the reader may not see it. */
  readonly standbyComment?: string;
  /** The links from `self`, for example `1/2 up`. Absent for that node itself. */
  readonly links?: Label;
  /** Absent if the cluster has no fence device. */
  readonly fencing?: Label;
}

export interface LinkRow {
  readonly from: string;
  readonly to: string;
  readonly link: number;
  readonly address: string;
  readonly up: boolean;
  readonly since: number;
}

/** `text` is short, such as `lb2 ready`, `running` (other instances of a clone) or `none`. */
export interface Standby extends Label {
  readonly ready: boolean;
  /** The node that would take over. */
  readonly node?: string;
  /** Why the resource would not be recovered, or on what that depends. */
  readonly reason?: string;
}

export interface ResourceRow {
  readonly id: string;
  /** A `service` row stands for a whole set-up. Its id is the set-up's name. */
  readonly kind: "service" | "group" | "primitive" | "fence-device";
  /** The `service` row that this row is a part of. */
  readonly service?: string;
  readonly group?: string;
  readonly clone?: string;
  /** Empty for a group or a service. */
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
  /** The nodes of those instances. For an address that a provider moves, the node that gets its packets. */
  readonly servingOn: readonly string[];
  readonly disabled: boolean;
  /** When the resource entered its state, if known. */
  readonly since?: number;
  /** The sum of the fail counts on all nodes, at most 1000000 (INFINITY). */
  readonly failures: number;
  /** The latest failed operation, with the agent's exit reason. */
  readonly lastFailure?: { readonly time: number; readonly node: string; readonly text: string };
  /** The outcome if its node fails. Absent unless a service that is up needs it. */
  readonly standby?: Standby;
}

export interface FileRow {
  readonly path: string;
  readonly version: number;
  readonly time: number;
  /** The primitives that read the file. */
  readonly resources: readonly string[];
  /** For example `current` or `drifted on lb2`. */
  readonly state: Label;
  /** For example `expires in 20 days`. Absent if the file has no certificate. */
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

export interface Overview {
  readonly cluster: string;
  /** The node that reports this state. */
  readonly self: string;
  readonly dc?: string;
  readonly quorate: boolean;
  /** For example `2 of 3 votes`. */
  readonly quorum: string;
  readonly revision: string;
  readonly time: number;
  readonly verdict: Verdict;
  readonly services: readonly ServiceRow[];
  /** One row for each check and online node that has a result. */
  readonly checks: readonly CheckRow[];
  readonly nodes: readonly NodeRow[];
  /** The links from `self` to its peers. */
  readonly links: readonly LinkRow[];
  /** In configuration order. The parts of a service and the members of a group follow it. The instances of a clone share one row. */
  readonly resources: readonly ResourceRow[];
  readonly backends: readonly BackendRow[];
  /** The servers of HAProxy and LVS. Other proxies report only `backends`. */
  readonly servers: readonly ServerRow[];
  /** The managed files. `time` is when the current version was rolled out. */
  readonly files: readonly FileRow[];
  readonly tickets: readonly TicketRow[];
}
