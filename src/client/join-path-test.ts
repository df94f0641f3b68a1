/**
 * Tests UDP and TCP in both directions between a joining machine and every online member. The member that issued
 * the token names the others.
 *
 * Without the test, a blocked port would show only as a join that times out, after it has written its files. Both ends
 * use the addresses and the port of the real traffic, so a firewall treats the test like that traffic.
 */
import { randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, isIPv6 } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { type JoinToken, PATH_TEST_INTERVAL_MS, PATH_TEST_TIMEOUT_MS } from "../wire/codecs/join.js";
import { PROTOCOL } from "../wire/frames.js";
import { PROBE_CONTENT_BYTES, probeDatagram } from "../wire/probe-datagram.js";
import { connectToMember, exchangeFrames, MemberUnreachable } from "./join-client.js";

/**
 * Returns one phrase for each blocked direction, such as `UDP port 5405 from 192.0.2.2 to 192.0.2.1 is blocked`.
 * `addresses` has one local address per link.
 * Throws MemberUnreachable if the issuing member cannot be asked on any link, or refuses the test.
 */
export async function findBlockedPorts(token: JoinToken, addresses: readonly string[]): Promise<readonly string[]> {
  const paths = addresses.flatMap((local, link) => {
    const remote = token.addresses[link];
    return remote === undefined ? [] : { link, local, remote };
  });
  const results = await Promise.allSettled(paths.map((path) => testLink(token, path)));
  const problems = results.flatMap((result) =>
    result.status === "fulfilled" ? result.value : (result.reason as Error).message,
  );
  if (results.some(({ status }) => status === "fulfilled")) return problems;
  throw new MemberUnreachable(`cannot join ${token.cluster}: ${problems.join("; ")}`);
}

interface Path {
  readonly link: number;
  readonly local: string;
  readonly remote: string;
}

/**
 * Returns a message for each blocked path to a member on one link. The members are tested in turn, because each test
 * needs the local port.
 */
async function testLink(token: JoinToken, path: Path): Promise<readonly string[]> {
  const { blocked, peers } = await testPath(token, path);
  for (const remote of peers) {
    const result = await testPath(token, { ...path, remote }).catch((error: Error) => ({ blocked: [error.message] }));
    blocked.push(...result.blocked);
  }
  return blocked;
}

async function testPath(token: JoinToken, { link, local, remote }: Path) {
  const { port } = token;
  const probe = probeDatagram(randomBytes(PROBE_CONTENT_BYTES));
  const arrival = new AbortController();
  const udp = createSocket(isIPv6(local) ? "udp6" : "udp4").on(
    "message",
    (datagram) => datagram.equals(probe) && arrival.abort(),
  );
  const tcp = createServer((socket) => socket.destroy());
  const connection = await connectToMember(token, remote, local).catch((error: Error) => {
    udp.close();
    throw new Error(`${remote}: ${error.message}`);
  });
  let sender: NodeJS.Timeout | undefined;
  try {
    const bound = await Promise.allSettled([
      once(udp.bind(port, local), "listening"),
      once(tcp.listen(port, local), "listening"),
    ]);
    // The daemon can take a port from another user, and reports it if it cannot.
    if (bound.some(({ status }) => status === "rejected")) return { blocked: [], peers: [] };
    sender = setInterval(() => udp.send(probe, port, remote, () => undefined), PATH_TEST_INTERVAL_MS);
    const [result] = await Promise.all([
      exchangeFrames(connection, { kind: "test", ...PROTOCOL, link, probe }),
      delay(PATH_TEST_TIMEOUT_MS, undefined, { signal: arrival.signal }).catch(() => undefined),
    ]);
    if (result.kind !== "tested")
      throw new Error(result.kind === "refused" ? result.message : `unexpected ${result.kind} frame`);
    const directions = [
      ...(result.isUdpOpen ? [] : [`UDP port ${port} from ${local} to ${remote}`]),
      ...(arrival.signal.aborted ? [] : [`UDP port ${port} from ${remote} to ${local}`]),
      ...(result.isTcpOpen ? [] : [`TCP port ${port} from ${remote} to ${local}`]),
    ];
    return { blocked: directions.map((direction) => `${direction} is blocked`), peers: result.peers };
  } finally {
    clearInterval(sender);
    connection.destroy();
    udp.close();
    tcp.close();
  }
}
