/** The section for pending move, restart and fencing requests. */

import type { OneShotRequest } from "../../core/cib/status.js";
import type { DisplayOptions } from "../display-options.js";
import type { StatusModel } from "../model.js";
import { heading, item, type Line, styled } from "./lines.js";

export function requestLines({ state }: StatusModel, options: DisplayOptions): Line[] {
  const { oneShotRequests: requests } = state.status;
  if (!options.sections.has("resources") || requests.length === 0) return [];
  return [
    heading("Pending Requests:"),
    ...requests.map((request) => item(1, styled(describeRequest(request), "warning"))),
  ];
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
