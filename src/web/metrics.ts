/**
 * The cluster status, as seen by the local node, in Prometheus format.
 *
 * Every configured object always has its series, with the value 0 if necessary. That keeps graphs free of gaps and lets
 * alerts match a resource that runs nowhere.
 */

import { Gauge, Registry } from "prom-client";
import { fileState } from "../core/cib/files/file-status.js";
import { NO_FILES } from "../core/cib/files/managed-files.js";
import { EXPECTATIONS } from "../core/cib/health/backend-expectations.js";
import { describeSubject } from "../core/model/subject.js";
import { MISMATCH_SETTINGS } from "../core/protocol/client-api.js";
import { lastPassedTest } from "../core/resources/fencing/passed-tests.js";
import { type ActiveView, type InstanceView, instanceViews } from "../core/resources/scheduler/current.js";
import { rootId } from "../core/resources/scheduler/resolve/settings.js";
import { voteCounts } from "../status/cluster/membership.js";
import { ticketViews } from "../status/cluster/tickets.js";
import { DEFAULT_DISPLAY } from "../status/display-options.js";
import { probeResultOf } from "../status/health/address-probe.js";
import { type Assessment, assessmentOf } from "../status/health/assessment.js";
import { backendServers, nodeBackends } from "../status/health/backends.js";
import { checkRows } from "../status/health/checks.js";
import { listFaults } from "../status/health/faults.js";
import type { StatusModel } from "../status/model.js";
import { checkHealth } from "../status/problems/summary.js";
import { failureBans, nodeHistory } from "../status/resources/history.js";

type Sample = readonly [labels: Readonly<Record<string, string | number>>, value: number | boolean];

interface Metric {
  readonly help: string;
  readonly samples: (status: StatusModel, services: Assessment) => readonly Sample[];
}

const NODE_STATES = ["online", "standby", "maintenance", "pending", "unclean"] as const;
const SERVICE_STATES = ["up", "degraded", "down", "unknown", "passive", "starting", "not monitored"] as const;
const SERVER_STATES = ["ready", "drain", "maint"] as const;
const BACKEND_FAULTS = ["empty-backend", "backup-only"] as const;
const FILE_STATES = ["current", "candidate", "drifted", "outdated", "offline"] as const;
const FENCING_STATES = ["pending", "succeeded", "failed"] as const;

