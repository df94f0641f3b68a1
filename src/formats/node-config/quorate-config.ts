/** The settings in `quorate.yaml` and their defaults. */

import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import { TIMING_PROFILES } from "../../core/model/timing.js";

export interface QuorateConfig {
  readonly cluster: string;
  /** The local node. Default: the node whose name is the host name or, failing that, whose address is local. */
  readonly node?: NodeName;
  /** 256 random bits as 64 hexadecimal digits; readable by root only. */
  readonly keyFile: string;
  readonly tokenMs: Millis;
  /** Used for both UDP (heartbeats) and TCP (messages). */
  readonly port: number;
  /** `passive` sends over the best working link, `active` over all working links. */
  readonly linkMode: "passive" | "active";
  /** The initial membership configuration, used until the cluster has stored one. */
  readonly membership: MembershipConfig;
  /** The file has `setup` or `configuration`, which file-configuration.ts parses. */
  readonly hasResources?: true;
  /** Holds epochs and configuration revisions. Must survive a reboot. */
  readonly stateDir: string;
  /** Holds sockets, pid files and the temporary files of agents. */
  readonly runDir: string;
  readonly watchdog?: WatchdogConfig;
  /** A shell command that reboots this node immediately, for `fence-reaction=panic`. */
  readonly reboot?: string;
  readonly logLevel: "debug" | "info" | "warn" | "error";
}

export interface WatchdogConfig {
  /** For example, `/dev/watchdog`. */
  readonly device: string;
  /** The device's timeout, for systems that do not report it. */
  readonly timeoutMs?: Millis;
}

export const DEFAULT_PATHS = {
  configFile: "/etc/quorate/quorate.yaml",
  keyFile: "/etc/quorate/key",
  stateDir: "/var/lib/quorate",
  runDir: "/run/quorate",
} as const;

export const DEFAULT_PORT = 5405;
export const DEFAULT_TOKEN_MS: Millis = TIMING_PROFILES.default;

/**
 * Returns the path of the daemon's copy of the last quorate.yaml that it could use. The file itself names the state
 * directory.
 */
export function lastValidPath(file: string): string {
  return `${file}.last-valid`;
}
