/** `crm fence`: shows how each node is fenced, and tests fencing. */

import { usesWatchdogFencing } from "../../core/cib/options/registry.js";
import type { FencingRecord } from "../../core/cib/status.js";
import { formatDuration, parseDuration } from "../../core/model/duration.js";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { lastPassedTest } from "../../core/resources/fencing/passed-tests.js";
import {
  DEVICE_PROBLEMS,
  describeDisabled,
  deviceProblemCause,
  deviceProblems,
  fencingPlan,
} from "../../core/resources/fencing/plan.js";
import { findFailedQuery, findFailedTest } from "../../core/resources/fencing/summary.js";
import { formatDate } from "../../status/text/date.js";
import { CommandError, commandFailed, unsafe, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { waitForState } from "../operations/changes/wait.js";
import { fenceNode } from "../operations/fence.js";
import { requireNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import type { Commands, Invocation } from "./command.js";
import { DEVICE_COMMANDS } from "./fence-devices/commands.js";

const DEFAULT_TIMEOUT_MS = 300_000;
/** How long to watch a node that was powered off. If it is still alive, its heartbeats arrive well within this time. */
const OFF_VERIFICATION_MS = 5000;

export const FENCE: Commands = {
  ...DEVICE_COMMANDS,
  test: {
    arguments: "<node>",
    summary: "Test fencing by fencing a node and checking that it goes down and restarts. Asks for confirmation.",
    options: [
      { flags: "--ask-only", summary: "Only check that the node's fence devices respond." },
      { flags: "--timeout <time>", summary: "Time allowed for the node to rejoin (default: 5min)." },
    ],
    run: testFencing,
  },
  show: {
    arguments: "[node]",
    summary: "Show the fence devices of each node and when fencing was last tested.",
    run: async ({ args, session }) => {
      const state = await session.state();
      const nodes = args[0] === undefined ? sortedKeys(state.membership.nodes) : [requireNode(state, args[0])];
      session.print(nodes.map((node) => formatNodeFencing(node, state)));
    },
  },
};

/**
 * Formats a line such as `lb1: fence-lb1, then pdu-a and pdu-b, then its 10s watchdog; tested DATE by fence-lb1
 * (reboot, run on lb2)`.
 */
function formatNodeFencing(node: NodeName, state: ClusterState): string {
  const { status, revision } = state;
  const { levels, dynamic, disabled } = fencingPlan(revision.configuration, node, status);
  const problems = deviceProblems(revision.configuration, status, node);
  const levelNames = levels.map((devices) => devices.join(" and "));
  const watchdog = describeWatchdog(node, state);
  const methods = [
    ...levelNames,
    ...dynamic.map((device) => `${device} (if it lists the node)`),
    ...(watchdog ? [watchdog] : []),
  ];
  const devices = methods.join(", then ");
  const lastTest = lastPassedTest(revision.configuration, status, node);
  const failures = [...new Set([...levels.flat(), ...dynamic])].flatMap((device) => {
    const problem = problems.get(device);
    if (problem) return `${device} is not used: ${DEVICE_PROBLEMS[problem]}`;
    const query = findFailedQuery(status, device);
    if (query) return `${device} did not respond on ${formatDate(query.time)}`;
    const test = findFailedTest(status, device, node);
    return test ? `${device} failed to fence ${test.target} on ${formatDate(test.time)}` : [];
  });
  const result = failures.join("; ") || (lastTest ? `tested ${formatLastTest(lastTest)}` : "never tested");
  const parts = [devices || "no fence device", ...(disabled.length > 0 ? [describeDisabled(disabled)] : []), result];
  return `${node}: ${parts.join("; ")}`;
}

/** Describes the node's watchdog, or returns undefined if the cluster does not rely on one. */
function describeWatchdog(node: NodeName, { status, revision }: ClusterState): string | undefined {
  const watchdogMs = status.nodes[node]?.watchdogMs;
  if (watchdogMs === undefined || !usesWatchdogFencing(revision.configuration)) return undefined;
  return `its ${formatDuration(watchdogMs)} watchdog`;
}

function formatLastTest({ time, device, action, delegate }: FencingRecord): string {
  return `${formatDate(time)} by ${device} (${action}, run on ${delegate})`;
}

export async function testFencing({ args, options, session }: Invocation): Promise<number> {
  const state = await session.state();
  const node = requireNode(state, args[0] ?? "");
  const timeoutMs = options.timeout === undefined ? DEFAULT_TIMEOUT_MS : parseDuration(String(options.timeout));
  if (timeoutMs === undefined)
    throw usageError(`--timeout must be a duration such as 5min, not '${String(options.timeout)}'`);
  const allResponding = await monitorDevices(session, node, state);
  if (options.askOnly === true) return allResponding ? ExitCode.ok : ExitCode.error;
  if (!allResponding) throw commandFailed(`a fence device of ${node} is not responding; the node was not fenced`);
  await fenceAndVerify(session, node, state, timeoutMs);
  return ExitCode.ok;
}

/**
 * Runs the monitor action of the node's fence devices from the local node. Returns whether all succeeded, and
 * throws if one cannot fence the node anyway.
 */
async function monitorDevices(session: Session, node: NodeName, state: ClusterState): Promise<boolean> {
  const { levels, dynamic, disabled } = fencingPlan(state.revision.configuration, node);
  const devices = [...new Set([...levels.flat(), ...dynamic])];
  const watchdog = describeWatchdog(node, state);
  if (devices.length === 0 && !watchdog) {
    if (disabled[0] !== undefined)
      throw commandFailed(
        `${describeDisabled(disabled)}; to enable one, run: crm resource start ${shellQuote(disabled[0])}`,
      );
    throw commandFailed(`no fence device is configured for ${node}; to add one, see: crm help fence add`);
  }
  let allSucceeded = true;
  for (const device of devices) {
    const problem = await session
      .request({ kind: "query-device", device, query: "monitor" })
      .then(() => "", deviceErrorMessage);
    if (problem !== "") allSucceeded = false;
    session.print([`${device}: ${problem === "" ? "responding" : `not responding: ${problem}`}`]);
  }
  for (const [device, problem] of deviceProblems(state.revision.configuration, state.status, node)) {
    if (devices.includes(device))
      throw commandFailed(`${deviceProblemCause(device, node, problem).text}; the node was not fenced`);
  }
  if (watchdog) session.print([`${watchdog}: armed`]);
  return allSucceeded;
}

function deviceErrorMessage(error: unknown): string {
  if (error instanceof CommandError && error.exitCode === ExitCode.error) return error.message;
  throw error;
}

async function fenceAndVerify(
  session: Session,
  node: NodeName,
  initialState: ClusterState,
  timeoutMs: number,
): Promise<void> {
  const nodeStatus = initialState.status.nodes[node];
  if (nodeStatus?.state !== "member")
    throw unsafe(
      `${node} is not online, so fencing it cannot be verified; start it, or add --ask-only to check only its devices`,
    );
  if (node === initialState.self) throw unsafe(`${node} is the local node; run the test from another node`);
  const notice = [`${node} will be fenced, and its resources will be recovered on other nodes.`];
  await session.approve([{ kind: "fence", node }], { question: `Do you want to fence ${node}`, notice });
  const startMs = performance.now();
  const record = await fenceNode(session, { node, timeoutMs });
  if (record.state !== "succeeded") throw fencingFailure(record);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const result = record.leavesRunning ? "cut off from its storage" : record.action === "off" ? "off" : "rebooted";
  session.print([`${record.device}: reported ${node} as ${result} after ${seconds} s`]);
  await verifyFenced(session, node, record, nodeStatus.incarnation, timeoutMs);
}

function fencingFailure({ target, reason }: FencingRecord): CommandError {
  return commandFailed(`${target} could not be fenced: ${reason}; the cluster will keep trying`);
}

/**
 * Checks that the node has stopped sending heartbeats or has a new incarnation, because a device can report success
 * wrongly.
 */
async function verifyFenced(
  session: Session,
  node: NodeName,
  record: FencingRecord,
  incarnation: number,
  timeoutMs: number,
): Promise<void> {
  const hasRestarted = (state: ClusterState) => {
    const nodeStatus = state.status.nodes[node];
    return nodeStatus?.state === "member" && nodeStatus.incarnation !== incarnation;
  };
  const staysOff = record.action === "off";
  const outcome = await waitForState(
    session,
    staysOff ? OFF_VERIFICATION_MS : timeoutMs,
    `${node} has not rejoined`,
    (state) => {
      const corrected = state.status.fencing.find(({ id }) => id === record.id);
      if (corrected?.state === "failed" && corrected.reason) throw fencingFailure(corrected);
      return hasRestarted(state) ? "rejoined" : undefined;
    },
  ).catch((error: unknown) => {
    if (staysOff && error instanceof CommandError && error.exitCode === ExitCode.timeout) return "stayed-down";
    throw error;
  });
  const result = outcome === "rejoined" ? "restarted and rejoined" : "stayed down";
  const isRunning = record.leavesRunning && outcome !== "rejoined";
  session.print([
    isRunning
      ? `${node}: left the cluster; test passed. The device does not restart it: reboot ${node} to bring it back`
      : `${node}: ${result}; test passed`,
  ]);
}
