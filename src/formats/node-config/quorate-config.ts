/** What `quorate.yaml` says: which nodes form the cluster, how they reach each other, and where this one keeps things. */
import type { MembershipConfig } from "../../core/cib/membership-config.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";

export interface QuorateConfig {
  readonly cluster: string;
  /** Which of the nodes this machine is; absent: the one with the machine's host name, else the one whose address it has. */
  readonly node?: NodeName;
  /** 256 random bits as 64 hexadecimal digits; readable by root only. */
  readonly keyFile: string;
  readonly tokenMs: Millis;
  /** UDP (heartbeats) and TCP (messages) alike. */
  readonly port: number;
  /** Over one link at a time, the best that works, or over all that work. */
  readonly linkMode: "passive" | "active";
  /** In force until the cluster has one of its own. */
  readonly layout: MembershipConfig;
  /** Survives a restart of the machine: epochs and the configuration's history. */
  readonly stateDir: string;
  /** Sockets, pids, agents' temporary files. */
  readonly runDir: string;
  readonly watchdog?: WatchdogConfig;
  /** A shell's command that resets this machine at once. */
  readonly reboot?: string;
  readonly logLevel: "debug" | "info" | "warn" | "error";
}

export interface WatchdogConfig {
  /** `/dev/watchdog`, say. */
  readonly device: string;
  /** What it is, where the system does not say. */
  readonly timeoutMs?: Millis;
}

/** Where things are on a machine on which nobody wants them elsewhere. */
export const STANDARD_PLACES = {
  configFile: "/etc/quorate/quorate.yaml",
  keyFile: "/etc/quorate/key",
  stateDir: "/var/lib/quorate",
  runDir: "/run/quorate",
} as const;

export const STANDARD_PORT = 5405;
export const STANDARD_TOKEN_MS: Millis = 1000;
