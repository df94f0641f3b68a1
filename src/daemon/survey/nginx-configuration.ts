/** Reads the `server` and `upstream` blocks of nginx's configuration. The text has its includes expanded. */
import { parseListener } from "../../agents/builtin/servers/ports.js";
import type { ProbedServer } from "../../core/health/probe/tasks.js";
import type { SurveyRequest } from "../../core/health/survey/survey.js";
import { memoizeRecent } from "../../core/model/records.js";
import { type Directive, parseDirectives, readStatements } from "../../formats/nginx/parser.js";

const PASS = /^(proxy|fastcgi|uwsgi|scgi|grpc|memcached)_pass$/;
/** The directives of a block that only shows the status of nginx. `return` is among them only with a 4xx status. */
const STATUS_DIRECTIVE =
  /^(listen|server_name|location|stub_status|allow|deny|access_log|error_log|auth_basic\w*|ssl_\w+)$/;

export interface NginxServer {
  /** `http`, `stream` or `mail`. */
  readonly module: string;
  /** An endpoint always has a port, unless it is a Unix socket. */
  readonly listens: readonly {
    readonly endpoint: string;
    readonly options: readonly string[];
    readonly isUdp: boolean;
  }[];
  /** Those in `server_name`, or the keys of the maps in which it may look up the SNI. */
  readonly names: readonly string[];
  /** It reads the ClientHello of the connections that it passes on. */
  readonly readsHello: boolean;
  /** The paths and patterns of its `location` blocks, except for those that clients cannot ask for. */
  readonly locations: readonly string[];
  /** It, one of its locations or its module admits clients by their address. */
  readonly filtersClients: boolean;
  /** The arguments of `proxy_pass` and its relatives, in all locations. */
  readonly passes: readonly string[];
  /** It shows `stub_status` on a port of its own, and serves nothing else. */
  readonly isStatusPage: boolean;
  /** Those of its module, by name. Each has the arguments of its `server` lines. */
  readonly upstreams: ReadonlyMap<string, readonly (readonly string[])[]>;
}

export function isNginx({ agent }: ProbedServer): boolean {
  return agent.provider === "quorate" && agent.type === "nginx";
}

/** Returns the configuration without comments, with one directive in each line. That of nginx is also without quotes. */
export function withoutComments(server: ProbedServer, text: string): string {
  if (!isNginx(server)) return text.replace(/#.*/g, "");
  return readStatements(text)
    .map(({ name, values }) => [name, ...values].join(" "))
    .toArray()
    .join("\n");
}

/** A survey asks several times about the same text, and a canary test repeats it every 300 ms. */
export const listNginxServers = memoizeRecent((text: string) => [text], readServers);

function readServers(text: string): readonly NginxServer[] {
  return parseDirectives(text).flatMap((module) => {
    const upstreams = new Map(
      named("upstream", module).map((each) => [
        each.values[0] ?? "",
        named("server", each).map(({ values }) => values),
      ]),
    );
    const mappedNames = named("map", module)
      .filter(({ values }) => values[0] === "$ssl_preread_server_name")
      .flatMap(({ children }) => children.map(({ name }) => name));
    const [inheritedPreread] = named("ssl_preread", module);
    const readsHello = (server: Directive) => (named("ssl_preread", server)[0] ?? inheritedPreread)?.values[0] === "on";
    const isModuleFiltered = module.children.some(comparesSource);
    return named("server", module).map((server) => ({
      module: module.name,
      listens: named("listen", server).map(({ values: [endpoint = "", ...options] }) => ({
        endpoint: /^\d+$|:[\d-]+$|^unix:/.test(endpoint) ? endpoint : `${endpoint}:80`,
        options,
        isUdp: options.includes("udp") || options.includes("quic"),
      })),
      names: [
        ...named("server_name", server).flatMap(({ values }) => values),
        ...(readsHello(server) ? mappedNames : []),
      ],
      readsHello: readsHello(server),
      locations: listLocations(server),
      filtersClients: isModuleFiltered || descendants(server).some(comparesSource),
      passes: listPasses(server),
      isStatusPage: isStatusPage(server),
      upstreams,
    }));
  });
}

/**
 * Returns the blocks that may get clients of these addresses. Others, such as a status page on the node's own address,
 * may rightly differ between nodes.
 */
export function listServingBlocks(text: string, addresses: SurveyRequest["addresses"]): NginxServer[] {
  const mayServe = (endpoint: string) => {
    const [listener] = parseListener(endpoint);
    // A host name may stand for a service address.
    if (!listener) return !endpoint.startsWith("unix:");
    const [first, last] = listener.ports;
    return addresses.some(
      ({ address, ports }) =>
        ["0.0.0.0", "::", address].includes(listener.address) &&
        (ports?.some((port) => first <= port && port <= last) ?? true),
    );
  };
  return listNginxServers(text).filter(
    ({ listens, isStatusPage }) =>
      !isStatusPage && (listens.length === 0 || listens.some(({ endpoint }) => mayServe(endpoint))),
  );
}

function named(name: string, { children }: Directive): Directive[] {
  return children.filter((each) => each.name === name);
}

function descendants({ children }: Directive): Directive[] {
  return children.flatMap((each) => [each, ...descendants(each)]);
}

function comparesSource({ name, values: [first = ""] }: Directive): boolean {
  if (name === "allow" || name === "deny") return first !== "all";
  return name === "geo" || ((name === "if" || name === "map") && first.includes("$remote_addr"));
}

function isStatusPage(server: Directive): boolean {
  const all = descendants(server);
  const ports = named("listen", server).map(({ values }) => /(?:^|:)(\d+)$/.exec(values[0] ?? "")?.[1] ?? "80");
  // On the usual ports, a block without directives of its own may serve the files of an inherited `root`.
  if (ports.length === 0 || ports.includes("80") || ports.includes("443")) return false;
  return (
    all.some(({ name }) => name === "stub_status") &&
    all.every(({ name, values }) => STATUS_DIRECTIVE.test(name) || (name === "return" && values[0]?.startsWith("4")))
  );
}

function listLocations(block: Directive): string[] {
  return named("location", block)
    .filter((location) => !location.values[0]?.startsWith("@") && named("internal", location).length === 0)
    .flatMap((location) => [...location.values.slice(-1), ...listLocations(location)]);
}

function listPasses({ name, values, children }: Directive): string[] {
  return PASS.test(name) ? values.slice(0, 1) : children.flatMap(listPasses);
}
