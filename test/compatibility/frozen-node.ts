/** The single node whose files the fixtures have a copy of. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { programArgv } from "../../lab/common/project.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import type { HandoverState } from "../../src/core/addresses/handover/state.js";
import type { AddressRepair } from "../../src/core/cib/membership/address-repair.js";
import type { Announcement } from "../../src/core/protocol/announcement.js";
import { eventually } from "../lab/support/eventually.js";

/** Relative to a machine's disk, and to `node` in the fixtures. */
export const NODE_DIRECTORIES = ["etc/haproxy", "etc/quorate", "var/lib/quorate"];

const DRAIN = { id: "drain", address: "198.18.0.100", nic: "eth0", deadline: 9000 };

/** The data that the generator stores, and that every later version must find. */
export const STORED = {
  secret: "frozen-password",
  file: "/run/site/site.cfg",
  fileContent: "frozen content\n",
  passphrase: "frozen passphrase",
  witnessRevision: { epoch: 4, number: 2 },
  witnessKeys: [Buffer.alloc(32, 1), Buffer.alloc(32, 2)],
  addresses: ["198.18.0.100", "198.18.0.101"],
  announcement: { from: "lb1", revision: { epoch: 4, number: 2 }, content: { kind: "removed" } } satisfies Announcement,
  addressRepair: {
    since: { epoch: 4, number: 2 },
    nodes: [{ node: "lb1", stored: ["192.0.2.11"], addresses: ["192.0.2.21"] }],
  } satisfies AddressRepair,
  handover: {
    holds: [{ ...DRAIN, since: 1000, round: 1, baseline: 0, isEmpty: false }],
    forwards: [{ ...DRAIN, node: "lb2", nextHop: "198.18.0.12", connections: [], keepUntil: 2000 }],
    waits: [{ id: DRAIN.id, listeners: [], deadline: DRAIN.deadline }],
  } satisfies HandoverState,
} as const;

/** Waits until the machine has the address of each set-up. */
export function waitForSetups(machine: Machine): Promise<void> {
  return eventually("the set-ups have their addresses", async () => {
    const addresses = await machine.runOrFail(["ip", "address"]);
    for (const address of STORED.addresses) assert.ok(addresses.includes(`${address}/`), address);
  });
}

export interface FrozenNode {
  crm(...args: readonly string[]): Promise<string>;
  /** Stops the daemon, and returns its log. */
  stop(): Promise<string>;
}

/** Starts the daemon on a machine that has its private directories, and waits until it is a member. */
export async function startFrozenNode(machine: Machine): Promise<FrozenNode> {
  const daemon = machine.spawn(programArgv("quorated"), ["ignore", "ignore", "pipe"]);
  let log = "";
  daemon.stderr?.on("data", (chunk) => {
    log += chunk;
  });
  const closed = once(daemon, "close");
  const options = { timeoutMs: 120_000 };
  const crm = (...args: readonly string[]) =>
    machine.runOrFail(programArgv("crm", ...args), options).catch((error: Error) => {
      throw new Error(`${error.message}\nThe daemon's log:\n${log}`);
    });
  await crm("cluster", "wait_for_startup", "60");
  const stop = async () => {
    await machine.runOrFail(programArgv("quorated", "--stop"), options);
    await closed;
    return log;
  };
  return { crm, stop };
}
