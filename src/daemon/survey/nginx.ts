/** nginx keeps no state of its backends, so the survey tries a handshake with the servers in its configuration. */
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { formatClientPort } from "../../core/cib/health/client-ports.js";
import type { Endpoint, SurveyedBackend, Upstream } from "../../core/health/survey/survey.js";
import type { Millis } from "../../core/model/duration.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import type { ResourceId } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";
import { type HandshakeResult, tryServers } from "./handshakes.js";
import type { NginxServer } from "./nginx-configuration.js";

const MAX_BACKENDS = 256;
const MAX_ADDRESSES_PER_NAME = 4;
const LOOKUP_MS: Millis = 500;
/** Every reader of the status may see the name of a backend. */
const BACKEND_NAME = /^[\w.:[\]-]{1,100}$/;
const DEFAULT_PORTS: Readonly<Record<string, number>> = { https: 443, grpcs: 443 };

export interface NginxBackend {
  readonly name: string;
  readonly servers: readonly {
    /** `HOST:PORT`, as written. */
    readonly name: string;
    readonly isBackup: boolean;
    /** Empty if it cannot be tried: a Unix socket, or a name that has not been resolved. */
    readonly endpoints: readonly Endpoint[];
  }[];
}

interface WrittenBackend {
  /** Absent for a server that a directive such as `proxy_pass` names itself. */
  readonly upstream?: string;
  readonly servers: readonly { readonly host: string; readonly port: number; readonly isBackup: boolean }[];
}

/**
 * Resolves with the upstream blocks and the literal targets that these blocks use. A literal target is named `HOST:PORT`.
 * One on this node is named `localhost:PORT`, so that it has the same name on all nodes.
 */
export async function listNginxBackends(
  blocks: readonly NginxServer[],
  isOwnAddress: (address: string) => boolean,
): Promise<NginxBackend[]> {
  const expanded = new Set<NginxServer["upstreams"]>();
  const written = [...new Map(blocks.flatMap((block) => readBackends(block, expanded))).values()].slice(
    0,
    MAX_BACKENDS,
  );
  const addresses = await resolveHosts(written.flatMap(({ servers }) => servers.map(({ host }) => host)));
  const nameTarget = ({ host, port }: WrittenBackend["servers"][number]) => {
    if (host === "") return "localhost";
    const isLocal = addresses.get(host)?.some((address) => address.startsWith("127.") || isOwnAddress(address));
    return formatClientPort({ address: isLocal ? "localhost" : host, port });
  };
  const backends = written.map(({ upstream, servers }) => ({
    name: upstream ?? servers.map(nameTarget).join(),
    servers: servers.map(({ host, port, isBackup }) => ({
      name: host === "" ? "a Unix socket" : formatClientPort({ address: host, port }),
      isBackup,
      endpoints: addresses.get(host)?.map((address) => ({ address, port })) ?? [],
    })),
  }));
  return [...new Map(backends.map((each) => [each.name, each])).values()].filter(({ name }) => BACKEND_NAME.test(name));
}

/**
 * Returns the backends of a block, each with a key that is the same wherever it is used. `expanded` collects the modules whose
 * upstream blocks have all been returned, so that they are not repeated for each site.
 */
