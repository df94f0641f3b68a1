/** The traffic through one instance of a proxy. Its monitor keeps the figures in memory until a screen asks for them. */
import type { Millis } from "../model/duration.js";
import type { Name, NodeName, ResourceId } from "../model/names.js";

/** The history has one sample for each step, whose time is a multiple of the step on all nodes. */
export const TRAFFIC_STEP_MS: Millis = 10_000;
export const TRAFFIC_HISTORY_MS: Millis = 3_600_000;
/** The interval of the monitors that `crm setup` creates. Asking more often would return the same figures. */
export const TRAFFIC_POLL_MS: Millis = 2000;

export interface Traffic {
  /** From the last two monitors. */
  readonly current: TrafficSample;
  /** Oldest first. */
  readonly history: readonly TrafficSample[];
  /** The open and queued sessions of each `BACKEND/SERVER`. */
  readonly servers: readonly { readonly name: Name; readonly sessions: number }[];
}

export interface TrafficSample {
  /** Milliseconds since 1970. */
  readonly time: number;
  /** HTTP requests, and connections of TCP frontends, per second. */
  readonly rate: number;
  /** Open client connections. */
  readonly sessions: number;
}

export interface ProxyInstance {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

export type ProxyTraffic = ProxyInstance & Traffic;
export type CurrentTraffic = Omit<ProxyTraffic, "history">;
