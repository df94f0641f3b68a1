/** The section for pending move, restart and fencing requests. */

import type { OneShotRequest } from "../../core/cib/status.js";
import type { StatusModel } from "../model.js";
import { item, type Line, section, styled } from "./lines.js";

export function requestLines({ state }: StatusModel): Line[] {
  const items = state.status.oneShotRequests.map((request) => item(1, styled(describeRequest(request), "warning")));
  return section("Pending Requests:", items);
}

export function describeRequest(request: OneShotRequest): string {
  switch (request.kind) {
    case "move":
      return `move ${request.resource} ${request.to === undefined ? `away from ${request.from}` : `to ${request.to}`}`;
    case "restart":
      return `restart ${request.resource}`;
    case "fence":
      return `fence ${request.node}`;
  }
}
