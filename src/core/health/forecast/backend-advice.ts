/** The expectations that would explain the faults of backends. Only the administrator can tell a design from an outage. */

import { traitsOf } from "../../cib/agent-traits.js";
import type { Configuration } from "../../cib/configuration.js";
import type { Expectation } from "../../cib/health/backend-expectations.js";
import { type Backend, expectationOf, expectationsOf, reportedBackends } from "../../cib/health/backend-states.js";
import { type BackendFault, type NodeFacts, nodeFaults } from "../../cib/health/node-faults.js";
import { reportingProxies } from "../../cib/health/server-states.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import { nameInCommand } from "../../cib/setups/resource-names.js";
import { listSetups, type StoredSetup } from "../../cib/setups/setups.js";
import { at } from "../../model/collections.js";
import type { ResourceId } from "../../model/names.js";
import { shellQuote } from "../../model/shell.js";
import type { ClusterState } from "../../protocol/client-api.js";
import { backendCommand } from "./backend-command.js";

/** For each kind of fault, the expectation that ends the alarm, and the case in which that is right. */
export const EXPLANATIONS = {
  "empty-backend": { expectation: "optional", condition: "clients do not need the backend" },
  "backup-only": { expectation: "one", condition: "the backup is a full replacement with a health check" },
  "server-down": { expectation: "one", condition: "that is by design, as with a primary and replicas" },
} as const satisfies Record<BackendFault["kind"], { expectation: Expectation; condition: string }>;

/** Returns a clause with the command that declares these faults normal. It covers those of the first one's kind and proxy. */
export function adviseExpectation(configuration: Configuration, faults: readonly BackendFault[]): string {
  const { kind, resource, backend, effect } = at(faults, 0);
  const isDeclared = expectationOf(configuration, resource, backend) === EXPLANATIONS[kind].expectation;
  const { expectation, condition } = EXPLANATIONS[isDeclared ? "empty-backend" : kind];
  const alike = faults.filter((each) => each.kind === kind && each.resource === resource);
  const backends = [...new Set(alike.map((each) => each.backend))].join();
  const selection =
    reportingProxies(configuration).length > 1 ? nameInCommand(configuration, resource, "server") : undefined;
  // Otherwise the command would only hide an outage.
  const proviso =
    effect === "serves-nobody" ? "only if the proxy serves its clients without any server" : `if ${condition}`;
  return `${proviso}, run \`${backendCommand("expect", [backends, expectation], selection)}\``;
}

/**
 * Returns one fault for each backend of the proxy that may look like this by design. All `nodes` must see the same faults
 * in it, the proxy must have a server, and the backend must have no stored expectation.
 */
export function findPossibleDesigns(
  configuration: Configuration,
  nodes: readonly NodeFacts[],
  proxy: ResourceId,
): BackendFault[] {
  const [first, ...others] = nodes.map((node) => {
    const faults = nodeFaults(configuration, node).filter((fault) => "backend" in fault);
    const own = faults.filter(({ resource }) => resource === proxy);
    return Map.groupBy(own, ({ backend }) => backend);
  });
  const outline = (faults: readonly BackendFault[] = []) =>
    faults
      .map((fault) => (fault.kind === "server-down" ? fault.server : `${fault.kind} ${fault.effect}`))
      .sort()
      .join();
  return [...(first ?? [])].flatMap(([backend, faults]) => {
    const isShared = others.every((other) => outline(other.get(backend)) === outline(faults));
    const isOutage = faults.some(({ effect }) => effect === "serves-nobody");
    return isShared && !isOutage && !expectationsOf(configuration, proxy).has(backend) ? at(faults, 0) : [];
  });
}

/** An expectation that has no effect, as after a typing error or a rename. */
interface UnknownExpectation {
  readonly proxy: ResourceId;
  readonly backend: string;
  readonly text: string;
  readonly advice: string;
}

/**
 * Returns the expectations for backends that no member reports. Nothing is known of a proxy that reports no backend, as
 * when it is stopped. During a rollout, the backends are not final.
 */
