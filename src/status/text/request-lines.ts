/** The section for pending move, restart and fencing requests. */

import type { OneShotRequest } from "../../core/cib/status.js";
import type { DisplayOptions } from "../display-options.js";
import type { StatusModel } from "../model.js";
import type { Line } from "./lines.js";
import { heading, item, styled } from "./lines.js";

export function requestLines({ state }: StatusModel, options: DisplayOptions): Line[] {
  const { oneShotRequests: wishes } = state.status;
  if (!options.sections.has("resources") || wishes.length === 0) return [];
  return [heading("Requests under way:"), ...wishes.map((wish) => item(1, styled(wishText(wish), "warning")))];
}

export function wishText(wish: OneShotRequest): string {
  switch (wish.kind) {
    case "move":
      return `move ${wish.resource} ${wish.to === undefined ? `away from ${wish.from}` : `to ${wish.to}`}`;
    case "restart":
      return `restart ${wish.resource}`;
    case "fence":
      return `fence ${wish.node}`;
  }
}
