// Tags: isolated
/** Tests the real client against the real IPC server, with a fake node behind it. */
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { createConnection, createServer, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { ClusterClient, NotConnected } from "../../../src/client/cluster-client.js";
import type { Request } from "../../../src/core/protocol/client-api.js";
import { IpcServer } from "../../../src/daemon/ipc/ipc-server.js";
import { type ClientFrame, PROTOCOL } from "../../../src/wire/frames.js";
import { FrameReader, frame } from "../../../src/wire/framing.js";
import { clientFrameCodec, serverFrameCodec } from "../../../src/wire/message-codecs.js";
import { Inbox } from "../daemon/inbox.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";
import { stateWithActivity } from "./cluster-state.js";

interface ReceivedRequest {
  readonly id: number;
  readonly author: string;
  readonly request: Request;
}

const FENCE: Request = { kind: "fence", node: "lb2" };

async function daemon(context: TestContext) {
  const run = temporaryDirectory(context);
  const received = new Inbox<ReceivedRequest>();
  const refused = new Inbox<{ author: string; request: Request; message: string }>();
  const stateReads = new Inbox<string>();
  let activity = "first";
  const server = await IpcServer.open(run, {
    request: (id, author, request) => received.put({ id, author, request }),
    refused: (author, request, message) => refused.put({ author, request, message }),
    invite: () => "a-token",
    state: () => {
      stateReads.put(activity);
      return stateWithActivity(activity);
    },
  });
  context.after(() => server.close());
  const change = (to: string) => {
    activity = to;
    server.changed();
  };
  const socket = join(run, "quorated.sock");
  return {
    server,
    run,
    socket,
    readOnly: join(run, "quorated.ro.sock"),
    received,
    refused,
    stateReads,
    change,
  };
}

async function client(context: TestContext, socket: string): Promise<ClusterClient> {
  const opened = await ClusterClient.open({ socket });
  context.after(() => opened.close());
  return opened;
}

/** A client that sends arbitrary frames. */
function rawClient(context: TestContext, path: string) {
  const socket = createConnection(path);
  const frames = new Inbox<string>();
  const reader = new FrameReader();
  socket.on("data", (piece: Buffer) => {
    reader.push(piece);
    for (let bytes = reader.next(); bytes; bytes = reader.next()) {
      const decoded = serverFrameCodec.decode(bytes);
      if (!decoded.ok) continue;
      const { value } = decoded;
      frames.put(value.kind === "state" ? value.state.activity.slice(0, 20) : JSON.stringify(value));
    }
  });
  socket.on("error", () => undefined);
  socket.on("close", () => frames.put("closed"));
  context.after(() => socket.destroy());
  const send = (message: ClientFrame) => socket.write(frame(clientFrameCodec.encode(message)));
  return { socket, frames, send };
}

test("responses are matched to their requests in any order", async (context) => {
  const { server, socket, received } = await daemon(context);
  const one = await client(context, socket);
  const two = await client(context, socket);
  const responses = [
    one.request({ kind: "restart", resource: "a" }),
    two.request({ kind: "restart", resource: "b" }),
    one.request({ kind: "restart", resource: "c" }),
  ];
  const requests = await received.takeMany(3);
  for (const { id, request } of requests.reverse()) {
    server.reply(id, { kind: "done", message: request.kind === "restart" ? request.resource : "" });
  }
  const expected = ["a", "b", "c"].map((message) => ({ kind: "done", message }));
  assert.deepEqual(await Promise.all(responses), expected);
});

/** Connects as another user. The kernel records the effective user at the time of the connection. */
function rawClientOf(context: TestContext, uid: number, path: string) {
  chmodSync(dirname(path), 0o755);
  chmodSync(path, 0o666);
  process.seteuid?.(uid);
  try {
    return rawClient(context, path);
  } finally {
    process.seteuid?.(0);
  }
}

const NEEDS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };
const HELLO: ClientFrame = { kind: "hello", ...PROTOCOL };
const NOBODY = 65534;
const UNNAMED = 54321;

test("the author of a request is the user who has connected", NEEDS_ROOT, async (context) => {
  const { socket, received } = await daemon(context);
  const authorOf = async (uid: number) => {
    const { send } = rawClientOf(context, uid, socket);
    send(HELLO);
    send({ kind: "request", id: 1, request: FENCE });
    return (await received.take()).author;
  };
  assert.equal(await authorOf(0), "root");
  assert.equal(await authorOf(NOBODY), "nobody");
  assert.equal(await authorOf(UNNAMED), `uid ${UNNAMED}`);
});

