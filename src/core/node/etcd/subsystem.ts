/** Registers the cluster in etcd, and detects a rollback of etcd. */

import type { Subsystem } from "../context/subsystem.js";
import { etcdDeadline, maintainEtcd, observeEtcdResult } from "./connection.js";
import { INITIAL_ETCD_STATE, type NodeState } from "./state.js";
import { sameEtcdStatus } from "./status.js";

export const ETCD = {
  name: "etcd",

  initialState: () => INITIAL_ETCD_STATE,
  inputs: {
    "etcd-finished": (context, { correlationId, result }) => observeEtcdResult(context, correlationId, result),
  },
  reconcile: maintainEtcd,
  polls: ({ etcd }) => etcd.rollback !== undefined,
  deadline: etcdDeadline,
  hasVisibleChange: (a, b) => !sameEtcdStatus(a, b),
} as const satisfies Subsystem<NodeState>;
