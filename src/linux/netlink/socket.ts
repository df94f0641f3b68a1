/**
 * A netlink socket for requests to the kernel.
 *
 * The kernel executes a request during sendto(2), and has queued any error by the time that call returns. Requests
 * therefore ask for no acknowledgement, and receiving never waits. Sending may wait for a kernel lock, and so may each
 * part of a dump. A process that must stay responsive uses the `InThread` methods, one call at a time.
 */
import {
  bind,
  close,
  MSG_DONTWAIT,
  receive,
  SOCK_CLOEXEC,
  SOCK_RAW,
  SOL_SOCKET,
  SystemError,
  sendto,
  setSocketOption,
  socket,
  systemCall,
} from "../libc.js";
import {
  Attributes,
  decodeMessages,
  decodeString,
  encodeMessages,
  type Message,
  type ReceivedMessage,
} from "./message.js";

export const NETLINK_ROUTE = 0;
export const NETLINK_SOCK_DIAG = 4;
export const NETLINK_NETFILTER = 12;

const AF_NETLINK = 16;
const SOL_NETLINK = 270;
/** NETLINK_CAP_ACK, NETLINK_EXT_ACK and NETLINK_GET_STRICT_CHK: short errors with a text, and filtered dumps. */
const OPTIONS = [10, 11, 12];
/** SO_SNDBUF and SO_RCVBUF, then their variants that may exceed the system's limit with CAP_NET_ADMIN. */
const BUFFER_OPTIONS = [7, 8, 32, 33];
const BUFFER_BYTES = 4 << 20;

const NLMSG_ERROR = 2;
const NLMSG_DONE = 3;
const NLM_F_DUMP_INTR = 0x10;
const NLM_F_CAPPED = 0x100;
const NLMSGERR_ATTR_MSG = 1;
const EAGAIN = 11;

/** The errors of this many requests fit into the smallest receive buffer. */
const REQUESTS_PER_DATAGRAM = 100;
const DUMP_ATTEMPTS = 10;

const recv = systemCall<[fd: number, buffer: Buffer, length: number, flags: number]>(
  "long recv(int, void *, size_t, int)",
);

/** A request for a list of objects. `decode` returns undefined to leave one out, and must not keep the buffer. */
export interface Dump<T> {
  readonly request: Message;
  readonly decode: (payload: Buffer) => T | undefined;
}

/** A request for one object, which the kernel refuses with ENOENT if the object does not exist. */
export type Query<T> = Dump<T>;

export class NetlinkSocket {
  private sequence = 1;
  /** The kernel fills at most 32 KiB per datagram, unless a single message is larger. */
  private readonly buffer = Buffer.allocUnsafeSlow(1 << 17);

  private constructor(readonly fd: number) {
    for (const option of OPTIONS) trySetOption(fd, SOL_NETLINK, option, 1);
    for (const option of BUFFER_OPTIONS) trySetOption(fd, SOL_SOCKET, option, BUFFER_BYTES);
  }

