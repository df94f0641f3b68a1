// Tags: computation
/** What each action of the vip agent asks of the kernel, and what it reports. */
import assert from "node:assert/strict";
import { constants } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readIfPresent } from "../../../../../src/agents/builtin/agent.js";
import { addAddresses, assign } from "../../../../../src/agents/builtin/vip/addresses.js";
import { Announcer } from "../../../../../src/agents/builtin/vip/announcer.js";
import { type Assignment, Network } from "../../../../../src/agents/builtin/vip/network.js";
import { readSettings } from "../../../../../src/agents/builtin/vip/settings.js";
import { VipAgent } from "../../../../../src/agents/builtin/vip/vip-agent.js";
import { PREVIOUS_ADDRESSES } from "../../../../../src/core/cib/addresses/address-operations.js";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import { SystemError } from "../../../../../src/linux/libc.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { agentCall, outcomeOf } from "../agent-call.js";
import { fakeKernel, promoteSecondaries } from "./fake-kernel.js";

const IP = "198.18.0.100";
const SECOND_IP = "198.18.0.101";
const FRONT = `${IP}/24 q-front`;
const BACK = `${IP}/16 q-back`;
const SECOND = `${SECOND_IP}/24 q-front`;
const OWN = "198.18.0.1/24 q-front secondary";
const ANNOUNCE = `announce ${IP}`;

interface Case {
  readonly params?: Values;
  readonly present?: readonly string[];
  readonly errno?: number;
  /** The interface has `promote_secondaries=1`. */
  readonly isPromoting?: boolean;
  /** The defaults are success, without changes. */
  readonly outcome?: RegExp;
  readonly changes?: readonly string[];
  readonly watched?: string;
}

