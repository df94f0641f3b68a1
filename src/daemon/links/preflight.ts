/**
 * Tests new addresses, a new witness and etcd for the core (core/node/config/preflight.ts).
 *
 * The tests use the sockets, ports and keys of real traffic. Both ends of a path run the same test at the same time:
 * each sends probe datagrams and waits for those of the other, and each opens a TLS connection to the other.
 */

import type { Socket } from "node:dgram";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { type ConnectionOptions, connect } from "node:tls";
import type { WitnessOptions } from "../../core/cib/membership/membership-config.js";
import { type EtcdTest, findTestProblem, testRequest } from "../../core/cluster/etcd/connection-test.js";
import {
  ETCD_TEST_TIMEOUT_MS,
  PREFLIGHT_TIMEOUT_MS,
  type Preflight,
  type PreflightLink,
  type PreflightPeer,
} from "../../core/protocol/preflight.js";
import { acceptedKeys } from "../config/cluster-key.js";
import type { EtcdProxy } from "../etcd/etcd-proxy.js";
import { isLocalAddress } from "../system/local-addresses.js";
import { clientOptions as witnessClientOptions, witnessKey } from "../witness/tls.js";
import type { HeartbeatLinks } from "./heartbeat-links.js";
import type { PeerLinks } from "./peer-links.js";
import { buildProbe, PROBE_ANSWER, PROBE_NAME } from "./probe.js";
import { clientOptions, type PskSettings } from "./tls-psk.js";

const RETRY_MS = 100;

export interface PreflightHost extends PskSettings {
  readonly port: number;
  readonly heartbeats: HeartbeatLinks;
  readonly messages: PeerLinks;
  readonly etcd: Pick<EtcdProxy, "requestEach">;
}

/** Resolves with the first problem, or with undefined if all tests pass. Never rejects. */
export async function runPreflight(
  host: PreflightHost,
  { id, links, witness, etcd }: Preflight,
): Promise<string | undefined> {
  const deadline = performance.now() + PREFLIGHT_TIMEOUT_MS;
  const tests = links.map(async (link) => {
    const socket = await listen(host, link);
    const results = await Promise.allSettled(
      link.peers.flatMap((peer) => [
        testUdp(host, id, socket, link, peer, deadline),
        testTcp(host, link, peer, deadline),
      ]),
    );
    const failure = results.find((result) => result.status === "rejected");
    if (failure) throw failure.reason;
  });
  return Promise.all([...tests, witness && testWitness(host, witness, deadline), etcd && testEtcd(host, etcd)]).then(
    () => undefined,
    (error: Error) => error.message,
  );
}

async function listen(host: PreflightHost, { address, link }: PreflightLink): Promise<Socket | undefined> {
  const { self, port } = host;
  if (!isLocalAddress(address)) {
    throw new Error(
      `${address} is not an address of ${self}, or its interface is down; ` +
        `add it on ${self} first, and keep the old address until the change is made`,
    );
  }
  try {
    await host.messages.prepare(address, link);
    return await host.heartbeats.prepare(address, link);
  } catch (error) {
    throw new Error(`${self} cannot listen on ${address} port ${port}: ${(error as Error).message}`);
  }
}

async function testUdp(
  host: PreflightHost,
  id: string,
  socket: Socket | undefined,
  { address, link }: PreflightLink,
  peer: PreflightPeer,
  deadline: number,
): Promise<void> {
  const { self, port, heartbeats } = host;
  const expected = acceptedKeys(host).map((key) => buildProbe(key, id, peer.node, self, link));
  const probe = buildProbe(host.clusterKey, id, self, peer.node, link);
  const arrival = new AbortController();
  const listener = (datagram: Buffer) => expected.some((each) => each.equals(datagram)) && arrival.abort();
  heartbeats.probeListeners.add(listener);
  // The peer may still be waiting when this end has passed, so sending continues until the deadline.
  await Promise.race([
    once(arrival.signal, "abort"),
    sendUntil(deadline, () => socket?.send(probe, port, peer.address, () => undefined)),
  ]);
  heartbeats.probeListeners.delete(listener);
  if (arrival.signal.aborted) return;
  throw new Error(
    `UDP packets from ${peer.node} (${peer.address}) do not reach ${self} at ${address} port ${port}; ` +
      "check the firewall and the routes of both nodes",
  );
}

async function sendUntil(deadline: number, send: () => void): Promise<void> {
  try {
    for (; performance.now() < deadline; await delay(RETRY_MS, undefined, { ref: false })) send();
  } catch {
    // The socket was closed, because the daemon is stopping.
  }
}

async function testTcp(host: PreflightHost, link: PreflightLink, peer: PreflightPeer, deadline: number): Promise<void> {
  const { self, port } = host;
  const route = { host: peer.address, port, localAddress: link.address };
  const options = { ...clientOptions({ ...host, self: PROBE_NAME }), ...route };
  const error = await connectUntil(deadline, options, PROBE_ANSWER.length);
  if (error === undefined) return;
  throw new Error(
    `${self} (${link.address}) cannot reach ${peer.node} at ${peer.address} TCP port ${port} (${error}); ` +
      "check the firewall, the routes and the MTU",
  );
}

async function testWitness(host: PreflightHost, { address, port }: WitnessOptions, deadline: number): Promise<void> {
  const { cluster, self, clusterKey } = host;
  // Under the node's own name, this connection would replace the one that holds its votes.
  const identity = { cluster, node: `${self}${PROBE_NAME}` };
  const options = { ...witnessClientOptions(identity, witnessKey(cluster, clusterKey)), host: address, port };
  const error = await connectUntil(deadline, options, 1);
  if (error === undefined) return;
  throw new Error(
    `${self} cannot use the witness at ${address} TCP port ${port} (${error}); check that quorate-witness runs there ` +
      `with the cluster name "${cluster}" and the key from \`quorated --witness-key\` in witness.yaml, ` +
      "and check the firewall, or use crm --force",
  );
}

async function testEtcd({ cluster, self, etcd }: PreflightHost, test: EtcdTest): Promise<void> {
  const results = await etcd.requestEach(test.options, testRequest(cluster), ETCD_TEST_TIMEOUT_MS);
  const problem = findTestProblem(test, cluster, self, results);
  if (problem !== undefined) throw new Error(problem);
}

/** Connects until a server has proved the key and sent `bytes` bytes. Resolves with the last error at the deadline. */
async function connectUntil(deadline: number, options: ConnectionOptions, bytes: number): Promise<string | undefined> {
  for (;;) {
    const error = await connectOnce(options, bytes, deadline - performance.now());
    if (error === undefined || performance.now() + 2 * RETRY_MS > deadline) return error;
    await delay(RETRY_MS);
  }
}

function connectOnce(options: ConnectionOptions, bytes: number, timeoutMs: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect(options);
    const finish = (error?: string) => {
      clearTimeout(timeout);
      socket.destroy();
      resolve(error);
    };
    const timeout = setTimeout(() => finish("no answer"), Math.max(0, timeoutMs));
    let received = 0;
    socket.on("data", (data: Buffer) => {
      received += data.length;
      if (received >= bytes) finish();
    });
    socket.on("error", ({ code, message }: NodeJS.ErrnoException) =>
      finish(code?.includes("SSL") ? "the key was rejected" : (code ?? message)),
    );
    socket.on("close", () => finish("connection closed"));
  });
}
