/** The section for pending move, restart and fencing requests. */

import { describeRequest } from "../../core/protocol/activity.js";
import type { StatusModel } from "../model.js";
import { item, type Line, section, styled } from "./lines.js";

export function requestLines({ state }: StatusModel): Line[] {
  const items = state.status.oneShotRequests.map((request) => item(1, styled(describeRequest(request), "warning")));
  return section("Pending Requests:", items);
}