test("users without an account share one quota, and others have their own", NEEDS_ROOT, async (context) => {
  const { readOnly, refused } = await daemon(context);
  for (const uid of [...Array.from({ length: 12 }, (_, index) => UNNAMED + index), NOBODY]) {
    const { send, frames } = rawClientOf(context, uid, readOnly);
    send(HELLO);
    send({ kind: "request", id: 1, request: FENCE });
    await frames.take();
  }
  assert.equal(refused.size, 11);
  assert.equal((await refused.takeMany(11)).at(-1)?.author, "nobody");
});

test("denied writes are reported to the node, with a rate limit", async (context) => {
  const { readOnly, refused } = await daemon(context);
  const reader = await client(context, readOnly);
  for (let times = 0; times < 15; times++) assert.equal((await reader.request(FENCE)).kind, "refused");
  assert.equal(refused.size, 10);
  assert.match(
    (await refused.take()).message,
    /only root and members of the group haclient may make this request \(fence\)/,
  );
});

test("the queries of crm why are denied without a report, unlike other inspections", async (context) => {
  const { readOnly, refused } = await daemon(context);
  const reader = await client(context, readOnly);
  for (const task of ["diagnose", "inspect-service", "read-files"] as const)
    assert.equal((await reader.request({ kind: "inspect-host", node: "lb1", task, subject: "a" })).kind, "refused");
  assert.equal(refused.size, 1);
});

test("a refusal does not suggest haclient for what only root may do", NEEDS_ROOT, async (context) => {
  const { readOnly } = await daemon(context);
  const { send, frames } = rawClientOf(context, NOBODY, readOnly);
  send(HELLO);
  send({ kind: "request", id: 1, request: { kind: "inspect-host", node: "lb1", task: "test-alert", subject: "" } });
  assert.match(await frames.take(), /"only root may test alerts"/);
});

test("a subscriber receives the current state immediately, and the newest one after changes", async (context) => {
  const { socket, change } = await daemon(context);
  const watching = (await client(context, socket)).watch()[Symbol.asyncIterator]();
  assert.equal((await watching.next()).value?.activity, "first");
  for (let number = 1; number <= 1000; number++) change(`change ${number}`);
  const seen: string[] = [];
  while (seen.at(-1) !== "change 1000") seen.push((await watching.next()).value?.activity ?? "");
  assert.ok(seen.length <= 3, `${seen.length} states were sent for 1000 changes`);
});

test("a subscriber that does not read skips to the newest state", async (context) => {
  const { socket, stateReads, change } = await daemon(context);
  const slow = rawClient(context, socket);
  const large = "x".repeat(4_000_000);
  slow.socket.pause();
  slow.send({ kind: "hello", ...PROTOCOL });
  slow.send({ kind: "watch", id: 1 });
  await stateReads.take();
  const fast = rawClient(context, socket);
  fast.send({ kind: "hello", ...PROTOCOL });
  fast.send({ kind: "watch", id: 1 });
  for (const name of ["second", "third", "fourth", "fifth"]) {
    change(`${name} ${large}`);
    await fast.frames.until((activity) => activity.startsWith(name));
  }
  slow.socket.resume();
  const seen: string[] = [];
  while (!seen.at(-1)?.startsWith("fifth")) seen.push(await slow.frames.take());
  assert.ok(seen.length < 5, seen.join(", "));
});

test("a subscription finishes on close, and throws NotConnected when the daemon stops", async (context) => {
  const { server, socket } = await daemon(context);
  const one = await client(context, socket);
  const watching = one.watch()[Symbol.asyncIterator]();
  await watching.next();
  const last = watching.next();
  one.close();
  assert.deepEqual(await last, { done: true, value: undefined });
  const two = await client(context, socket);
  const left = two.watch()[Symbol.asyncIterator]();
  await left.next();
  const response = two.request({ kind: "restart", resource: "a" });
  server.close();
  await assert.rejects(response, /closed the connection: the daemon is shutting down/);
  await assert.rejects(Promise.resolve(left.next()), NotConnected);
  await assert.rejects(two.request({ kind: "get-state" }), NotConnected);
});

