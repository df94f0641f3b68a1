/** Observes what this node serves: its listeners, backends and sites (core/survey). */
import { isHaproxy } from "../../core/cib/health/server-states.js";
import { pick } from "../../core/model/records.js";
import type { Survey, SurveyRequest } from "../../core/survey/survey.js";
import { surveyBackends } from "./haproxy.js";
import { type FoundListener, findListeners, type Snapshot, type Subject, takeSnapshot } from "./listeners.js";
import type { ServerHost } from "./server-sockets.js";
import { findSites, type SiteContext, type Sites, visitSites } from "./sites.js";
import { loadedConfiguration } from "./state-files.js";

/** Resolves with the survey within a few seconds. Rejects if the kernel cannot be asked. */
export async function surveyServers(request: SurveyRequest, host: ServerHost): Promise<Survey> {
  const { state, context } = await observeServers(request, takeSnapshot([request]), host);
  const { requests } = request;
  const sites = await (requests === "loaded" ? findSites(context, host.directory) : visitSites(context, requests));
  return { ...state, ...pick(sites, "hosts", "replies", "certificates") };
}

/** Resolves with the part of a survey that sends no request to a site, and with what such requests need. */
export async function observeServers(
  subject: Subject,
  snapshot: Snapshot,
  host: ServerHost,
): Promise<{ readonly state: Omit<Survey, keyof Sites>; readonly context: SiteContext }> {
  const listeners = await findListeners(subject, snapshot, host);
  const servers = subject.servers.map((each) => ({
    ...each,
    configuration: loadedConfiguration(each, host.directory),
  }));
  const reports = await Promise.all(servers.filter(isHaproxy).map((proxy) => surveyBackends(proxy, host.directory)));
  const proxies = reports.filter((each) => each !== undefined);
  const frontends = proxies.flatMap((each) => each.frontends);
  const describe = (listener: FoundListener) => pick(listener, "address", "port", "isBoundToAddress");
  return {
    state: {
      listeners: listeners.tcp.map(describe),
      udpListeners: listeners.udp.map(describe),
      reporting: proxies.map(({ proxy }) => proxy.resource),
      backends: proxies.flatMap(({ backends }) => backends),
      frontends,
      limits: proxies.flatMap(({ limits }) => limits),
    },
    context: { servers, addresses: subject.addresses, listeners, frontends },
  };
}
