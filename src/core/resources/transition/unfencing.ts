/** How a successful unfencing is recorded in the status. */
import type { Values } from "../../cib/configuration.js";
import type { FenceAction } from "../scheduler/graph.js";

/** Returns the transient attributes that record when, and with which devices, a node was unfenced. `now` is in ms. */
export function unfencedAttributes({ digests }: FenceAction, now: number): Values {
  return {
    "#node-unfenced": String(Math.floor(now / 1000)),
    "#digests-all": digests?.all ?? "",
    "#digests-secure": digests?.secure ?? "",
  };
}
