// Tags: computation
/** What the routed-vip agent concludes from BIRD's replies, and what it asks of the kernel. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Bird } from "../../../../../src/agents/builtin/routed-vip/bird.js";
import { ROUTED_VIP_AGENT } from "../../../../../src/agents/builtin/routed-vip/routed-vip-agent.js";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { agentCall, outcomeOf } from "../agent-call.js";
import { fakeKernel } from "./fake-kernel.js";

const IP = "198.19.0.1";
const ON_LOOPBACK = `${IP}/32 lo`;
const ROUTERS = { left: "198.18.0.253", right: "198.18.0.254" };

/** By default the address is present, and BIRD exports it to both routers. */
interface Case {
  readonly params?: Values;
  readonly present?: readonly string[];
  /** Names of protocols. */
  readonly down?: readonly string[];
  readonly filtered?: readonly string[];
  readonly withoutBfd?: string;
  readonly outcome?: RegExp;
  readonly changes?: readonly string[];
}

/** The first word is the action. */
const CASES: Readonly<Record<string, Case>> = {
  "monitor accepts an exported address": {},
  "monitor ignores a copy on another interface": { present: [`${IP}/32 q-front`], outcome: /^notRunning/ },
  "monitor warns of one lost session": { down: ["left"], outcome: /^degraded: BGP session down: left/ },
  "monitor ignores a session that is not selected": { down: ["left"], params: { protocols: "right" } },
  "monitor fails without sessions": { down: ["left", "right"], outcome: /^error: no BGP session/ },
  "monitor warns of one filter": { filtered: ["left"], outcome: /^degraded: .*not exported by left:/ },
  "monitor fails without an export": { filtered: ["left", "right"], outcome: /^error: BIRD does not export/ },
  "monitor warns of BFD": { withoutBfd: "left", params: { bfd: "true" }, outcome: /^degraded: BFD to 198.18.0.253/ },
  "monitor can do without BFD": { withoutBfd: "left", params: { bfd: "false" } },
  "ready needs the direct protocol": { down: ["direct"], outcome: /^notInstalled: .*import IPv4/ },
  "ready needs the family of the address": { params: { ip: "2001:2::1" }, outcome: /^notInstalled: .*import IPv6/ },
  "ready refuses an unknown protocol": { params: { protocols: "lft" }, outcome: /^notInstalled: .*protocol lft/ },
  "start refuses a local network": { params: { ip: "198.18.0.9" }, outcome: /^error: .*where it is not routed/ },
  "stop needs neither sessions nor valid protocols": {
    down: ["left", "right"],
    params: { protocols: "?" },
    changes: [`remove ${ON_LOOPBACK}`],
  },
};

function replyTo(command: string, { down = [], filtered = [], withoutBfd }: Case): string {
  const channel = (name: string) => `  Channel ipv4\n    State: ${down.includes(name) ? "DOWN" : "UP"}\n`;
  const routers = Object.entries(ROUTERS);
  if (command === "show protocols all") {
    const sessions = routers.map(
      ([name, address]) => `${name} BGP\n    Neighbor address: ${address}\n${channel(name)}`,
    );
    return `direct Direct\n${channel("direct")}${sessions.join("")}`;
  }
  if (command === "show bfd sessions")
    return routers.map(([name, address]) => `${address} q-front ${name === withoutBfd ? "Down" : "Up"}\n`).join("");
  return filtered.some((name) => command.endsWith(`exported ${name}`)) ? "" : `${IP}/32 unicast\n\tdev lo\n`;
}

for (const [name, each] of Object.entries(CASES)) {
  test(name, async (context) => {
    const { params, present = [ON_LOOPBACK], outcome = /^ok$/, changes = [] } = each;
    const kernel = fakeKernel(context, present);
    // A real socket has a time limit, which a busy machine could miss.
    const bird = Bird.prototype as unknown as { ask(command: string): Promise<string> };
    context.mock.method(bird, "ask", async (command: string) => replyTo(command, each));
    const call = agentCall(name.split(" ")[0] ?? "", { ip: IP, ...params }, { HA_RSCTMP: temporaryDirectory(context) });
    assert.match(await outcomeOf(ROUTED_VIP_AGENT.run(call)), outcome);
    assert.deepEqual(kernel.changes, changes);
  });
}
