/** A proposed change, and the cluster state right after it, before the scheduler has reacted. */

import { allResources, type Configuration, primitivesOf } from "../cib/configuration.js";
import { applyEdit } from "../cib/editing/edits.js";
import { withoutNode } from "../cib/editing/node-references.js";
import { requestStops, withdrawStops } from "../cib/node-stops.js";
import type { SecretValues } from "../cib/revisions/revision.js";
import { addSecrets, changeSecret } from "../cib/secrets/secret-values.js";
import { withRestartRequest } from "../cib/status.js";
import { applyChanges } from "../cib/status-changes.js";
import { applyTicketChange, findTicket, type TicketChange } from "../cib/tickets.js";
import { inputWithoutSecrets } from "../client/scheduler-input.js";
import { memberNames } from "../cluster/membership/view.js";
import { withForcedQuorum } from "../cluster/quorum/adaptation.js";
import { applyMembershipEdits, type MembershipEdit } from "../cluster/quorum/membership-edits.js";
import { hasQuorumAfter } from "../health/forecast/node-events.js";
import { type NodeName, primitiveId, type ResourceId, sortedKeys } from "../model/names.js";
import { OcfRc } from "../model/ocf.js";
import { getOwn } from "../model/records.js";
import type { ClusterState, Request } from "../protocol/client-api.js";
import { StatusEditor } from "../resources/planner/status-editor.js";
import { tryView } from "../resources/scheduler/checked-view.js";
import { planRestartRequest } from "../resources/scheduler/compile/changed-proxies.js";
import { deletionsBetween } from "../resources/scheduler/deletions.js";
import { withStatus } from "../resources/scheduler/input.js";
import { resolveMove } from "../resources/scheduler/move-request.js";

export type Change =
  | Request
  /** A change that the scheduler does not see. `description` is an imperative phrase: `delete the shadow CIB test`. */
  | { readonly kind: "local"; readonly description: string };

/**
 * Returns the predicted cluster state after a change. A change that the cluster would refuse leaves the state as it is.
 * `now` is in milliseconds since 1970.
 */
export function applyChange(state: ClusterState, change: Change, now: number): ClusterState {
  const { revision, status } = state;
  const editStatus = (edit: (editor: StatusEditor) => void) => {
    const editor = new StatusEditor(inputWithoutSecrets(state, now));
    edit(editor);
    return { ...state, status: editor.result().status };
  };
  switch (change.kind) {
    case "replace-configuration":
      return withConfiguration(state, change.configuration, addSecrets(revision.secrets, change.secrets));
    case "restore-backup":
      return withConfiguration(state, change.configuration, change.secrets);
    case "edit": {
      const edited = applyEdit(revision.configuration, change.edit, sortedKeys(state.membership.nodes));
      return edited.kind === "refused" ? state : withConfiguration(state, edited.configuration);
    }
    case "change-secret": {
      const edited = changeSecret(revision, change);
      return edited.kind === "refused" ? state : withConfiguration(state, edited.configuration, edited.secrets);
    }
    case "change-membership":
      return withMembershipEdits(state, change.edits);
    case "move": {
      const view = tryView(inputWithoutSecrets(state, now));
      const move = view && resolveMove(view, change);
      if (move?.kind !== "move") return state;
      const others = status.oneShotRequests.filter((each) => each.kind !== "move" || each.resource !== move.resource);
      return withStatus(state, { oneShotRequests: [...others, move] });
    }
    case "restart": {
      const view = tryView(inputWithoutSecrets(state, now));
      const request = view && planRestartRequest(view, change.resource);
      if (!request) return state;
      return withStatus(state, { oneShotRequests: withRestartRequest(status.oneShotRequests, request) });
    }
    case "set-status-attributes": {
      const node = getOwn(status.nodes, change.node);
      if (!node) return state;
      const kept = Object.entries(node.attributes).filter(([name]) => !change.remove.includes(name));
      const attributes = { ...Object.fromEntries(kept), ...change.set };
      return withStatus(state, { nodes: { ...status.nodes, [change.node]: { ...node, attributes } } });
    }
    case "stop-nodes":
      return withStatus(state, applyChanges(status, requestStops(status, change.nodes, undefined, now), ""));
    case "withdraw-stop":
      return withStatus(state, applyChanges(status, withdrawStops(status, change.nodes), ""));
    case "fence":
    case "confirm-fenced":
      if (!getOwn(status.nodes, change.node) || (change.kind === "fence" && change.action === "on")) return state;
      return {
        ...editStatus((editor) => editor.setState(change.node, "fenced")),
        quorate: hasQuorumAfter(state, { fail: [change.node] }),
      };
    case "force-quorum":
      if (state.quorate || change.nodes.length === 0) return state;
      return {
        ...editStatus((editor) => {
          for (const node of change.nodes) editor.setState(node, "fenced");
        }),
        membership: withForcedQuorum(state.membership, memberNames(state.view)),
        quorate: true,
      };
    case "cleanup":
    case "refresh":
      return editStatus((editor) => {
        for (const { node, resource } of selectRecords(state, change))
          editor.clearHistory({ kind: "clear", id: 0, after: [], node, resource, scope: "failures" });
      });
    case "fail":
      return editStatus((editor) => {
        const monitor = selectRecords(state, change).find(({ interval }) => interval > 0);
        if (monitor) editor.record({ ...monitor, rc: OcfRc.error });
      });
    case "change-ticket":
      return withTicketChange(state, change);
    case "switch-ticket":
      if (change.site === state.cluster) return state;
      return withTicketChange(state, { ticket: change.ticket, set: { standby: "true" }, remove: [] });
    case "roll-out-files":
    case "unregister-files":
    case "record-refused-renewal":
    case "reload":
    case "force-operation":
    case "change-credentials":
    case "clear-fencing-history":
    case "cancel-wait-for-all":
    case "local":
    case "get-state":
    case "get-activity":
    case "get-history":
    case "get-journal":
    case "get-join-tokens":
    case "store-contents":
    case "read-contents":
    case "get-traffic":
    case "inspect-host":
    case "change-host":
    case "read-node-file":
    case "query-device":
    case "check-readiness":
    case "compare-standbys":
    case "check-resource":
    case "confirm-configuration":
      return state;
  }
}

