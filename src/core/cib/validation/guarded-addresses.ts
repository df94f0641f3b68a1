/**
 * Refuses a check of the address that it guards. Every node would test the address's holder instead of itself, so all
 * checks would fail together, and no node would seem better than the holder.
 */
import { canonicalAddress, parseIpAddress } from "../../model/ip-address.js";
import type { ResourceId } from "../../model/names.js";
import { isAddressAgent } from "../agent-traits.js";
import { type Configuration, type Primitive, primitivesOf } from "../configuration.js";
import { type CheckTarget, checkedPort, parseCheck } from "../health/check-settings.js";
import { type ConfiguredCheck, findCheck, subjectsOf } from "../health/checks.js";
import { primitiveValues } from "../options/attribute-sets.js";
import type { Path } from "../path.js";
import { addressesIn, addressesOf } from "../setups/setups.js";
import type { Issues } from "./issue.js";
import { resourcesWithPaths } from "./resource-paths.js";

/** One host to which a check may send its request. */
interface CheckedHost {
  readonly check: ConfiguredCheck;
  /** The path of the option that names the host. */
  readonly path: Path;
  readonly target: CheckTarget;
  /** A host name, or an address in canonical form. */
  readonly host: string;
}

/**
 * Reports each check that tests an address which depends on that check. A command only gets a warning, because it may
 * name the address for another purpose, such as a Host header.
 */
export function checkGuardedAddresses(issues: Issues, configuration: Configuration): void {
  const managed = new Set(addressesOfAll(configuration, configuration.resources.flatMap(primitivesOf)));
  for (const checked of listCheckedHosts(configuration)) {
    const { check, path, target, host } = checked;
    if (!managed.has(host) || !guardedAddresses(configuration, check).includes(host)) continue;
    if (target.kind === "command") issues.warning(path, describeCheckOfAddress(checked, host));
    else issues.error(path, describeCheckOfAddress(checked, host));
  }
}

/** Returns the hosts of all valid checks. Those of a command are the addresses in its text. */
export function listCheckedHosts(configuration: Configuration): CheckedHost[] {
  return resourcesWithPaths(configuration).flatMap(({ resource, path }) => {
    const check = findCheck(configuration, resource.id);
    if (!check) return [];
    const ruleSets = check.owner === "resource" ? [] : (resource.params ?? []).filter(({ rule }) => rule);
    const variants = [check.params, ...ruleSets.map(({ values }) => ({ ...check.params, ...values }))];
    return variants.flatMap((params) => {
      const parsed = parseCheck(check.owner, check.id, params);
      if (!parsed.ok) return [];
      const { target } = parsed.settings;
      return [...new Set(hostsOf(target).map(canonicalHost))].map((host) => ({
        check,
        path: [...path, ...optionOf(check)],
        target,
        host,
      }));
    });
  });
}

function optionOf({ owner, params }: ConfiguredCheck): Path {
  if (owner === "resource") return ["meta", "check"];
  if (owner === "ping") return ["params", "host_list"];
  return ["params", params.command ? "command" : "target"];
}

function hostsOf(target: CheckTarget): readonly string[] {
  switch (target.kind) {
    case "ping":
      return target.hosts;
    case "command": {
      const words = [...target.command.split(/[^\w.]+/), ...target.command.split(/[^\w.:]+/)];
      return words.filter((word) => parseIpAddress(word));
    }
    case "http":
    case "tcp":
    case "dns": {
      const port = checkedPort(target);
      return port ? [port.host] : [];
    }
    case "systemd":
    case "process":
    case "interface":
      return [];
  }
}

/**
 * Returns the form in which two spellings of a host are equal. Also understands a zone, an IPv4-mapped address (RFC
 * 4291, 2.5.5.2), and the short and hexadecimal forms of inet_aton(3).
 */
function canonicalHost(text: string): string {
  const host = canonicalAddress(text.replace(/%.*/, ""));
  const [, high, low] = /^::ffff:(\w+):(\w+)$/.exec(host) ?? [];
  if (host.includes(":") && !low) return host;
  const url = low ? `http://0x${high}${low.padStart(4, "0")}` : `http://${host}`;
  return URL.canParse(url) ? new URL(url).hostname : host;
}

