/**
 * Serializes the writers of a file on this machine. Node.js has no flock(2), so the lock is an abstract Unix socket,
 * which needs no writable directory and which the kernel releases when its holder exits.
 */
import { createHash } from "node:crypto";
import { realpath } from "node:fs/promises";
import { createServer, type Server } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const RETRY_MS = 20;
/** Any user can take the socket's name, so a writer eventually proceeds and relies on comparing the content. */
const MAX_WAIT_MS = 30_000;

export async function withFileLock(path: string, action: () => Promise<void>): Promise<void> {
  const target = await realpath(path).catch(() => path);
  const lock = await acquire(`\0quorate-file-${createHash("sha256").update(target).digest("hex")}`);
  try {
    await action();
  } finally {
    lock?.close();
  }
}

async function acquire(name: string): Promise<Server | undefined> {
  const deadline = performance.now() + MAX_WAIT_MS;
  while (performance.now() < deadline) {
    const server = createServer((connection) => connection.destroy());
    const error = await new Promise<NodeJS.ErrnoException | undefined>((resolve) =>
      server.on("error", resolve).listen(name, () => resolve(undefined)),
    );
    if (!error) return server;
    if (error.code !== "EADDRINUSE") return undefined;
    await sleep(RETRY_MS);
  }
  return undefined;
}
