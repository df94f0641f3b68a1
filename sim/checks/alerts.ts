/**
 * The messages that reach the administrator agree with what clients see (S11). The limits are those of
 * docs/how-to/monitoring.md.
 */
import { entryKey } from "../../src/core/journal/entry.js";
import type { VerdictMessage } from "../../src/core/journal/verdict-message.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { ResourceId } from "../../src/core/model/names.js";
import type { FaultInjector } from "../faults/injector.js";
import { type Arrival, Receiver } from "../world/receiver.js";
import { runVerdictWorkers } from "../world/verdict-workers.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { dependenciesOf, primitivesBelow, waitingForDevice, writtenPrimitives } from "./documented-rules.js";
import { Outages } from "./outages.js";
import { checkRecovery } from "./recovery.js";
import { Violation } from "./violation.js";

const SAMPLE_MS: Millis = 1000;
/** Enough for a check to fail, for a new view, and for the start of a worker. */
const NOTICE_MS: Millis = 12_000;
/** The longest time for which a problem must last before it is reported. */
const DELAY_MS: Millis = 15_000;
const FIRST_PAUSE_MS: Millis = 10_000;
/** The longest pause between two messages, and the longest time for which an end is held back. */
const MAX_WAIT_MS: Millis = 300_000;
/** A node may write this many messages in `BURST_MS`. The growing pauses and holds keep it below that. */
const MAX_BURST = 14;
const BURST_MS: Millis = 600_000;

/** Runs the verdict workers and a receiver, and judges the messages once a second. Throws a `Violation` from there. */
export class AlertWatch<State> {
  readonly receiver = new Receiver();
  readonly #outages: Outages<State>;
  #judgedCount = 0;
  /** The number of warnings that the configuration causes by itself. Known only after `requireNoAlarm`. */
  #ownWarnings = Number.POSITIVE_INFINITY;

  constructor(private readonly world: World<State>) {
    this.#outages = new Outages(world);
    world.receiver = this.receiver;
    runVerdictWorkers(world);
    this.#sample();
  }

  /**
   * Requires that a cluster without faults has sent no alarm. It may report the warnings of its configuration once, but
   * no service that runs.
   */
  requireNoAlarm(): undefined {
    const messages = this.#messages.filter(({ level }) => level !== "test");
    if (this.#outages.resources.length > 0) return this.world.skip("no-alarm", "a service cannot start");
    const isAlarm = ({ level, failovers }: VerdictMessage) => level === "critical" || failovers.length > 0;
    if (messages.length > 1 || messages.some(isAlarm)) this.#violate("a cluster without faults has raised an alarm");
    this.#ownWarnings = countProblems(messages.at(-1), "warning");
  }

  /** Ends all faults, and requires a message that says so. */
  requireAllClear(faults: FaultInjector<State>): undefined {
    const { world } = this;
    this.receiver.unreachableFrom.clear();
    checkRecovery(world, faults);
    for (const { self } of dcStates(world)) world.request(self, "cleanup", { kind: "cleanup" });
    const deadline = world.now + NOTICE_MS + DELAY_MS + 2 * MAX_WAIT_MS;
    for (world.runFor(SAMPLE_MS); !this.#isClear(); world.runFor(SAMPLE_MS)) {
      if (this.#outages.resources.some((id) => this.#outages.noticeableMs(id) > NOTICE_MS))
        return world.skip("all-clear", "a service cannot start");
      if (this.#isLastMessageLost()) return world.skip("all-clear", "a faulty disk has lost the last message");
      if (this.#keepsDuplicate()) return world.skip("all-clear", "a resource runs twice, and waits for a fence device");
      if (world.now > deadline) this.#violate("no message says that the faults are over");
    }
  }

  get #messages(): VerdictMessage[] {
    return this.receiver.arrivals.map(({ entry }) => entry.event.message);
  }

  #isClear(): boolean {
    const last = this.#messages.at(-1);
    const hasOutage = last?.level === "critical" || countProblems(last, "critical") > 0;
    return !hasOutage && countProblems(last, "warning") <= this.#ownWarnings;
  }

  /** The cluster does not stop a resource that it could not start again, so the alarm stays true. */
  #keepsDuplicate(): boolean {
    return dcStates(this.world).some(({ revision: { configuration }, membership }) => {
      const waiting = waitingForDevice({ configuration, membership });
      return writtenPrimitives(configuration).some(
        ({ id, isCloned }) => !isCloned && waiting.includes(id) && this.world.holders(id).length > 1,
      );
    });
  }

  #isLastMessageLost(): boolean {
    const { world } = this;
    const last = this.receiver.arrivals.at(-1);
    if (!last || !(last.mayBeUnwritten || world.machine(last.entry.node).hasLostData)) return false;
    const key = entryKey(last.entry.id);
    return !world.options.nodes.some((node) => world.verdictLogOf(node).some(({ id }) => entryKey(id) === key));
  }

