import { createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { canonicalAddress } from "../../core/model/ip-address.js";

/**
 * Returns whether an interface that is up and has carrier has this address. A successful bind(2) would prove nothing,
 * because proxy hosts often set net.ipv4.ip_nonlocal_bind.
 */
export function isLocalAddress(address: string): boolean {
  const local = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  return (
    address.startsWith("127.") || local.some((each) => canonicalAddress(each.address) === canonicalAddress(address))
  );
}

/**
 * Returns the error from briefly listening on a TCP port, or undefined if that works. Port 0 stands for any free one.
 */
export function bindError(address: string, port: number): Promise<NodeJS.ErrnoException | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).once("error", resolve);
    server.listen(port, address, () => server.close(() => resolve(undefined)));
  });
}
