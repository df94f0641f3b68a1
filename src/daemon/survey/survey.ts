/** Observes what this node serves: its listeners, backends and sites (core/health/survey). */

import { isHaproxy } from "../../core/cib/health/server-states.js";
import { type DeadEnd, EMPTY_SURVEY, type Survey, type SurveyRequest } from "../../core/health/survey/survey.js";
import { pick } from "../../core/model/records.js";
import { findHaproxyDeadEnds, findNginxDeadEnds } from "./dead-ends.js";
import { readPatternFiles, surveyBackends } from "./haproxy.js";
import { type FoundListener, findListeners, type Snapshot, type SurveyScope, takeSnapshot } from "./listeners.js";
import { tryNginxUpstreams } from "./nginx.js";
import { isNginx, listServingBlocks } from "./nginx-configuration.js";
import type { ServerHost } from "./server-sockets.js";
import { describePorts, type LoadedServer, type SiteContext } from "./site-configuration.js";
import { visitSites } from "./sites.js";
import { loadedConfiguration } from "./state-files.js";

/** Resolves with the survey within a few seconds. Rejects if the kernel cannot be asked. */
export async function surveyServers(request: SurveyRequest, host: ServerHost): Promise<Survey> {
  const { state, context } = await observeServers(request, takeSnapshot([request]), host);
  const { requests } = request;
  const survey = { ...EMPTY_SURVEY, ...state, ports: describePorts(context) };
  if (requests === "loaded") return { ...survey, ...(await visitSites(context, host.directory, requests)).visited };
  // A backend may fail its first check only after the requests have ended.
  const deadEnds = await listHaproxyDeadEnds(context, host.directory);
  if (requests === "none") return { ...survey, deadEnds };
  const tryUpstreams = async ({ resource, configuration }: LoadedServer) => {
    const blocks = listServingBlocks(configuration, request.addresses);
    const upstreams = await tryNginxUpstreams(resource, blocks);
    return { upstreams, deadEnds: findNginxDeadEnds(resource, blocks, upstreams) };
  };
  const [{ visited }, ...tried] = await Promise.all([
    visitSites(context, host.directory, requests),
    ...context.servers.filter(isNginx).map(tryUpstreams),
  ]);
  return {
    ...survey,
    ...visited,
    upstreams: [...state.upstreams, ...tried.flatMap((each) => each.upstreams)],
    deadEnds: [...deadEnds, ...tried.flatMap((each) => each.deadEnds)],
  };
}

async function listHaproxyDeadEnds({ servers, backends }: SiteContext, directory: string): Promise<DeadEnd[]> {
  const lists = servers.filter(isHaproxy).map((proxy) =>
    findHaproxyDeadEnds(
      proxy.configuration,
      backends.filter(({ resource }) => resource === proxy.resource),
      (files) => readPatternFiles(proxy, directory, files),
    ),
  );
  return (await Promise.all(lists)).flat();
}

type ServerState = Pick<
  Survey,
  "listeners" | "udpListeners" | "reporting" | "backends" | "upstreams" | "frontends" | "limits"
>;

/** Resolves with the part of a survey that sends no request to a site, and with what such requests need. */
export async function observeServers(
  scope: SurveyScope,
  snapshot: Snapshot,
  host: ServerHost,
): Promise<{ readonly state: ServerState; readonly context: SiteContext }> {
  const listeners = await findListeners(scope, snapshot, host);
  const servers = scope.servers.map((each) => ({
    ...each,
    configuration: loadedConfiguration(each, host.directory),
  }));
  const reports = await Promise.all(servers.filter(isHaproxy).map((proxy) => surveyBackends(proxy, host.directory)));
  const proxies = reports.filter((each) => each !== undefined);
  const frontends = proxies.flatMap((each) => each.frontends);
  const backends = proxies.flatMap((each) => each.backends);
  const describe = (listener: FoundListener) => pick(listener, "address", "port", "isBoundToAddress");
  return {
    state: {
      listeners: listeners.tcp.map(describe),
      udpListeners: listeners.udp.map(describe),
      reporting: proxies.map(({ proxy }) => proxy.resource),
      backends,
      upstreams: proxies.flatMap(({ upstreams }) => upstreams),
      frontends,
      limits: proxies.flatMap(({ limits }) => limits),
    },
    context: { servers, addresses: scope.addresses, listeners, frontends, backends },
  };
}
