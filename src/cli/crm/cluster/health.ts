/**
 * `crm cluster health`: checks for common misconfigurations.
 *
 * The checks are pure functions of the cluster state and of facts about the local machine. The key file, disk and time
 * service are checked on the local node only.
 */
import { describeMembershipChanges } from "../../../core/cib/membership-changes.js";
import { formatRoundedDuration } from "../../../core/model/duration.js";
import { sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { ADD_DEVICE, fencingTrust } from "../../../status/fencing-trust.js";
import { takePicture } from "../../../status/model.js";
import { keyRotationWarnings } from "../../../status/text/key-rotation.js";
import { stallSentence } from "../../../status/text/stall-lines.js";

export interface MachineFacts {
  /** The contents of quorate.yaml, or undefined if it is not at the standard path. */
  readonly config: QuorateConfig | undefined;
  /** The problem with the key file, or "" if there is none. */
  readonly keyTrouble: string;
  /** Free space in the state directory. */
  readonly freeBytes: number;
  /** Whether a time service synchronizes the clock, or undefined if unknown. */
  readonly clockIsKept: boolean | undefined;
}

export interface Finding {
  readonly subject: string;
  /** Each problem with its remedy. Empty if the check passed. */
  readonly troubles: readonly string[];
  readonly fine: string;
}

const LEAST_FREE_BYTES = 100e6;

export function healthFindings(state: ClusterState, facts: MachineFacts): readonly Finding[] {
  return [
    {
      subject: "nodes",
      troubles: nodeTroubles(state),
      fine: `${sortedKeys(state.layout.nodes).join(" ")} online, with quorum`,
    },
    { subject: "links", troubles: linkTroubles(state), fine: "all up in both directions" },
    { subject: "clocks", troubles: clockTroubles(state, facts), fine: "less than a second apart" },
    { subject: "versions", troubles: versionTroubles(state), fine: `${state.version} everywhere` },
    { subject: "fencing", troubles: fencingTroubles(state), fine: "tested" },
    {
      subject: "token",
      troubles: state.stalls.map((stall) => stallSentence(stall)),
      fine: "no node has stalled",
    },
    {
      subject: "key",
      troubles: [...(facts.keyTrouble ? [facts.keyTrouble] : []), ...keyRotationWarnings(state)],
      fine: "readable by root only",
    },
    { subject: "disk", troubles: diskTroubles(facts), fine: `${Math.round(facts.freeBytes / 1e6)} MB free` },
    { subject: "quorate.yaml", troubles: fileTroubles(state, facts), fine: "matches the cluster's node list" },
  ];
}

function nodeTroubles({ layout, status, quorate, quorumNote, faults = [] }: ClusterState): readonly string[] {
  const away = sortedKeys(layout.nodes).filter((node) => status.nodes[node]?.state !== "member");
  const start = `start them with \`crm cluster start ${away.join(" ")}\`, or remove them with \`crm cluster remove ${away.join(" ")}\``;
  return [
    ...(quorate ? [] : [`no quorum: ${quorumNote}`]),
    ...faults.map(({ message }) => message),
    ...(away.length > 0 ? [`offline: ${away.join(" ")}; ${start}`] : []),
  ];
}

function linkTroubles({ links, status }: ClusterState): readonly string[] {
  const down = links.filter(({ peer, up }) => !up && status.nodes[peer]?.state === "member");
  return down.map(
    ({ peer, link, address }) => `link ${link} to ${peer} (${address}) is down; check the cable, switch and firewall`,
  );
}

function clockTroubles({ machines, self }: ClusterState, { clockIsKept }: MachineFacts): readonly string[] {
  const apart = machines.filter(({ clockAheadMs }) => clockAheadMs !== 0);
  const words = apart.map(({ node, clockAheadMs }) => {
    const how = `${formatRoundedDuration(Math.abs(clockAheadMs))} ${clockAheadMs > 0 ? "ahead of" : "behind"}`;
    return `${node} is ${how} ${self}; run a time service such as chrony on both`;
  });
  return [...words, ...(clockIsKept === false ? [`the clock of ${self} is not synchronized; install chrony`] : [])];
}

function versionTroubles({ machines, version, self }: ClusterState): readonly string[] {
  const others = machines.filter((machine) => machine.version !== version);
  return others.map(
    (other) => `${other.node} runs ${other.version} but ${self} runs ${version}; upgrade the nodes one at a time`,
  );
}

function fencingTroubles(state: ClusterState): readonly string[] {
  const picture = takePicture(state, Date.now());
  const trust = fencingTrust(picture);
  if (!trust) return picture.view.settings.hasFenceDevice ? [] : [ADD_DEVICE];
  return trust.style === "good" ? [] : [trust.text];
}

function diskTroubles({ freeBytes, config }: MachineFacts): readonly string[] {
  if (freeBytes >= LEAST_FREE_BYTES) return [];
  return [
    `only ${Math.round(freeBytes / 1e6)} MB free in ${config?.stateDir}; changes cannot be saved once the disk is full`,
  ];
}

function fileTroubles({ layout }: ClusterState, { config }: MachineFacts): readonly string[] {
  const differences = config ? describeMembershipChanges(config.membership, layout) : [];
  return differences.length === 0
    ? []
    : [`differs from the cluster's membership configuration, which takes precedence: ${differences.join("; ")}`];
}
