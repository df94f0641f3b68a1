// Tags: computation
/** What the provider-vip agent asks of the kernel. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PROVIDER_VIP_AGENT } from "../../../../../src/agents/builtin/provider-vip/provider-vip-agent.js";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import { agentCall, outcomeOf } from "../agent-call.js";
import { fakeKernel } from "./fake-kernel.js";

/** In the network of q-front. */
const IP = "198.18.0.9";
const ON_LOOPBACK = `${IP}/32 lo`;

/** By default the address is present. */
interface Case {
  readonly params?: Values;
  readonly present?: readonly string[];
  readonly outcome?: RegExp;
  readonly changes?: readonly string[];
}

/** The first word is the action. */
const CASES: Readonly<Record<string, Case>> = {
  "start accepts an address in a connected network": { changes: [`add ${ON_LOOPBACK}`] },
  "start refuses a clone": { params: { CRM_meta_clone_max: "2" }, outcome: /^notConfigured: .*only one node/ },
  "migrate_from adds the address": { changes: [`add ${ON_LOOPBACK}`] },
  "migrate_to leaves the address": {},
  "monitor accepts a leased address": { present: [`${ON_LOOPBACK} 3s`] },
  "monitor ignores a copy on another interface": { present: [`${IP}/32 q-front`], outcome: /^notRunning/ },
  "monitor misses one of two addresses": { params: { ip: `${IP} 198.18.0.8` }, outcome: /^error: 198.18.0.8 is not/ },
  "ready warns of a copy on another interface": {
    present: [`${IP}/32 q-front`],
    outcome: /^degraded: .* is also on q-front.*ip address del/,
  },
  "stop needs no valid parameter but ip": {
    params: { provider: "", switch_time: "soon", CRM_meta_clone_max: "2" },
    changes: [`remove ${ON_LOOPBACK}`],
  },
};

for (const [name, each] of Object.entries(CASES)) {
  test(name, async (context) => {
    const { params, present = [ON_LOOPBACK], outcome = /^ok$/, changes = [] } = each;
    const kernel = fakeKernel(context, present);
    const call = agentCall(name.split(" ")[0] ?? "", { ip: IP, provider: "hetzner", ...params });
    assert.match(await outcomeOf(PROVIDER_VIP_AGENT.run(call)), outcome);
    assert.deepEqual(kernel.changes, changes);
  });
}
