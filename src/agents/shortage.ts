/** Recognises a lack of descriptors, memory or processes, which says nothing about a resource. */

import { openSync } from "node:fs";
import { getOwn } from "../core/model/records.js";
import type { Shortage } from "../core/model/shortage.js";
import { owned } from "../linux/descriptor.js";

const BY_CODE: Readonly<Record<string, Shortage>> = {
  EMFILE: "descriptors",
  ENFILE: "descriptors",
  ENOMEM: "memory",
  ENOBUFS: "memory",
  EAGAIN: "processes",
};
/** Enough for the sockets and files that an operation has open at one time. */
const SPARE_DESCRIPTORS = 8;

/** Returns the shortage that the `code` of an error names, if any. */
export function shortageOf(error: unknown): Shortage | undefined {
  return getOwn(BY_CODE, (error as NodeJS.ErrnoException).code ?? "");
}

/** Returns the shortage that keeps this process from opening a few files, if any. */
export function findShortage(): Shortage | undefined {
  using descriptors = new DisposableStack();
  try {
    for (let count = 0; count < SPARE_DESCRIPTORS; count++) descriptors.use(owned(openSync("/proc/self", "r")));
    return undefined;
  } catch (error) {
    return shortageOf(error);
  }
}
