/**
 * `crm cluster health`: checks for common misconfigurations.
 *
 * The checks are pure functions of the cluster state and of `LocalHealth`. The key file, disk, time service and runtime
 * are checked on the local node only.
 */

import { formatDuration } from "../../../core/model/duration.js";
import { sortedKeys } from "../../../core/model/names.js";
import type { ClusterState, Mismatch } from "../../../core/protocol/client-api.js";
import { describeMissingVotes } from "../../../core/quorum/missing-votes.js";
import { DEFAULT_TOKEN_MS, type QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { assessmentOf, describeRedundancy, essentialServices } from "../../../status/assessment.js";
import { clockSkews } from "../../../status/clocks.js";
import { etcdProblems } from "../../../status/etcd.js";
import { assessClusterFencing } from "../../../status/fencing-readiness.js";
import { fileProblems } from "../../../status/files.js";
import { serviceProblems } from "../../../status/health.js";
import { buildStatusModel } from "../../../status/model.js";
import { describeTakeoverProblem, takeoverProblems } from "../../../status/readiness.js";
import { keyRotationWarnings } from "../../../status/text/key-rotation.js";
import { describeStall } from "../../../status/text/stall-lines.js";
import type { BundledRuntime } from "../../common/installation.js";
import { currentTiming, describeTimingChange } from "../../operations/timing.js";

export interface LocalHealth {
  /** The contents of quorate.yaml, or undefined if it is not at the standard path. */
  readonly config: QuorateConfig | undefined;
  /** The problem with the key file, or "" if there is none. */
  readonly keyProblem: string;
  /** Free space in the state directory. */
  readonly freeBytes: number;
  /** Whether a time service synchronizes the clock, or undefined if unknown. */
  readonly clockSynchronized: boolean | undefined;
  readonly runtime?: BundledRuntime | undefined;
}

export interface HealthCheck {
  readonly subject: string;
  /** Each problem with its remedy. Empty if the check passed. */
  readonly problems: readonly string[];
  readonly okText: string;
}

const MIN_FREE_BYTES = 100e6;

export function checkHealth(state: ClusterState, local: LocalHealth): readonly HealthCheck[] {
  const isComplete = sortedKeys(state.membership.nodes).every((node) => state.status.nodes[node]?.state === "member");
  return [
    {
      subject: "nodes",
      problems: [...checkNodes(state), ...describeMismatches(state, "cluster", "protocol", "address")],
      okText: `${sortedKeys(state.membership.nodes).join(" ")} online, with quorum`,
    },
    { subject: "links", problems: checkLinks(state), okText: describeWorkingLinks(state) },
    {
      subject: "clocks",
      problems: checkClocks(state, local),
      okText: `less than a second apart${isComplete ? "" : " on the online nodes"}`,
    },
    {
      subject: "versions",
      problems: checkVersions(state),
      okText: `${state.version} ${isComplete ? "everywhere" : "on the online nodes"}`,
    },
    ...checkRuntime(local),
    { subject: "fencing", problems: checkFencing(state), okText: describeWorkingFencing(state) },
    checkTakeover(state),
    ...checkServices(state),
    ...checkFiles(state),
    ...(state.etcd ? [{ subject: "etcd", problems: etcdProblems(state), okText: "no node reports a problem" }] : []),
    checkToken(state),
    {
      subject: "key",
      problems: [
        ...(local.keyProblem ? [local.keyProblem] : []),
        ...describeMismatches(state, "key", "key-file"),
        ...keyRotationWarnings(state),
      ],
      okText: "readable by root only",
    },
    { subject: "disk", problems: checkDisk(local), okText: `${Math.round(local.freeBytes / 1e6)} MB free` },
    { subject: "quorate.yaml", problems: describeMismatches(state, "file"), okText: "matches the cluster's node list" },
  ];
}

function describeMismatches({ mismatches = [] }: ClusterState, ...settings: Mismatch["setting"][]): readonly string[] {
  return mismatches.filter(({ setting }) => settings.includes(setting)).map(({ message }) => message);
}

function checkToken(state: ClusterState): HealthCheck {
  const { tokenMs } = currentTiming(state);
  const { fileTokenMs = tokenMs } = state;
  const change = describeTimingChange(state);
  const isOverridden = fileTokenMs !== tokenMs && fileTokenMs !== DEFAULT_TOKEN_MS;
  const override = `the cluster's timing (${formatDuration(tokenMs)}) overrides the token timeout in quorate.yaml (${formatDuration(fileTokenMs)})`;
  return {
    subject: "token timeout",
    problems: [...describeMismatches(state, "token"), ...state.stalls.map((stall) => describeStall(stall))],
    okText: ["no node has stalled", ...(change ? [change] : []), ...(isOverridden ? [override] : [])].join("; "),
  };
}

function checkNodes(state: ClusterState): readonly string[] {
  const { membership, status, quorate, faults = [], mismatches = [] } = state;
  const absent = sortedKeys(membership.nodes).filter(
    (node) => node !== state.self && status.nodes[node]?.state !== "member",
  );
  // The token and the key file are known from earlier heartbeats, and do not show that a node is still running.
  const running = absent.filter((name) =>
    mismatches.some(({ node, setting }) => node === name && setting !== "token" && setting !== "key-file"),
  );
  const offline = absent.filter((node) => !running.includes(node));
  const remedy = `run \`crm cluster start\` on them, or remove them with \`crm cluster remove ${offline.join(" ")}\``;
  return [
    ...(quorate ? [] : [`no quorum: ${describeMissingVotes(state)}`]),
    ...faults.map(({ message }) => message),
    ...(running.length > 0 ? [`running with other settings than ${state.self}: ${running.join(" ")}`] : []),
    ...(offline.length > 0 ? [`offline: ${offline.join(" ")}; ${remedy}`] : []),
  ];
}

/** A node that has left cleanly, or was fenced, explains its own silence. */
function checkLinks({ links, status }: ClusterState): readonly string[] {
  const downLinks = links.filter(
    ({ peer, up }) => !up && !["left", "fenced"].includes(status.nodes[peer]?.state ?? ""),
  );
  return downLinks.map(({ peer, link, address }) => {
    const name = `link ${link} to ${peer} (${address})`;
    return status.nodes[peer]?.state === "member"
      ? `${name} is down; check the cable, switch and firewall`
      : `${name} carries no heartbeats; if ${peer} is running, check that the firewalls allow UDP between the nodes`;
  });
}

function describeWorkingLinks({ links }: ClusterState): string {
  const offline = [...new Set(links.flatMap(({ peer, up }) => (up ? [] : peer)))];
  if (offline.length > 0) return `not checked to ${offline.join(" ")} (offline); no other link is down`;
  return links.length > 0 ? "all up in both directions" : "none, because there is no other node";
}

function checkClocks(state: ClusterState, { clockSynchronized }: LocalHealth): readonly string[] {
  return [
    ...clockSkews(state).map(({ text }) => text),
    ...(clockSynchronized === false ? [`the clock of ${state.self} is not synchronized; install chrony`] : []),
  ];
}

function checkVersions({ peers, version, self }: ClusterState): readonly string[] {
  const mismatchedPeers = peers.filter((peer) => peer.version !== version);
  return mismatchedPeers.map(
    (peer) => `${peer.node} runs ${peer.version} but ${self} runs ${version}; upgrade the nodes one at a time`,
  );
}

/** Omitted in a checkout. */
function checkRuntime({ runtime }: LocalHealth): HealthCheck[] {
  if (!runtime) return [];
  const { major, endOfLife } = runtime.supported;
  const name = `Node.js ${runtime.version}`;
  const problems: string[] = [];
  if (Number.parseInt(runtime.version, 10) !== major)
    problems.push(`this is a development build with the unsupported ${name}; install a package with Node.js ${major}`);
  else if (new Date().toISOString().slice(0, 10) > endOfLife)
    problems.push(`${name} has had no security updates since ${endOfLife}; upgrade Quorate`);
  return [{ subject: "runtime", problems, okText: `${name} on this node, supported until ${endOfLife}` }];
}

function describeWorkingFencing(state: ClusterState): string {
  const { resources, settings } = buildStatusModel(state, Date.now()).view;
  const { hasFenceDevice, options } = settings;
  if (resources.length === 0) return "not needed yet, because there are no resources";
  return hasFenceDevice && options["stonith-enabled"] ? "tested" : "not needed by any resource";
}

function checkFencing(state: ClusterState): readonly string[] {
  const readiness = assessClusterFencing(buildStatusModel(state, Date.now()));
  return !readiness || readiness.style === "good" ? [] : [readiness.text];
}

/** The local disk has a check of its own. */
function checkTakeover(state: ClusterState): HealthCheck {
  const { view } = buildStatusModel(state, Date.now());
  const problems = takeoverProblems(view).filter(({ node, resource }) => resource !== "" || node !== state.self);
  const isEnabled = view.settings.options["readiness-check-interval"] > 0;
  return {
    subject: "readiness",
    problems: problems.map(describeTakeoverProblem),
    okText: isEnabled ? "no online node reports an obstacle to a takeover" : "not checked (readiness-check-interval=0)",
  };
}

/** Omitted in a cluster without services. */
function checkServices(state: ClusterState): HealthCheck[] {
  const model = buildStatusModel(state, Date.now());
  const services = assessmentOf(model);
  if (essentialServices(services).length === 0) return [];
  const problems = serviceProblems(model, services).map(({ text, advice }) => (advice ? `${text}; ${advice}` : text));
  const { text, tone } = describeRedundancy(model, services);
  const failover = text.replace(/^(Would|Survives|Unknown)\b/, (word) => word.toLowerCase());
  const isUp = essentialServices(services).every((service) => service.state === "up");
  return [
    { subject: "services", problems, okText: isUp ? "up" : "not visible from this node" },
    ...(isUp || tone === "warning"
      ? [{ subject: "failover", problems: tone === "warning" ? [failover] : [], okText: failover }]
      : []),
  ];
}

/** Omitted in a cluster without managed files. */
function checkFiles(state: ClusterState): HealthCheck[] {
  if (!state.revision.files?.current.length) return [];
  const problems = fileProblems(state, Date.now()).map(({ text, remedy }) => `${text}; ${remedy}`);
  return [{ subject: "files", problems, okText: "identical on all online nodes, and no certificate expires soon" }];
}

function checkDisk({ freeBytes, config }: LocalHealth): readonly string[] {
  if (freeBytes >= MIN_FREE_BYTES) return [];
  return [
    `only ${Math.round(freeBytes / 1e6)} MB free in ${config?.stateDir}; changes cannot be saved once the disk is full`,
  ];
}
