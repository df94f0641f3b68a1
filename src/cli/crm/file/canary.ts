/** Reports the canary test of a rollout, and asks whether its losses are intended. */

import { predictReloads, reloadedResources } from "../../../core/change/reloads.js";
import { keysOf, listRecords } from "../../../core/cib/applied-file/record.js";
import {
  type CanaryReport,
  EMPTY_REPORT,
  isLossName,
  LOSS_NAME_SYNTAX,
  mergeReports,
  portLossName,
} from "../../../core/cib/files/canary-report.js";
import { CLIENT_PORTS } from "../../../core/cib/health/client-ports.js";
import { isSamePort } from "../../../core/cib/health/probe-results.js";
import { NEW_NODE_STATUS } from "../../../core/cib/status.js";
import { findCoverage } from "../../../core/health/canary/coverage.js";
import { planCanary } from "../../../core/health/canary/plan.js";
import { takeSample } from "../../../core/health/canary/sample.js";
import { findStatedChanges } from "../../../core/health/canary/stated-changes.js";
import { assessServices } from "../../../core/health/forecast/assessment.js";
import { portCommand } from "../../../core/health/forecast/fault-texts.js";
import { listNames } from "../../../core/health/forecast/faults.js";
import { NO_REPEATS } from "../../../core/health/survey/survey.js";
import type { Millis } from "../../../core/model/duration.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState, RequestOf } from "../../../core/protocol/client-api.js";
import { findServices } from "../../../core/resources/scheduler/services.js";
import { buildStatusModel } from "../../../status/model.js";
import { ignoring, usageError } from "../../common/command-error.js";
import { surveyNode } from "../../operations/address-probe.js";
import { waitFor } from "../../operations/changes/wait.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { probeServices } from "../setup/first-probe.js";
import { printCoverage } from "./coverage.js";
import { findTouches } from "./touches/touches.js";

const PROBE_TIMEOUT_MS: Millis = 5000;

type RolloutRequest = RequestOf<"roll-out-files">;

/**
 * Returns what the options say about the canary test. `--force` does not skip it, because a script needs that option to
 * overwrite a file that differs between the nodes. Throws a usage error.
 */
export function readCanaryOptions({
  options,
  session,
}: Invocation): Pick<RolloutRequest, "skipsCanary" | "acceptedLosses"> {
  const { noUndo = false } = session.options;
  const acceptedLosses = [options.acceptLoss ?? []].flat().flatMap((list) => String(list).split(","));
  if (acceptedLosses.length === 0) return { skipsCanary: noUndo };
  const invalid = acceptedLosses.find((name) => !isLossName(name));
  if (invalid !== undefined) throw usageError(`invalid loss '${invalid}': use ${LOSS_NAME_SYNTAX}`);
  if (noUndo) throw usageError("--no-undo skips the test in which --accept-loss applies: omit --no-undo");
  return { skipsCanary: false, acceptedLosses };
}

/** Says what the rollout would test. The new files are not loaded, so it asks the holder about those that are. */
export async function previewCanary(session: Session, state: ClusterState, request: RolloutRequest): Promise<void> {
  const baseline = await surveyBaseline(session, state, request);
  if (!baseline) return;
  const { node, plan, survey } = baseline;
  if (!survey) {
    session.warn(`${node} does not list its ports, so it is unknown what the rollout would test`);
    return;
  }
  const { configuration } = state.revision;
  const sample = takeSample(plan, survey, configuration, state.status.nodes[node] ?? NEW_NODE_STATUS, Date.now());
  const coverage = mergeReports([{ ...EMPTY_REPORT, ...findCoverage(plan, sample) }]);
  const edit = { touches: await findTouches(session, state, request.files), checks: plan.portChecks };
  printCoverage(session, configuration, coverage, edit, "preview");
  session.info(`these are the ports and sites that ${node} has loaded; the new files may add others`);
}

/** Returns the survey with which the holder would begin the canary test, or undefined if there would be no test. */
export async function surveyBaseline(session: Session, state: ClusterState, request: RolloutRequest) {
  const { node, plan } = planOnHolder(state, request) ?? {};
  if (!node || !plan) return undefined;
  const { servers, addresses } = plan;
  return { node, plan, survey: await surveyNode(session, node, { servers, addresses, requests: NO_REPEATS }) };
}

function planOnHolder(state: ClusterState, request: RolloutRequest) {
  const node = reloadedServices(state, request)[0]?.nodes.at(-1);
  if (!node || request.skipsCanary) return undefined;
  const { view } = buildStatusModel(state, Date.now());
  const cluster = { ...view.input, services: findServices(view) };
  return { node, plan: planCanary(cluster, node, reloadedResources(state, request)) };
}

function reloadedServices(state: ClusterState, request: RolloutRequest) {
  return predictReloads(state, request, Date.now()).filter((each) => each.kind === "load-files");
}

