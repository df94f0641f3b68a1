/** A sample is one look of the canary test at its node. */

import type { Configuration } from "../../cib/configuration.js";
import { portLossName } from "../../cib/files/canary-report.js";
import type { Expectation } from "../../cib/health/backend-expectations.js";
import { backendId, expectationsOf, requiredBackends } from "../../cib/health/backend-states.js";
import { type NodeFacts, nodeFaults } from "../../cib/health/node-faults.js";
import type { ProbeFailure } from "../../cib/health/probe-results.js";
import type { Subject } from "../../model/subject.js";
import { FAULT_TEXTS } from "../forecast/fault-texts.js";
import { isRequired } from "../survey/compare.js";
import type { Endpoint, Survey, SurveyedBackend, Upstream } from "../survey/survey.js";
import { endpointSubject, type Loss, namedLoss } from "./loss.js";
import { type CanaryPlan, hasOnlyProxies } from "./plan.js";
import { portGivesOnlyErrors } from "./server-errors.js";

/** The findings of the address probe that come from the connections and requests of real clients. */
const PROBED_TRAFFIC: Partial<Record<ProbeFailure["cause"], Loss["kind"]>> = {
  limit: "limit",
  "not-accepting": "limit",
  "server-errors": "traffic",
};

/** A survey without the optional backends, together with what only the node's status knows. */
export interface Sample extends Survey {
  readonly faults: readonly Loss[];
  /** Also the optional ones. `stated` is the expectation that the administrator has stored. */
  readonly allBackends: readonly (SurveyedBackend & { readonly stated?: Expectation | undefined })[];
  /** The TCP ports that give only server errors, and that the administrator has not stated. */
  readonly failingPorts?: readonly Endpoint[];
  /** In milliseconds since 1970. */
  readonly time: number;
}

/** Returns a sample. The backends of a proxy that the host cannot ask, such as LVS, are those of its last monitor. */
export function takeSample(
  plan: CanaryPlan,
  survey: Survey,
  configuration: Configuration,
  node: NodeFacts,
  time: number,
): Sample {
  const monitored = requiredBackends(configuration, node.attributes).filter(
    ({ resource }) => plan.resources.includes(resource) && !survey.reporting.includes(resource),
  );
  const backends = [...survey.backends.filter((each) => isRequired(configuration, each)), ...monitored];
  const allBackends = survey.backends.map((each) => ({
    ...each,
    stated: expectationsOf(configuration, each.resource).get(each.backend),
  }));
  const faults = nodeFaults(configuration, node).flatMap((fault): Loss | [] => {
    const { kind, resource } = fault;
    if (kind === "check" && plan.checks.includes(resource)) {
      const reason = `${FAULT_TEXTS.check.statement(resource, "")} (${fault.reason})`;
      return { kind, subject: { kind: "resource", id: resource }, resource, reason, lags: true };
    }
    const isProbed = kind === "address-probe" && plan.services.includes(fault.service) && fault.cause !== "duplicate";
    return isProbed ? { ...probeLoss(fault), resource, lags: true } : [];
  });
  // A list of stated ports often omits the UDP ones, so all those of a proxy count.
  const udpListeners = hasOnlyProxies(plan)
    ? survey.ports.filter(({ protocol }) => protocol === "udp")
    : survey.udpListeners;
  const isStated = ({ port }: Endpoint) => plan.addresses.some(({ ports }) => ports?.includes(port));
  const failingPorts = survey.ports.filter((each) => portGivesOnlyErrors(each, survey) && !isStated(each));
  return { ...survey, udpListeners, backends, allBackends, failingPorts, faults, time };
}

function probeLoss(failure: Omit<ProbeFailure, "since">): Loss {
  const { cause, resource, address, port, protocol, backendName, reason } = failure;
  const kind = PROBED_TRAFFIC[cause] ?? "address-probe";
  if (backendName) return namedLoss(kind, { kind: "backend", id: backendName }, reason);
  const subject: Subject =
    address && port ? endpointSubject({ address, port }, protocol) : { kind: "resource", id: resource };
  if (kind !== "address-probe") return { kind, subject, name: `${kind}:${resource}`, reason };
  const name = cause === "check" || !port ? undefined : portLossName(port, protocol === "udp");
  return { kind, subject, name, reason };
}

/** Returns the backends that are optional only because they get no clients. */
export function unusedBackends({ allBackends }: Sample): SurveyedBackend[] {
  return allBackends.filter(({ unused, stated }) => unused && !stated);
}

/** Returns the servers that are meant to accept connections. In other backends, some may be down by design. */
export function requiredUpstreams({ upstreams, allBackends }: Sample): Upstream[] {
  const lenient = allBackends.filter(({ stated, unused }) => (stated ? stated !== "all" : unused));
  const ids = new Set(lenient.map(backendId));
  return upstreams.filter((each) => !ids.has(backendId(each)));
}
