import assert from "node:assert/strict";
import { test } from "node:test";
import { withListenerUsers } from "../../../../../src/cli/crm/setup/listener-users.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import type { ClusterState } from "../../../../../src/core/protocol/client-api.js";
import { applySetup } from "../../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../../src/formats/setups/options.js";

const TARGET = "http://a:b@127.0.0.1:8080/";
const setupWith = (check: string) => parseSetup("address", { vip: ["198.18.0.100"], check: [check] });

async function userOf(check: string, listeners: Record<string, string[]>, configuration = EMPTY_CONFIGURATION) {
  const session = { request: async ({ node }: { node: string }) => JSON.stringify(listeners[node]) };
  const state = {
    revision: { configuration },
    status: { nodes: { lb1: { state: "member" }, lb2: { state: "member" } } },
  };
  const setup = await withListenerUsers(
    session as unknown as Session,
    state as unknown as ClusterState,
    setupWith(check),
  );
  return setup.checks[0]?.user;
}

test("a check with a password gets the one user who listens, unless it has a user", async () => {
  const listeners = { lb1: [], lb2: ["app"] };
  assert.equal(await userOf(TARGET, listeners), "app");
  assert.equal(await userOf("http://127.0.0.1:8080/", listeners), undefined);
  assert.equal(await userOf(`${TARGET} user=named`, listeners), "named");
  const { configuration } = applySetup(EMPTY_CONFIGURATION, setupWith(`${TARGET} user=recorded`));
  assert.equal(await userOf(TARGET, listeners, configuration), "recorded");
  await assert.rejects(userOf(TARGET, { lb1: ["mallory"], lb2: ["app"] }), /mallory on lb1, app on lb2/);
});

test("a dynamic uid is not recorded", async () => {
  assert.equal(await userOf(TARGET, { lb1: ["61234"], lb2: ["64000"] }), undefined);
});

test("a new check is refused if root has its port on only some of the nodes that listen", async () => {
  const target = "http://127.0.0.1:8080/?token=x";
  const mixed = { lb1: ["root"], lb2: ["4100"] };
  await assert.rejects(userOf(target, mixed), /root on lb1, 4100 on lb2/);
  assert.equal(await userOf(target, { lb1: ["4200"], lb2: ["4100"] }), undefined);
  assert.equal(
    await userOf(target, mixed, applySetup(EMPTY_CONFIGURATION, setupWith(target)).configuration),
    undefined,
  );
});
