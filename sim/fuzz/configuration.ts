/** Draws the configuration of a seed as crm lines: fencing, properties, resources and constraints. */

import type { ResourceId } from "../../src/core/model/names.js";
import { minWatchdogTimeout } from "../../src/core/resources/fencing/watchdog.js";
import type { Random } from "../random.js";
import type { DrawnCluster, Fencing } from "./cluster.js";

export interface DrawnPrimitive {
  readonly id: ResourceId;
  /** Only an `address` can be leased, and only a `stateful` resource promoted. */
  readonly kind: "plain" | "address" | "stateful";
  readonly hasCheck?: boolean;
  readonly isProxy?: boolean;
}

/** A top-level resource. */
export interface DrawnService {
  readonly id: ResourceId;
  readonly kind: "primitive" | "group" | "clone" | "promotable";
  readonly primitives: readonly DrawnPrimitive[];
}

export interface DrawnConfiguration {
  readonly services: readonly DrawnService[];
  /** The ids of the health checks. A resource with `meta check=` counts as one. */
  readonly checks: readonly ResourceId[];
  readonly lines: readonly string[];
}

export const NO_QUORUM_POLICIES = ["stop", "stop", "freeze", "freeze", "demote", "suicide", "ignore"];
export const REQUIRES = ["nothing", "quorum", "fencing", "unfencing"];

/** Short timeouts, so that a hung agent does not outlast the seed. */
const OP_DEFAULTS = "op_defaults timeout=8s";
const MONITOR = "op monitor interval=5s";
const TEST_AGENTS = ["ocf:test:Checked", "ocf:test:Dummy", "ocf:test:Reloadable"];
const ON_FAIL = ["restart", "stop", "block", "fence", "standby", "ignore"];

export function drawConfiguration(random: Random, cluster: DrawnCluster): DrawnConfiguration {
  const services = Array.from({ length: random.pick([1, 1, 2, 2, 3, 4]) }, (_, index) =>
    drawService(random, cluster, "abcd".charAt(index)),
  );
  const defaults = [
    ...sometimes(random, 0.4, `resource-stickiness=${random.pick(["1", "100", "INFINITY"])}`),
    ...sometimes(random, 0.5, `migration-threshold=${random.pick([1, 3])}`),
    ...sometimes(random, 0.5, `failure-timeout=${random.pick(["10s", "60s"])}`),
    ...sometimes(random, 0.05, `requires=${random.pick(["quorum", "fencing"])}`),
  ];
  const lines = [
    ...fencingLines(cluster, drawProperties(random, cluster)),
    ...section("rsc_defaults", defaults),
    ...services.flatMap((service) => service.lines),
    ...Array.from({ length: random.integer(2 * services.length) }, (_, index) =>
      drawConstraint(random, cluster, services, `c${index + 1}`),
    ),
  ];
  const checks = services.flatMap(({ primitives }) => primitives.flatMap(({ id, hasCheck }) => (hasCheck ? id : [])));
  return { services, checks, lines };
}

export function drawProperties(random: Random, { quorum }: DrawnCluster): readonly string[] {
  return [
    `no-quorum-policy=${random.pick(NO_QUORUM_POLICIES)}`,
    ...sometimes(random, quorum.includes("two_node") ? 0.3 : 0, "two-node-mode=availability"),
    ...sometimes(random, 0.1, "stonith-action=off"),
    ...sometimes(random, 0.1, "start-failure-is-fatal=false"),
    ...sometimes(random, 0.05, "shutdown-lock=true"),
  ];
}

export function fencingLines(cluster: DrawnCluster, properties: readonly string[]): readonly string[] {
  const { fencing, devices, watchdogMs, tokenMs } = cluster;
  const all = [
    "stonith-timeout=10s",
    ...(fencing === "disabled" ? ["stonith-enabled=false"] : []),
    ...(fencing === "watchdog" && watchdogMs
      ? [`stonith-watchdog-timeout=${Math.ceil(minWatchdogTimeout(watchdogMs, tokenMs))}ms`]
      : []),
    ...properties,
  ];
  return [
    ...section("property", all),
    OP_DEFAULTS,
    ...devices.map((device) => `primitive ${device} stonith:fence_sim`),
    ...(devices.length > 1 ? [`fencing_topology ${devices.join(fencing === "both" ? "," : " ")}`] : []),
  ];
}

/**
 * Returns a random primitive, group or clone with its configuration lines. The ids of the service and its members end
 * with `suffix`.
 */
