/** An executor worker whose unit needs a second poll to start. `--import` runs it in place of the bundled worker. */
import { SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import { runExecutorWorker } from "../../../../src/daemon/executor/executor-worker.js";
import { STARTING, slowUnitReplies } from "./slow-unit.js";

delete process.env.NODE_OPTIONS;
SystemdBus.prototype.call = slowUnitReplies({ during: STARTING }, 1);
runExecutorWorker();
// Node.js starts the main program only after this module has finished.
await new Promise(() => undefined);