/**
 * Returns the addresses whose placement depends on the check, through rules, groups and colocations. The check of a
 * resource that runs on one node guards none: beside the address, it does test its own node.
 */
export function guardedAddresses(configuration: Configuration, check: ConfiguredCheck): string[] {
  const guarded = new Set(check.dependents.map(({ resource }) => resource));
  const cloned = configuration.resources.filter(({ kind }) => kind === "clone").flatMap(primitivesOf);
  if (check.owner === "resource" && cloned.some(({ id }) => id === check.id)) guarded.add(check.id);
  const ties = listTies(configuration);
  // The loop also visits the ids that it adds.
  for (const id of guarded)
    for (const tie of ties.filter(({ primaries }) => primaries.includes(id)))
      for (const follower of tie.followers) guarded.add(follower);
  return addressesOfAll(
    configuration,
    configuration.resources.flatMap(primitivesOf).filter(({ id }) => guarded.has(id)),
  );
}

/** Primitives that go where other primitives are. */
interface Tie {
  readonly primaries: readonly ResourceId[];
  readonly followers: readonly ResourceId[];
}

function listTies(configuration: Configuration): Tie[] {
  const expand = (name: ResourceId) =>
    subjectsOf(configuration, { kind: "resource", id: name })
      .flatMap(primitivesOf)
      .map(({ id }) => id);
  const together = (ids: readonly ResourceId[]) => ({ primaries: ids, followers: ids });
  const groups = configuration.resources.map((top) => together(primitivesOf(top).map(({ id }) => id)));
  const colocations = configuration.constraints.flatMap((each): Tie[] => {
    if (each.kind === "colocation" && each.score > 0)
      return [{ primaries: expand(each.with), followers: expand(each.resource) }];
    if (each.kind === "colocation-set" && each.score > 0)
      return [together(each.sets.flatMap(({ members }) => members).flatMap(expand))];
    return [];
  });
  return [...groups, ...colocations];
}

/** Returns the addresses that these primitives manage, including those that come from a template. */
function addressesOfAll(configuration: Configuration, primitives: readonly Primitive[]): string[] {
  return primitives
    .filter(({ agent }) => isAddressAgent(agent))
    .flatMap((each) => [...addressesOf(each), ...addressesIn(primitiveValues(each, configuration).params)]);
}

/** Returns the problem and its cure. `address` is the guarded address that the host is, or resolves to. */
export function describeCheckOfAddress({ check, target, host }: CheckedHost, address: string): string {
  const loopback = address.includes(":") ? "[::1]" : "127.0.0.1";
  const subject = check.owner === "resource" ? `the check of ${check.id}` : `the check ${check.id}`;
  const guarded = `${host === address ? address : `${host} (${address})`}, the address that it guards`;
  const effect = "every node tests the holder and the address cannot fail over";
  if (target.kind === "command")
    return `the command of ${subject} names ${guarded}; if it connects there, ${effect}: connect to ${loopback} instead`;
  const cure =
    target.kind === "ping"
      ? `ping a router instead, or test the service with tcp://${loopback}:PORT`
      : `use ${localTarget(target, loopback)}, and let the service listen there too`;
  return `${subject} tests ${guarded}, so ${effect}: ${cure}`;
}

/**
 * Returns the target of a check with `loopback` as its host. Omits the credentials and the query of a URL, which may be
 * secret.
 */
function localTarget(target: CheckTarget, loopback: string): string {
  if (target.kind === "http") {
    const { protocol, port, pathname } = new URL(target.url);
    return `${protocol}//${loopback}${port && `:${port}`}${pathname}`;
  }
  const port = checkedPort(target)?.port;
  if (target.kind !== "dns") return `tcp://${loopback}:${port}`;
  const query = target.type === "A" ? "" : `?type=${target.type}`;
  return `dns://${loopback}${port === 53 ? "" : `:${port}`}/${target.name}${query}`;
}