function drawService(
  random: Random,
  cluster: DrawnCluster,
  suffix: string,
): DrawnService & { readonly lines: readonly string[] } {
  const kind = random.pick(["primitive", "primitive", "primitive", "group", "clone", "promotable"] as const);
  const memberCount = kind === "group" ? 2 + random.integer(2) : kind === "clone" && random.chance(0.2) ? 2 : 1;
  const members = Array.from({ length: memberCount }, (_, index) =>
    drawPrimitive(random, cluster, kind, `${suffix}${memberCount > 1 ? index + 1 : ""}`),
  );
  const primitives = members.map(({ primitive }) => primitive);
  const ids = primitives.map(({ id }) => id).join(" ");
  const lines = members.map(({ line }) => line);
  if (kind === "primitive") return { id: ids, kind, primitives, lines };
  const group = `group-${suffix}`;
  const clone = `clone-${suffix}`;
  if (memberCount > 1)
    lines.push([`group ${group} ${ids}`, ...sometimes(random, 0.15, "meta requires=quorum")].join(" "));
  if (kind === "group") return { id: group, kind, primitives, lines };
  const meta = [
    ...(kind === "promotable" ? ["promotable=true"] : []),
    ...sometimes(random, 0.3, "notify=true"),
    ...sometimes(random, 0.3, "interleave=true"),
    ...sometimes(random, 0.15, "ordered=true"),
    ...sometimes(random, 0.2, `clone-max=${1 + random.integer(cluster.nodes.length)}`),
  ];
  lines.push([`clone ${clone} ${memberCount > 1 ? group : ids}`, ...section("meta", meta)].join(" "));
  return { id: clone, kind, primitives, lines };
}

export function drawPrimitive(
  random: Random,
  { fencing }: DrawnCluster,
  parent: DrawnService["kind"],
  suffix: string,
): { readonly primitive: DrawnPrimitive; readonly line: string } {
  const isCloned = parent === "clone" || parent === "promotable";
  // Without a device, nothing starts unless an address is leased.
  const needsLease = fencing === "none" && /^a1?$/.test(suffix);
  const isAddress = parent !== "promotable" && random.chance(needsLease ? 0.9 : isCloned ? 0.15 : 0.35);
  const kind = parent === "promotable" ? "stateful" : isAddress ? "address" : "plain";
  const id = `${{ plain: "app", address: "vip", stateful: "db" }[kind]}-${suffix}`;
  const hasCheck = kind === "plain" && random.chance(0.12);
  const meta = [
    ...(hasCheck ? ["check=tcp://127.0.0.1:80", ...sometimes(random, 0.5, "check-start-period=2s")] : []),
    ...drawRequires(random, isAddress, fencing),
    ...sometimes(random, isCloned ? 0 : 0.3, `allow-migrate=${!isAddress}`),
    ...sometimes(random, 0.1, `priority=${1 + random.integer(3)}`),
  ];
  const onFail = sometimes(random, 0.15, `on-fail=${random.pick(ON_FAIL)}`);
  const agent = drawAgent(random, kind, isCloned, suffix);
  const words = [
    `primitive ${id} ${agent}`,
    ...section("meta", meta),
    ...(kind === "stateful" ? ["op monitor interval=4s role=Promoted", `${MONITOR} role=Unpromoted`] : [MONITOR]),
    ...onFail,
  ];
  return { primitive: { id, kind, hasCheck, isProxy: agent === "ocf:quorate:haproxy" }, line: words.join(" ") };
}

function drawRequires(random: Random, isAddress: boolean, fencing: Fencing): readonly string[] {
  if (isAddress && random.chance(0.8)) return sometimes(random, 0.5, "requires=lease");
  // Without a device, a resource that needs fencing never starts.
  if (fencing === "none" && random.chance(0.8)) return ["requires=quorum"];
  return sometimes(random, 0.3, `requires=${random.pick(REQUIRES)}`);
}

function drawAgent(random: Random, kind: DrawnPrimitive["kind"], isCloned: boolean, suffix: string): string {
  if (kind === "stateful") return "ocf:test:Stateful";
  if (kind === "plain")
    return random.chance(0.1) ? "ocf:quorate:haproxy" : random.pick([...TEST_AGENTS, `systemd:app-${suffix}`]);
  const ip = `198.18.${100 + suffix.charCodeAt(0)}.${1 + Number(suffix.slice(1))}`;
  // Only a routed address can be active on several nodes.
  return `ocf:quorate:${isCloned || random.chance(0.2) ? "routed-vip" : "vip"} params ip=${ip}`;
}

/** Returns a random constraint in crm syntax. A service depends only on earlier ones, so constraints form no cycle. */
export function drawConstraint(
  random: Random,
  { nodes }: DrawnCluster,
  services: readonly DrawnService[],
  id: string,
): string {
  const index = random.integer(services.length);
  const dependent = services[index] as DrawnService;
  if (index === 0 || random.chance(0.2))
    return `location ${id} ${dependent.id} ${random.pick(["50", "200", "inf", "-inf"])}: ${random.pick(nodes)}`;
  const primary = random.pick(services.slice(0, index));
  const isOnPromoted = primary.kind === "promotable" && random.chance(0.7);
  if (random.chance(0.5)) {
    const score = random.pick(["inf", "inf", "inf", "100", "-100", "-inf"]);
    return `colocation ${id} ${score}: ${dependent.id} ${primary.id}${isOnPromoted ? ":Promoted" : ""}`;
  }
  const kind = random.pick(["Mandatory", "Mandatory", "Mandatory", "Optional", "Serialize"]);
  return `order ${id} ${kind}: ${primary.id}:${isOnPromoted ? "promote" : "start"} ${dependent.id}:start`;
}

function sometimes(random: Random, probability: number, word: string): readonly string[] {
  return random.chance(probability) ? [word] : [];
}

function section(keyword: string, pairs: readonly string[]): readonly string[] {
  return pairs.length > 0 ? [`${keyword} ${pairs.join(" ")}`] : [];
}