  #sample(): void {
    this.world.queue.after(SAMPLE_MS, () => this.#sample());
    this.#outages.sample();
    for (const arrival of this.receiver.arrivals.slice(this.#judgedCount)) {
      this.#checkAllClear(arrival);
      this.#checkCount(arrival);
    }
    this.#judgedCount = this.receiver.arrivals.length;
    for (const resource of this.#outages.resources) this.#checkReport(resource);
  }

  #checkReport(resource: ResourceId): void {
    const messages = this.#messages;
    const name = nameOfService(this.world, resource);
    const reported = messages.at(-1)?.problems.filter(({ level }) => level === "critical") ?? [];
    if (reported.some(({ service }) => service !== undefined && service === (name ?? service))) return;
    const alarms = messages.length - 1 - messages.findLastIndex(({ level }) => level === "ok");
    const pauseMs = alarms === 0 ? 0 : Math.min(MAX_WAIT_MS, FIRST_PAUSE_MS * 2 ** (alarms - 1));
    if (this.#outages.noticeableMs(resource) > NOTICE_MS + DELAY_MS + pauseMs)
      this.#violateUnlessHidden("a lasting outage is not reported", resource);
  }

  #checkAllClear({ entry }: Arrival): void {
    if (entry.event.message.level !== "ok") return;
    const ageMs = Math.max(0, this.world.machine(entry.node).wall - entry.time);
    const knowsOutage = countProblems(entry.event.message, "critical") > 0;
    const resource = this.#outages.resources.find(
      (id) => knowsOutage || this.#outages.noticeableMs(id) > NOTICE_MS + ageMs,
    );
    if (resource !== undefined) this.#violateUnlessHidden("a message says that all is well during an outage", resource);
  }

  /** Each node may deliver a message once, because the receipts of the others may be lost. */
  #checkCount({ at, entry }: Arrival): void {
    const own = this.receiver.arrivals.filter((each) => each.entry.node === entry.node && at - each.at < BURST_MS);
    const copies = Map.groupBy(own, (each) => entryKey(each.entry.id));
    if (copies.size > MAX_BURST) this.#violate("too many messages are sent");
    if ((copies.get(entryKey(entry.id))?.length ?? 0) > this.world.options.nodes.length + 1)
      this.#violate("one message is sent again and again");
  }

  #violateUnlessHidden(rule: string, resource: ResourceId): void {
    const reason = this.#outages.whyHidden();
    if (reason === undefined) this.#violate(rule, { resource });
    this.world.skip("alerts", reason);
  }

  #violate(rule: string, details: object = {}): never {
    const messages = this.receiver.arrivals.map(({ at, subject }) => `${Math.round(at / 1000)} s: ${subject}`);
    throw new Violation(`S11: ${rule}`, { ...details, messages });
  }
}

function countProblems(message: VerdictMessage | undefined, level: VerdictMessage["level"]): number {
  return message?.problems.filter((each) => each.level === level).length ?? 0;
}

/**
 * Returns the name under which the outage of a top-level resource is reported. Undefined if another resource is
 * colocated with it, because it may then count as a part of that service.
 */
function nameOfService<State>(
  { invariants: { configuration } }: World<State>,
  resource: ResourceId,
): string | undefined {
  const own = primitivesBelow(configuration, resource);
  const isOwn = (id: ResourceId) => own.some((each) => each.id === id);
  const isPart = dependenciesOf(configuration).some(
    ({ kind, primary, dependent }) => kind === "with" && isOwn(primary) && !isOwn(dependent),
  );
  if (isPart) return undefined;
  const setup = own[0]?.isCloned ? undefined : own[0]?.meta["crm-setup"]?.split(":")[1];
  return setup ?? resource;
}
