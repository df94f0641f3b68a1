/** State of this node's use of etcd. */

import type { EtcdOptions } from "../../cib/membership/membership-config.js";
import type { EtcdHeader } from "../../cluster/etcd/messages.js";
import { INITIAL_REGISTRATION, type Registration } from "../../cluster/etcd/registration.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Peers } from "../peers/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Peers & Slice<"etcd", EtcdSlice>;
export type StepContext = Context<NodeState>;

export interface EtcdSlice {
  /** The options in effect. Undefined if the cluster does not use etcd. */
  readonly options: EtcdOptions | undefined;
  readonly registration: Registration;
  /** The correlation id of the registration request in flight. */
  readonly registering: number | undefined;
  /** The header with the highest revision since the last rollback. */
  readonly newest: EtcdHeader | undefined;
  /** The value of `newest` when each transaction in flight was sent, by correlation id. */
  readonly sent: Readonly<Record<number, EtcdHeader | undefined>>;
  /** The last rollback, while it is displayed. `until` is monotonic. */
  readonly rollback: { readonly reason: string; readonly until: number } | undefined;
  /** The problem that this node shows and announces to its peers. */
  readonly problem: string | undefined;
}

export const INITIAL_ETCD_STATE: EtcdSlice = {
  options: undefined,
  registration: INITIAL_REGISTRATION,
  registering: undefined,
  newest: undefined,
  sent: {},
  rollback: undefined,
  problem: undefined,
};