/** The first word is the action. */
const CASES: Readonly<Record<string, Case>> = {
  "start chooses the narrowest network": { changes: [`add ${FRONT}`, ANNOUNCE], watched: `address q-front ${IP} 24\n` },
  "start takes the prefix from nic": { params: { nic: "q-back" }, changes: [`add ${BACK}`, ANNOUNCE] },
  "start prefers cidr_netmask": { params: { cidr_netmask: "25" }, changes: [`add ${IP}/25 q-front`, ANNOUNCE] },
  "start adds a host address outside the networks of nic": {
    params: { ip: "198.19.0.1", nic: "q-front" },
    changes: ["add 198.19.0.1/32 q-front", "announce 198.19.0.1"],
  },
  "start adds what is missing, and announces all": {
    params: { ip: `${IP} ${SECOND_IP}` },
    present: [FRONT],
    changes: [`add ${SECOND}`, ANNOUNCE, `announce ${SECOND_IP}`],
  },
  "start moves the address from an earlier interface": {
    present: [BACK],
    changes: [`remove ${BACK}`, `add ${FRONT}`, ANNOUNCE],
  },
  "start does not follow the default route": { params: { ip: "198.19.0.1" }, outcome: /^error: no active interface/ },
  "start needs the interface": { params: { nic: "q-none" }, outcome: /^notInstalled: .*no interface q-none/ },
  "start refuses lo": { params: { nic: "lo" }, outcome: /^notConfigured/ },
  "start refuses the label of another interface": { params: { label: "q-back:1" }, outcome: /must begin with q-front/ },
  "start fails without a carrier": {
    params: { nic: "q-unplugged" },
    changes: [`add ${IP}/32 q-unplugged`],
    outcome: /^error: .*no carrier/,
  },
  "start needs privileges": {
    errno: constants.errno.EPERM,
    changes: [`add ${FRONT}`],
    outcome: /^insufficientPrivileges/,
  },
  "monitor watches the address": { present: [FRONT], watched: `address q-front ${IP} 24\n` },
  "monitor ignores a copy on lo": { present: [`${IP}/24 lo`], outcome: /^notRunning/ },
  "monitor ignores a copy outside nic": { params: { nic: "q-front" }, present: [BACK], outcome: /^notRunning/ },
  "monitor needs all addresses": {
    params: { ip: `${IP} ${SECOND_IP}` },
    present: [FRONT],
    outcome: /^error: 198.18.0.101 is not on any/,
  },
  "monitor fails on an interface that is down": { present: [`${IP}/24 q-down`], outcome: /^error: .*which is down/ },
  "monitor fails with two copies": { present: [FRONT, BACK], outcome: /^error: .*wrong interface, q-back/ },
  "monitor keeps a primary address whose removal would remove the node's own": {
    present: [FRONT, OWN],
  },
  "monitor adds a primary address again": {
    present: [FRONT, OWN],
    isPromoting: true,
    changes: [`remove ${FRONT}`, `add ${FRONT}`],
  },
  "monitor adds a leased primary address again within its lifetime": {
    params: { CRM_meta_requires: "lease" },
    present: [`${FRONT} 2s`, OWN],
    isPromoting: true,
    changes: [`remove ${FRONT}`, `add ${FRONT} 1s`],
  },
  "monitor does not prolong the last second of a leased primary address": {
    params: { CRM_meta_requires: "lease" },
    present: [`${FRONT} 1s`, OWN],
    isPromoting: true,
  },
  "monitor does not revive a primary address whose lifetime has ended": {
    params: { CRM_meta_requires: "lease" },
    present: [`${FRONT} 0s`, OWN],
    isPromoting: true,
  },
  "stop succeeds without the address": { present: [SECOND] },
  "stop leaves foreign copies": {
    params: { nic: "q-front" },
    present: [FRONT, BACK, `${IP}/32 lo`],
    changes: [`remove ${FRONT}`],
  },
  "stop removes secondary addresses first": {
    params: { ip: `${IP} ${SECOND_IP}` },
    present: [FRONT, `${SECOND} secondary`],
    changes: [`remove ${SECOND}`, `remove ${FRONT}`],
  },
  "stop accepts that the address has just expired": {
    present: [FRONT],
    errno: constants.errno.EADDRNOTAVAIL,
    changes: [`remove ${FRONT}`],
  },
  "stop fails if the address stays": {
    present: [FRONT],
    errno: constants.errno.EPERM,
    changes: [`remove ${FRONT}`],
    outcome: /^error: cannot remove/,
  },
  "reload-agent removes only the dropped address": {
    params: { [PREVIOUS_ADDRESSES]: `${IP} ${SECOND_IP}` },
    present: [FRONT, SECOND],
    changes: [`remove ${SECOND}`, ANNOUNCE],
  },
  "announce skips an address that is elsewhere": {
    params: { ip: `${IP} ${SECOND_IP}` },
    present: [FRONT],
    changes: [ANNOUNCE],
  },
  "ready reports an interface that is down": { params: { nic: "q-down" }, outcome: /^error: q-down is down/ },
  "ready reports a missing carrier": { params: { nic: "q-unplugged" }, outcome: /^error: .*no carrier/ },
  "ready reports an interface without IPv6": { params: { ip: "2001:2::1", nic: "q-front" }, outcome: /has no IPv6/ },
};

for (const [name, { params, present, errno, isPromoting, outcome = /^ok$/, changes = [], watched }] of Object.entries(
  CASES,
)) {
  test(name, async (context) => {
    const kernel = fakeKernel(context, present);
    if (isPromoting) promoteSecondaries(context, "q-front");
    if (errno) kernel.error = new SystemError(errno);
    context.mock.method(Announcer.prototype, "begin", (announced: readonly Assignment[]) => {
      kernel.changes.push(...announced.map(({ address }) => `announce ${address}`));
    });
    const directory = temporaryDirectory(context);
    const environment = { HA_RSCTMP: directory, QUORATE_WATCH: join(directory, "watch") };
    const agent = new VipAgent();
    context.after(() => agent.close());
    const call = agentCall(name.split(" ")[0] ?? "", { ip: IP, conflict_wait: "0", ...params }, environment);
    assert.match(await outcomeOf(agent.run(call)), outcome);
    assert.deepEqual(kernel.changes, changes);
    if (watched) assert.equal(readIfPresent(environment.QUORATE_WATCH), watched);
  });
}

test("a leased address expires unless it is renewed", async (context) => {
  const { changes } = fakeKernel(context);
  const settings = readSettings(agentCall("start", { ip: IP, CRM_meta_requires: "lease" }));
  await addAddresses(assign(new Network(), settings), settings);
  assert.deepEqual(changes, [`add ${FRONT} 1s`]);
});
