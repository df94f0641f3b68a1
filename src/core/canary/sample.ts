/** A sample is one look of the canary test at its node. */
import type { Configuration } from "../cib/configuration.js";
import { portLossName, type ReportedLoss } from "../cib/files/canary-report.js";
import type { Expectation } from "../cib/health/backend-expectations.js";
import { backendId, expectationsOf, requiredBackends } from "../cib/health/backend-states.js";
import { type NodeFacts, nodeFaults } from "../cib/health/node-faults.js";
import type { ProbeFailure } from "../cib/health/probe-results.js";
import { FAULT_TEXTS } from "../services/fault-texts.js";
import { isRequired } from "../survey/compare.js";
import type { Endpoint, Survey, SurveyedBackend, Upstream } from "../survey/survey.js";
import { type CanaryPlan, hasOnlyProxies } from "./plan.js";
import { portGivesOnlyErrors } from "./server-errors.js";

/** The findings of the address probe that come from the connections and requests of real clients. */
const PROBED_TRAFFIC: Partial<Record<ProbeFailure["cause"], Loss["kind"]>> = {
  limit: "limit",
  "not-accepting": "limit",
  "server-errors": "traffic",
};

export interface Loss extends ReportedLoss {
  readonly kind:
    | "backend"
    | "server"
    | "listener"
    | "protocol"
    | "site"
    | "certificate"
    | "reply"
    | "limit"
    | "traffic"
    | "check"
    | "address-probe";
  /** Tells it from the other losses of its kind. */
  readonly subject: string;
  /** It is read from the status, which lags by some seconds. */
  readonly lags?: boolean;
  /** A sound proxy may have it for some seconds after a reload. */
  readonly mayEnd?: boolean;
}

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
      return { kind, subject: resource, reason, lags: true };
    }
    if (kind === "address-probe" && plan.services.includes(fault.service) && fault.cause !== "duplicate") {
      const subject = [resource, fault.address, fault.port, fault.backendName].join();
      return {
        kind: PROBED_TRAFFIC[fault.cause] ?? kind,
        subject,
        name: nameProbeLoss(fault),
        reason: fault.reason,
        lags: true,
      };
    }
    return [];
  });
  // The stated ports must accept TCP, so they cannot name all UDP ports of a proxy.
  const udpListeners = hasOnlyProxies(plan)
    ? survey.ports.filter(({ protocol }) => protocol === "udp")
    : survey.udpListeners;
  const isStated = ({ port }: Endpoint) => plan.addresses.some(({ ports }) => ports?.includes(port));
  const failingPorts = survey.ports.filter((each) => portGivesOnlyErrors(each, survey) && !isStated(each));
  return { ...survey, udpListeners, backends, allBackends, failingPorts, faults, time };
}

function nameProbeLoss({ cause, resource, port, backendName }: Omit<ProbeFailure, "since">): string | undefined {
  const kind = PROBED_TRAFFIC[cause];
  if (kind) return `${kind}:${backendName ?? resource}`;
  return cause === "check" || port === undefined ? undefined : portLossName(port);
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
