/** The DC's record of each member's stored revisions and storage health. */

import { compareVersions, type RevisionVersion } from "../../cib/revisions/revision.js";
import type { NodeName } from "../../model/names.js";
import type { MemberReport } from "../../protocol/peer-messages.js";
import type { MemberStore, StepContext } from "./state.js";
import { setReplicationDcState } from "./writer.js";

export function initMemberStore(context: StepContext, node: NodeName, report: MemberReport): void {
  setStore(context, node, { versions: report.versions, health: report.storageHealth });
}

export function addStoredVersion(context: StepContext, node: NodeName, version: RevisionVersion): void {
  const store = context.dc.replication.memberStores[node];
  if (store) setStore(context, node, { ...store, versions: [...store.versions, version] });
}

/** Forgets that a member has a revision, because it reported the revision but did not send it when asked. */
export function removeStoredVersion(context: StepContext, node: NodeName, version: RevisionVersion): void {
  const store = context.dc.replication.memberStores[node];
  if (!store) return;
  setStore(context, node, {
    ...store,
    versions: store.versions.filter((other) => compareVersions(other, version) !== 0),
  });
}

export function markStoreIntact(context: StepContext, node: NodeName): void {
  const store = context.dc.replication.memberStores[node];
  if (store) setStore(context, node, { ...store, health: "intact" });
}

function setStore(context: StepContext, node: NodeName, store: MemberStore): void {
  setReplicationDcState(context, { memberStores: { ...context.dc.replication.memberStores, [node]: store } });
}