test("the read-only socket masks passwords and refuses changes", async (context) => {
  const { server, readOnly, socket, received } = await daemon(context);
  const reader = await client(context, readOnly);
  const refused = await reader.request({ kind: "fence", node: "lb2" });
  assert.equal(refused.kind === "refused" && refused.code, "not-permitted");
  for (const [path, password] of [
    [readOnly, "******"],
    [socket, "secret"],
  ] as const) {
    const reader = await client(context, path);
    const response = reader.request({ kind: "get-state" });
    server.reply((await received.take()).id, { kind: "state", state: stateWithActivity("") });
    assert.match(JSON.stringify(await response), new RegExp(`"password":"${password.replaceAll("*", "\\*")}"`));
    const first = await reader.watch()[Symbol.asyncIterator]().next();
    assert.match(JSON.stringify(first.value), new RegExp(`"password":"${password.replaceAll("*", "\\*")}"`));
  }
  assert.equal(statSync(readOnly).mode & 0o777, 0o666);
  assert.equal(statSync(socket).mode & 0o777, 0o660);
});

test("the read-only socket passes on only the names in a traffic query, and limits their rate", async (context) => {
  const { server, readOnly, received, refused } = await daemon(context);
  const reader = await client(context, readOnly);
  context.mock.method(performance, "now", () => 0);
  const query = { kind: "get-traffic", resource: "proxy", node: "lb2", since: 0 } as const;
  const current = { time: 1, rate: 2, sessions: 3 };
  const traffic = { current, history: [current], servers: [{ name: "web/web1", sessions: 3 }] };
  for (let count = 0; count < 63; count++) {
    const response = reader.request({ ...query, attempt: { id: "attempt" } });
    const { id, request } = await received.take();
    assert.deepEqual(request, query);
    const servers = [...traffic.servers, { name: "not a name", sessions: 0 }];
    server.reply(id, { kind: "traffic", traffic: { ...traffic, servers } });
    assert.deepEqual(await response, { kind: "traffic", traffic });
  }
  assert.equal(refused.size, 0);
  assert.match(JSON.stringify(await reader.request({ ...query, node: "x".repeat(256) })), /longer than 255/);
  assert.match(JSON.stringify(await reader.request(query)), /try-again.*64 traffic queries per second/);
  assert.equal(received.size, 0);
});

test("a user who may not open the main socket falls back to the read-only one", async (context) => {
  const { run, socket, stateReads } = await daemon(context);
  chmodSync(run, 0o755);
  chmodSync(socket, 0);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) process.seteuid?.(65534);
  const opening = ClusterClient.open({ socket }).finally(() => isRoot && process.seteuid?.(0));
  const reader = await opening;
  context.after(() => reader.close());
  await reader.watch()[Symbol.asyncIterator]().next();
  assert.equal(await stateReads.take(), "first");
});

test("an invalid frame closes only that connection, with a reason", async (context) => {
  const { socket, server, received } = await daemon(context);
  const other = await client(context, socket);
  const hello = frame(clientFrameCodec.encode({ kind: "hello", ...PROTOCOL }));
  const old = frame(clientFrameCodec.encode({ kind: "hello", major: PROTOCOL.major + 1, minor: 0 }));
  const cases: readonly [Buffer, RegExp][] = [
    [frame(Buffer.from("garbage")), /invalid frame/],
    [frame(Buffer.alloc(0)), /invalid frame: unknown kind/],
    [Buffer.from([0xff, 0xff, 0xff, 0xff]), /a frame of 4294967295 bytes is over the limit/],
    [frame(clientFrameCodec.encode({ kind: "watch", id: 1 })), /expected a hello as the first frame/],
    [old, /is incompatible with/],
    [Buffer.concat([hello, frame(Buffer.from([0x12, 0x02, 0x12, 0x00]))]), /invalid frame: request.request/],
  ];
  for (const [bytes, reason] of cases) {
    const bad = rawClient(context, socket);
    bad.socket.write(bytes);
    assert.match(await bad.frames.take(), reason);
    assert.equal(await bad.frames.take(), "closed");
  }
  const response = other.request({ kind: "get-history" });
  server.reply((await received.take()).id, { kind: "history", revisions: [] });
  assert.deepEqual(await response, { kind: "history", revisions: [] });
});

test("requests beyond the per-client limit are refused, and other clients are served", async (context) => {
  const { socket, received } = await daemon(context);
  const greedy = await client(context, socket);
  const responses = Array.from({ length: 65 }, () => greedy.request({ kind: "restart", resource: "a" }));
  for (const response of responses.slice(0, 64)) response.catch(() => undefined);
  assert.match(JSON.stringify(await responses[64]), /"try-again"/);
  await received.takeMany(64);
  const other = await client(context, socket);
  void other.request({ kind: "restart", resource: "b" }).catch(() => undefined);
  assert.equal(JSON.stringify((await received.take()).request), '{"kind":"restart","resource":"b"}');
});

