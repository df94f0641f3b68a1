/** Reads the sites, ports and rules in the configurations that the proxies have loaded. */

import { isHaproxy } from "../../core/cib/health/server-states.js";
import type { ProbedServer } from "../../core/health/probe/tasks.js";
import { MAX_HOSTS, type Survey, type SurveyedPort } from "../../core/health/survey/survey.js";
import type { ResourceId } from "../../core/model/names.js";
import { pick } from "../../core/model/records.js";
import { listCertificateNames, readPatternFiles } from "./haproxy.js";
import {
  type ConfiguredPort,
  HOST_NAME,
  haproxyHostFiles,
  haproxyHosts,
  haproxyPorts,
  linesFor,
  nginxFilteredUdpPorts,
  nginxHosts,
  nginxPorts,
  protocolOf,
  routingOf,
} from "./http-ports.js";
import type { FoundListener, Listeners, SurveyScope } from "./listeners.js";
import { isNginx, listServingBlocks, withoutComments } from "./nginx-configuration.js";

/** Rules with which a sound proxy may turn a request away because of the node that sends it, or because of their number. */
const DEPENDS_ON_SENDER = [
  // HAProxy
  /\b(src|usesrc|track-sc\d*)\b/,
  /\bsource[ \t]+[\da-f]*[.:]/,
  // nginx
  /(^|[;{}])[ \t]*(allow|geo|limit_req|limit_conn|proxy_bind|deny(?![ \t]+all\b))[ \t]/m,
  /\b(if[ \t]*\(|map[ \t])[ \t]*\$(binary_)?remote_addr\b/,
];

export interface LoadedServer extends ProbedServer {
  /** The text of its loaded configuration. Empty for a plain unit. */
  readonly configuration: string;
}

export interface SiteContext extends Pick<SurveyScope, "addresses">, Pick<Survey, "frontends" | "backends"> {
  readonly servers: readonly LoadedServer[];
  readonly listeners: Listeners;
}

/** The names are in lower case. They are sorted, so that all nodes choose the same if there are too many. */
export interface Sites extends Pick<Survey, "hosts"> {
  /** The `hosts` that the configuration itself has. The others are in pattern files. */
  readonly configured: readonly string[];
  /** One name of each certificate, unless it is among `configured`. */
  readonly tlsNames: readonly string[];
  /** The proxies that have not listed their pattern files, so that `hosts` may be incomplete. */
  readonly silent: readonly ResourceId[];
  readonly ports: readonly ConfiguredPort[];
  /** All configurations, without comments. */
  readonly code: string;
  readonly dependsOnSender: boolean;
}

export async function readSites(context: SiteContext, directory: string): Promise<Sites> {
  const proxies = context.servers.filter(isHaproxy);
  const secure = proxies.filter((each) => context.listeners.tcp.length > 0 && /\sssl\s/.test(each.configuration));
  const [certificateNames, patternHosts] = await Promise.all([
    Promise.all(secure.map((proxy) => listCertificateNames(proxy, directory))),
    Promise.all(proxies.map((proxy) => listPatternHosts(proxy, context, directory))),
  ]);
  const normalize = (names: readonly string[]) =>
    [...new Set(names.map((name) => name.toLowerCase()))].sort().slice(0, MAX_HOSTS);
  const configured = normalize(listHosts(context));
  const code = context.servers.map((server) => withoutComments(server, server.configuration)).join("\n");
  return {
    configured,
    hosts: normalize([...configured, ...patternHosts.flatMap((each) => each ?? [])]),
    tlsNames: [...new Set(certificateNames.flat())].filter((name) => !configured.includes(name)),
    silent: proxies.flatMap(({ resource }, index) => (patternHosts[index] ? [] : resource)),
    ports: listPorts(context),
    code,
    dependsOnSender: DEPENDS_ON_SENDER.some((rule) => rule.test(code)),
  };
}

/**
 * Resolves with the complete host names among the keys that the current worker has loaded from pattern files, or with
 * undefined if they are unknown. A name is left out if its map selects no backend, because HAProxy ignores that.
 */
async function listPatternHosts(proxy: LoadedServer, context: SiteContext, directory: string) {
  const files = haproxyHostFiles(proxy.configuration);
  const own = context.backends.filter(({ resource }) => resource === proxy.resource);
  if (own.length === 0 && files.some(({ selectsBackend }) => selectsBackend)) return undefined;
  const backends = new Set(own.map(({ backend }) => backend));
  return (await readPatternFiles(proxy, directory, files))?.flatMap(({ entries, selectsBackend }) =>
    entries.flatMap(({ key, value }) => (HOST_NAME.test(key) && !(selectsBackend && !backends.has(value)) ? key : [])),
  );
}

/** Returns what the configurations say about each listener. */
export function describePorts(context: SiteContext): SurveyedPort[] {
  const ports = listPorts(context);
  const { allTcp, allUdp } = context.listeners;
  const describe = (listener: FoundListener) => pick(listener, "address", "port", "isBoundToAddress");
  const filteredUdp = context.servers.filter(isNginx).flatMap((each) => nginxFilteredUdpPorts(each.configuration));
  return [
    ...allTcp.map((each) => ({ ...describe(each), protocol: protocolOf(each, ports), ...routingOf(each, ports) })),
    ...allUdp.map(
      (each): SurveyedPort => ({
        ...describe(each),
        protocol: "udp",
        paths: [],
        hostPatterns: [],
        filtersClients: linesFor(each, filteredUdp).length > 0,
      }),
    ),
  ];
}

function listHosts({ servers, addresses }: SiteContext): string[] {
  const hosts = servers.flatMap((server) =>
    isNginx(server)
      ? nginxHosts(listServingBlocks(server.configuration, addresses))
      : haproxyHosts(server.configuration),
  );
  return [...new Set(hosts)].slice(0, MAX_HOSTS);
}

function listPorts({ servers, frontends }: SiteContext): ConfiguredPort[] {
  return servers.flatMap((server) => {
    if (isNginx(server)) return nginxPorts(server.configuration);
    const own = frontends.filter(({ resource }) => resource === server.resource).map(({ frontend }) => frontend);
    return haproxyPorts(server.configuration, own);
  });
}
