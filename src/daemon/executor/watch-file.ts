/**
 * Parses the file (QUORATE_WATCH) in which an agent lists the addresses and processes to watch.
 *
 * Each address is a line `address NIC ADDRESS [PREFIX_LENGTH]`; all other lines contain pids. Malformed content is
 * ignored, so that a faulty agent cannot harm the daemon. Most agents do not write the file.
 */
import { readFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import type { WatchedAddress } from "./address-watch.js";

const MAX_LENGTH = 10_000;

export interface WatchList {
  readonly pids: readonly number[];
  readonly addresses: readonly WatchedAddress[];
}

export function readWatchFile(file: string): WatchList {
  const lines = readOrEmpty(file)
    .split("\n")
    .map((line) => line.split(/\s+/).filter(Boolean));
  return {
    pids: lines
      .filter(([first]) => first !== "address")
      .flat()
      .filter((word) => /^[1-9]\d{0,9}$/.test(word))
      .map(Number),
    addresses: lines.flatMap(([first, nic, address, prefix = ""]) =>
      first === "address" && nic && address
        ? [{ nic, address, ...(isValidPrefixLength(address, prefix) ? { prefix: Number(prefix) } : {}) }]
        : [],
    ),
  };
}

function isValidPrefixLength(address: string, length: string): boolean {
  return /^\d{1,3}$/.test(length) && Number(length) <= (isIPv6(address) ? 128 : 32);
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, "latin1").slice(0, MAX_LENGTH);
  } catch {
    return "";
  }
}
