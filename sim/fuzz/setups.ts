/** Draws a configuration as `crm cluster init` and `crm setup` write it, by running their code. */

import { type Configuration, primitivesOf, type Resource } from "../../src/core/cib/configuration.js";
import { mapResources } from "../../src/core/cib/editing/map-resources.js";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import type { SetupKind } from "../../src/core/cib/setups/setup-owner.js";
import { initialConfiguration } from "../../src/core/cluster/joining/initial-configuration.js";
import { pick } from "../../src/core/model/records.js";
import { crmStatements } from "../../src/formats/crm/printer.js";
import { applySetup } from "../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../src/formats/setups/option-values.js";
import { parseSetup } from "../../src/formats/setups/options.js";
import { writtenPrimitives } from "../checks/documented-rules.js";
import type { Random } from "../random.js";
import type { DrawnCluster } from "./cluster.js";
import { type DrawnConfiguration, type DrawnService, drawProperties, fencingLines } from "./configuration.js";

export const PROVIDER_ADDRESS = "198.18.0.100";

const KINDS: readonly SetupKind[] = ["load-balancer", "load-balancer", "address", "address", "service", "service"];

/**
 * Returns a random configuration with one set-up, or sometimes two. The simulated agents of proxies and units behave
 * like `Dummy`.
 */
export function drawSetups(random: Random, cluster: DrawnCluster): DrawnConfiguration {
  const configuration = ["web", "api"].slice(0, random.pick([1, 1, 1, 2])).reduce((current, name, index) => {
    const kind = random.pick(KINDS);
    const options = drawOptions(random, cluster, kind, name, index);
    const hasDisk = kind === "service" && !["none", "disabled"].includes(cluster.fencing) && random.chance(0.7);
    const setup = parseSetup(kind, { ...options, ...(hasDisk && drawDisk(random, cluster, name)) });
    return withDefaultTimeouts(applySetup(current, setup).configuration);
  }, initialConfiguration(undefined));
  const drawn = describe(configuration);
  const fencing = fencingLines(cluster, random.chance(0.3) ? drawProperties(random, cluster) : []);
  return { ...drawn, lines: [...drawn.lines, ...fencing] };
}

function drawDisk(random: Random, { nodes }: DrawnCluster, name: string): SetupValues {
  return {
    mount: ["data", "data/log"].slice(0, random.pick([1, 1, 2])).map((path) => `/dev/${name}/${path}:/${name}/${path}`),
    "may-run-twice": [],
    "address-last": [String(random.chance(0.3))],
    ...(random.chance(0.5) && { drbd: [name], nodes: nodes.slice(0, 2), prefer: [] }),
  };
}

/** A hanging agent would otherwise outlast the time that a seed allows for the recovery. */
function withDefaultTimeouts(configuration: Configuration): Configuration {
  return mapResources(configuration, (resource) => {
    if (resource.kind !== "primitive") return resource;
    const operations = resource.operations.map((each) => ({ ...each, options: pick(each.options, "role") }));
    return { ...resource, operations };
  });
}

function describe(configuration: Configuration): DrawnConfiguration {
  const checks = writtenPrimitives(configuration).filter(({ agent }) => agent === "ocf:quorate:check");
  const services = configuration.resources.filter(({ id }) => !checks.some(({ path }) => path.includes(id)));
  return {
    services: services.map(asService),
    checks: [...checks, ...writtenPrimitives(configuration).filter(({ meta }) => meta.check)].map(({ id }) => id),
    lines: crmStatements(configuration, {}).map(({ lines }) => lines.join(" ")),
  };
}

/** Returns the configuration lines of one set-up that has a check or a backend, and needs no fencing. */
export function drawCheckedSetup(random: Random, cluster: DrawnCluster): string[] {
  const target = "tcp://127.0.0.1:80";
  const [kind, options] = random.pick<[SetupKind, SetupValues]>([
    ["load-balancer", { proxy: ["haproxy"] }],
    ["load-balancer", { proxy: ["lvs"], check: [target] }],
    ["address", { check: [target], "primary-check": [] }],
    ["address", { check: [`${target} strict=true`], "primary-check": [] }],
    ["address", { check: ["interface:eth0"], "primary-check": [target] }],
    ["service", { check: [target, "interface:eth0"], "may-run-twice": ["true"] }],
  ]);
  const setup = parseSetup(kind, { ...drawOptions(random, cluster, kind, "web", 0), ...options });
  const { configuration } = applySetup(initialConfiguration(undefined), setup);
  return crmStatements(configuration, {}).map(({ lines }) => lines.join(" "));
}

