/**
 * The faults that can be injected into a world, as plain data. The fault plan decides their timing.
 *
 * An agent may report a stopped resource as running, or a healthy one as failed. No agent reports a resource as stopped
 * after a successful start while it runs, because no cluster can defend against that.
 */

import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { Shortage } from "../../src/core/model/shortage.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import type { DamagedFile } from "../world/disk.js";
import type { EtcdLinkCondition, EtcdState } from "../world/etcd.js";
import type { DeviceBehaviour } from "../world/fence-devices.js";
import type { HangingComponent } from "../world/hanging-component.js";
import type { Link, TcpCondition } from "../world/network.js";
import type { AgentFault, Precondition } from "../world/resources.js";

export type Fault =
  | PowerFault
  | DaemonFault
  | NetworkFault
  | DiskFault
  | ClockFault
  | MembershipFault
  | ResourceFault
  | WitnessFault
  | EtcdFault
  /** An administrator's request. `undo` is sent when the fault ends. */
  | { readonly kind: "command"; readonly request: Request; readonly undo?: Request };

type PowerFault =
  | { readonly kind: "power-cut"; readonly node: NodeName; readonly disk?: DiskDamage; readonly clockReset?: boolean }
  /** All machines lose power at once, and boot at once. */
  | { readonly kind: "blackout" }
  /** A virtual machine is suspended, with all its clocks and timers. */
  | { readonly kind: "vm-pause"; readonly node: NodeName };

/** The state of a disk that did not survive a power cut. */
export type DiskDamage =
  | { readonly kind: "lost" }
  /** An old backup was restored. */
  | { readonly kind: "restored"; readonly ageMs: Millis }
  | { readonly kind: "damaged"; readonly file: DamagedFile };

type DaemonFault =
  | { readonly kind: "daemon-killed"; readonly node: NodeName }
  | { readonly kind: "hang"; readonly node: NodeName; readonly component: HangingComponent }
  /** No operation can begin on the node. */
  | { readonly kind: "shortage"; readonly node: NodeName; readonly shortage: Shortage }
  /** The lease gate fails, or its renewals are applied `delayMs` late. */
  | { readonly kind: "bad-gate"; readonly node: NodeName; readonly broken: boolean; readonly delayMs: Millis }
  | { readonly kind: "frozen"; readonly node: NodeName }
  | { readonly kind: "slow-loop"; readonly node: NodeName; readonly lagMs: Millis }
  | { readonly kind: "clean-stop"; readonly node: NodeName }
  /** The next daemon starts `downMs` after the exit. */
  | { readonly kind: "upgrade"; readonly node: NodeName; readonly downMs: Millis };

export type NetworkFault =
  /** The nodes that are in no group form one more. */
  | { readonly kind: "partition"; readonly groups: readonly (readonly NodeName[])[] }
  /** One direction between two nodes, on link `linkNumber` or on all links. */
  | {
      readonly kind: "bad-link";
      readonly from: NodeName;
      readonly to: NodeName;
      readonly linkNumber?: number;
      readonly link: Partial<Link>;
    }
  | { readonly kind: "bad-network"; readonly linkNumber?: number; readonly link: Partial<Link> }
  /** Heartbeats pass between these directed pairs, but TCP does not; on one link, or on all. */
  | {
      readonly kind: "bad-tcp";
      readonly pairs: readonly (readonly [from: NodeName, to: NodeName])[];
      readonly linkNumber?: number;
      readonly tcp: TcpCondition;
    }
  /** All links of one node lose this share of their packets, in both directions. */
  | { readonly kind: "lossy-node"; readonly node: NodeName; readonly loss: number }
  /** One interface of one node: that link fails to all peers, in both directions. */
  | { readonly kind: "interface-down"; readonly node: NodeName; readonly linkNumber: number }
  /** All links of one node fail, and so do its checks and the servers of its proxies. Clients still reach it. */
  | { readonly kind: "inner-cable"; readonly node: NodeName }
  /** Exactly these directed pairs are cut, on all links. */
  | { readonly kind: "partial-partition"; readonly cutPairs: readonly (readonly [from: NodeName, to: NodeName])[] }
  /** All links between two nodes go down and up repeatedly, in both directions. */
  | { readonly kind: "flapping-link"; readonly between: readonly [NodeName, NodeName]; readonly everyMs: Millis };

type DiskFault = {
  readonly kind: "bad-disk";
  readonly node: NodeName;
  readonly full: boolean;
  readonly syncMs: Millis;
};

type ClockFault =
  | { readonly kind: "clock-drift"; readonly node: NodeName; readonly rate: number }
  | { readonly kind: "wall-jump"; readonly node: NodeName; readonly byMs: Millis };

/** The node is stopped and removed, and added again when the fault ends. */
type MembershipFault = { readonly kind: "replaced-node"; readonly node: NodeName };

/** How the daemon learns that a resource has died: its process exited, its address was removed, or not at all. */
export type DeathDetection = "process" | "address" | "silent";

type ResourceFault =
  | { readonly kind: "bad-agent"; readonly agentFault: AgentFault }
  | { readonly kind: "bad-device"; readonly device: ResourceId; readonly behaviour: DeviceBehaviour }
  | { readonly kind: "resource-dies"; readonly resource: ResourceId; readonly detection: DeathDetection }
  | {
      readonly kind: "precondition";
      readonly resource: ResourceId;
      readonly nodes: readonly NodeName[];
      readonly precondition: Precondition;
    };

type WitnessFault =
  | { readonly kind: "witness-cut"; readonly nodes: readonly NodeName[] }
  | { readonly kind: "witness-slow"; readonly node: NodeName; readonly delayMs: Millis }
  | { readonly kind: "witness-down"; readonly silently: boolean }
  | { readonly kind: "witness-drift"; readonly rate: number };

type EtcdFault =
  | { readonly kind: "etcd-link"; readonly nodes: readonly NodeName[]; readonly condition: EtcdLinkCondition }
  | { readonly kind: "etcd-slow"; readonly nodes: readonly NodeName[]; readonly delayMs: Millis }
  /** Ends with the election of a leader. */
  | { readonly kind: "etcd-down"; readonly state: EtcdState }
  | { readonly kind: "etcd-full" }
  | { readonly kind: "etcd-leases-revoked" }
  | { readonly kind: "etcd-keys-deleted" }
  /** A snapshot is taken when the fault begins, and restored when it ends. */
  | { readonly kind: "etcd-restored"; readonly keepsClusterId: boolean };
