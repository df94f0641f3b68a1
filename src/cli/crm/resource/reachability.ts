/** `crm why` repeats the address probe, because the status takes some seconds to confirm a failure. */

import { traitsOf } from "../../../core/cib/agent-traits.js";
import { formatClientPort } from "../../../core/cib/health/client-ports.js";
import { includesEndpoint, isSamePort } from "../../../core/cib/health/probe-results.js";
import type { ServiceAssessment } from "../../../core/health/forecast/assessment.js";
import { adviseOnProbe, portCommand } from "../../../core/health/forecast/fault-texts.js";
import { ATTEMPT_TIMEOUT_MS, type PortRequest } from "../../../core/health/probe/tasks.js";
import { EMPTY_SURVEY, type Endpoint, type Survey, urlOf } from "../../../core/health/survey/survey.js";
import { at } from "../../../core/model/collections.js";
import { describePorts } from "../../../status/health/address-probe.js";
import type { StatusModel } from "../../../status/model.js";
import type { Finding } from "../../../status/problems/group.js";
import { CommandError } from "../../common/command-error.js";
import {
  describeDoubt,
  describeRound,
  type ProbeRound,
  probeNow,
  surveyHolder,
  tryFrom,
} from "../../operations/address-probe.js";
import type { Session } from "../../operations/session.js";

const MAX_SERVICES = 2;
const MAX_PROBLEMS = 2;
const HTTP_PORT = 80;
/** HAProxy answers with this status if no rule selects a backend. */
const NO_ROUTE_STATUS = 503;

/** `suspect` is the primitive whose logs may explain the problem. */
export type Observation =
  | { readonly kind: "note"; readonly text: string }
  | { readonly kind: "problem"; readonly text: string; readonly suspect?: Pick<Finding, "resource" | "nodes"> };

/** Returns the outcome of a fresh round for services that seem up. Only root may ask for one. */
export async function observeFromNetwork(
  session: Session,
  model: StatusModel,
  services: readonly ServiceAssessment[],
): Promise<Observation[]> {
  if (!session.isLive) return [];
  const results = services.slice(0, MAX_SERVICES).map((service) =>
    observe(session, model, service).catch((error): Observation[] => {
      if (!(error instanceof CommandError)) throw error;
      return [{ kind: "note", text: `${service.id} was not tried from the network: ${error.message}.` }];
    }),
  );
  return (await Promise.all(results)).flat();
}

async function observe(session: Session, model: StatusModel, service: ServiceAssessment): Promise<Observation[]> {
  const { configuration } = model.view.input;
  const round = await probeNow(session, model, service);
  if (!round) return [];
  const { plan, holder, expected, passed, failures, doubts } = round;
  const problems = [
    ...failures.map((failure) => `${failure.reason}; ${adviseOnProbe(configuration, failure, holder)}`),
    ...(passed.length === 0 ? doubts.map((doubt) => describeDoubt(configuration, round, doubt)) : []),
  ];
  const added = expected.length > 0 ? passed.filter((port) => !includesEndpoint(expected, port)) : [];
  const command = portCommand(
    configuration,
    at(plan.addresses, 0).resource,
    [...new Set(passed.map(({ port }) => port))].join(),
  );
  const notes = [
    ...describeRound(configuration, round),
    ...(passed.length > 0
      ? doubts.slice(0, 1).map((doubt) => `But ${describeDoubt(configuration, round, doubt)}.`)
      : []),
    ...(added.length > 0 ? [`To have ${describePorts(added)} probed too: ${command}`] : []),
  ];
  return [
    ...notes.map((text) => ({ kind: "note", text }) as const),
    ...problems.slice(0, MAX_PROBLEMS).map((text) => ({ kind: "problem", text }) as const),
    ...(failures.length === 0 ? await requestPage(session, round) : []),
  ];
}

/**
 * Returns the observations from an HTTP request that another node sends to the service's proxy. A proxy accepts
 * connections even if it cannot serve them. The daemon makes no such request, which would fill the logs.
 */
async function requestPage(session: Session, round: ProbeRound): Promise<Observation[]> {
  const { plan, holder, prober, passed } = round;
  const proxy = plan.servers.find(({ agent }) => traitsOf(agent).role === "proxy")?.resource;
  const port = passed.find((each) => each.port === HTTP_PORT && !each.protocol);
  if (!proxy || !port || !prober) return [];
  const url = new URL(`http://${formatClientPort(port)}/`).href;
  const request = async (statuses: [number, number]) => {
    const check: PortRequest["check"] = {
      target: { kind: "http", url, statuses: [statuses], verify: true },
      timeoutMs: ATTEMPT_TIMEOUT_MS,
    };
    const [attempt] = await tryFrom(session, prober, [{ ...port, service: plan.service, method: "check", check }]);
    return attempt;
  };
  const attempt = await request([200, 499]);
  if (attempt?.outcome !== "failed") return [];
  const note = (text: string): Observation[] => [{ kind: "note", text }];
  const survey = (await surveyHolder(session, round, "loaded")) ?? EMPTY_SURVEY;
  if (survey.ports.some((each) => isSamePort(each, port) && each.expectsProxyProtocol))
    return note(`The replies of ${url} were not tested, because that port expects the PROXY protocol.`);
  // A proxy that routes by host name may have no site for its bare address.
  const served = survey.replies.filter((each) => isSamePort(each, port) && each.grade === "served");
  const [site] = served;
  if (site && served.every(({ host }) => host !== undefined))
    return note(`${url} fails (${attempt.reason}), but ${holder} serves ${urlOf(site)}.`);
  if (mayLackRoute(survey, port) && (await request([NO_ROUTE_STATUS, NO_ROUTE_STATUS]))?.outcome === "passed")
    return note(
      `${url} fails (${attempt.reason}), but ${proxy} has rules for other names or paths, which were not tested.`,
    );
  const text = `${prober} connects, but its request for ${url} fails (${attempt.reason}); unless ${proxy} serves only certain names or paths, check its servers and rules`;
  return [{ kind: "problem", text, suspect: { resource: proxy, nodes: [holder] } }];
}

/** Returns whether the port has rules that a request for `/` at the bare address misses, and the survey shows no other cause. */
function mayLackRoute({ ports, replies, backends }: Survey, port: Endpoint): boolean {
  const named = replies.filter((each) => isSamePort(each, port) && each.host !== undefined);
  const hasPatterns = ports.some((each) => isSamePort(each, port) && each.paths.length + each.hostPatterns.length > 0);
  const hasServers = backends.every(({ state, unused }) => unused || state !== "empty");
  return hasServers && (hasPatterns || named.some(({ grade }) => grade === "rejected"));
}