/**
 * Returns the losses that the user accepts after a failed test, or undefined. Only a person can answer, because `--yes`
 * was given before the losses were known.
 */
export async function askAboutLosses(
  session: Session,
  { acceptedLosses = [] }: RolloutRequest,
  { losses }: CanaryReport,
): Promise<string[] | undefined> {
  if (losses.length > 1) for (const { name, reason } of losses) if (name) session.info(`lost ${name}: ${reason}`);
  const names = losses.flatMap(({ name }) => name ?? []);
  if (names.length < losses.length) {
    session.info(
      "correct the files and try again; if the loss is intended, first change or remove the health check that fails, with `crm setup`",
    );
    return undefined;
  }
  const all = [...new Set([...acceptedLosses, ...names])];
  const { yes, force } = session.options;
  const question = `Is the loss of ${listNames(names)} intended`;
  if (session.terminal.isTty && !yes && !force && (await session.confirm(question))) return all;
  session.info(
    `correct the files and try again; if the loss is intended, run the command again with --accept-loss ${shellQuote(all.join())}`,
  );
  return undefined;
}

/** Prints the three parts of a committed rollout's result: what was not tested, what has passed, and what was lost. */
export async function reportCanary(
  session: Session,
  before: ClusterState,
  request: RolloutRequest,
  report = EMPTY_REPORT,
): Promise<void> {
  warnOfUntestedServices(session, before, request, report);
  if (report.services.length > 0) {
    const touches = await findTouches(session, before, request.files);
    const checks = planOnHolder(before, request)?.plan?.portChecks ?? [];
    printCoverage(session, before.revision.configuration, report, { touches, checks }, "result");
  }
  for (const { reason } of report.losses) session.info(`accepted loss: ${reason}`);
  for (const port of new Set(report.closedPorts.flatMap((each) => (each.protocol ? [] : each.port))))
    if (!request.acceptedLosses?.includes(portLossName(port)))
      session.info(`port ${port} has closed, which is no loss, because it gave only server errors`);
  const unused = request.acceptedLosses?.filter((name) => !report.losses.some((loss) => loss.name === name)) ?? [];
  if (unused.length > 0 && report.services.length > 0)
    session.warn(`--accept-loss names ${listNames(unused)}, but the test has seen no such loss`);
  else if (unused.length > 0)
    session.warn(
      "without a test, the stated ports and the expectations stay as they are: if they include the loss, change them with `crm setup` or `crm backend expect`",
    );
  reportStatedChanges(session, before, report);
  if (report.closedPorts.length > 0) await reportProbedPorts(session, report);
}

function warnOfUntestedServices(
  session: Session,
  before: ClusterState,
  request: RolloutRequest,
  { services }: CanaryReport,
): void {
  const untested = reloadedServices(before, request).flatMap(({ resource }) =>
    services.includes(resource) ? [] : resource,
  );
  const [first] = untested;
  if (first === undefined) return;
  const reason = request.skipsCanary
    ? `--no-undo skips the test; if a port has closed on purpose, name the others with \`${portCommand(before.revision.configuration, first, "PORTS")}\``
    : "it was down, or no node could observe it; see `crm status`";
  session.warn(`not tested: whether ${listNames(untested)} serves clients with these files, because ${reason}`);
}

function reportStatedChanges(session: Session, { revision }: ClusterState, report: CanaryReport): void {
  const declared = keysOf(listRecords(revision.applied));
  for (const { resource, attribute, value } of findStatedChanges(revision.configuration, report)) {
    const [subject, key] = attribute === CLIENT_PORTS ? ["stated ports", "port"] : ["expectations", "expect"];
    session.info(`the ${subject} of ${resource} are now: ${value || "the defaults"}`);
    if (declared.has(`resources/${resource}/meta/${attribute}`))
      session.warn(
        `change \`${key}\` in quorate.yaml likewise, or the next \`crm configure apply\` restores the old value`,
      );
  }
}

/** A firewall may block the port that has replaced a closed one, which only another node can find out. */
async function reportProbedPorts(session: Session, { services, closedPorts }: CanaryReport): Promise<void> {
  const describeWork = ({ status }: ClusterState) => {
    const results = Object.values(status.nodes).flatMap(({ conditions }) => Object.values(conditions?.probes ?? {}));
    const isStale = results.some(({ ports }) =>
      ports.some((port) => closedPorts.some((each) => isSamePort(each, port))),
    );
    return isStale ? "the address probe still expects a closed port" : undefined;
  };
  await waitFor(session, describeWork, { timeoutMs: PROBE_TIMEOUT_MS }).catch(ignoring());
  const state = await session.liveState();
  const { view } = buildStatusModel(state, Date.now());
  const tested = assessServices(state, view, { maxSize: 0 }).filter(({ id }) => services.includes(id));
  for (const line of await probeServices(session, state, tested)) session.info(line);
}
