/**
 * Announces a resource's addresses to the neighbours, which would otherwise use the previous holder for minutes.
 *
 * The announcement is repeated, because switches drop packets while they learn addresses or negotiate ports. It waits
 * for a server that has not started yet, while the old holder queues new connections (docs/internals/handover.md).
 *
 * Never: an address is announced after it was removed, or after its lease has ended. Gratuitous ARP bypasses the lease
 * gate, so the gate is read before each announcement.
 */
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { announceAddresses } from "../../../linux/neighbour.js";
import { listTcpSockets } from "../../../linux/netlink/tcp-sockets.js";
import { silencedAddresses } from "./gate.js";
import { type Assignment, Network } from "./network.js";
import type { VipSettings } from "./settings.js";

/** The pauses before the repetitions, which follow the first announcement after 1, 5 and 30 seconds. */
const PAUSES_MS: readonly Millis[] = [1000, 4000, 25_000];
const POLL_MS: Millis = 10;
/** After a second the old holder has sent its next ARP request, which empties its queue. */
const MAX_WAIT_MS: Millis = 1000;

export class Announcer {
  private timer: NodeJS.Timeout | undefined;

  /**
   * Announces the addresses now, or as soon as the gate is open and the TCP ports have listeners. Replaces any earlier
   * schedule. Returns the reason if the first attempt has failed.
   */
  begin(present: readonly Assignment[], settings: VipSettings, ports: readonly number[] = []): string | undefined {
    this.cancel();
    return this.sendFirst(() => present, settings, ports, performance.now() + MAX_WAIT_MS);
  }

  cancel(): void {
    clearTimeout(this.timer);
  }

  private sendFirst(find: () => readonly Assignment[], settings: VipSettings, ports: readonly number[], until: Millis) {
    const mayWait = performance.now() < until;
    const outcome = attempt(() => (!mayWait || haveListeners(ports)) && send(find(), settings));
    if (outcome.isComplete || !mayWait) this.repeat(settings, PAUSES_MS);
    else this.timer = setTimeout(() => this.sendFirst(() => findPresent(settings), settings, ports, until), POLL_MS);
    return outcome.problem;
  }

  private repeat(settings: VipSettings, [pauseMs, ...later]: readonly Millis[]): void {
    if (pauseMs === undefined) return;
    this.timer = setTimeout(() => {
      attempt(() => send(findPresent(settings), settings));
      this.repeat(settings, later);
    }, pauseMs);
  }
}

/** An error counts as complete, because the next repetition tries again. */
function attempt(announce: () => boolean): { readonly isComplete: boolean; readonly problem?: string } {
  try {
    return { isComplete: announce() };
  } catch (error) {
    return { isComplete: true, problem: errorSummary(error) };
  }
}

function findPresent({ addresses }: VipSettings): readonly Assignment[] {
  return new Network().holders(addresses);
}

function haveListeners(ports: readonly number[]): boolean {
  const listening = listTcpSockets({ states: ["listening"], ports, maxPerUser: 256 });
  return ports.every((port) => listening.some(({ local }) => local.port === port));
}

/** Returns false, and sends nothing, if the gate is closed. It opens and closes for all addresses of a resource. */
function send(present: readonly Assignment[], { addresses, isLeased }: VipSettings): boolean {
  const silenced = isLeased ? silencedAddresses(addresses) : undefined;
  if (present.some(({ address }) => silenced?.has(address))) return false;
  const links = new Map(present.map(({ index, link }) => [index, link]));
  const errors = [...links.values()].flatMap((link) => {
    const onLink = present.filter(({ index }) => index === link.index).map(({ address }) => address);
    return announceAddresses(link, onLink);
  });
  if (errors.length > 0) throw errors[0];
  return true;
}
