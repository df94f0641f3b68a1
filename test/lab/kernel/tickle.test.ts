/** Tests the reset of a failed node's connections against real kernels, without a cluster. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const SOCKETS_MODULE = new URL("../../../src/agents/builtin/vip/handover/sockets.js", import.meta.url);
const CLIENT_PORT = 20_000;
const CLIENT = `net.connect({ host: "${SITE_ADDRESS}", port: 80, localPort: ${CLIENT_PORT} }).resume()`;

function waitForSocket(machine: Machine, state: string): Promise<void> {
  const list = () => machine.runOrFail(["ss", "-Htn", "state", state, "sport = :80"]);
  return eventually(`${machine.name} has a socket in the state ${state}`, async () =>
    assert.notEqual(await list(), ""),
  );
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
    const tickle = `import("${SOCKETS_MODULE}").then(({ tickleClients }) => tickleClients(["${connection}"]))`;
    await first.runOrFail([process.execPath, "-e", tickle]);
    await eventually("the client is reset", () => assert.notEqual(session.exitCode, null));
  });
});
