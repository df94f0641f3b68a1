/** The witness client and server over real sockets: granted and refused votes, and unauthenticated clients. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { connect as connectPlain, createServer } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { connect } from "node:tls";
import * as fc from "fast-check";
import { assertSafety } from "../../../../lab/common/safety.js";
import type { WitnessOptions } from "../../../../src/core/cib/membership/membership-config.js";
import type { WitnessRequest } from "../../../../src/core/cluster/witness/messages.js";
import type { WitnessQueryOutcome } from "../../../../src/core/protocol/host-io.js";
import { WitnessClient } from "../../../../src/daemon/witness/client.js";
import { WitnessServer } from "../../../../src/daemon/witness/server.js";
import { clientOptions, witnessKey } from "../../../../src/daemon/witness/tls.js";
import { PROTOCOL } from "../../../../src/wire/frames.js";
import { frame } from "../../../../src/wire/framing.js";
import { witnessFrameCodec } from "../../../../src/wire/message-codecs.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { logLines } from "../../../unit/daemon/log-lines.js";
import { freePort } from "../../../unit/daemon/loopback.js";
import { temporaryDirectory } from "../../../unit/daemon/temporary-directory.js";
import * as any from "../../../unit/wire/arbitraries.js";

const KEY = witnessKey("web", randomBytes(32));
let lastQueryNumber = 0;

async function startWitness(context: TestContext, port?: number, directory = temporaryDirectory(context), key = KEY) {
  // A client times out after a third of the lease, which a busy machine may need for the handshake.
  if (port === undefined) holdTimeout(context, 1000 / 3);
  const { logger, lines } = logLines();
  const settings = {
    listen: "127.0.0.1",
    port: port ?? (await freePort()),
    longestLeaseMs: 1000,
    stateDir: join(directory, "state"),
  };
  const keys = new Map([["web", key]]);
  const server = await WitnessServer.open({ ...settings, keys }, logger);
  context.after(() => server.close());
  const options: WitnessOptions = {
    address: "127.0.0.1",
    port: settings.port,
    algorithm: "ffsplit",
    tieBreaker: { kind: "lowest" },
  };
  return { server, options, lines };
}

function createClient(context: TestContext, node: string, key = KEY, cluster = "web"): WitnessClient {
  const { logger } = logLines();
  const created = new WitnessClient({ cluster, node }, key, logger);
  context.after(() => created.close());
  return created;
}

function createQuery(node: string, epoch?: number): WitnessRequest {
  const view = { id: { epoch: epoch ?? 0, node, incarnation: 1 }, members: [{ node, incarnation: 1 }] };
  return {
    number: ++lastQueryNumber,
    incarnation: 1,
    tokenMs: 300,
    leaseMs: 1000,
    algorithm: "ffsplit",
    tieBreaker: { kind: "lowest" },
    nodeIds: { a: 1, b: 2 },
    ...(epoch === undefined ? {} : { view }),
    revision: { epoch: 0, number: 0 },
    reconfiguring: false,
    holdsLease: false,
    claimMs: 0,
  };
}

function formatOutcome(outcome: WitnessQueryOutcome): string {
  if (outcome.kind === "failed") return `failed: ${outcome.reason}`;
  const { verdict, reason } = outcome.response;
  return reason ? `${verdict}: ${reason}` : verdict;
}

/** Repeats a request until the response matches. A witness grants no votes in its first second. */
async function queryUntil(
  client: WitnessClient,
  options: WitnessOptions,
  epoch: number,
  expected: RegExp,
  node: string,
) {
  for (;;) {
    const text = formatOutcome(await client.query(options, createQuery(node, epoch)));
    if (expected.test(text)) return text;
    assert.match(text, /just started|waiting for a request|is preferred|has the votes|failed/);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

test("one node gets the votes, and keeps its lease after disconnecting", async (context) => {
  // Time advances only when it is read, so no lease expires because the machine is busy.
  let readings = 0;
  context.mock.method(performance, "now", () => 10 * readings++);
  const { options } = await startWitness(context);
  const a = createClient(context, "a");
  const b = createClient(context, "b");
  assert.equal(formatOutcome(await b.query(options, createQuery("b"))), "noted");
  await queryUntil(a, options, 2, /^granted/, "a");
  const rivalOutcome = formatOutcome(await b.query(options, createQuery("b", 2)));
  assertSafety("at most one partition gets the votes", () => assert.doesNotMatch(rivalOutcome, /^granted/));
  assert.match(rivalOutcome, /^refused: view 2@a \(a\) is preferred/);
  a.close();
  await queryUntil(b, options, 3, /^(wait|refused): view 2@a \(a\) has the votes/, "b");
});

test("a request fails for a wrong key, an unknown cluster or an unreachable witness", async (context) => {
  const { options, lines } = await startWitness(context);
  const wrong = await createClient(context, "a", randomBytes(32)).query(options, createQuery("a"));
  assertSafety("the witness refuses a wrong key", () => assert.equal(wrong.kind, "failed"));
  const stranger = await createClient(context, "a", KEY, "other").query(options, createQuery("a"));
  assertSafety("the witness refuses an unknown cluster", () => assert.equal(stranger.kind, "failed"));
  const line = await lines.take();
  assert.match(line.msg, /refused a connection from 127.0.0.1/);
  const unreachable = await createClient(context, "a").query({ ...options, port: await freePort() }, createQuery("a"));
  assert.match(formatOutcome(unreachable), /ECONNREFUSED/);
});

test("all pending requests fail if the witness is silent for a third of the lease", async (context) => {
  const silent = createServer(() => undefined);
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  context.after(() => silent.close());
  const { port } = silent.address() as { port: number };
  const node = createClient(context, "a");
  const options = { address: "127.0.0.1", port, algorithm: "lms", tieBreaker: { kind: "lowest" } } as const;
  const outcomes = await Promise.all([node.query(options, createQuery("a")), node.query(options, createQuery("a", 1))]);
  assert.deepEqual(outcomes.map(formatOutcome), Array(2).fill("failed: no answer within 333 ms"));
  assert.match(formatOutcome(await node.query(options, createQuery("a"))), /no answer within/);
});

test("the client reconnects after the witness restarts", async (context) => {
  const first = await startWitness(context);
  const a = createClient(context, "a");
  await queryUntil(a, first.options, 2, /^granted/, "a");
  await first.server.close();
  assert.equal((await a.query(first.options, createQuery("a", 2))).kind, "failed");
  await startWitness(context, first.options.port);
  await queryUntil(a, first.options, 2, /^granted/, "a");
});

test("a node's second connection replaces its first", async (context) => {
  const { options, lines } = await startWitness(context);
  const one = createClient(context, "a");
  const other = createClient(context, "a");
  assert.equal(formatOutcome(await one.query(options, createQuery("a"))), "noted");
  assert.equal(formatOutcome(await other.query(options, createQuery("a"))), "noted");
  assert.equal(formatOutcome(await one.query(options, createQuery("a"))), "noted", "it connects again");
  const logged = [await lines.take()];
  while (lines.size > 0) logged.push(await lines.take());
  assert.ok(!logged.some(({ msg }) => msg.includes("disconnected:")), "no disconnect is logged");
});

const garbage: readonly [string, Buffer, RegExp][] = [
  ["an invalid frame", frame(Buffer.from([1, 2, 3])), /invalid frame/],
  ["a frame that is too large", Buffer.from([0x7f, 0xff, 0xff, 0xff]), /over the limit/],
  [
    "a response",
    frame(
      witnessFrameCodec.encode({ kind: "response", number: 1, verdict: "granted", leaseMs: 1, retryMs: 0, reason: "" }),
    ),
    /unexpected response frame from a node/,
  ],
  [
    "another version",
    frame(witnessFrameCodec.encode({ kind: "hello", major: PROTOCOL.major + 1, minor: 0 })),
    /is incompatible with/,
  ],
];
for (const [name, bytes, reason] of garbage) {
  test(`an authenticated node that sends ${name} is disconnected without affecting others`, async (context) => {
    const { options, lines } = await startWitness(context);
    const b = createClient(context, "b");
    assert.equal(formatOutcome(await b.query(options, createQuery("b"))), "noted");
    const socket = connect({
      ...clientOptions({ cluster: "web", node: "a" }, KEY),
      host: options.address,
      port: options.port,
    });
    socket.on("error", () => undefined);
    socket.once("secureConnect", () => socket.write(bytes));
    await new Promise((resolve) => socket.once("close", resolve).resume());
    for (let line = await lines.take(); !reason.test(line.msg); line = await lines.take()) assert.ok(line);
    assert.equal(formatOutcome(await b.query(options, createQuery("b"))), "noted");
  });
}

test("unfinished handshakes do not lock out nodes", async (context) => {
  const { options } = await startWitness(context);
  const sockets = Array.from({ length: 300 }, () => connectPlain(options.port, options.address));
  for (const socket of sockets) socket.on("error", () => undefined);
  context.after(() => {
    for (const socket of sockets) socket.destroy();
  });
  const a = createClient(context, "a");
  for (;;) {
    const outcome = await a.query(options, createQuery("a"));
    if (formatOutcome(outcome) === "noted") break;
    assert.equal(outcome.kind, "failed");
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
});

/** A proxy that records what the client sends. */
async function eavesdropper(context: TestContext, port: number) {
  const recorded: Buffer[] = [];
  const proxy = createServer((clientSide) => {
    const serverSide = connectPlain(port, "127.0.0.1");
    clientSide.on("data", (chunk: Buffer) => {
      recorded.push(chunk);
      serverSide.write(chunk);
    });
    serverSide.on("data", (chunk: Buffer) => clientSide.write(chunk));
    for (const [one, other] of [[clientSide, serverSide] as const, [serverSide, clientSide] as const]) {
      one.on("error", () => other.destroy());
      one.on("close", () => other.destroy());
    }
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  context.after(() => proxy.close());
  return { recorded, port: (proxy.address() as { port: number }).port };
}

test("replaying a recorded connection fails", async (context) => {
  const { options, lines } = await startWitness(context);
  const { recorded, port } = await eavesdropper(context, options.port);
  const a = createClient(context, "a");
  await queryUntil(a, { ...options, port }, 2, /^granted/, "a");
  a.close();
  await lines.until(({ msg }) => msg.startsWith("web/a disconnected"));

  const replay = connectPlain(options.port, options.address);
  replay.on("error", () => undefined);
  for (const chunk of recorded) replay.write(chunk);
  await new Promise((resolve) => replay.once("close", resolve).resume());
  await lines.until(({ msg }) => msg.startsWith("refused a connection"));
  assert.ok(await queryUntil(createClient(context, "b"), options, 3, /^granted/, "b"));
});

test("the witness survives random frames from an authenticated node", async (context) => {
  const { options } = await startWitness(context);
  const damaged = fc.tuple(any.witnessFrame, fc.nat(), fc.uint8Array({ minLength: 1, maxLength: 6 }));
  const seeds = await fc.sample(damaged, { numRuns: 200 });
  for (const [value, position, bytes] of seeds) {
    const encoded = Buffer.from(witnessFrameCodec.encode(value));
    const at = position % (encoded.length + 1);
    const damaged = Buffer.concat([encoded.subarray(0, at), bytes, encoded.subarray(at + bytes.length)]);
    const socket = connect({
      ...clientOptions({ cluster: "web", node: `n${position % 500}` }, KEY),
      port: options.port,
    });
    socket.on("error", () => undefined);
    socket.once("secureConnect", () => socket.end(Buffer.concat([frame(encoded), frame(damaged)])));
    await new Promise((resolve) => socket.once("close", resolve).resume());
  }
  await queryUntil(createClient(context, "a"), options, 2 ** 50, /^(granted|refused|wait)/, "a");
});

test("a rotated key survives restarts of the witness, until another key file is installed", async (context) => {
  const directory = temporaryDirectory(context);
  let { server, options } = await startWitness(context, undefined, directory);
  const restart = async (configured = KEY) => {
    await server.close();
    ({ server, options } = await startWitness(context, options.port, directory, configured));
  };
  const works = async (node: WitnessClient) => (await node.query(options, createQuery("b"))).kind === "answered";
  const clusterKey = randomBytes(32);
  const next = witnessKey("web", clusterKey);
  const accepted = async () => [await works(createClient(context, "x")), await works(createClient(context, "y", next))];
  const update = (action: "stage" | "commit", key: Buffer) =>
    createClient(context, "a", key).updateKey({ witness: options, action, key: clusterKey.toString("hex") });

  assert.equal(await update("commit", KEY), false, "not staged yet");
  assert.equal(await update("stage", KEY), true);
  await restart();
  assert.deepEqual(await accepted(), [true, true]);
  const connected = createClient(context, "b");
  assert.equal(await works(connected), true);
  assert.equal(await update("commit", next), true);
  const isOldKeyAccepted = await works(connected);
  assertSafety("the witness refuses a retired key", () => assert.equal(isOldKeyAccepted, false));
  await restart();
  assert.deepEqual(await accepted(), [false, true]);
  const installed = randomBytes(32);
  await restart(installed);
  assert.deepEqual(await accepted(), [false, false]);
  assert.equal(await works(createClient(context, "b", installed)), true);
});
