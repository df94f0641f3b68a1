/** Observes what this node serves: its listeners, backends and sites (core/survey). */

import { isHaproxy } from "../../core/cib/health/server-states.js";
import { pick } from "../../core/model/records.js";
import { EMPTY_SURVEY, type Survey, type SurveyRequest } from "../../core/survey/survey.js";
import { surveyBackends } from "./haproxy.js";
import { type FoundListener, findListeners, type Snapshot, type Subject, takeSnapshot } from "./listeners.js";
import { tryNginxUpstreams } from "./nginx.js";
import { isNginx, listServingBlocks } from "./nginx-configuration.js";
import type { ServerHost } from "./server-sockets.js";
import { describePorts, findSites, type LoadedServer, type SiteContext, visitSites } from "./sites.js";
import { loadedConfiguration } from "./state-files.js";

/** Resolves with the survey within a few seconds. Rejects if the kernel cannot be asked. */
export async function surveyServers(request: SurveyRequest, host: ServerHost): Promise<Survey> {
  const { state, context } = await observeServers(request, takeSnapshot([request]), host);
  const { requests } = request;
  const survey = { ...EMPTY_SURVEY, ...state, ports: describePorts(context) };
  if (requests === "none") return survey;
  if (requests === "loaded")
    return { ...survey, ...pick(await findSites(context, host.directory), "hosts", "replies", "certificates") };
  const tryUpstreams = ({ resource, configuration }: LoadedServer) =>
    tryNginxUpstreams(resource, listServingBlocks(configuration, request.addresses));
  const [sites, ...upstreams] = await Promise.all([
    visitSites(context, host.directory, requests),
    ...context.servers.filter(isNginx).map(tryUpstreams),
  ]);
  return { ...survey, ...sites, upstreams: [...state.upstreams, ...upstreams.flat()] };
}

type ServerState = Pick<
  Survey,
  "listeners" | "udpListeners" | "reporting" | "backends" | "upstreams" | "frontends" | "limits"
>;

/** Resolves with the part of a survey that sends no request to a site, and with what such requests need. */
export async function observeServers(
  subject: Subject,
  snapshot: Snapshot,
  host: ServerHost,
): Promise<{ readonly state: ServerState; readonly context: SiteContext }> {
  const listeners = await findListeners(subject, snapshot, host);
  const servers = subject.servers.map((each) => ({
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
    context: { servers, addresses: subject.addresses, listeners, frontends, backends },
  };
}
