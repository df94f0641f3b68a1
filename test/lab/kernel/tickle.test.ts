/** Tests the reset of a failed node's connections against real kernels, without a cluster. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const TICKLES_MODULE = new URL("../../../src/agents/builtin/vip/handover/tickles.js", import.meta.url);
const AGENTS = new URL("../../../src/agents/builtin/", import.meta.url);
const DATA_FILE = "/run/handover-data";
const CLIENT_PORT = 20_000;
const CLIENT = `net.connect({ host: "${SITE_ADDRESS}", port: 80, localPort: ${CLIENT_PORT} }).resume()`;

function waitForSocket(machine: Machine, state: string): Promise<void> {
  const list = () => machine.runOrFail(["ss", "-Htn", "state", state, "sport = :80"]);
  return eventually(`${machine.name} has a socket in the state ${state}`, async () =>
    assert.notEqual(await list(), ""),
  );
}

/** Runs a script that has the module recorded-connections.ts as `recorded`, and a `call` whose handover data is in DATA_FILE. */
function runAsAgent(machine: Machine, script: string): Promise<string> {
  const prelude = `
    import { AgentCall } from "${AGENTS}agent.js";
    import * as recorded from "${AGENTS}vip/handover/recorded-connections.js";
    const call = new AgentCall("vip", "monitor", { QUORATE_HANDOVER_DATA: "${DATA_FILE}" });`;
  return machine.runOrFail([process.execPath, "--input-type=module", "-e", prelude + script]);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("a client is reset although the new holder has an earlier connection of its port in TIME-WAIT", async () => {
    const client = await lab().startClient("client");
    const first = await lab().startClient("first");
    const second = await lab().startClient("second");
    const moveAddress = async (from: Machine | undefined, to: Machine) => {
      await from?.runOrFail(["ip", "address", "del", `${SITE_ADDRESS}/32`, "dev", "eth0"]);
      await to.runOrFail(["ip", "address", "add", `${SITE_ADDRESS}/32`, "dev", "eth0"]);
      await client.runOrFail(["ip", "neighbour", "flush", "all"]);
    };
    first.spawn([process.execPath, "-e", "net.createServer((socket) => socket.end()).listen(80)"], "ignore");
    second.spawn([process.execPath, "-e", "net.createServer().listen(80)"], "ignore");
    for (const server of [first, second]) await waitForSocket(server, "listening");

    await moveAddress(undefined, first);
    await client.runOrFail([process.execPath, "-e", CLIENT]);
    await waitForSocket(first, "time-wait");
    await moveAddress(first, second);
    const session = client.spawn([process.execPath, "-e", CLIENT], "ignore");
    await waitForSocket(second, "established");
    await moveAddress(second, first);

    const connection = `${SITE_ADDRESS} 80 ${client.address} ${CLIENT_PORT}`;
    const tickle = `import("${TICKLES_MODULE}").then(({ tickleClients }) => tickleClients(["${connection}"]))`;
    await first.runOrFail([process.execPath, "-e", tickle]);
    await eventually("the client is reset", () => assert.notEqual(session.exitCode, null));
  });

  test("3,000 idle clients of both families are recorded and reset, although others have gone", async () => {
    const client = await lab().startClient("clients");
    const holder = await lab().startClient("holder");
    const successor = await lab().startClient("successor");
    const addresses = JSON.stringify(["198.18.0.150", "2001:2::150"]);
    const changeAddresses = async (machine: Machine, verb: string) => {
      await machine.runOrFail(["ip", "address", verb, "198.18.0.150/32", "dev", "eth0"]);
      await machine.runOrFail(["ip", "address", verb, "2001:2::150/64", "dev", "eth0", "nodad"]);
    };
    await client.runOrFail(["ip", "address", "add", "2001:2::1/64", "dev", "eth0", "nodad"]);
    await changeAddresses(holder, "add");
    holder.spawn([process.execPath, "-e", 'net.createServer().listen(80, "::", 4096)'], "ignore");
    await waitForSocket(holder, "listening");
    const connect = `
      for (let i = 0; i < 3000; i++)
        await new Promise((resolve) => net.connect(80, ${addresses}[i % 2], resolve).on("error", () => {}));`;
    const sessions = client.spawn([process.execPath, "-e", `(async () => { ${connect} })()`], "ignore");
    await eventually("all clients are connected", async () => {
      const count = await holder.runOrFail(["sh", "-c", "ss -Htn state established | wc -l"]);
      assert.equal(Number(count), 3000);
    });

    const round = "await recorded.RECORDER.runRound();";
    await runAsAgent(holder, `recorded.RECORDER.watch({}, call, ${addresses}); ${round} ${round}`);
    // The tickles of these clients wait for an ARP reply, and would fill a shared send buffer.
    const gone = Array.from(
      { length: 1000 },
      (_, index) => `198.18.0.150 80 198.18.0.${160 + (index % 10)} ${index}\n`,
    );
    writeFileSync(successor.pathInside(DATA_FILE), gone.join("") + readFileSync(holder.pathInside(DATA_FILE), "utf8"));
    await changeAddresses(holder, "del");
    await changeAddresses(successor, "add");
    await client.runOrFail(["ip", "neighbour", "flush", "all"]);
    assert.equal(sessions.exitCode, null);
    await runAsAgent(successor, "recorded.resetRecordedClients(call);");
    await eventually("all clients are reset", () => assert.equal(sessions.exitCode, 0));
  });
});
