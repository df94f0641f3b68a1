/** Runs a server that has no unit: in a container, without systemd, or as a second instance. */
import type { Millis } from "../../../core/model/duration.js";
import { failure } from "../agent.js";
import { launchWithFallback } from "./configuration.js";
import { findMain, findOrphans, killOrphans, pidFileOf, saveMain, stopServer } from "./control.js";
import { isRecurring, type ServerRunner, trySaveState } from "./server.js";

/** Some workers exit by themselves shortly after their main process. */
const WORKER_EXIT_MS: Millis = 100;

export const DIRECT_RUNNER: ServerRunner = {
  findMain: async (server) => findMain(server),

  async track(server, main) {
    saveMain(server, main);
    // Something else may have started the server.
    if (server.call.isProbe) trySaveState(server.call, "pidfile", pidFileOf(server));
  },

  async monitor(server, check) {
    const { call, name } = server;
    const main = findMain(server);
    // A failed recurring monitor leads to a stop in any case, which must not wait for the workers to exit.
    const orphans = main || isRecurring(server) ? undefined : findOrphans(server);
    if (orphans && !(await orphans.waitUntilGone(call, call.isProbe ? WORKER_EXIT_MS : 0)))
      throw failure(
        `the main process ${orphans.id} of ${name} has exited, but its workers are still running: stop the resource to kill them`,
      );
    await check(main);
  },

  async start(server) {
    server.call.clearState("last-unit");
    await killOrphans(server);
    return launchWithFallback(server, async () => {
      await killOrphans(server);
      return findMain(server) !== undefined;
    });
  },

  reload: (server, text, previous) => server.kind.reload(server, text, previous),

  stop: stopServer,
};
