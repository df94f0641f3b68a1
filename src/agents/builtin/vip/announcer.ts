/**
 * Announces a resource's addresses to the neighbours, which would otherwise use the previous holder for minutes.
 *
 * The announcement is repeated, because switches drop packets while they learn addresses or negotiate ports, and
 * then periodically, because a router that was cut off meanwhile may keep its entry for hours. It waits for a server
 * that has not started yet, while the old holder queues new connections (docs/internals/handover.md).
 *
 * Never: an address is announced after it was removed, or after its lease has ended. Gratuitous ARP bypasses the lease
 * gate, so the gate is read before each announcement.
 */

import { deepEqual } from "../../../core/model/deep-equal.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { announceAddresses } from "../../../linux/neighbour.js";
import { listTcpSockets } from "../../../linux/netlink/tcp-sockets.js";
import { sharedWithinBatch } from "../batch.js";
import { isSilenced } from "./gate.js";
import { type Assignment, readNetwork } from "./network.js";
import type { VipSettings } from "./settings.js";

/** The pauses before the repetitions, which follow the first announcement after 1, 5 and 30 seconds. */
const PAUSES_MS: readonly Millis[] = [1000, 4000, 25_000];
const POLL_MS: Millis = 10;
/** After a second the old holder has sent its next ARP request, which empties its queue. */
const MAX_WAIT_MS: Millis = 1000;
/** The period is kept within these bounds. Node.js runs a timer of more than 24 days at once. */
const MIN_PERIOD_MS = 1000;
const MAX_PERIOD_MS = 86_400_000;

/** Returns the addresses to announce. Throws if the kernel cannot list them. */
type FindPresent = () => readonly Assignment[];

export class Announcer {
  private cancellations = 0;
  private timer: NodeJS.Timeout | undefined;
  private periodic: { readonly settings: VipSettings; readonly timer: NodeJS.Timeout } | undefined;

  /**
   * Announces the addresses now, or as soon as the gate is open and the TCP ports have listeners. Replaces any earlier
   * schedule. Returns the reason if the first attempt has failed.
   */
  begin(present: readonly Assignment[], settings: VipSettings, ports: readonly number[] = []): string | undefined {
    this.cancel();
    this.refresh(settings);
    return this.sendFirst(() => present, settings, ports, performance.now() + MAX_WAIT_MS);
  }

  /** Starts the periodic announcements, unless they already run with these settings. They keep no process alive. */
  refresh(settings: VipSettings): void {
    if (deepEqual(settings, this.periodic?.settings)) return;
    clearInterval(this.periodic?.timer);
    this.periodic = undefined;
    if (settings.announceIntervalMs === 0) return;
    const periodMs = Math.min(Math.max(settings.announceIntervalMs, MIN_PERIOD_MS), MAX_PERIOD_MS);
    const timer = setInterval(() => this.sendAgain(settings), periodMs).unref();
    this.periodic = { settings, timer };
  }

  cancel(): void {
    this.cancellations++;
    clearTimeout(this.timer);
    clearInterval(this.periodic?.timer);
    this.periodic = undefined;
  }

  private sendFirst(find: FindPresent, settings: VipSettings, ports: readonly number[], until: Millis) {
    const mayWait = performance.now() < until;
    const outcome = attempt(() => (!mayWait || haveListeners(ports)) && send(find(), settings));
    const retry = () => this.withAddresses(settings, (current) => this.sendFirst(current, settings, ports, until));
    if (outcome.isComplete || !mayWait) this.repeat(settings, PAUSES_MS);
    else this.timer = setTimeout(retry, POLL_MS);
    return outcome.problem;
  }

  private repeat(settings: VipSettings, [pauseMs, ...later]: readonly Millis[]): void {
    if (pauseMs === undefined) return;
    this.timer = setTimeout(() => {
      this.sendAgain(settings);
      this.repeat(settings, later);
    }, pauseMs);
  }

  private sendAgain(settings: VipSettings): void {
    void this.withAddresses(settings, (find) => attempt(() => send(find(), settings)));
  }

  /**
   * Lists the node's addresses and then calls `announce`, unless it was cancelled meanwhile. Resources that have
   * started together also repeat their announcements together, so they share the listing.
   */
  private async withAddresses(settings: VipSettings, announce: (find: FindPresent) => void): Promise<void> {
    const { cancellations } = this;
    const network = await readNetwork();
    if (cancellations === this.cancellations) announce(() => network.ownCopies(settings.addresses, settings));
  }
}

/**
 * Sends an announcement, and returns whether it is complete. An error counts as complete, because the next repetition
 * tries again.
 */
function attempt(announce: () => boolean): { readonly isComplete: boolean; readonly problem?: string } {
  try {
    return { isComplete: announce() };
  } catch (error) {
    return { isComplete: true, problem: errorSummary(error) };
  }
}

const knownListeningPorts = sharedWithinBatch(() => new Map<number, boolean>());

function haveListeners(ports: readonly number[]): boolean {
  const known = knownListeningPorts();
  const unknown = ports.filter((port) => !known.has(port));
  const listening = listTcpSockets({ states: ["listening"], ports: unknown, maxPerUser: 256 });
  for (const port of unknown) known.set(port, false);
  for (const { local } of listening) known.set(local.port, true);
  return ports.every((port) => known.get(port));
}

/** Returns false, and sends nothing, if the gate is closed. It opens and closes for all addresses of a resource. */
function send(present: readonly Assignment[], { isLeased }: VipSettings): boolean {
  if (isLeased && isSilenced(present.map(({ address, link }) => ({ address, nic: link.name })))) return false;
  const links = new Map(present.map(({ index, link }) => [index, link]));
  const errors = [...links.values()].flatMap((link) => {
    const onLink = present.filter(({ index }) => index === link.index).map(({ address }) => address);
    return announceAddresses(link, onLink);
  });
  if (errors.length > 0) throw errors[0];
  return true;
}
