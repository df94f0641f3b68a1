/**
 * Calls systemd over D-Bus (D-Bus Specification 0.42; org.freedesktop.systemd1(5)).
 *
 * Like systemctl, root connects to systemd's private socket. On the system bus, any user can send signals to any connection:
 * forged ones, or ones so large that the connection is lost in the middle of a stop.
 *
 * The connection is opened on demand, and reopened by the next call after a loss. Every call returns or rejects with a
 * BusFailure by its deadline (in `performance.now` time). `DBUS_SYSTEM_BUS_ADDRESS` selects another bus.
 */
import { existsSync } from "node:fs";
import type { Message, MessageBus } from "dbus-native";
import { timerDelay } from "../../core/model/timer-delay.js";

const SYSTEM_BUS = "unix:path=/var/run/dbus/system_bus_socket";
const PRIVATE_SOCKET = "/run/systemd/private";
const SYSTEMD = "org.freedesktop.systemd1";
const MANAGER = { path: "/org/freedesktop/systemd1", interface: `${SYSTEMD}.Manager` };
const JOB_REMOVED = `type='signal',sender='${SYSTEMD}',interface='${MANAGER.interface}',member='JobRemoved'`;

const SIGNAL = 4;
/** Message flag: the bus must not try to activate systemd. */
const NO_AUTO_START = 2;
/** Generous: connecting to a healthy bus takes about a millisecond. */
const CONNECT_TIMEOUT_MS = 5000;
const PING_INTERVAL_MS = 20;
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
  readonly body?: readonly unknown[];
  /** Defaults to the systemd manager. */
  readonly path?: string;
  readonly interface?: string;
}

export interface BusEvents {
  /** Called for the jobs of all units. */
  readonly jobRemoved: (unit: string, result: string) => void;
  /** Called when the state of a unit has changed, after `watchUnit`. Any client of the system bus can cause this. */
  readonly unitChanged?: () => void;
  /** Called when the connection is lost, possibly while idle. */
  readonly lost: () => void;
}

interface Connection {
  readonly bus: MessageBus;
  /** systemd itself is the peer. It sends all its signals, without match rules. */
  readonly isPrivate: boolean;
}

export class SystemdBus {
  private opened: Promise<Connection> | undefined;
  private readonly watchedPaths = new Set<string>();

  constructor(private readonly events: BusEvents) {}

  /** Resolves with systemd's reply. Rejects only with a BusFailure. */
  async call(method: Method, deadline: number): Promise<unknown> {
    const { bus } = await withDeadline(this.connection(), deadline);
    return callSystemd(bus, method, deadline);
  }

  /** Resolves with one property of a unit. `kind` names its interface, such as `Unit` or `Service`. */
  property(path: string, kind: string, name: string, deadline: number): Promise<unknown> {
    const body = [`${SYSTEMD}.${kind}`, name];
    const method = { member: "Get", interface: "org.freedesktop.DBus.Properties", path, signature: "ss", body };
    return this.call(method, deadline);
  }

  /** Subscribes to the changes of a unit for as long as the connection lasts. Resolves with the unit's object path. */
  async watchUnit(unit: string, deadline: number): Promise<string> {
    const { bus, isPrivate } = await withDeadline(this.connection(), deadline);
    const path = String(await callSystemd(bus, { member: "LoadUnit", signature: "s", body: [unit] }, deadline));
    this.watchedPaths.add(path);
    if (isPrivate) return path;
    const rule = `type='signal',sender='${SYSTEMD}',member='PropertiesChanged',path='${path}',arg0='${SYSTEMD}.Unit'`;
    const added = bus.invokeDbus({ member: "AddMatch", signature: "s", body: [rule] }, { timeout: CONNECT_TIMEOUT_MS });
    await withDeadline(
      Promise.resolve(added).catch((error) => Promise.reject(toBusFailure(error))),
      deadline,
    );
    return path;
  }

  close(): void {
    this.opened?.then(
      ({ bus }) => disconnect(bus),
      () => undefined,
    );
    this.opened = undefined;
  }

  private connection(): Promise<Connection> {
    this.opened ??= this.open();
    return this.opened;
  }

  private open(): Promise<Connection> {
    const onLost = () => {
      if (this.opened !== opening) return;
      this.opened = undefined;
      this.events.lost();
    };
    const opening = connect((message) => this.handleMessage(message), onLost);
    opening.catch(onLost);
    return opening;
  }

  private handleMessage({ type, member, interface: from, path = "", body = [] }: Message): void {
    if (type === SIGNAL && member === "PropertiesChanged" && this.watchedPaths.has(path)) this.events.unitChanged?.();
    const [, , unit, result] = body;
    const isJobRemoved = type === SIGNAL && member === "JobRemoved" && from === MANAGER.interface;
    if (isJobRemoved && typeof unit === "string" && typeof result === "string") this.events.jobRemoved(unit, result);
  }
}

async function connect(onMessage: (message: Message) => void, onLost: () => void): Promise<Connection> {
  const { createClient } = await import("dbus-native");
  const selected = process.env.DBUS_SYSTEM_BUS_ADDRESS;
  const isPrivate = !selected && process.geteuid?.() === 0 && existsSync(PRIVATE_SOCKET);
  const busAddress = isPrivate ? `unix:path=${PRIVATE_SOCKET}` : selected || SYSTEM_BUS;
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
    await Promise.race([isPrivate ? awaitFirstReply(bus) : subscribe(bus), closed]);
    return { bus, isPrivate };
  } catch (error) {
    disconnect(bus);
    throw unreachable(error);
  }
}

/**
 * Pings systemd until it answers. systemd can overlook a message that arrives together with the end of the
 * authentication, until another one follows.
 */
async function awaitFirstReply(bus: MessageBus): Promise<void> {
  const deadline = performance.now() + CONNECT_TIMEOUT_MS;
  const ping = () => callSystemd(bus, { member: "Ping", interface: "org.freedesktop.DBus.Peer" }, deadline);
  const timer = setInterval(() => ping().catch(() => undefined), PING_INTERVAL_MS);
  await ping().finally(() => clearInterval(timer));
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
  return new BusFailure("unreachable", `systemd cannot be reached over D-Bus: ${reason}`);
}

function timedOut(): BusFailure {
  return new BusFailure("timeout", "no reply from systemd or the system bus");
}

function disconnect({ connection }: MessageBus): void {
  connection.stream.destroy();
}

/** Rejects with a timeout BusFailure at the deadline. */
export async function withDeadline<T>(promise: Promise<T>, deadline: number): Promise<T> {
  const expiry = Promise.withResolvers<never>();
  using _timer = setTimeout(() => expiry.reject(timedOut()), timerDelay(deadline - performance.now()));
  return await Promise.race([promise, expiry.promise]);
}
