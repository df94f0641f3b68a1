/**
 * The demo's dashboard. A browser cannot reach the lab's network, so quorate-web runs outside of it, and reads the
 * cluster through a Unix socket in the demo's directory, which the lab relays to one of the daemons.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Cluster } from "../cluster/cluster.js";
import { SOCKET } from "../cluster/cluster-node.js";
import type { LabNode } from "../cluster/node.js";
import { programArgv } from "../common/project.js";

const PREFERRED_PORT = 9665;
const CHECK_MS = 1000;

const relaySocket = (directory: string) => join(directory, "dashboard.sock");

/** Starts quorate-web, which ends with this process, and returns its URL. Call it outside the lab. */
export async function startDashboard(directory: string): Promise<string> {
  const port = await freePort(PREFERRED_PORT).catch(() => freePort(0));
  const argv = programArgv("quorate-web", "--listen", String(port), "--show-details");
  const env = { ...process.env, QUORATE_SOCKET: relaySocket(directory) };
  spawn("setpriv", ["--pdeathsig", "KILL", ...argv], { env, stdio: "ignore" }).unref();
  return `http://127.0.0.1:${port}/`;
}

async function freePort(wanted: number): Promise<number> {
  const server = createServer().listen(wanted, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/**
 * Relays the dashboard's connection to a node with quorum, and changes to another one when a fault hits that node. Call
 * it inside the lab.
 */
export async function relayDashboard(directory: string, cluster: Cluster): Promise<never> {
  // The first node is usually the first to be active, and so the target of the first fault.
  const nodes = [...cluster.nodes].reverse();
  let source: LabNode | undefined;
  let connection: Socket | undefined;
  const server = createServer((client) => {
    if (!source?.machine.alive) return void client.destroy();
    const daemon = connect(source.machine.pathInside(SOCKET));
    for (const socket of [client, daemon])
      socket.on("error", () => undefined).on("close", () => [client, daemon].map((each) => each.destroy()));
    connection = client.pipe(daemon).pipe(client);
  });
  server.listen(relaySocket(directory)).unref();
  for (; ; await delay(CHECK_MS, undefined, { ref: false })) {
    if ((await source?.state())?.quorate) continue;
    const states = await Promise.all(nodes.map((node) => node.state()));
    const next = nodes.find((_, index) => states[index]?.quorate) ?? source;
    if (next !== source) connection?.destroy();
    source = next;
  }
}
