/** The test that a member runs before the DC commits new addresses, a witness or etcd (node/config/preflight.ts). */

import type { WitnessOptions } from "../cib/membership/membership-config.js";
import type { EtcdTest } from "../cluster/etcd/connection-test.js";
import type { Millis } from "../model/duration.js";
import type { NodeName } from "../model/names.js";

/** How long a host keeps trying to reach its peers. */
export const PREFLIGHT_TIMEOUT_MS: Millis = 4000;
/** The test of etcd starts a worker process, and etcd checks the password of every node at the same moment. */
export const ETCD_TEST_TIMEOUT_MS: Millis = 15_000;

export interface Preflight {
  /** The same on all members, and different for each change. */
  readonly id: string;
  readonly links: readonly PreflightLink[];
  /** Must be reachable and accept the cluster's key. */
  readonly witness?: WitnessOptions;
  readonly etcd?: EtcdTest;
}

export interface PreflightLink {
  readonly link: number;
  /** This node's address after the change. The host must be able to listen on it. */
  readonly address: string;
  /** The peers that must be reachable from `address`, over UDP and TCP. */
  readonly peers: readonly PreflightPeer[];
}

export interface PreflightPeer {
  readonly node: NodeName;
  readonly address: string;
}
