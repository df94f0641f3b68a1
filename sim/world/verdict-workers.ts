/**
 * The workers that watch the verdict, one for each daemon that has become the DC. They run the product's observation and
 * tracker on the schedule of src/daemon/verdict.
 */
import { messagesOf } from "../../src/core/alerts/verdict-log.js";
import { verdictRecipients } from "../../src/core/alerts/verdict-runs.js";
import { INITIAL_TRACKER, trackVerdict } from "../../src/core/alerts/verdict-tracker.js";
import { entryKey } from "../../src/core/journal/entry.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { observeVerdict } from "../../src/status/alerts/observation.js";
import { buildStatusModel } from "../../src/status/model.js";
import { Violation } from "../checks/violation.js";
import type { Daemon, Machine } from "./machine.js";
import type { World } from "./world.js";

const POLL_MS: Millis = 1000;
const START_DELAY_MS: Millis = 2000;
const IDLE_CHECK_MS: Millis = 60_000;
const REFRESH_MS: Millis = 10_000;
const MAX_ELAPSED_MS: Millis = 2 * REFRESH_MS;

/** Runs the workers of all present and future daemons. */
export function runVerdictWorkers<State>(world: World<State>): void {
  const workers = new WeakMap<Daemon<State>, VerdictWorker<State>>();
  const poll = () => {
    world.queue.after(POLL_MS, poll);
    for (const machine of world.machines) {
      const { daemon } = machine;
      if (!daemon || daemon.frozen) continue;
      const worker = workers.get(daemon);
      if (worker && !worker.poll()) workers.delete(daemon);
      if (!worker && reportsVerdict(world, daemon)) workers.set(daemon, new VerdictWorker(world, machine, daemon));
    }
  };
  poll();
}

function reportsVerdict<State>({ core }: World<State>, daemon: Daemon<State>): boolean {
  const { dc, self, revision } = core.clusterState(daemon.state);
  return dc === self && verdictRecipients(revision.configuration).length > 0;
}

class VerdictWorker<State> {
  #tracker = INITIAL_TRACKER;
  #state: ClusterState | undefined;
  #isWaiting = true;
  #observedAt: Millis;
  #idleCheckAt: Millis;

  constructor(
    private readonly world: World<State>,
    private readonly machine: Machine<State>,
    private readonly daemon: Daemon<State>,
  ) {
    // The worker's daemon became the DC up to one poll ago.
    this.#observedAt = machine.clock.now + START_DELAY_MS - POLL_MS;
    this.#idleCheckAt = this.#observedAt + IDLE_CHECK_MS;
  }

  /** Returns false if the worker has ended. Throws a `Violation` if it would have failed. */
  poll(): boolean {
    const { now } = this.machine.clock;
    if (now >= this.#idleCheckAt) {
      if (!reportsVerdict(this.world, this.daemon)) return false;
      this.#idleCheckAt = now + IDLE_CHECK_MS;
    }
    const elapsedMs = now - this.#observedAt;
    if (elapsedMs < 0 || (!this.daemon.hasChanged && !this.#isWaiting && elapsedMs < REFRESH_MS)) return true;
    this.#observedAt = now;
    try {
      this.#observe(Math.min(elapsedMs, MAX_ELAPSED_MS));
    } catch (error) {
      const stack = error instanceof Error ? error.stack : undefined;
      throw new Violation("the verdict worker threw an exception", { node: this.machine.name, stack });
    }
    return true;
  }

  #observe(elapsedMs: Millis): void {
    const { world, daemon } = this;
    const { name, wall: now } = this.machine;
    // An unchanged state keeps its identity, so that its assessment is not computed again.
    if (!this.#state || daemon.hasChanged) this.#state = world.reportOf(name);
    daemon.hasChanged = false;
    if (this.#state?.dc !== name) return;
    const observation = observeVerdict(buildStatusModel(this.#state, now), world.journalOf(name));
    if (!observation) return;
    const messages = messagesOf(world.verdictLogOf(name));
    const { tracker, isWaiting, message } = trackVerdict(this.#tracker, { observation, messages, now, elapsedMs });
    this.#tracker = tracker;
    this.#isWaiting = isWaiting;
    const last = messages.at(-1);
    if (message) world.notify(daemon, { kind: "verdict-changed", message, follows: last && entryKey(last.id) });
  }
}
