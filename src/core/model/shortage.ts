/** The things that a node needs to run an operation, and may lack for a while. */
import { type PublicText, publicText } from "./public-text.js";

export const SHORTAGES = ["descriptors", "memory", "processes"] as const;
export type Shortage = (typeof SHORTAGES)[number];

/** Returns the thing that is lacking, as the object of "lacks". */
export function describeShortage(shortage: Shortage): PublicText {
  switch (shortage) {
    case "descriptors":
      return publicText`file descriptors`;
    case "memory":
      return publicText`memory`;
    case "processes":
      return publicText`processes`;
  }
}

/** Returns the reason of an operation, test or check that a shortage has prevented. */
export function describeNotRun(shortage: Shortage): PublicText {
  return publicText`not run: the node lacks ${describeShortage(shortage)}`;
}

/** For this long, a shortage alone is no reason to disturb a resource that was working. */
export const SHORTAGE_TIMEOUT_MS = 90_000;
