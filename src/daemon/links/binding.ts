/**
 * Keeps a listener bound to this node's address on each link.
 *
 * An address that is not configured on the machine, for example because its interface is down, disables only that link
 * and is retried every second. An address whose port cannot be taken (take-port.ts) is a fatal error.
 *
 * Nodes apply an address change at different times. A new address is therefore bound before the change (`prepare`), and
 * the old one stays bound for a while after it.
 */
import type { Logger } from "../log.js";

const RETRY_MS = 1000;
/** Much longer than it takes to commit a change, even with a slow disk or a change of DC. */
const SPARE_LIFETIME_MS = 60_000;

export interface Listener {
  close(): void;
}

export type Bind<T extends Listener> = (address: string, link: number) => Promise<T>;

interface Slot<T> {
  readonly address: string;
  listener?: T;
}

/** A listener on an address that the link is about to get, or has just lost. */
interface Spare<T> extends Required<Slot<T>> {
  readonly link: number;
  readonly expiry: NodeJS.Timeout;
}

export class Bindings<T extends Listener> {
  private slots: Slot<T>[] = [];
  private readonly spares = new Map<string, Spare<T>>();
  private retryTimer: NodeJS.Timeout | undefined;
  private closed = false;

  private constructor(
    private readonly bind: Bind<T>,
    /** The kind of traffic, for the log. */
    private readonly purpose: string,
    private readonly logger: Logger,
  ) {}

  /** Rejects if an address is in use, or if none of the addresses is local. */
  static async open<T extends Listener>(
    addresses: readonly string[],
    purpose: string,
    logger: Logger,
    bind: Bind<T>,
  ): Promise<Bindings<T>> {
    const bindings = new Bindings(bind, purpose, logger);
    const slots = addresses.map((address): Slot<T> => ({ address }));
    bindings.slots = slots;
    const results = await Promise.allSettled(slots.map((slot, link) => bindings.bindSlot(slot, link)));
    const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
    const fatal =
      errors.find((error) => !isAddressNotLocal(error)) ?? (errors.length === slots.length ? errors[0] : undefined);
    if (fatal !== undefined) {
      bindings.close();
      throw fatal;
    }
    bindings.retryMissing();
    return bindings;
  }

  /**
   * Returns the listener on a link. While the machine lacks that link's address, it returns the previous listener, if
   * any.
   */
  at(link: number): Slot<T> | undefined {
    const slot = this.slots[link];
    return !slot || slot.listener ? slot : [...this.spares.values()].find((spare) => spare.link === link);
  }

  /** Listens on `address` in addition to the link's own address. Rejects if it cannot be bound. */
  async prepare(address: string, link: number): Promise<T> {
    const slot = this.slots[link];
    if (slot?.address === address && slot.listener) return slot.listener;
    const listener = this.takeSpare(address, link) ?? (await this.bind(address, link));
    if (this.closed) listener.close();
    else if (slot?.address === address && this.slots[link] === slot) slot.listener = listener;
    else this.keepAsSpare(address, link, listener);
    return listener;
  }

  /** Switches to new addresses. Listeners whose address and link are unchanged stay open. */
  setAddresses(addresses: readonly string[]): void {
    const previousSlots = this.slots;
    for (const [link, { address, listener }] of previousSlots.entries())
      if (listener && addresses[link] !== address) this.keepAsSpare(address, link, listener);
    this.slots = addresses.map((address, link) => {
      const slot = previousSlots[link];
      if (slot?.address === address) return slot;
      const listener = this.takeSpare(address, link);
      return listener ? { address, listener } : { address };
    });
    this.retryNow();
  }

  close(): void {
    this.closed = true;
    clearTimeout(this.retryTimer);
    for (const { listener } of this.slots) listener?.close();
    for (const { address, link } of this.spares.values()) this.takeSpare(address, link)?.close();
    this.slots = [];
  }

  private keepAsSpare(address: string, link: number, listener: T): void {
    const expiry = setTimeout(() => this.takeSpare(address, link)?.close(), SPARE_LIFETIME_MS).unref();
    this.spares.set(address, { address, link, listener, expiry });
  }

  /**
   * Removes and returns the spare listener for the address and link, if any. A spare that serves another link is
   * closed, to free its address.
   */
  private takeSpare(address: string, link: number): T | undefined {
    const spare = this.spares.get(address);
    if (!spare) return undefined;
    clearTimeout(spare.expiry);
    this.spares.delete(address);
    if (spare.link === link) return spare.listener;
    spare.listener.close();
    return undefined;
  }

  private async bindSlot(slot: Slot<T>, link: number): Promise<void> {
    const listener = await this.bind(slot.address, link);
    if (this.slots[link] === slot && !this.closed) slot.listener = listener;
    else listener.close();
  }

  private retryMissing(): void {
    const missing = this.slots.flatMap(({ listener, address }, link) => (listener ? [] : [{ address, link }]));
    if (missing.length === 0 || this.closed) return;
    for (const { address, link } of missing) {
      this.logger.warn(
        { link, address },
        `link ${link}: cannot listen for ${this.purpose}: ${address} is not a local address; retrying`,
      );
    }
    this.retryTimer = setTimeout(() => this.retryNow(), RETRY_MS);
  }

  private retryNow(): void {
    clearTimeout(this.retryTimer);
    const missing = this.slots.flatMap((slot, link) => (slot.listener ? [] : [{ slot, link }]));
    void Promise.allSettled(missing.map((each) => this.retrySlot(each.slot, each.link))).then(() => {
      if (this.slots.every(({ listener }) => listener) || this.closed) return;
      this.retryTimer = setTimeout(() => this.retryNow(), RETRY_MS);
    });
  }

  private async retrySlot(slot: Slot<T>, link: number): Promise<void> {
    try {
      await this.bindSlot(slot, link);
      this.logger.info(
        { link, address: slot.address },
        `link ${link}: listening for ${this.purpose} on ${slot.address}`,
      );
    } catch (error) {
      const fields = { link, address: slot.address, error: (error as Error).message };
      this.logger.debug(fields, `link ${link}: still cannot listen for ${this.purpose} on ${slot.address}`);
    }
  }
}

function isAddressNotLocal(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "EADDRNOTAVAIL";
}
