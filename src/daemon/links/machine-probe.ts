/** Checks whether a peer's machine is up. If no daemon is listening, its kernel still refuses the connection. */
import { connect } from "node:net";

/** Shorter than the kernel's first retransmission, since the caller repeats the probe anyway. */
const TIMEOUT_MS = 900;

export function probeMachine(addresses: readonly string[], port: number, onResponse: () => void): void {
  for (const host of addresses) {
    const socket = connect({ host, port, timeout: TIMEOUT_MS }).unref();
    socket.on("timeout", () => socket.destroy());
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") onResponse();
    });
    socket.on("connect", () => {
      socket.destroy();
      onResponse();
    });
  }
}