/** Returns the configuration lines of one or two set-ups whose addresses stay up if their checks fail on all nodes. */
export function drawFailOpenSetups(random: Random, cluster: DrawnCluster): string[] {
  const configuration = ["web", "api"].slice(0, random.pick([1, 1, 2])).reduce((current, name, index) => {
    const [kind, options] = random.pick<[SetupKind, SetupValues]>([
      ["load-balancer", { proxy: ["haproxy"] }],
      ["load-balancer", { proxy: ["nginx"], check: ["tcp://127.0.0.1:80"] }],
      ["address", { check: ["tcp://127.0.0.1:80"], "primary-check": [] }],
      ["service", { check: ["interface:eth1"], "may-run-twice": ["true"] }],
    ]);
    const setup = parseSetup(kind, { ...drawOptions(random, cluster, kind, name, index), ...options });
    return applySetup(current, setup).configuration;
  }, initialConfiguration(undefined));
  return crmStatements(configuration, {}).map(({ lines }) => lines.join(" "));
}

/** Returns the configuration lines of one set-up of any job. `listening` are the ports of its servers, 80 among them. */
export function drawComparedSetup(random: Random, cluster: DrawnCluster, listening: readonly number[]): string[] {
  const target = "tcp://127.0.0.1:80";
  const [kind, options] = random.pickWeighted<[SetupKind, SetupValues]>([
    [4, ["load-balancer", { proxy: [random.pick(["haproxy", "nginx"])] }]],
    [3, ["address", { check: [target], "primary-check": [] }]],
    [1, ["address", { check: [], "primary-check": [target] }]],
    [2, ["service", { "may-run-twice": [String(cluster.fencing === "none")] }]],
  ]);
  const stated = listening.map(String);
  const setup = parseSetup(kind, {
    ...drawOptions(random, cluster, kind, "web", 0),
    ...options,
    ...(random.chance(kind === "address" ? 0.6 : 0.3) && { port: random.pick([stated, stated, ["80"], ["none"]]) }),
    ...(random.chance(0.3) && { prefer: [random.pick(cluster.nodes)] }),
  });
  const { configuration } = applySetup(initialConfiguration(undefined), setup);
  return crmStatements(configuration, {}).map(({ lines }) => lines.join(" "));
}

/** Returns one set-up of any job, whose address a provider moves. Its servers listen on port 80. */
export function drawProviderSetup(random: Random, cluster: DrawnCluster, mayPrefer: boolean): DrawnConfiguration {
  const [kind, options] = random.pickWeighted<[SetupKind, SetupValues]>([
    [2, ["load-balancer", { proxy: [random.pick(["haproxy", "nginx"])] }]],
    [1, ["address", { check: ["tcp://127.0.0.1:80"] }]],
    [1, ["service", { unit: ["web"], "may-run-twice": [String(cluster.fencing === "none")] }]],
  ]);
  const setup = parseSetup(kind, {
    name: ["web"],
    vip: [PROVIDER_ADDRESS, ...(random.chance(0.2) ? ["2001:2::100"] : [])],
    provider: ["/usr/local/bin/driver"],
    ...options,
    ...(mayPrefer && random.chance(0.3) && { prefer: [random.pick(cluster.nodes)] }),
  });
  return describe(applySetup(initialConfiguration(undefined), setup).configuration);
}

function drawOptions(
  random: Random,
  { nodes }: DrawnCluster,
  kind: SetupKind,
  name: string,
  index: number,
): SetupValues {
  const common = {
    name: [name],
    vip: [`198.18.0.${100 + index}`, ...(random.chance(0.2) ? [`2001:2::${100 + index}`] : [])],
    ...(random.chance(0.2) && { prefer: [random.pick(nodes)] }),
  };
  if (kind === "load-balancer") return { ...common, proxy: [random.pick(["haproxy", "nginx", "lvs"])] };
  const check = ["tcp://127.0.0.1:80", "interface:eth0"].filter((_, position) => random.chance(position ? 0.2 : 0.7));
  if (kind === "service") return { ...common, check, unit: [name], "may-run-twice": [String(random.chance(0.6))] };
  return { ...common, [random.chance(0.25) ? "primary-check" : "check"]: check };
}

function asService(resource: Resource): DrawnService {
  const primitives = primitivesOf(resource).map(
    ({ id, agent }) => ({ id, kind: agent.type.endsWith("vip") ? "address" : "plain" }) as const,
  );
  const isPromotable = effectiveValues(resource.meta).promotable === "true";
  return { id: resource.id, kind: isPromotable ? "promotable" : resource.kind, primitives };
}