function readBackends(
  { module, listens, passes, upstreams }: NginxServer,
  expanded: Set<NginxServer["upstreams"]>,
): [string, WrittenBackend][] {
  // A handshake says nothing about a server that gets UDP.
  if (module === "stream" && listens.every(({ isUdp }) => isUdp)) return [];
  const readUpstream = (upstream: string): [string, WrittenBackend] => {
    const lines = upstreams.get(upstream)?.filter((words) => !words.includes("down")) ?? [];
    const servers = lines.map(([target = "", ...options]) => ({
      ...parseTarget(target, 80),
      isBackup: options.includes("backup"),
    }));
    return [upstream, { upstream, servers }];
  };
  return passes.flatMap((pass): [string, WrittenBackend][] => {
    const [, scheme = "", target = ""] = /^(?:(\w+):\/\/)?([^/$]*)/.exec(pass) ?? [];
    // A variable may select any upstream block.
    if (target === "") {
      if (expanded.has(upstreams)) return [];
      expanded.add(upstreams);
      return [...upstreams.keys()].map(readUpstream);
    }
    if (upstreams.has(target)) return [readUpstream(target)];
    // Before a variable, only a port shows that the name of the server is complete.
    if (pass.includes(`${target}$`) && !/:\d+$/.test(target)) return [];
    const server = { ...parseTarget(target, getOwn(DEFAULT_PORTS, scheme) ?? 80), isBackup: false };
    return [[`${server.host} ${server.port}`, { servers: [server] }]];
  });
}

/** The host of a Unix socket is empty. */
function parseTarget(target: string, defaultPort: number): { readonly host: string; readonly port: number } {
  const [, host = "", port = defaultPort] = /^(?!unix:)(\[[^\]]*\]|[^:]*)(?::(\d{1,5}))?$/.exec(target) ?? [];
  return { host: host.replace(/[[\]]/g, "").toLowerCase(), port: Number(port) };
}

/** Resolves with the addresses of each host. It looks up one name at a time, because each lookup occupies a thread. */
async function resolveHosts(hosts: readonly string[]): Promise<Map<string, readonly string[]>> {
  const addresses = new Map(hosts.filter(isIP).map((host) => [host, [canonicalAddress(host)]]));
  const timeout = delay(LOOKUP_MS, undefined, { ref: false });
  for (const host of new Set(hosts.filter((each) => each !== "" && !isIP(each)))) {
    const found = await Promise.race([lookup(host, { all: true }).catch(() => []), timeout]);
    if (!found) break;
    const sorted = found.map(({ address }) => address).sort();
    addresses.set(host, sorted.slice(0, MAX_ADDRESSES_PER_NAME));
  }
  return addresses;
}

/** Resolves with the state of each backend. A server that is not tried counts as usable. */
export async function rateNginxBackends(
  resource: ResourceId,
  backends: readonly NginxBackend[],
): Promise<SurveyedBackend[]> {
  const resultOf = await tryBackends(backends);
  return backends.map(({ name, servers }) => {
    const results = (isBackup: boolean) => servers.filter((server) => server.isBackup === isBackup).map(resultOf);
    return { resource, backend: name, state: rateBackend(results(false), results(true)) };
  });
}

/** Resolves with the state of each server that these blocks name. */
export async function tryNginxUpstreams(resource: ResourceId, blocks: readonly NginxServer[]): Promise<Upstream[]> {
  const backends = await listNginxBackends(blocks, () => false);
  const resultOf = await tryBackends(backends);
  return backends.flatMap(({ name, servers }) =>
    servers.map((server) => ({ resource, backend: name, endpoint: server.name, state: resultOf(server) })),
  );
}

/** Resolves with a function that returns the result for a server. nginx tries all addresses of a name, so one is enough. */
async function tryBackends(backends: readonly NginxBackend[]) {
  const resultOf = await tryServers(backends.flatMap(({ servers }) => servers.flatMap(({ endpoints }) => endpoints)));
  return ({ endpoints }: NginxBackend["servers"][number]): HandshakeResult => {
    const results = endpoints.map(resultOf);
    if (results.includes("open")) return "open";
    return results.length === 0 || results.includes("untried") ? "untried" : "closed";
  };
}

function rateBackend(
  regular: readonly HandshakeResult[],
  backups: readonly HandshakeResult[],
): SurveyedBackend["state"] {
  if (regular.length + backups.length === 0) return "serverless";
  if (regular.includes("open")) return "up";
  if (regular.includes("untried")) return "untested";
  return backups.every((each) => each === "closed") ? "empty" : "backup-only";
}
