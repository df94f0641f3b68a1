/** The member's half of the test with which `crm cluster join` begins (client/join-path-test.ts). */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { PATH_TEST_INTERVAL_MS, PATH_TEST_TIMEOUT_MS, type PathTestResult } from "../../wire/codecs/join.js";
import type { HeartbeatLinks } from "./heartbeat-links.js";

export type ProbeLinks = Pick<HeartbeatLinks, "probeListeners" | "sendProbe">;

/**
 * Tests the path to the machine at the other end of `connection`, on the link that the connection uses. Probes are sent
 * until the connection closes, because that machine may still be waiting for one.
 */
export async function testJoinPath(
  links: ProbeLinks,
  connection: Socket,
  { link, port, probe }: { readonly link: number; readonly port: number; readonly probe: Uint8Array },
): Promise<PathTestResult> {
  const { remoteAddress: host = "", localAddress } = connection;
  const send = () => links.sendProbe(link, host, probe);
  const sender = setInterval(
    () => (connection.destroyed ? clearInterval(sender) : send()),
    PATH_TEST_INTERVAL_MS,
  ).unref();
  send();

  const arrival = new AbortController();
  const listener = (datagram: Buffer) => datagram.equals(probe) && arrival.abort();
  links.probeListeners.add(listener);
  const socket = connect({ host, port, localAddress }).on("error", () => undefined);
  const [, isTcpOpen] = await Promise.all([
    delay(PATH_TEST_TIMEOUT_MS, undefined, { signal: arrival.signal }).catch(() => undefined),
    once(socket, "connect", { signal: AbortSignal.timeout(PATH_TEST_TIMEOUT_MS) }).then(
      () => true,
      () => false,
    ),
  ]);
  socket.destroy();
  links.probeListeners.delete(listener);
  return { isUdpOpen: arrival.signal.aborted, isTcpOpen };
}
