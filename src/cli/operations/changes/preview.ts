/**
 * Prints a prediction: what the nodes have found, what they have not tried, and the impact on the services.
 *
 * Never: a conclusion is drawn from anything but the impact.
 */

import { describeTrial } from "../../../core/access/trial-effects.js";
import { withCheckResults } from "../../../core/change/check-results.js";
import { describeImpact, type Impact } from "../../../core/change/consequence.js";
import { isInterruption } from "../../../core/change/predict.js";
import { describeLikelyPrimaries } from "../../../core/change/setup-trials.js";
import { failuresOf, operationOf, redefinedChecks, type Trial, type TrialResult } from "../../../core/change/trials.js";
import type { Configuration, Primitive } from "../../../core/cib/configuration.js";
import { CHECK_USER, commandOf } from "../../../core/cib/health/check-users.js";
import { type ConfiguredCheck, findCheck } from "../../../core/cib/health/checks.js";
import { findSetup, listSetups } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { type NodeName, sortedKeys, sortedNames } from "../../../core/model/names.js";
import { outageLines } from "../../../core/resources/scheduler/explain/outages.js";
import { transitionSummary } from "../../../core/resources/scheduler/explain/summary.js";
import { runScheduler } from "../../../core/resources/scheduler/pipeline.js";
import { isRefusal, levelOf } from "../../../core/storage/findings.js";
import type { CommonOptions, SessionServices } from "../session-services.js";
import { optionalSection } from "./plan-text.js";
import type { Prediction, TrialReport } from "./prediction.js";

/** Prints the results of the trials. Unless `isDetailed`, the nodes are listed only if one has a warning. */
export async function printTrials(
  session: SessionServices,
  { before, after, results, disks = [] }: Pick<TrialReport, "before" | "after" | "results" | "disks">,
  isDetailed: boolean,
): Promise<void> {
  if (results.length + disks.length === 0) return;
  const ofDisks = disks.flatMap(({ findings }) => findings);
  const verified = ofDisks.filter((each) => levelOf(each) === "passed");
  const { configuration } = after.revision;
  const findingsOn = (node: NodeName) => {
    if (before.status.nodes[node]?.state !== "member")
      return ["warning: the node is offline, so nothing was tried there"];
    const own = results.filter((each) => each.node === node);
    const findings = own.filter((each) => each.outcome !== "passed" && !isReplica(each, results, configuration));
    const texts = [
      ...ofDisks
        .filter((each) => each.nodes.includes(node) && !verified.includes(each))
        .map((each) => `${isRefusal(each) ? "FAILED" : "warning"}: ${each.problem}`),
      ...findings.map(describeFinding),
    ];
    return own.length > 0 && texts.length === 0 ? ["ok"] : [...new Set(texts)];
  };
  // The failures are also a part of the impact.
  const hasWarning = results.some(({ outcome }) => outcome === "warning" || outcome === "inconclusive");
  if (isDetailed || hasWarning || ofDisks.length > verified.length) {
    const lines = sortedKeys(before.membership.nodes).flatMap((node) =>
      findingsOn(node).map((text) => `${node}: ${text}`),
    );
    session.print(optionalSection("Checks:", lines));
  }
  const notes = Map.groupBy(
    results.filter(({ outcome, reason }) => outcome === "passed" && reason),
    ({ reason }) => reason,
  );
  const sentences = [
    ...verified.map(({ nodes, problem }) => `On ${nodes.join(", ")}, ${problem}.`),
    ...[...notes].map(([text, same]) => `On ${nodesOf(same)}, ${text}.`),
  ];
  if (sentences.length > 0) session.print([...sentences, ""]);
  for (const warning of describeLikelyPrimaries(configuration, results)) session.warn(warning);
  for (const { server } of listSetups(configuration)) {
    if (server?.agent.class !== "ocf" || !results.some(({ resource }) => resource === server.id)) continue;
    const { compareProxyFiles, proxyFile } = await import("./proxy-files.js");
    await compareProxyFiles(session, before, proxyFile(server));
  }
}

/**
 * Returns the text for a trial that has not passed. A health check need not pass on every node, so its failure is only
 * a warning.
 */
function describeFinding({ kind, outcome, reason }: TrialResult): string {
  const isFatal = outcome === "exposed" || (outcome === "failed" && kind === "readiness");
  return `${isFatal ? "FAILED" : "warning"}: ${reason}`;
}

/** Returns whether a primary check has failed only because the primary is on another node. */
function isReplica(
  { resource, outcome }: TrialResult,
  all: readonly TrialResult[],
  configuration: Configuration,
): boolean {
  const hasPrimary = all.some((each) => each.resource === resource && each.outcome === "passed");
  return outcome === "failed" && hasPrimary && findCheck(configuration, resource)?.passesOn === "one";
}