/** By name, without the prefix `quorate_`. */
const METRICS: Readonly<Record<string, Metric>> = {
  info: {
    help: "Always 1. The labels give the cluster name, the local node and its version",
    samples: ({ state: { cluster, self, version } }) => [[{ cluster, node: self, version }, 1]],
  },
  health: {
    help: "Overall health as reported by crm_mon -s: 0 OK, 1 WARN, 2 CRIT",
    samples: (status, services) => [[{}, checkHealth(status, services).exitCode]],
  },
  service_state: {
    help: "Whether a service is in the given state, as its clients see it",
    samples: (_, services) => services.flatMap(({ id, state }) => stateSamples({ service: id }, SERVICE_STATES, state)),
  },
  service_survives_loss: {
    help: "Whether a service would survive the loss of an online node for all its clients. Absent if it is down, or if the cluster cannot tell",
    samples: (_, services) =>
      services.flatMap(({ id: service, losses }) =>
        losses
          .filter(({ outcome }) => outcome !== "conditional" && outcome !== "unknown")
          .map(({ node, outcome }): Sample => [{ service, node }, outcome === "survives"]),
      ),
  },
  standby_difference: {
    help: "Always 1, while a standby would not serve something that the holder of a service does",
    samples: ({ view }) =>
      listFaults(view, "difference").map(({ service, node, difference: { kind, subject, reason } }) => [
        { service, node, kind, subject: describeSubject(subject), reason },
        1,
      ]),
  },
  service_probed: {
    help: "Whether another node tries the ports of a service through its address",
    samples: ({ view }, services) =>
      services.map((each) => [{ service: each.id }, probeResultOf(view, each)?.isProbed ?? false]),
  },
  address_problem: {
    help: "Always 1, while the address probe of a service fails. The node holds the address",
    samples: ({ view }) =>
      listFaults(view, "address-probe").map(({ service, node, cause, reason }) => [
        { service, node, cause, reason },
        1,
      ]),
  },
  check_passing: {
    help: "Whether a health check passes on a node. Absent if it has no result there",
    samples: (status) => checkRows(status).map(({ id: check, node, state }) => [{ check, node }, state === "passing"]),
  },
  check_changed_seconds: {
    help: "Unix time since which a health check has been passing or failing on a node",
    samples: (status) => checkRows(status).map(({ id: check, node, since }) => [{ check, node }, since / 1000]),
  },
  check_problem: {
    help: "Always 1, while a health check fails on a node where it should pass",
    samples: ({ view }) =>
      listFaults(view, "check").map(({ resource: check, node, reason }) => [{ check, node, reason }, 1]),
  },
  quorate: { help: "Whether the local partition has quorum", samples: ({ state }) => [[{}, state.quorate]] },
  votes: {
    help: "Number of votes: counted, expected, and needed for quorum",
    samples: ({ state }) => {
      const { votes, expected, requiredVotes } = voteCounts(state);
      return [
        [{ kind: "counted" }, votes],
        [{ kind: "expected" }, expected],
        [{ kind: "needed" }, requiredVotes],
      ];
    },
  },
  maintenance_mode: {
    help: "Whether the cluster is in maintenance mode",
    samples: ({ view }) => [[{}, view.settings.options["maintenance-mode"]]],
  },
  configuration_changed_seconds: {
    help: "Unix time of the last configuration change",
    samples: ({ state }) => [[{}, state.revision.time / 1000]],
  },
  node: {
    help: "Whether a node is in the given state. A node can be in several states",
    samples: ({ view }) =>
      view.nodes.flatMap((node) => {
        const flags = { ...node, unclean: node.unclean !== undefined };
        return NODE_STATES.map((state): Sample => [{ node: node.name, state }, flags[state]]);
      }),
  },
  node_dc: {
    help: "Whether a node is the DC",
    samples: ({ view, state }) => view.nodes.map(({ name }) => [{ node: name }, name === state.dc]),
  },
  node_mismatch: {
    help: "Whether a node differs from the local node in a setting that must match, such as the token timeout or the key",
    samples: ({ view, state: { mismatches = [] } }) =>
      view.nodes.flatMap(({ name: node }) =>
        MISMATCH_SETTINGS.map(
          (setting): Sample => [
            { node, setting },
            mismatches.some((each) => each.node === node && each.setting === setting),
          ],
        ),
      ),
  },
  link_up: {
    help: "Whether a link between the local node and a peer is up",
    samples: ({ state }) => state.links.map(({ peer, link, up }) => [{ peer, link }, up]),
  },
  resource_active: {
    help: "Instances of a resource that are, or may be, active on a node",
    samples: (status) => countPerNode(status, () => true),
  },
  resource_promoted: {
    help: "Instances of a resource that are promoted on a node",
    samples: (status) => countPerNode(status, ({ role }) => role === "Promoted"),
  },
  resource_failed: {
    help: "Instances of a resource that have failed on a node",
    samples: (status) => countPerNode(status, ({ failed }) => failed),
  },
  resource_managed: {
    help: "Whether a resource is managed",
    samples: (status) =>
      groupByResource(status).map(([resource, instances]) => [
        { resource },
        instances.every((instance) => instance.managed),
      ]),
  },
  readiness_problem: {
    help: "Always 1, while a readiness test reports a problem. Unless the state is warning, the node cannot take over the service",
    samples: ({ view }) =>
      listFaults(view, "readiness").map(({ node, resource, state, reason }) => [
        { node, service: rootId(view.settings, resource), resource, state, reason },
        1,
      ]),
  },
  resource_fail_count: {
    help: "Fail count of a resource on a node",
    samples: (status) =>
      status.view.nodes.flatMap(({ name: node }) =>
        nodeHistory(node, status, DEFAULT_DISPLAY).map(
          ({ instance, failures }): Sample => [{ resource: instance.historyId, node }, failures.count],
        ),
      ),
  },
  resource_banned: {
    help: "Whether a resource is banned from a node because of failures",
    samples: (status) => {
      const bans = failureBans(status);
      return resourceNodePairs(status).map(([resource, node]) => [
        { resource, node },
        bans.some((ban) => ban.resource === resource && ban.node === node),
      ]);
    },
  },
  fencing_proved_seconds: {
    help: "Unix time at which a device last fenced the node successfully, or 0",
    samples: ({ view, state }) =>
      view.nodes.map(({ name }) => [
        { node: name },
        (lastPassedTest(state.revision.configuration, state.status, name)?.time ?? 0) / 1000,
      ]),
  },
  fencing_actions: {
    help: "Number of actions against a node in the fencing history",
    samples: ({ view, state }) =>
      view.nodes.flatMap(({ name: node }) =>
        FENCING_STATES.map((outcome): Sample => {
          const records = state.status.fencing.filter((record) => record.target === node && record.state === outcome);
          return [{ node, state: outcome }, records.length];
        }),
      ),
  },
  backend_servers: {
    help: "Number of servers in a proxy backend, as reported by its agent",
    samples: (status) => {
      const reports = status.view.nodes.map(({ name: node }) => ({ node, backends: nodeBackends(node, status) }));
      const names = new Set(reports.flatMap(({ backends }) => backends.map(({ id }) => id)));
      return reports.flatMap(({ node, backends }) =>
        [...names].flatMap((backend): Sample[] => {
          const { up = 0, down = 0 } = backends.find((each) => each.id === backend) ?? {};
          return [
            [{ node, backend, state: "up" }, up],
            [{ node, backend, state: "down" }, down],
          ];
        }),
      );
    },
  },
  backend_expectation: {
    help: "Whether a backend has the given expectation, by default or from crm backend expect",
    samples: (status) =>
      status.view.nodes
        .flatMap(({ name }) => nodeBackends(name, status))
        .flatMap(({ resource, backend, expectation }) =>
          EXPECTATIONS.map((each): Sample => [{ resource, backend, expectation: each }, each === expectation]),
        ),
  },
  backend_fault: {
    help: "Whether a backend has no server or only backup servers on a node, against its expectation",
    samples: (status) =>
      status.view.nodes.flatMap(({ name: node }) =>
        nodeBackends(node, status).flatMap(({ resource, backend, fault }) =>
          BACKEND_FAULTS.map((kind): Sample => [{ resource, backend, node, kind }, kind === fault]),
        ),
      ),
  },
  backend_server_fault: {
    help: "Whether a backend server is down for the proxy on a node, against the expectation of its backend",
    samples: (status) =>
      backendServers(status).flatMap(({ resource, backend, server, reports, faultyOn }) =>
        reports.map(({ node }): Sample => [{ resource, backend, server, node }, faultyOn.includes(node)]),
      ),
  },
  backend_server_state: {
    help: "Whether a backend server is in the given administrative state, as set with crm backend",
    samples: (status) =>
      backendServers(status).flatMap(({ resource, backend, server, state }) =>
        stateSamples({ resource, backend, server }, SERVER_STATES, state),
      ),
  },
  backend_server_up: {
    help: "Whether a backend server passes the health check of the proxy on a node. Absent if it is not checked",
    samples: (status) =>
      backendServers(status).flatMap(({ resource, backend, server, reports }) =>
        reports
          .filter(({ health }) => health !== "unchecked")
          .map(({ node, health }): Sample => [{ resource, backend, server, node }, health === "up"]),
      ),
  },
  backend_server_weight: {
    help: "Weight of a backend server",
    samples: (status) =>
      backendServers(status).flatMap(({ resource, backend, server, weight }): Sample[] =>
        weight === undefined ? [] : [[{ resource, backend, server }, weight]],
      ),
  },
  ticket_granted: {
    help: "Whether a ticket is granted to this site",
    samples: ({ state }) => ticketViews(state).map(({ name, granted }) => [{ ticket: name }, granted]),
  },
  ticket_standby: {
    help: "Whether a ticket is in standby at this site",
    samples: ({ state }) => ticketViews(state).map(({ name, standby }) => [{ ticket: name }, standby]),
  },
  file_state: {
    help: "Whether a node's copy of a managed file is in the given state",
    samples: ({ view, state: { revision, status } }) => {
      const { files = NO_FILES } = revision;
      return files.current.flatMap((file) =>
        view.nodes.flatMap(({ name: node }) =>
          stateSamples({ path: file.path, node }, FILE_STATES, fileState(files, file, status, node).state),
        ),
      );
    },
  },
  certificate_expiry_seconds: {
    help: "Unix time at which the first certificate in a managed file expires",
    samples: ({ state }) =>
      (state.revision.files?.current ?? []).flatMap(({ path, expires }): Sample[] =>
        expires === undefined ? [] : [[{ path }, expires / 1000]],
      ),
  },
};