test("a response for a disconnected client is dropped", async (context) => {
  const { server, socket, received } = await daemon(context);
  const disconnected = await client(context, socket);
  disconnected.request({ kind: "restart", resource: "a" }).catch(() => undefined);
  const { id } = await received.take();
  disconnected.close();
  const other = await client(context, socket);
  const response = other.request({ kind: "restart", resource: "b" });
  const next = await received.take();
  server.reply(id, { kind: "done", message: "late" });
  server.reply(next.id, { kind: "done", message: "mine" });
  assert.deepEqual(await response, { kind: "done", message: "mine" });
});

test("a stale socket file is replaced", async (context) => {
  const run = temporaryDirectory(context);
  writeFileSync(join(run, "quorated.sock"), "");
  const server = await IpcServer.open(run, {
    request: () => undefined,
    refused: () => undefined,
    state: () => stateWithActivity(""),
    invite: () => "",
  });
  context.after(() => server.close());
  await client(context, join(run, "quorated.sock"));
});

test("a socket path that is too long gives a clear error", async (context) => {
  const run = join(temporaryDirectory(context), "x".repeat(100));
  mkdirSync(run);
  const opening = IpcServer.open(run, {
    request: () => undefined,
    refused: () => undefined,
    state: () => stateWithActivity(""),
    invite: () => "",
  });
  await assert.rejects(opening, /limit for socket paths/);
});

test("the error for a missing daemon says how to start it", async (context) => {
  const run = temporaryDirectory(context);
  const missing = join(run, "none.sock");
  await assert.rejects(ClusterClient.open({ socket: missing }), (error) => {
    assert.ok(error instanceof NotConnected);
    assert.equal(error.code, "not-connected");
    assert.match(error.message, /cannot connect to quorated at .*none.sock: start it/);
    return true;
  });
  await assert.rejects(ClusterClient.open({ socket: run }), NotConnected);
});

test("another program on the socket is detected", async (context) => {
  const path = join(temporaryDirectory(context), "other.sock");
  const sockets: Socket[] = [];
  const other = createServer((socket) => {
    sockets.push(socket);
    socket.write("HTTP/1.1 400 Bad Request\r\n\r\n");
  });
  await new Promise<void>((resolve) => other.listen(path, resolve));
  const requester = await client(context, path);
  await assert.rejects(requester.request({ kind: "get-state" }), /does not speak the Quorate protocol/);
  for (const socket of sockets) socket.destroy();
  other.close();
});

test("a client that does not read its responses is not read from, and others are served", async (context) => {
  const { server, socket, received } = await daemon(context);
  const flooder = rawClient(context, socket);
  flooder.socket.pause();
  flooder.send(HELLO);
  for (let id = 0; id < 100; id++) flooder.send({ kind: "request", id, request: { kind: "get-state" } });
  server.reply((await received.take()).id, { kind: "state", state: stateWithActivity("x".repeat(4_000_000)) });
  const other = await client(context, socket);
  const revisions = ["old", "new"].map((comment) => ({ ...stateWithActivity("").revision, comment }));
  const response = other.request({ kind: "get-history" });
  const next = await received.take();
  assert.equal(next.request.kind, "get-history");
  server.reply(next.id, { kind: "history", revisions });
  assert.deepEqual(await response, { kind: "history", revisions });
  assert.equal(received.size, 0);
  flooder.socket.resume();
  assert.equal((await received.take()).request.kind, "get-state");
});

test("idle connections lock out neither new readers nor established subscribers", async (context) => {
  const { readOnly, change } = await daemon(context);
  const readers = [];
  for (let count = 0; count < 210; count++) {
    const reader = rawClient(context, readOnly);
    reader.send(HELLO);
    reader.send({ kind: "watch", id: 1 });
    assert.doesNotMatch(await reader.frames.take(), /goodbye|closed/);
    readers.push(reader.frames);
  }
  assert.match(await (readers[100] ?? assert.fail()).take(), /more than 64 connections/);
  change("second");
  assert.doesNotMatch(await (readers[0] ?? assert.fail()).take(), /goodbye|closed/);
});

test("only root may send huge frames", NEEDS_ROOT, async (context) => {
  const { socket, send, frames } = rawClientOf(context, NOBODY, (await daemon(context)).socket);
  send(HELLO);
  socket.write(Buffer.from([1, 0, 0, 0]));
  assert.match(await frames.take(), /over the limit/);
});
