// Tags: computation
/** The transactions of the lease gate (docs/internals/lease-gate.md). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { gateKey } from "../../../../src/agents/builtin/vip/gate.js";
import { updateCommands } from "../../../../src/daemon/gate/rules.js";
import { type Message, uint32 } from "../../../../src/linux/netlink/message.js";
import { addElements, deleteElements } from "../../../../src/linux/netlink/nftables.js";

const ORDINARY = { family: "inet", name: "quorate-lease" } as const;
const OWNED = { family: "inet", name: "quorate-lease-me" } as const;
const ARP = { family: "arp", name: "quorate-lease" } as const;
const IP = "198.18.0.100";
const key = gateKey(IP);

function renewal(address: string, openMs: number): readonly Message[] {
  return updateCommands("me", [{ address, openMs, guardedMs: 5000 }], [], 7);
}

function includes(commands: readonly Message[], [wanted]: readonly Message[]): boolean {
  return commands.some((each) => isDeepStrictEqual(each, wanted));
}

test("a renewal opens the address in every table, and checks the nonce last", () => {
  const commands = renewal(IP, 300);
  for (const table of [ORDINARY, OWNED, ARP])
    assert.ok(includes(commands, addElements(table, "open4", [{ key, timeoutMs: 300 }])));
  assert.deepEqual(commands.slice(-1), deleteElements(ORDINARY, "nonces", [{ key: uint32(7) }]));
});

test("the guard expires only in the tables that survive the daemon", () => {
  assert.ok(includes(renewal(IP, 300), addElements(ORDINARY, "guarded4", [{ key, timeoutMs: 5000 }])));
  assert.ok(includes(renewal(IP, 300), addElements(OWNED, "guarded4", [{ key }])));
});

test("less than a tick closes the gate, because the kernel would keep it open for ever", () => {
  assert.deepEqual(renewal(IP, 9), renewal(IP, 0));
  assert.ok(includes(renewal(IP, 0), deleteElements(OWNED, "open4", [{ key }])));
});

test("an address with an interface has its own sets", () => {
  const element = { key: gateKey("2001:2::1", "eth0"), timeoutMs: 300 };
  assert.ok(includes(renewal("2001:2::1%eth0", 300), addElements(OWNED, "open6_nic", [element])));
});

test("a released address is no longer guarded", () => {
  for (const table of [ORDINARY, OWNED, ARP])
    assert.ok(includes(updateCommands("me", [], [IP], 7), deleteElements(table, "guarded4", [{ key }])));
});
