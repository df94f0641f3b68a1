/** The parts of a drain that the agents, the scheduler and the status share. */
import type { Millis } from "../../model/duration.js";

/** The default of the vip agent's parameter `drain_timeout`. */
export const DEFAULT_DRAIN_TIMEOUT_MS: Millis = 300_000;

/** Prefixes of node attributes on the old holder. The id of the address follows. */
export const HELD_CONNECTIONS_ATTRIBUTE = "held-connections.";
/** When the remaining connections will be reset, in seconds since the epoch. */
export const DRAIN_DEADLINE_ATTRIBUTE = "drain-deadline.";
