/** Observes what this node serves: its listeners, backends and sites (core/survey). */
import { Network } from "../../agents/builtin/vip/network.js";
import type { ProbedServer } from "../../core/address-probe/tasks.js";
import { isSamePort } from "../../core/cib/health/probe-results.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import type { Endpoint, HttpEndpoint, Survey, SurveyRequest } from "../../core/survey/survey.js";
import { surveyBackends } from "./haproxy.js";
import { type ConfiguredPort, haproxyHosts, haproxyPorts, nginxHosts, nginxPorts, schemeOf } from "./http-ports.js";
import { type Route, requestRoot } from "./request.js";
import { listListeners, type ServerHost, selectOwnSockets, socketsByPort } from "./server-sockets.js";
import { loadedConfiguration } from "./state-files.js";

const MAX_REQUESTS = 32;
const MAX_HOSTS = 1000;

/** Resolves with the survey within a few seconds. Rejects if the kernel cannot be asked. */
export async function surveyServers(request: SurveyRequest, host: ServerHost): Promise<Survey> {
  const { servers, addresses } = request;
  const all = await findListeners(request, host);
  const listeners = all.filter(({ address, port }) =>
    addresses.some((each) => each.address === address && (each.ports?.includes(port) ?? true)),
  );
  const reports = await Promise.all(servers.filter(isHaproxy).map((proxy) => surveyBackends(proxy, host.directory)));
  const proxies = reports.filter((each) => each !== undefined);
  const frontends = proxies.flatMap((each) => each.frontends);
  const hosts = [...new Set(servers.flatMap((server) => configuredHosts(server, host)))].slice(0, MAX_HOSTS);
  const endpoints =
    request.requests === "configured"
      ? selectHttpEndpoints(
          listeners,
          hosts,
          servers.flatMap((server) => configuredPorts(server, frontends, host)),
        )
      : request.requests;
  const code = servers.map((server) => loadedConfiguration(server, host.directory).replace(/#.*/g, "")).join("\n");
  const rules = { filtersBySource: /\bsrc\b/.test(code), limitsRates: /\btrack-sc/.test(code) };
  const replies = await Promise.all(
    endpoints.flatMap((endpoint) => {
      const route = listeners.find((each) => isSamePort(each, endpoint))?.route;
      return route ? requestRoot(endpoint, { route, listeners: all, ...rules }) : [];
    }),
  );
  return {
    listeners: listeners.map(({ address, port }) => ({ address, port })),
    udpListeners: [],
    certificates: [],
    hosts,
    replies: replies.filter((each) => each !== undefined),
    reporting: proxies.map(({ proxy }) => proxy.resource),
    backends: proxies.flatMap(({ backends }) => backends),
    frontends,
    limits: proxies.flatMap(({ limits }) => limits),
  };
}

async function findListeners({ servers, addresses }: SurveyRequest, host: ServerHost) {
  const sockets = await selectOwnSockets(servers, listListeners(addresses.map(({ address }) => address)), host);
  const network = new Network();
  return addresses.flatMap(({ address, foreignPorts = [] }) => {
    const isHolder = network.holders([address]).length > 0;
    return socketsByPort(address, [...sockets, ...listListeners([address], [...foreignPorts])]).map(([port, own]) => {
      const onStandby = own.some(({ local }) => local.address === address) ? "loopback" : "node-address";
      const route: Route = isHolder ? "service-address" : onStandby;
      return { address, port, route };
    });
  });
}

function configuredHosts(server: ProbedServer, host: ServerHost): string[] {
  return (server.agent.type === "nginx" ? nginxHosts : haproxyHosts)(loadedConfiguration(server, host.directory));
}

function configuredPorts(server: ProbedServer, frontends: Survey["frontends"], host: ServerHost): ConfiguredPort[] {
  const text = loadedConfiguration(server, host.directory);
  if (server.agent.type === "nginx") return nginxPorts(text);
  const own = frontends.filter(({ resource }) => resource === server.resource).map(({ frontend }) => frontend);
  return haproxyPorts(text, own);
}

/**
 * Returns the HTTP and HTTPS endpoints to request, without and with each host name. Another protocol gets no request,
 * because a database or a mail server would count it as an attack.
 */
function selectHttpEndpoints(
  listeners: readonly Endpoint[],
  hosts: readonly string[],
  configured: readonly ConfiguredPort[],
): HttpEndpoint[] {
  const bare = listeners
    .flatMap(({ address, port }) => {
      const scheme = schemeOf({ address, port }, configured);
      return scheme ? { address, port, scheme } : [];
    })
    .slice(0, MAX_REQUESTS / 2);
  const named = hosts.flatMap((host) => bare.map((endpoint) => ({ ...endpoint, host })));
  return [...bare, ...named].slice(0, MAX_REQUESTS);
}
