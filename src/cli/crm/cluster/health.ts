/**
 * `crm cluster health`: the problems of the status by topic, so that it fails exactly when `crm_mon -s` does.
 *
 * It adds notes on the installation. The key file, disk, time service and runtime are checked on the local node only.
 */

import { isKeptApart } from "../../../core/client/missing-votes.js";
import { isImpaired } from "../../../core/health/forecast/assessment.js";
import { formatDuration } from "../../../core/model/duration.js";
import { sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { DEFAULT_TOKEN_MS, type QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { failedLinks } from "../../../status/cluster/membership.js";
import { assessmentOf, describeRedundancy, essentialServices } from "../../../status/health/assessment.js";
import { buildStatusModel, type StatusModel } from "../../../status/model.js";
import { describeProblem, findProblems } from "../../../status/problems/group.js";
import type { Topic } from "../../../status/problems/texts.js";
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
  /** Advice that the status does not have. It does not affect the exit code. */
  readonly notes?: readonly string[];
  readonly okText: string;
}

const MIN_FREE_BYTES = 100e6;

export function checkHealth(state: ClusterState, local: LocalHealth): readonly HealthCheck[] {
  const isComplete = sortedKeys(state.membership.nodes).every((node) => state.status.nodes[node]?.state === "member");
  const model = buildStatusModel(state, Date.now());
  const byTopic = Map.groupBy(findProblems(model), ({ topic }) => topic);
  const check = (subject: Topic, okText = "", notes: readonly string[] = []): HealthCheck => {
    const problems = (byTopic.get(subject) ?? []).map(({ text, advice }) =>
      describeProblem(text, advice).replace(new RegExp(`^${subject}: `), ""),
    );
    return { subject, problems, notes, okText };
  };
  const checksReadiness = model.view.settings.options["readiness-check-interval"] > 0;
  const services = essentialServices(assessmentOf(model));
  const states = [...new Set(services.map((service) => service.state))];
  const checks = [
    check("nodes", `${sortedKeys(state.membership.nodes).join(" ")} online, with quorum`),
    check("links", describeWorkingLinks(state), checkLinks(state)),
    check("clocks", `less than a second apart${isComplete ? "" : " on the online nodes"}`, checkClock(state, local)),
    {
      subject: "versions",
      problems: [],
      notes: checkVersions(state),
      okText: `${state.version} ${isComplete ? "everywhere" : "on the online nodes"}`,
    },
    ...checkRuntime(local),
    check("fencing", describeWorkingFencing(model)),
    check(
      "readiness",
      checksReadiness ? "no online node reports an obstacle to a takeover" : "not checked (readiness-check-interval=0)",
    ),
    ...(services.length > 0 ? [check("services", states.join(", ")), ...checkFailover(model)] : []),
    ...(state.revision.files?.current.length
      ? [check("files", "identical on all online nodes, and no certificate expires soon")]
      : []),
    ...(state.etcd ? [check("etcd", "no node reports a problem")] : []),
    check("token timeout", describeToken(state)),
    withKeyProblem(check("key", "readable by root only"), state, local),
    { subject: "disk", problems: [], notes: checkDisk(local), okText: `${Math.round(local.freeBytes / 1e6)} MB free` },
    check("quorate.yaml", "matches the cluster's node list"),
  ];
  const others = [...byTopic.keys()].filter((topic) => !checks.some(({ subject }) => subject === topic));
  return [...checks, ...others.map((topic) => check(topic))];
}

/** Adds the problem of the local key file, which the daemon notices only after some seconds. */
function withKeyProblem(
  check: HealthCheck,
  { self, mismatches = [] }: ClusterState,
  { config, keyProblem }: LocalHealth,
): HealthCheck {
  const isReported = mismatches.some(({ node, setting }) => node === self && setting === "key-file");
  if (!keyProblem || isReported) return check;
  // Without quorate.yaml, the path of the key is a guess.
  return config ? { ...check, problems: [...check.problems, keyProblem] } : { ...check, notes: [keyProblem] };
}

function describeToken(state: ClusterState): string {
  const { tokenMs } = currentTiming(state);
  const { fileTokenMs = tokenMs } = state;
  const change = describeTimingChange(state);
  const isOverridden = fileTokenMs !== tokenMs && fileTokenMs !== DEFAULT_TOKEN_MS;
  const override = `the cluster's timing (${formatDuration(tokenMs)}) overrides the token timeout in quorate.yaml (${formatDuration(fileTokenMs)})`;
  return ["no node has stalled", ...(change ? [change] : []), ...(isOverridden ? [override] : [])].join("; ");
}

/**
 * Returns a message for each link that is down without a known cause. A node that has left cleanly, or was fenced,
 * explains its own silence. So does a mismatch.
 */
function checkLinks(state: ClusterState): readonly string[] {
  const { links, status } = state;
  const reported = failedLinks(state);
  const downLinks = links
    .filter((link) => !reported.includes(link))
    .filter(
      ({ peer, up }) =>
        !up && !isKeptApart(state, peer) && !["left", "fenced"].includes(status.nodes[peer]?.state ?? ""),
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

function checkClock({ self }: ClusterState, { clockSynchronized }: LocalHealth): readonly string[] {
  return clockSynchronized === false ? [`the clock of ${self} is not synchronized; install chrony`] : [];
}

function checkVersions({ peers, version, self }: ClusterState): readonly string[] {
  const mismatchedPeers = peers.filter((peer) => peer.version !== version);
  return mismatchedPeers.map(
    (peer) => `${peer.node} runs ${peer.version} but ${self} runs ${version}; upgrade the nodes one at a time`,
  );
}

/** Returns the check of the bundled Node.js, or nothing in a checkout. */
function checkRuntime({ runtime }: LocalHealth): HealthCheck[] {
  if (!runtime) return [];
  const { major, endOfLife } = runtime.supported;
  const name = `Node.js ${runtime.version}`;
  const notes: string[] = [];
  if (Number.parseInt(runtime.version, 10) !== major)
    notes.push(`this is a development build with the unsupported ${name}; install a package with Node.js ${major}`);
  else if (new Date().toISOString().slice(0, 10) > endOfLife)
    notes.push(`${name} has had no security updates since ${endOfLife}; upgrade Quorate`);
  return [{ subject: "runtime", problems: [], notes, okText: `${name} on this node, supported until ${endOfLife}` }];
}

function describeWorkingFencing({ view: { resources, settings } }: StatusModel): string {
  const { hasFenceDevice, options } = settings;
  if (resources.length === 0) return "not needed yet, because there are no resources";
  return hasFenceDevice && options["stonith-enabled"] ? "tested" : "not needed by any resource";
}

/**
 * Returns the check of whether the services would survive the loss of a node. It is omitted while a service is down,
 * unless that is not the only risk.
 */
function checkFailover(model: StatusModel): HealthCheck[] {
  const services = assessmentOf(model);
  const { text, tone } = describeRedundancy(model, services);
  if (tone !== "warning" && essentialServices(services).some(isImpaired)) return [];
  const failover = text.replace(/^(Would|Survives|Unknown)\b/, (word) => word.toLowerCase());
  return [{ subject: "failover", problems: tone === "warning" ? [failover] : [], okText: failover }];
}

function checkDisk({ freeBytes, config }: LocalHealth): readonly string[] {
  if (freeBytes >= MIN_FREE_BYTES) return [];
  return [
    `only ${Math.round(freeBytes / 1e6)} MB free in ${config?.stateDir}; changes cannot be saved once the disk is full`,
  ];
}
