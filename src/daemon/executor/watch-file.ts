/**
 * Parses the file (QUORATE_WATCH) in which an agent lists the addresses and processes to watch.
 *
 * Each address is a line `address NIC ADDRESS [PREFIX_LENGTH]`; all other lines contain pids. Malformed content and
 * unknown interfaces are ignored, so that a faulty agent cannot harm the daemon. Most agents do not write the file.
 */

import { isIP, isIPv6 } from "node:net";
import { readFileStart } from "../../agents/builtin/agent.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { addressBytes, addressText, hostPrefix } from "../../linux/inet.js";
import { ADDRESSES, withSharedRoute } from "../../linux/netlink/addresses.js";
import { linkIndex } from "../../linux/netlink/links.js";
import { NETLINK_ROUTE, sharedSocket } from "../../linux/netlink/socket.js";
import type { WatchedAddress } from "./address-watch.js";

/** Enough for ten thousand addresses. */
const MAX_LENGTH = 1_000_000;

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
    addresses: markSharedRoutes(parseAddresses(lines.filter(([first]) => first === "address"))),
  };
}

function parseAddresses(lines: readonly (readonly string[])[]): WatchedAddress[] {
  const nics = new Set(lines.map(([, nic = ""]) => nic));
  const indexes = new Map([...nics].map((nic) => [nic, linkIndex(nic)]));
  return lines.flatMap(([, nic = "", text = "", length = ""]) => {
    const index = indexes.get(nic);
    if (index === undefined || isIP(text) === 0 || text.includes("%")) return [];
    const hasLength = /^\d{1,3}$/.test(length) && Number(length) <= hostPrefix(text);
    const prefix = hasLength ? Number(length) : hostPrefix(text);
    return [{ nic, index, address: addressText(addressBytes(text)), prefix }];
  });
}

/**
 * Returns the addresses, marking those that share their IPv6 route with another. The renewal of a lifetime needs this,
 * but must not wait for the kernel's list.
 */
function markSharedRoutes(addresses: readonly WatchedAddress[]): readonly WatchedAddress[] {
  if (!addresses.some(({ address }) => isIPv6(address))) return addresses;
  const listed = unlessThrown(() => sharedSocket(NETLINK_ROUTE).dump(ADDRESSES)) ?? [];
  return addresses.map((each) => withSharedRoute(each, listed));
}

function readOrEmpty(file: string): string {
  return unlessThrown(() => readFileStart(file, MAX_LENGTH)) ?? "";
}
