/**
 * The configuration of the fuzzer's clusters: a primitive, a group, a clone and a promotable clone, with short
 * timeouts.
 */
import type { Configuration, FencingLevel, OperationConfig, Primitive, Values } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";

/** The parts of the configuration that differ between seeds. */
export interface ConfigurationVariant {
  readonly noQuorumPolicy: string;
  /**
   * `one`: a single device. `fallback`: a second device is tried if the first fails. `both`: two devices must both
   * succeed. `watchdog`: no device, and a watchdog in every machine. `none`: no device, so only the leased address and
   * its proxies run.
   */
  readonly fencing: "one" | "fallback" | "both" | "watchdog" | "none";
  /** `stonith-watchdog-timeout`, for watchdog fencing. */
  readonly watchdogTimeoutMs?: Millis;
  /** Whether the address has `requires=lease`. */
  readonly leased?: boolean;
  /** Whether the leased address is a `routed-vip`. A clone of another one is then added. */
  readonly routed?: boolean;
}

/** Clusters with a single device use the first. */
export const FUZZ_DEVICES: readonly string[] = ["stonith-device", "switch"];
export const PROMOTABLE = "store";
/** `vip` migrates only if it is leased. */
export const MIGRATABLE: readonly string[] = ["db", "vip"];
export const FUZZ_RESOURCES: readonly string[] = ["db", "vip", "web", "proxy", PROMOTABLE];

const OPERATIONS: readonly OperationConfig[] = [
  { name: "start", interval: 0, options: { timeout: "10s" } },
  { name: "stop", interval: 0, options: { timeout: "10s" } },
  { name: "monitor", interval: 5000, options: { timeout: "5s" } },
];

const STORE: Primitive = {
  ...dummy(PROMOTABLE),
  agent: { class: "ocf", provider: "test", type: "Stateful" },
  operations: [
    { name: "monitor", interval: 5000, options: { timeout: "5s", role: "Promoted" } },
    { name: "monitor", interval: 6000, options: { timeout: "5s", role: "Unpromoted" } },
  ],
};
const DB = dummy("db", { "migration-threshold": "3", "failure-timeout": "60s", "allow-migrate": "true" });
const GROUP_MEMBERS = [dummy("vip"), dummy("web")];

export function fuzzConfiguration(nodes: readonly NodeName[], variant: ConfigurationVariant): Configuration {
  const { watchdogTimeoutMs } = variant;
  const watchdog: Values =
    watchdogTimeoutMs === undefined ? {} : { "stonith-watchdog-timeout": `${watchdogTimeoutMs}ms` };
  return {
    ...SERVICE,
    properties: optionsOf({ "stonith-timeout": "20s", "no-quorum-policy": variant.noQuorumPolicy, ...watchdog }),
    resources: [...devices(variant).map(fenceDevice), ...services(variant)],
    fencingTopology: nodes.flatMap((target) => levels(target, variant)),
  };
}

function services({ leased, routed, fencing }: ConfigurationVariant): Configuration["resources"] {
  if (!leased) return SERVICE.resources;
  const agent = { class: "ocf", provider: "quorate", type: routed ? "routed-vip" : "vip" } as const;
  const address = { ...dummy("vip", { requires: "lease", "allow-migrate": "true" }), agent };
  const resources = SERVICE.resources.map((each) => {
    // With a lease, the group holds only the address: other members would have to wait for fencing.
    if (each.kind === "group") return { ...each, members: [address] };
    return each.id === "proxies" && fencing === "none" ? { ...each, meta: optionsOf({ requires: "quorum" }) } : each;
  });
  if (!routed) return resources;
  return [...resources, { kind: "clone", id: "anycasts", child: { ...address, id: "anycast" }, meta: [] }];
}

function devices({ fencing }: ConfigurationVariant): readonly string[] {
  if (fencing === "watchdog" || fencing === "none") return [];
  return fencing === "one" ? FUZZ_DEVICES.slice(0, 1) : FUZZ_DEVICES;
}

function levels(target: NodeName, { fencing }: ConfigurationVariant): readonly FencingLevel[] {
  switch (fencing) {
    case "one":
    case "watchdog":
    case "none":
      return [];
    case "fallback":
      return FUZZ_DEVICES.map((device, index) => ({ target, index: index + 1, devices: [device] }));
    case "both":
      return [{ target, index: 1, devices: FUZZ_DEVICES }];
  }
}

const SERVICE: Configuration = {
  properties: [],
  nodes: {},
  resources: [
    DB,
    { kind: "group", id: "service", members: GROUP_MEMBERS, meta: optionsOf({ "resource-stickiness": "10" }) },
    { kind: "clone", id: "proxies", child: dummy("proxy"), meta: [] },
    { kind: "clone", id: "stores", child: STORE, meta: optionsOf({ promotable: "true", notify: "true" }) },
  ],
  constraints: [
    { kind: "location", id: "db-prefers-n1", resource: "db", node: "n1", score: 50 },
    { kind: "colocation", id: "service-with-proxy", score: 1_000_000, resource: "service", with: "proxies" },
    {
      kind: "order",
      id: "proxy-before-service",
      orderKind: "Mandatory",
      first: "proxies",
      firstAction: "start",
      then: "service",
      thenAction: "start",
      symmetrical: true,
    },
  ],
  fencingTopology: [],
  rscDefaults: optionsOf({ "failure-timeout": "120s" }),
  opDefaults: [],
};

function fenceDevice(id: string): Primitive {
  return {
    kind: "primitive",
    id,
    agent: { class: "stonith", type: "fence_sim" },
    params: [],
    meta: [],
    operations: [],
  };
}

function dummy(id: string, meta: Readonly<Record<string, string>> = {}): Primitive {
  return {
    kind: "primitive",
    id,
    agent: { class: "ocf", provider: "test", type: id === "vip" ? "vip" : "Checked" },
    params: [],
    meta: optionsOf(meta),
    operations: OPERATIONS,
  };
}
