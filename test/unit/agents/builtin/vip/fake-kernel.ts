/** Replaces netlink with a machine whose addresses are a list. No real machine has interfaces with these names. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import type { TestContext } from "node:test";
import { AF_INET } from "../../../../../src/linux/inet.js";
import type { SystemError } from "../../../../../src/linux/libc.js";
import { ADDRESSES, type ListedAddress, RTM_DELADDR, RTM_NEWADDR } from "../../../../../src/linux/netlink/addresses.js";
import { LINKS, type Link } from "../../../../../src/linux/netlink/links.js";
import { Attributes, type Message } from "../../../../../src/linux/netlink/message.js";
import { MAIN_TABLE, type Route, routes } from "../../../../../src/linux/netlink/routes.js";
import { type Dump, NetlinkSocket } from "../../../../../src/linux/netlink/socket.js";

const INTERFACES: readonly Link[] = [
  { index: 1, name: "lo", state: "up" },
  { index: 2, name: "q-front", state: "up" },
  { index: 3, name: "q-back", state: "up" },
  { index: 4, name: "q-down", state: "down" },
  { index: 5, name: "q-unplugged", state: "no-carrier" },
];

const CONNECTED = { table: MAIN_TABLE, metric: 0, isConnected: true };
const ROUTES: readonly Route[] = [
  { ...CONNECTED, destination: "198.18.0.0", prefix: 16, nextHops: [{ index: 3 }] },
  { ...CONNECTED, destination: "198.18.0.0", prefix: 24, nextHops: [{ index: 2 }] },
  {
    table: MAIN_TABLE,
    metric: 0,
    isConnected: false,
    destination: "0.0.0.0",
    prefix: 0,
    nextHops: [{ index: 2, gateway: "198.18.0.254" }],
  },
];

/** rtnetlink(7) */
const IFADDRMSG_BYTES = 8;
const IFA_CACHEINFO = 6;
const FOREVER = 0xffffffff;

interface FakeKernel {
  /** The requests so far, as `add ADDRESS/PREFIX NIC [LIFETIME]` or `remove ADDRESS/PREFIX NIC`. */
  readonly changes: string[];
  /** The result of every request. */
  error?: SystemError;
}

/** Each address is `ADDRESS/PREFIX NIC [secondary | LIFETIME]`. Requests are recorded, and do not change the list. */
export function fakeKernel({ mock }: TestContext, addresses: readonly string[] = []): FakeKernel {
  const kernel: FakeKernel = { changes: [] };
  const request = (messages: readonly Message[]) => {
    kernel.changes.push(
      ...messages.filter(({ type }) => type === RTM_NEWADDR || type === RTM_DELADDR).map(formatChange),
    );
    return messages.map(() => kernel.error);
  };
  mock.method(NetlinkSocket.prototype, "request", request);
  mock.method(NetlinkSocket.prototype, "requestInThread", async (messages: readonly Message[]) => request(messages));
  mock.method(NetlinkSocket.prototype, "dump", (dump: Dump<unknown>) => {
    if (dump === LINKS) return INTERFACES;
    if (dump === ADDRESSES) return addresses.map(parseAddress);
    return dump.request.payload.equals(routes(AF_INET, "unicast").request.payload) ? ROUTES : [];
  });
  return kernel;
}

/** Makes `promote_secondaries` of the interface read as 1. */
export function promoteSecondaries(context: TestContext, nic: string): void {
  const { readFileSync } = fs;
  const setting = `/proc/sys/net/ipv4/conf/${nic}/promote_secondaries`;
  const { mock } = context.mock.method(fs, "readFileSync", (...args: Parameters<typeof readFileSync>) =>
    args[0] === setting ? "1" : readFileSync(...args),
  );
  syncBuiltinESMExports();
  context.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
}

function parseAddress(text: string): ListedAddress {
  const [address = "", prefix, nic, flag] = text.split(/[/ ]/);
  return {
    address,
    prefix: Number(prefix),
    index: INTERFACES.find(({ name }) => name === nic)?.index ?? 0,
    isSecondary: flag === "secondary",
    lifetimeSeconds: flag && flag !== "secondary" ? Number.parseInt(flag, 10) : Infinity,
    needsRoute: false,
    isLinkLocal: address.startsWith("fe80:"),
  };
}

function formatChange({ type, payload }: Message): string {
  const target = ADDRESSES.decode(payload);
  const place = `${target?.address}/${target?.prefix} ${INTERFACES.find(({ index }) => index === target?.index)?.name}`;
  if (type === RTM_DELADDR) return `remove ${place}`;
  const seconds = new Attributes(payload, IFADDRMSG_BYTES).require(IFA_CACHEINFO).readUInt32LE(4);
  return seconds === FOREVER ? `add ${place}` : `add ${place} ${seconds}s`;
}
