/** Keeps `crm resource move` from reporting a move that will not happen. */

import { findPinObstacle } from "../../../core/change/pinned-moves.js";
import type { Edit } from "../../../core/cib/editing/edits.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { ClusterState, RequestOf } from "../../../core/protocol/client-api.js";
import { tryView } from "../../../core/resources/scheduler/checked-view.js";
import { describeImmobileClone } from "../../../core/resources/scheduler/move-request.js";
import { unsafe } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";

/** Throws CommandError (exit code 107) if the request would not move a clone or a primary. Pacemaker's tools only warn. */
export function requireEffect(
  session: Session,
  state: ClusterState,
  request: RequestOf<"move"> | Extract<Edit, { kind: "add-location" }>,
): void {
  if (!session.isLive || session.environment.OCF_RESOURCE_INSTANCE !== undefined) return;
  const { isTool, force } = session.options;
  const target = request.kind === "move" ? request.to : request.score > 0 ? request.node : undefined;
  const view = tryView(inputWithSecrets(state, Date.now()));
  const immobility = view && target && describeImmobileClone(view, request.resource, target);
  if (immobility && !isTool) throw unsafe(immobility);
  if (request.kind === "move") return;

  const obstacle = immobility || unlessThrown(() => findPinObstacle(state, request, Date.now()));
  if (!obstacle) return;
  if (!isTool && !force)
    throw unsafe(`${obstacle}\nnothing was changed; to add the constraint anyway, run the command again with --force`);
  session.warn(obstacle);
}