function nodesOf(trials: readonly Trial[]): string {
  return sortedNames(new Set(trials.map(({ node }) => node))).join(", ");
}

/** Returns the sections that list what the nodes have not tried, and why. */
export function describeUntried(
  { before, after, withheld, deferred, disks = [] }: TrialReport,
  { force, runChecks }: CommonOptions,
): string[] {
  if (force) {
    const subject = disks.length > 0 ? "Nothing but the disks" : "Nothing";
    return withheld.length + deferred.length > 0 ? [`${subject} was tried on the nodes, because of --force.`, ""] : [];
  }
  const commands = Map.groupBy(withheld, (trial) =>
    trial.driverTrial
      ? `${trial.resource}: the driver ${trial.driverTrial.driver.provider}, which tests the access to the provider and asks who has the address`
      : describeTrial(operationOf(trial), before.revision),
  );
  // The checks of the plan contain the values of secrets, and those of the configuration do not.
  const checks = deferred.flatMap(({ id }) => findCheck(after.revision.configuration, id) ?? []);
  return [
    ...optionalSection(
      runChecks
        ? "Not run, because another user can change a file:"
        : "Not run before you make the change (to run these now, add --run-checks):",
      [...commands].map(([text, same]) => `on ${nodesOf(same)}, ${text}`),
    ),
    ...optionalSection("Checks that cannot be tried before the change is made:", checks.map(describeCheck)),
  ];
}

function describeCheck({ id, params, description }: ConfiguredCheck): string {
  const command = commandOf(params);
  return command === undefined ? `${id}: ${description}` : `${id} as ${params.user || CHECK_USER}: ${command}`;
}

/**
 * Returns the section on the impact, without the consequences that the caller reports as `warnings`. `isPartial` means
 * that the command describes some services itself.
 */
export function describePrediction(
  { impact, trials }: Prediction,
  warnings: Impact,
  isPartial: boolean,
  { showResources }: CommonOptions,
): string[] {
  const listed = impact.filter((each) => !warnings.includes(each));
  const lines = trials && !showResources ? describeServices(listed, trials) : describeImpact(listed);
  const isHarmless = impact.every((each) => each.severity === "harmless" && !isInterruption(each));
  if (trials && isHarmless) {
    const subject = isPartial ? "no other service" : "no service";
    if (!isComplete(trials))
      lines.push("the prediction finds no interruption, but assumes that all that was not tried works");
    else if (impact.length === 0) lines.push(`${subject} is affected`);
    else if (impact.every(({ kind }) => kind === "start" || kind === "reload"))
      lines.push(`${subject} would be interrupted`);
  }
  const actions = trials && showResources ? describeActions(trials, impact.some(isInterruption)) : [];
  return [...actions, ...optionalSection("Impact:", lines)];
}

function isComplete({ results, withheld, deferred, disks = [] }: TrialReport): boolean {
  if (disks.some(({ findings }) => findings.some((each) => levelOf(each) === "untested"))) return false;
  return withheld.length + deferred.length === 0 && results.every(({ outcome }) => outcome !== "inconclusive");
}

/**
 * Describes the impact like `describeImpact`, but a new set-up gets one line, and the routine actions of a set-up's
 * checks get none.
 */
function describeServices(impact: Impact, { before, after }: TrialReport): string[] {
  const setups = listSetups(after.revision.configuration);
  const created = setups.filter(({ name }) => !findSetup(before.revision.configuration, name));
  const hidden = [...created.flatMap(({ resources }) => resources), ...setups.flatMap(({ checks }) => checks)];
  const isHidden = (each: Impact[number]) =>
    each.severity === "harmless" && "resource" in each && hidden.some(({ id }) => id === each.resource);
  const starts = ({ id }: Primitive) => impact.some((each) => each.kind === "start" && each.resource === id);
  return [
    ...describeImpact(impact.filter((each) => !isHidden(each))),
    ...created.filter(({ vips }) => vips.some(starts)).map(({ name }) => `${name} will start`),
  ];
}

/** Returns the actions of the first transition after the change, and with `showsDowntime` how long they take. */
export function describeActions(
  { before, after, results }: Pick<TrialReport, "before" | "after" | "results">,
  showsDowntime: boolean,
): string[] {
  const { configuration } = before.revision;
  const failures = failuresOf(results).filter(({ kind }) => kind === "check");
  const checked = withCheckResults(after, redefinedChecks(configuration, after.revision.configuration), failures);
  const run = runScheduler(inputWithSecrets(checked, Date.now()));
  const summary = transitionSummary(run, { why: true });
  if (summary.length === 0) return [];
  return ["Planned actions:", ...summary, ...(showsDowntime ? outageLines(run, configuration) : []), ""];
}
