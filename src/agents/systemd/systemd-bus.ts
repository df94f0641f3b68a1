/**
 * Calls systemd over the system bus (D-Bus Specification 0.42; org.freedesktop.systemd1(5)).
 *
 * The connection is opened on demand, and reopened by the next call after a loss. Every call returns or rejects with a
 * BusFailure by its deadline (in `performance.now` time). `DBUS_SYSTEM_BUS_ADDRESS` selects another bus.
 */
import type { Message, MessageBus } from "dbus-native";
import { timerDelay } from "../../core/model/timer-delay.js";

const SYSTEM_BUS = "unix:path=/var/run/dbus/system_bus_socket";
const SYSTEMD = "org.freedesktop.systemd1";
const MANAGER = { path: "/org/freedesktop/systemd1", interface: `${SYSTEMD}.Manager` };
const JOB_REMOVED = `type='signal',sender='${SYSTEMD}',interface='${MANAGER.interface}',member='JobRemoved'`;

const SIGNAL = 4;
/** Message flag: the bus must not try to activate systemd. */
const NO_AUTO_START = 2;
/** Generous: connecting to a healthy bus takes about a millisecond. */
const CONNECT_TIMEOUT_MS = 5000;
/** The properties of one unit take some tens of kilobytes. */
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;

export class BusFailure extends Error {
  constructor(
    /** `unreachable`: no bus, or no systemd on it; worth a retry. `refused`: systemd returned an error. */
    readonly kind: "unreachable" | "timeout" | "refused",
    message: string,
    /** The D-Bus error name. */
    readonly errorName = "",
  ) {
    super(message);
  }
}

export interface Method {
  readonly member: string;
  readonly signature?: string;
  readonly body?: readonly (string | number)[];
  /** Defaults to the systemd manager. */
  readonly path?: string;
  readonly interface?: string;
}

export interface BusEvents {
  /** Called for the jobs of all units. */
  readonly jobRemoved: (unit: string, result: string) => void;
  /** Called when the state of a unit has changed, after `watchUnit`. Any client of the bus can cause this. */
  readonly unitChanged?: () => void;
  /** The connection was lost, possibly while idle. */
  readonly lost: () => void;
}

export class SystemdBus {
  private opened: Promise<MessageBus> | undefined;

  constructor(private readonly events: BusEvents) {}

  /** Resolves with systemd's reply. Rejects only with a BusFailure. */
  async call(method: Method, deadline: number): Promise<unknown> {
    const bus = await withDeadline(this.connection(), deadline);
    return callSystemd(bus, method, deadline);
  }

  /** Subscribes to the changes of a unit for as long as the connection lasts. Resolves with the unit's object path. */
  async watchUnit(unit: string, deadline: number): Promise<string> {
    const bus = await withDeadline(this.connection(), deadline);
    const path = String(await callSystemd(bus, { member: "LoadUnit", signature: "s", body: [unit] }, deadline));
    const rule = `type='signal',sender='${SYSTEMD}',member='PropertiesChanged',path='${path}',arg0='${SYSTEMD}.Unit'`;
    const added = bus.invokeDbus({ member: "AddMatch", signature: "s", body: [rule] }, { timeout: CONNECT_TIMEOUT_MS });
    await withDeadline(
      Promise.resolve(added).catch((error) => Promise.reject(toBusFailure(error))),
      deadline,
    );
    return path;
  }

  close(): void {
    this.opened?.then(disconnect, () => undefined);
    this.opened = undefined;
  }

  private connection(): Promise<MessageBus> {
    this.opened ??= this.open();
    return this.opened;
  }

  private open(): Promise<MessageBus> {
    const onLost = () => {
      if (this.opened !== opening) return;
      this.opened = undefined;
      this.events.lost();
    };
    const opening = connect((message) => this.handleMessage(message), onLost);
    opening.catch(onLost);
    return opening;
  }

