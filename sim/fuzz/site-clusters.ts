/** Derives the sites of a seed: two or three clusters with the same configuration, which share one automatic ticket. */
import type { Configuration } from "../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../src/core/cib/membership/membership-config.js";
import type { Millis } from "../../src/core/model/duration.js";
import { minWatchdogTimeout } from "../../src/core/resources/fencing/watchdog.js";
import { Random } from "../random.js";
import { readConfiguration } from "../scenario/configuration-text.js";
import type { WorldOptions } from "../world/options.js";
import type { SiteFuzzOptions } from "./options.js";

export const TICKET = "service";
/** The primitives that run only with the ticket. */
export const TICKET_RESOURCES: readonly string[] = ["disk", "db", "app"];

const SITE_NAMES = ["east", "west", "north"];
const BOOT_MS = 8000;
const WATCHDOG_TOKENS = 4;
/** With slow agents, every operation ends this long before its timeout. */
const TIMEOUT_MARGIN_MS = 200;

export type SiteOptions = WorldOptions & { readonly name: string };

export interface FuzzSites {
  readonly sites: readonly SiteOptions[];
  readonly tokenMs: Millis;
  readonly leaseMs: Millis;
  readonly preferredSite?: string;
  /** Whether the sites fence with watchdogs instead of a device. */
  readonly watchdog: boolean;
  /** Returns the configuration in which every operation has this timeout. */
  configuration(timeoutMs?: Millis): Configuration;
  readonly description: string;
}

export function fuzzSites({ seed, nodes }: SiteFuzzOptions): FuzzSites {
  const random = new Random(seed, "kind of sites");
  const names = SITE_NAMES.slice(0, random.pick([2, 2, 2, 2, 2, 3]));
  // Heartbeats take most of the simulation time.
  const tokenMs = random.pick([1000, 2000, 2000, 3000]);
  const watchdog = random.chance(0.5);
  const watchdogMs = watchdog ? WATCHDOG_TOKENS * tokenMs : undefined;
  const leaseMs = random.pick([3000, 5000, 10_000]);
  const preferredSite = random.chance(0.5) ? random.pick(names) : undefined;
  const noQuorumPolicy = random.pick(["stop", "stop", "demote", "suicide"]);
  const lossPolicy = random.pick(["stop", "stop", "stop", "fence"]);
  const hasSlowAgents = random.chance(0.6);
  const configuration = (timeoutMs = 2000) =>
    readConfiguration(
      [
        `property stonith-timeout=3s no-quorum-policy=${noQuorumPolicy}`,
        watchdogMs === undefined
          ? "primitive power stonith:fence_sim"
          : `property stonith-watchdog-timeout=${minWatchdogTimeout(watchdogMs, tokenMs)}ms`,
        `op_defaults timeout=${timeoutMs}ms ${hasSlowAgents ? `stop_delay=${timeoutMs - TIMEOUT_MARGIN_MS}` : ""}`,
        "rsc_defaults failure-timeout=30s",
        ...TICKET_RESOURCES.map((id) => `primitive ${id} ocf:test:Dummy op monitor interval=10s`),
        "group data disk db",
        "order app-after-data Mandatory: data app",
        "primitive store ocf:test:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted",
        "clone stores store meta promotable=true",
        `rsc_ticket data-needs-ticket ${TICKET}: data loss-policy=${lossPolicy}`,
        `rsc_ticket stores-need-ticket ${TICKET}: stores:Promoted loss-policy=demote`,
      ],
      {},
    );
  const sites = names.map((name, site) => ({
    name,
    seed: seed * SITE_NAMES.length + site,
    nodes: Array.from({ length: nodes }, (_, index) => `${name[0]}${index + 1}`),
    tokenMs,
    quorum: DEFAULT_QUORUM,
    etcd: true,
    bootMs: BOOT_MS,
    watchdogMs,
  }));
  const description =
    `${names.length} sites of ${nodes} nodes, token ${tokenMs} ms, lease ${leaseMs} ms, preferred ${preferredSite ?? "none"}, ` +
    `${watchdog ? "watchdogs" : "a fence device"}, ${hasSlowAgents ? "slow" : "fast"} agents, ` +
    `no-quorum-policy ${noQuorumPolicy}, loss-policy ${lossPolicy}`;
  return { sites, tokenMs, leaseMs, preferredSite, watchdog, configuration, description };
}