/** Renders the metrics. `status` is undefined if the daemon is unreachable; only `quorate_up 0` is reported then. */
export async function renderMetrics(
  status: StatusModel | undefined,
  services = status ? assessmentOf(status) : [],
): Promise<string> {
  const registry = new Registry();
  addMetric(registry, "up", "Whether the local cluster daemon responds", [[{}, status !== undefined]]);
  if (status)
    for (const [name, { help, samples }] of Object.entries(METRICS))
      addMetric(registry, name, help, samples(status, services));
  // Prometheus reserves the suffix _count for histograms and summaries, but allows it for untyped metrics.
  return (await registry.metrics()).replace(/^(# TYPE \w+_count) gauge$/gm, "$1 untyped");
}

function addMetric(registry: Registry, name: string, help: string, metricSamples: readonly Sample[]): void {
  const [first] = metricSamples;
  // prom-client would report 0 for a gauge without samples.
  if (!first) return;
  const gauge = new Gauge({ name: `quorate_${name}`, help, labelNames: Object.keys(first[0]), registers: [registry] });
  for (const [labels, value] of metricSamples) gauge.set(labels, Number(value));
}

/** Returns one sample for each state, of which only the current one is 1. */
function stateSamples(labels: Sample[0], states: readonly string[], current: string): Sample[] {
  return states.map((state) => [{ ...labels, state }, state === current]);
}

function countPerNode(status: StatusModel, isCounted: (activity: ActiveView) => boolean): Sample[] {
  const instances = new Map(groupByResource(status));
  return resourceNodePairs(status).map(([resource, node]) => {
    const activities =
      instances.get(resource)?.flatMap(({ on }) => on.filter((activity) => activity.node === node)) ?? [];
    return [{ resource, node }, activities.filter(isCounted).length];
  });
}

function resourceNodePairs(status: StatusModel): [resource: string, node: string][] {
  return groupByResource(status).flatMap(([resource]) =>
    status.view.nodes.map(({ name }): [string, string] => [resource, name]),
  );
}

/** Groups instances by resource name. The instances of an anonymous clone share one name. */
function groupByResource({ view }: StatusModel): [resource: string, instances: readonly InstanceView[]][] {
  return [...Map.groupBy(view.resources.flatMap(instanceViews), ({ historyId }) => historyId)];
}