  private handleMessage({ type, member, interface: from, body = [] }: Message): void {
    if (type === SIGNAL && member === "PropertiesChanged") this.events.unitChanged?.();
    const [, , unit, result] = body;
    const isJobRemoved = type === SIGNAL && member === "JobRemoved" && from === MANAGER.interface;
    if (isJobRemoved && typeof unit === "string" && typeof result === "string") this.events.jobRemoved(unit, result);
  }
}

async function connect(onMessage: (message: Message) => void, onLost: () => void): Promise<MessageBus> {
  const { createClient } = await import("dbus-native");
  const busAddress = process.env.DBUS_SYSTEM_BUS_ADDRESS || SYSTEM_BUS;
  // Without `direct` the library sends Hello itself, and an error reply would be an uncaught exception.
  const options = { direct: true, plainValues: true, returnBigInt: true, maxMessageSize: MAX_MESSAGE_BYTES };
  let bus: MessageBus;
  try {
    bus = createClient({ busAddress, authMethods: ["EXTERNAL"], ...options });
  } catch (error) {
    throw unreachable(error);
  }
  const { connection } = bus;
  const closed = new Promise<never>((_, reject) => {
    const handleClose = (cause?: Error) => {
      reject(unreachable(cause));
      onLost();
      disconnect(bus);
    };
    connection.on("error", handleClose).on("close", handleClose).on("handlerError", handleClose);
  });
  connection.on("message", onMessage);
  try {
    await Promise.race([subscribe(bus), closed]);
    return bus;
  } catch (error) {
    disconnect(bus);
    throw unreachable(error);
  }
}

/** Subscribes to job signals. A refused subscription is tolerated, because callers also poll. */
async function subscribe(bus: MessageBus): Promise<void> {
  const timeout = { timeout: CONNECT_TIMEOUT_MS };
  await bus.invokeDbus({ member: "Hello" }, timeout);
  await bus.invokeDbus({ member: "AddMatch", signature: "s", body: [JOB_REMOVED] }, timeout);
  await callSystemd(bus, { member: "Subscribe" }, performance.now() + CONNECT_TIMEOUT_MS).catch((error) => {
    if (!(error instanceof BusFailure && error.kind === "refused")) throw error;
  });
}

async function callSystemd(bus: MessageBus, { body, ...method }: Method, deadline: number): Promise<unknown> {
  const timeout = timerDelay(deadline - performance.now());
  if (timeout <= 0) throw timedOut();
  const message = {
    ...MANAGER,
    ...method,
    destination: SYSTEMD,
    flags: NO_AUTO_START,
    ...(body && { body: [...body] }),
  };
  try {
    return await bus.invoke(message, { timeout });
  } catch (error) {
    throw toBusFailure(error);
  }
}

/** Errors from the bus which mean that systemd is not connected to it. */
const NO_SYSTEMD_ERRORS = /^org\.freedesktop\.DBus\.Error\.(?:ServiceUnknown|NameHasNoOwner|NoReply|Disconnected)$/;

function toBusFailure(error: unknown): BusFailure {
  const { code, dbusName, message } = error as { code?: string; dbusName?: string; message: string };
  if (code === "ETIMEDOUT") return timedOut();
  if (dbusName === undefined || NO_SYSTEMD_ERRORS.test(dbusName)) return unreachable(error);
  return new BusFailure("refused", message, dbusName);
}

function unreachable(cause: unknown): BusFailure {
  if (cause instanceof BusFailure && cause.kind === "unreachable") return cause;
  const reason = cause instanceof Error ? cause.message : "the connection was closed";
  return new BusFailure("unreachable", `systemd cannot be reached over the system bus: ${reason}`);
}

function timedOut(): BusFailure {
  return new BusFailure("timeout", "no reply from systemd or the system bus");
}

function disconnect({ connection }: MessageBus): void {
  connection.stream.destroy();
}

/** Rejects with a timeout BusFailure at the deadline. */
export async function withDeadline<T>(promise: Promise<T>, deadline: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const expired = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(timedOut()), timerDelay(deadline - performance.now()));
  });
  return Promise.race([promise, expired]).finally(() => clearTimeout(timer));
}
