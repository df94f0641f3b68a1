/** Commands on lb1 about an address whose holder is lb2, during maintenance. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stateOf } from "../unit/core/change/watch-states.js";
import { clusterState, member, primitive, record, stopped } from "../unit/status/cluster-states.js";
import { cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

const VIP = primitive("vip", "ocf:quorate:vip");

async function crm(line: string, { isTakenDown }: { readonly isTakenDown: boolean }) {
  const { configuration } = stateOf(`property maintenance-mode=true
    primitive db ocf:heartbeat:Dummy
    primitive vip ocf:quorate:vip params ip=198.18.0.100`).revision;
  const lb2 = member(isTakenDown ? stopped(VIP) : [record(VIP, "start")]);
  const state = clusterState({
    configuration,
    nodes: { lb1: member(stopped(VIP)), lb2, lb3: member(stopped(VIP)) },
    status: { addressHolders: [{ resource: "vip", node: "lb2", isTakenDown }] },
  });
  const daemon = await cannedDaemon(state, () => doneResponse("[]"));
  return runTool("crm", line.split(" "), daemon.socket).finally(() => daemon.close());
}

test("a stop on the wrong node is refused, and names the holder", async () => {
  const { stderr } = await crm("maintenance action vip stop", { isTakenDown: false });
  assert.match(stderr, /vip is active on lb2, not on lb1: run this command there/);
});

test("--force starts no second holder", async () => {
  const { stderr } = await crm("--force maintenance action vip start", { isTakenDown: false });
  assert.match(stderr, /vip is active on lb2 already: stop it there first/);
});

test("the start of a resource without a lease says what it gives up, and needs consent", async () => {
  const { stderr } = await crm("maintenance action db start", { isTakenDown: false });
  assert.match(stderr, /fencing do not protect a start by hand.*confirmation required/s);
});

test("crm why says that the address was taken down, and how to bring it back", async () => {
  const { stdout } = await crm("why vip", { isTakenDown: true });
  assert.match(stdout, /vip was taken down on lb2.*crm maintenance action vip start/s);
});