/** Returns whether `part` is the resource `whole`, or shares a primitive with it. */
export function isPartOf({ revision }: ClusterState, part: ResourceId, whole: ResourceId): boolean {
  const resources = allResources(revision.configuration);
  const primitives = (name: ResourceId) => resources.filter(({ id }) => id === name).flatMap(primitivesOf);
  const members = primitives(whole);
  return primitives(part).some((each) => members.includes(each));
}

export function withConfiguration(
  state: ClusterState,
  configuration: Configuration,
  secrets?: SecretValues,
): ClusterState {
  const deletions = [...deletionsBetween(state.revision.configuration, configuration), ...(state.deletions ?? [])];
  const revision = { ...state.revision, configuration, ...(secrets && { secrets }) };
  return { ...state, revision, ...(deletions.length > 0 && { deletions }) };
}

function withTicketChange(state: ClusterState, change: TicketChange): ClusterState {
  const { [change.ticket]: _, ...others } = state.status.tickets ?? {};
  const ticket = applyTicketChange(findTicket(state.status.tickets, change.ticket), change);
  return withStatus(state, { tickets: { ...others, ...(ticket && { [change.ticket]: ticket }) } });
}

function withMembershipEdits(state: ClusterState, edits: readonly MembershipEdit[]): ClusterState {
  const edited = applyMembershipEdits(state.membership, edits);
  if (edited.kind === "refused") return state;
  const membership = edited.config;
  const removed = sortedKeys(state.membership.nodes).filter((node) => !Object.hasOwn(membership.nodes, node));
  const nodes = Object.fromEntries(Object.entries(state.status.nodes).filter(([node]) => !removed.includes(node)));
  const { witness, ...rest } = withConfiguration(state, removed.reduce(withoutNode, state.revision.configuration));
  const isSameWitness = membership.quorum.witness?.address === state.membership.quorum.witness?.address;
  const changed = withStatus({ ...rest, membership, ...(isSameWitness && witness && { witness }) }, { nodes });
  const revoked = edits.flatMap((edit) => (edit.kind === "ticket" && !edit.options ? edit.ticket : []));
  return revoked.reduce<ClusterState>(
    (each, ticket) => withTicketChange(each, { ticket, set: { granted: "false" }, remove: [] }),
    { ...changed, quorate: hasQuorumAfter(changed, {}) },
  );
}

/** Returns the operation records of a resource on a node. An absent name means all of them. */
function selectRecords(state: ClusterState, scope: { readonly resource?: ResourceId; readonly node?: NodeName }) {
  const selected = allResources(state.revision.configuration).find(({ id }) => id === scope.resource);
  const ids = selected ? primitivesOf(selected).map(({ id }) => id) : [primitiveId(scope.resource ?? "")];
  return Object.entries(state.status.nodes)
    .filter(([node]) => (scope.node ?? node) === node)
    .flatMap(([node, { operations }]) => Object.values(operations).map((record) => ({ ...record, node })))
    .filter(({ resource }) => scope.resource === undefined || ids.includes(primitiveId(resource)));
}
