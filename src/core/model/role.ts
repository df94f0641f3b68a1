import { getOwn } from "./records.js";
/** The role of a resource instance on a node. `Started` is the active role of resources that are not promotable. */
export type Role = "Stopped" | "Started" | "Unpromoted" | "Promoted";

const SPELLINGS: Readonly<Record<string, Role>> = {
  stopped: "Stopped",
  started: "Started",
  unpromoted: "Unpromoted",
  slave: "Unpromoted",
  promoted: "Promoted",
  master: "Promoted",
};

/** Parses a role, ignoring case. Also accepts the legacy names Master and Slave. */
export function parseRole(text: string): Role | undefined {
  const word = text.toLowerCase();
  return getOwn(SPELLINGS, word);
}
