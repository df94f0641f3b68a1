/** The health of etcd for display. Every node announces its own problem in its heartbeats. */
import { otherOwner } from "../../cluster/etcd/registration.js";
import { actingView } from "../../cluster/membership/membership.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { EtcdStatus } from "../../protocol/client-api.js";
import type { NodeState } from "./state.js";

/**
 * Returns the state of the registration and the members' problems with etcd, or undefined for a cluster without etcd.
 */
export function etcdStatus({ etcd, settings, membership, peers: { peerInfo } }: NodeState): EtcdStatus | undefined {
  if (!etcd.options) return undefined;
  const view = actingView(membership);
  const problems = (view ? memberNames(view) : [settings.self]).flatMap((node) => {
    const message = node === settings.self ? etcd.problem : peerInfo[node]?.etcdProblem;
    return message === undefined ? [] : [{ node, message }];
  });
  const other = otherOwner(etcd.registration, etcd.options);
  return {
    checked: etcd.registration.owner !== undefined,
    problems,
    ...(other !== undefined && { otherOwner: other }),
  };
}

export function sameEtcdStatus({ etcd: a }: NodeState, { etcd: b }: NodeState): boolean {
  return a.problem === b.problem && a.options === b.options && a.registration.owner === b.registration.owner;
}