export function findUnknownExpectations(state: Pick<ClusterState, "revision" | "status">): UnknownExpectation[] {
  const { configuration, files } = state.revision;
  if (files?.rollout) return [];
  return [...Map.groupBy(backendsOfMembers(state), ({ resource }) => resource)].flatMap(([proxy, backends]) =>
    [...expectationsOf(configuration, proxy).keys()]
      .filter((name) => !backends.some(({ backend }) => backend === name))
      .map((name) => ({
        proxy,
        backend: name,
        text: `expectation for an unknown backend: ${name} of ${proxy}`,
        advice:
          "no backend of that name has servers; to remove the expectation, run " +
          `\`${backendCommand("expect", [name, "all"], nameInCommand(configuration, proxy, "server"))}\`, and delete it from quorate.yaml if it is there`,
      })),
  );
}

export function backendsOfMembers({ revision, status }: Pick<ClusterState, "revision" | "status">): Backend[] {
  return Object.values(status.nodes)
    .filter(({ state }) => state === "member")
    .flatMap(({ attributes }) => reportedBackends(revision.configuration, attributes));
}

/**
 * Returns a warning for each backend that has got its servers back, but is stored as optional. That follows the rollback
 * of an accepted loss. The expectation stays, because the administrator may have set it for another reason.
 */
export function describeRevivedBackends(before: ClusterState, after: ClusterState): string[] {
  const served = (state: ClusterState) => backendsOfMembers(state).filter(({ up }) => up > 0);
  const known = new Set(served(before).map(({ id }) => id));
  const warnings = served(after).flatMap(({ id, resource, backend }) => {
    if (known.has(id) || expectationsOf(before.revision.configuration, resource).get(backend) !== "optional") return [];
    const proxy = nameInCommand(after.revision.configuration, resource, "server");
    return (
      `backend ${backend} has servers again, but is still optional, so its outage raises no alarm and fails no rollout; ` +
      `to change that, run: ${backendCommand("expect", [backend, "all"], proxy)}`
    );
  });
  return [...new Set(warnings)];
}

/** Returns a warning for each expectation that a change adds for an unknown backend. */
export function describeNewUnknownExpectations(before: ClusterState, after: ClusterState): string[] {
  const known = findUnknownExpectations(before);
  return findUnknownExpectations({ revision: after.revision, status: before.status })
    .filter(({ proxy, backend }) => !known.some((each) => each.proxy === proxy && each.backend === backend))
    .map(({ text }) => `${text}; it has no effect until the proxy has a backend of that name with servers`);
}

/** Returns a warning for each set-up that a change leaves with a proxy whose backends nothing watches. */
export function describeUnseenBackends(before: Configuration, after: Configuration): string[] {
  const known = listSetups(before)
    .filter(hasUnseenBackends)
    .map(({ name }) => name);
  return listSetups(after)
    .filter((setup) => hasUnseenBackends(setup) && !known.includes(setup.name))
    .map(
      ({ kind, name, server }) =>
        `Quorate cannot see the backends of ${server?.agent.type}, so ${name} counts as healthy even if they are down. ` +
        `If it has backends, add a check that reaches them through the proxy: crm setup ${shellQuote(kind)} --name ${shellQuote(name)} --check TARGET. ` +
        "TARGET is one of its URLs for HTTP, and command:CLIENT for other protocols, as in nginx's stream blocks",
    );
}

function hasUnseenBackends({ server, checks }: StoredSetup): boolean {
  if (!server) return false;
  const { role, servers } = traitsOf(server.agent);
  const targets = [
    effectiveValues(server.meta).check,
    ...checks.map(({ params }) => effectiveValues(params).target ?? "command:"),
  ];
  // A proxy accepts a TCP connection whether or not it has a server.
  const mayReachBackends = targets.some((target) => target && !/^(interface|ping|tcp):/.test(target));
  return role === "proxy" && !servers && !mayReachBackends && !effectiveValues(server.params).url;
}
