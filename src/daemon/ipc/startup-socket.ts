/**
 * Tells commands what a starting daemon is waiting for, before its client sockets exist. A socket stops answering when its
 * process dies, so the reason cannot outlive the wait, as it could in a file.
 */
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { errorMessage } from "../../core/model/invariant.js";
import { STARTUP_SOCKET_NAME } from "../../wire/frames.js";
import { ensurePrivateDirectory } from "../system/private-directory.js";

/**
 * Resolves or rejects as `wait` does. Until then, every local user can read `reason`, which begins with "waiting for".
 * The caller must hold the state lock, which proves that an existing socket is stale.
 */
export async function explainWait(runDirectory: string, reason: string, wait: () => Promise<void>): Promise<void> {
  // Nothing is read from a client, and none can keep its connection open.
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    socket.on("error", () => undefined).end(reason, () => socket.destroy());
  });
  server.on("error", () => undefined);
  const path = join(runDirectory, STARTUP_SOCKET_NAME);
  try {
    await ensurePrivateDirectory(runDirectory, 0o755);
    await rm(path, { force: true });
    await once(server.listen({ path, writableAll: true }), "listening");
  } catch (error) {
    process.stderr.write(`quorated: commands cannot see what the daemon is waiting for: ${errorMessage(error)}\n`);
  }
  await wait().finally(() => server.close());
}
