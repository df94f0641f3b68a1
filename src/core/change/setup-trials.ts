/**
 * Judges set-ups before a change is committed. A set-up is meant to work on every node, so the rules are stricter than
 * those for other resources (predict.ts).
 */

import type { Configuration, Primitive } from "../cib/configuration.js";
import { listChecks } from "../cib/health/checks.js";
import { preventsStart, readinessProblem } from "../cib/health/readiness.js";
import { effectiveValues } from "../cib/options/attribute-sets.js";
import { findSetup, hasDisk, listSetups, setupContaining } from "../cib/setups/setups.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { type NodeName, sortedNames } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { currentView } from "../resources/scheduler/current.js";
import { allowsFailover, describeGap, protectionOf } from "../resources/scheduler/protection.js";
import type { Impact } from "./consequence.js";
import { servicesThatWereUp } from "./service-identity.js";
import { failuresOf, newlyExclusiveUnits, type TrialResult } from "./trials.js";

/**
 * Returns the set-ups of `after` that have to be refused. With `requiresPassingChecks`, that includes a new one whose
 * service does not answer yet. `now` is in milliseconds since 1970.
 */
export function brokenSetups(
  before: ClusterState,
  after: ClusterState,
  results: readonly TrialResult[],
  requiresPassingChecks: boolean,
  now: number,
): Impact {
  if (failuresOf(results).length === 0) return [];
  const current = currentView(inputWithSecrets(before, now));
  const served = servicesThatWereUp(before, current, currentView(inputWithSecrets(after, now))).flatMap(({ parts }) =>
    parts.map(({ id }) => id),
  );
  return listSetups(after.revision.configuration).flatMap(({ name, resources }): Impact => {
    const refuse = (reason: string): Impact => [{ kind: "broken-setup", setup: name, reason, severity: "dangerous" }];
    const own = results.filter(({ resource }) => resources.some(({ id }) => id === resource));
    const isNew = !findSetup(before.revision.configuration, name);
    const isUp = resources.some(({ id }) => served.includes(id));

    const starts = own.filter(({ kind }) => kind === "readiness");
    const unready = newlyFailingNodes(before, starts, isUp);
    const isRepair = !isNew && !isUp && passingNodes(starts).length > 0;
    if (unready.length > 0 && !isRepair)
      return refuse(`the checks failed on ${unready.join(", ")}. Repair that, and run the command again`);

    const attempts = own.filter(({ kind }) => kind === "check");
    const mustPass = isUp || (isNew && requiresPassingChecks);
    if (mustPass && attempts.length > 0 && passingNodes(attempts).length === 0)
      return refuse("a health check fails on every node. Start the service or correct the check");
    return [];
  });
}

/**
 * Returns the set-ups whose unit begins to require fencing, which the cluster cannot provide. Those with a disk have a
 * stricter rule (core/storage).
 */
export function unfencedSetups(before: ClusterState, after: ClusterState, now: number): Impact {
  const requiresOf = ({ meta }: Primitive) => effectiveValues(meta).requires;
  return listSetups(after.revision.configuration).flatMap((setup): Impact => {
    const { name, server } = setup;
    if (hasDisk(setup)) return [];
    const old = findSetup(before.revision.configuration, name)?.server;
    if (server?.agent.class !== "systemd" || (old && requiresOf(old) === requiresOf(server))) return [];
    const view = currentView(inputWithSecrets(after, now));
    const blocked = view.settings.primitives
      .filter(({ id }) => id === server.id)
      .flatMap((unit) => view.nodes.map((node) => protectionOf(view, unit, node.name)))
      .find((protection) => !allowsFailover(protection));
    if (blocked?.kind !== "nothing") return [];
    const reason = [
      `${server.agent.type} needs fencing, because a node that seems lost may still run it, but ${describeGap(blocked.cause)}`,
      "If two instances at once do no harm, for example because each has its own data, add --may-run-twice (in a file, may-run-twice: true)",
      "Otherwise first run `crm fence add`, or configure a watchdog: see docs/how-to/fencing.md",
    ].join(". ");
    return [{ kind: "broken-setup", setup: name, reason, severity: "dangerous" }];
  });
}

/** Returns the set-ups whose unit begins to need protection, although its stop would leave processes running. */
export function unstoppedSetups(before: Configuration, after: Configuration, results: readonly TrialResult[]): Impact {
  const units = newlyExclusiveUnits(before, after);
  return listSetups(after).flatMap(({ name, server }): Impact => {
    if (!server || !units.includes(server.id)) return [];
    const findings = describeLeftovers(results.filter(({ resource }) => resource === server.id));
    if (findings.length === 0) return [];
    const reason = [
      `the unit ${server.agent.type} would not be protected`,
      ...findings,
      "If two instances at once do no harm, and the service has no disk, add --may-run-twice (in a file, may-run-twice: true)",
    ].join(". ");
    return [{ kind: "broken-setup", setup: name, reason, severity: "dangerous" }];
  });
}

/** Returns a sentence, without its full stop, for each way in which a stop of the tried unit would leave processes running. */
export function describeLeftovers(results: readonly TrialResult[]): string[] {
  return [...Map.groupBy(results, ({ leftover }) => leftover)].flatMap(([leftover, same]) =>
    leftover === undefined ? [] : `On ${sortedNames(same.map(({ node }) => node)).join(", ")}, ${leftover}`,
  );
}

/** Returns a warning for each ordinary check of an address that passes on one node only, as that of a primary does. */
export function describeLikelyPrimaries(configuration: Configuration, results: readonly TrialResult[]): string[] {
  return listChecks(configuration).flatMap(({ id, isCompared, description }) => {
    const attempts = results.filter(({ resource }) => resource === id);
    const passing = passingNodes(attempts);
    const isOfAddress = setupContaining(configuration, id)?.kind === "address";
    if (!isOfAddress || !isCompared || attempts.length < 2 || passing.length !== 1) return [];
    return (
      `${description} passes only on ${passing[0]}. Did you mean --primary-check? ` +
      "With --check, the address stays up even if the check fails on every node"
    );
  });
}

/** Returns the nodes on which none of the trials has failed. */
function passingNodes(results: readonly TrialResult[]): NodeName[] {
  const failing = failuresOf(results).map(({ node }) => node);
  return [...new Set(results.map(({ node }) => node))].filter((node) => !failing.includes(node));
}

/** Returns the nodes with a failed trial. A change is not to blame where the resource has a problem already. */
function newlyFailingNodes({ status }: ClusterState, results: readonly TrialResult[], isUp: boolean): NodeName[] {
  const failures = failuresOf(results).filter(({ node, resource }) => {
    const problem = readinessProblem(status.nodes[node]?.conditions, resource);
    // A running server reports as a warning that its next start would fail.
    return isUp ? !preventsStart(problem) : problem === undefined;
  });
  return sortedNames(new Set(failures.map(({ node }) => node)));
}