  static open(protocol: number): NetlinkSocket {
    return new NetlinkSocket(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol));
  }

  /** Returns a socket that is opened in another thread, because opening may have to load a kernel module. */
  static async openInThread(protocol: number): Promise<NetlinkSocket> {
    return new NetlinkSocket(await socket.inThread(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol));
  }

  /** Joins multicast groups, given as a bit mask. Their messages arrive through `receiveEach`. */
  subscribe(groups: number): void {
    const address = Buffer.alloc(12);
    address.writeUInt16LE(AF_NETLINK);
    address.writeUInt32LE(groups, 8);
    bind(this.fd, address, address.length);
  }

  /** Executes independent requests in order, and returns the error of each. One that fails does not stop the others. */
  request(requests: readonly Message[]): (SystemError | undefined)[] {
    const errors: (SystemError | undefined)[] = [];
    for (let start = 0; start < requests.length; start += REQUESTS_PER_DATAGRAM)
      errors.push(...this.requestAtOnce(requests.slice(start, start + REQUESTS_PER_DATAGRAM)));
    return errors;
  }

  /** Sends the requests in a single datagram, as a transaction requires, and returns the error of each, if any. */
  requestAtOnce(requests: readonly Message[]): (SystemError | undefined)[] {
    const datagram = this.encode(requests);
    sendto(this.fd, datagram, datagram.length, 0, null, 0);
    return this.receiveErrors(requests.length);
  }

  async requestInThread(requests: readonly Message[]): Promise<(SystemError | undefined)[]> {
    const datagram = this.encode(requests);
    await sendto.inThread(this.fd, datagram, datagram.length, 0, null, 0);
    return this.receiveErrors(requests.length);
  }

  /** Reads the objects in order, with a single datagram. An object that does not exist is undefined. */
  query<T>(queries: readonly Query<T>[]): (T | undefined)[] {
    const datagram = this.encode(queries.map(({ request }) => request));
    const objects = new Array<T | undefined>(queries.length).fill(undefined);
    sendto(this.fd, datagram, datagram.length, 0, null, 0);
    this.receiveEach((reply) => {
      const position = reply.sequence - (this.sequence - queries.length);
      const query = queries[position];
      if (!query) return;
      const error = reply.type === NLMSG_ERROR ? decodeError(reply) : undefined;
      if (!error) objects[position] = query.decode(reply.payload);
      else if (error.code !== "ENOENT") throw error;
    });
    return objects;
  }

  /** Returns a consistent list. Throws EAGAIN if the objects keep changing while they are listed. */
  dump<T>({ request, decode }: Dump<T>): T[] {
    for (let attempt = 0; attempt < DUMP_ATTEMPTS; attempt++) {
      const datagram = this.encode([request]);
      const reader = new DumpReader(this.sequence - 1, decode);
      sendto(this.fd, datagram, datagram.length, 0, null, 0);
      while (!reader.isDone) reader.read(this.datagram(recv(this.fd, this.buffer, this.buffer.length, MSG_DONTWAIT)));
      if (reader.isConsistent()) return reader.items;
    }
    throw new SystemError(EAGAIN);
  }

  async dumpInThread<T>({ request, decode }: Dump<T>): Promise<T[]> {
    const datagram = this.encode([request]);
    const reader = new DumpReader(this.sequence - 1, decode);
    await sendto.inThread(this.fd, datagram, datagram.length, 0, null, 0);
    while (!reader.isDone)
      reader.read(this.datagram(await recv.inThread(this.fd, this.buffer, this.buffer.length, MSG_DONTWAIT)));
    if (!reader.isConsistent()) throw new SystemError(EAGAIN);
    return reader.items;
  }

  /** Handles all queued messages. Throws ENOBUFS if some were lost; the next call continues with the rest. */
  receiveEach(handle: (message: ReceivedMessage) => void): void {
    for (let length = receive(this.fd, this.buffer); length !== undefined; length = receive(this.fd, this.buffer))
      for (const each of decodeMessages(this.datagram(length))) handle(each);
  }

  close(): void {
    close(this.fd);
  }

  /**
   * Closes the socket in another thread. Closing a netfilter socket waits for the kernel to free the objects that it
   * has deleted.
   */
  async closeInThread(): Promise<void> {
    await close.inThread(this.fd);
  }

  private encode(requests: readonly Message[]): Buffer {
    if (this.sequence > 2 ** 31) this.sequence = 1;
    this.sequence += requests.length;
    return encodeMessages(requests, this.sequence - requests.length);
  }

  private datagram(length: number): Buffer {
    if (length > this.buffer.length) throw new RangeError("a netlink datagram is truncated");
    return this.buffer.subarray(0, length);
  }

  private receiveErrors(count: number): (SystemError | undefined)[] {
    const errors = new Array<SystemError | undefined>(count).fill(undefined);
    this.receiveEach((reply) => {
      const position = reply.sequence - (this.sequence - count);
      if (reply.type === NLMSG_ERROR && position >= 0 && position < count) errors[position] = decodeError(reply);
    });
    return errors;
  }
}

/** Reads a dump to its end even after an error, because the socket could not begin another one otherwise. */
class DumpReader<T> {
  readonly items: T[] = [];
  isDone = false;
  private wasInterrupted = false;
  private error: unknown;

  constructor(
    private readonly sequence: number,
    private readonly decode: Dump<T>["decode"],
  ) {}

  read(datagram: Buffer): void {
    for (const part of decodeMessages(datagram)) {
      if (part.sequence !== this.sequence) continue;
      this.wasInterrupted ||= (part.flags & NLM_F_DUMP_INTR) !== 0;
      this.isDone ||= part.type === NLMSG_DONE || part.type === NLMSG_ERROR;
      try {
        if (this.isDone) this.error ??= decodeError(part);
        else this.add(this.decode(part.payload));
      } catch (error) {
        this.error ??= error;
      }
    }
  }

  /** Returns false if the objects changed during the dump. Throws the first error. */
  isConsistent(): boolean {
    if (this.error) throw this.error;
    return !this.wasInterrupted;
  }

  private add(item: T | undefined): void {
    if (item !== undefined) this.items.push(item);
  }
}

/** Decodes NLMSG_ERROR or NLMSG_DONE. Undefined means success. */
export function decodeError({ type, flags, payload }: Message): SystemError | undefined {
  const errno = -payload.readInt32LE(0);
  if (errno <= 0) return undefined;
  const hasOnlyHeader = type === NLMSG_ERROR && (flags & NLM_F_CAPPED) !== 0;
  const detail = hasOnlyHeader ? new Attributes(payload, 20).get(NLMSGERR_ATTR_MSG) : undefined;
  return new SystemError(errno, detail && decodeString(detail));
}

/**
 * Sets a socket option, and ignores a refusal. The options only improve errors and limits, and an older kernel or an
 * unprivileged process may not set them.
 */
function trySetOption(fd: number, level: number, name: number, value: number): void {
  try {
    setSocketOption(fd, level, name, value);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
  }
}

const sharedSockets = new Map<number, NetlinkSocket>();

/**
 * Returns this process's socket for blocking calls in a protocol. It stays open, so it works when descriptors run out.
 */
export function sharedSocket(protocol: number): NetlinkSocket {
  return sharedSockets.getOrInsertComputed(protocol, () => NetlinkSocket.open(protocol));
}

/** Returns the result of `dumpInThread` on a socket of its own, so that any other request can run meanwhile. */
export async function dumpInBackground<T>(protocol: number, dump: Dump<T>): Promise<T[]> {
  const own = await NetlinkSocket.openInThread(protocol);
  return own.dumpInThread(dump).finally(() => own.closeInThread());
}

/** Throws the first error among the results of `request`. */
export function throwFirst(errors: readonly (SystemError | undefined)[]): void {
  const error = errors.find((each) => each !== undefined);
  if (error) throw error;
}
