/** Hand-written set-ups with a disk, and the facts of their nodes. */
import { inputWithSecrets } from "../../../../src/core/client/scheduler-input.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { currentView } from "../../../../src/core/resources/scheduler/current.js";
import { type DiskTrial, planDiskTrials } from "../../../../src/core/storage/disk-trials.js";
import type { BlockDevice, DiskFacts } from "../../../../src/core/storage/facts.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { NOW } from "../../status/cluster-states.js";
import { stateOf } from "../change/watch-states.js";

export const DISK = "/dev/disk/by-id/wwn-1";
export const FENCED = "property stonith-enabled=true\nprimitive power stonith:fence_sim";

export const SHARED: BlockDevice = {
  kind: "block",
  number: "8:16",
  relatives: [],
  stableNames: [DISK],
  serials: ["naa.1"],
  kernelIds: [],
  content: { kind: "file-system", type: "ext4", tags: { UUID: "aa-bb", LABEL: "data" } },
};

export const SOUND: DiskFacts = {
  devices: { [DISK]: SHARED },
  directories: { "/srv/db": { kind: "empty" } },
  realPaths: {},
  numbers: { [DISK]: SHARED.number },
  mounted: [{ device: "/dev/sda1", directory: "/", number: "8:1" }],
  bootMounts: [],
  accounts: { usedUsers: [], usedGroups: [], users: {}, groups: {} },
  missingPackages: [],
};

/** Returns the state with the set-up db, which mounts `DISK` on /srv/db unless `options` say otherwise. */
export function withService(state: ClusterState, options: SetupValues = {}): ClusterState {
  const values = { name: ["db"], vip: ["198.18.0.100"], unit: ["db"], mount: [`${DISK}:/srv/db`], ...options };
  const { configuration } = applySetup(state.revision.configuration, parseSetup("service", values));
  return { ...state, revision: { ...state.revision, configuration } };
}

/** Returns a fenced cluster in which lb1 has mounted the disk of the set-up db. */
export function runningService(options: SetupValues = {}): ClusterState {
  const { status } = stateOf("primitive db-mount ocf:heartbeat:Filesystem", { lb1: { runs: ["db-mount"] } });
  return { ...withService(stateOf(FENCED), options), status };
}

export function trialsOf(before: ClusterState, after: ClusterState): DiskTrial[] {
  return planDiskTrials(currentView(inputWithSecrets(before, NOW)), currentView(inputWithSecrets(after, NOW)));
}
