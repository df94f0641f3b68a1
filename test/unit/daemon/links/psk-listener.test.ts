import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect as connectPlain } from "node:net";
import { type TestContext, test } from "node:test";
import { connect } from "node:tls";
import { type ListenerHost, MAX_HANDSHAKES, PskListener } from "../../../../src/daemon/links/psk-listener.js";
import { pskClientAs } from "../../../../src/wire/psk.js";
import { logLines } from "../log-lines.js";
import { freePort } from "../loopback.js";

const KEY = randomBytes(32);

async function listen(context: TestContext, keyFor: ListenerHost["keyFor"] = () => KEY) {
  const route = { host: "127.0.0.1", port: await freePort() };
  const { logger, lines } = logLines();
  const listener = await PskListener.open(
    route.host,
    route.port,
    { keyFor, accept: (socket) => socket.end("hello") },
    logger,
  );
  context.after(() => listener.close());
  const dial = (key = KEY, options = {}) => connect({ ...pskClientAs("web", "lb1", key), ...route, ...options });
  return { route, dial, lines };
}

async function readAll(socket: ReturnType<typeof connect>): Promise<string> {
  return (await socket.toArray().catch(() => [])).join("");
}

test("idle connections are limited, and do not lock out a client from the same address", async (context) => {
  const { route, dial, lines } = await listen(context);
  const idle = Array.from({ length: 2 * MAX_HANDSHAKES }, () => connectPlain(route).on("error", () => undefined));
  context.after(() => idle.map((socket) => socket.destroy()));
  await lines.until(({ msg }) => msg.startsWith("too many unfinished connections"));
  assert.equal(await readAll(dial()), "hello");
});

test("resuming an earlier TLS session does not bypass the key check", async (context) => {
  const { dial } = await listen(context);
  const first = dial();
  const [[session], greeting] = await Promise.all([once(first, "session"), readAll(first)]);
  assert.equal(greeting, "hello");
  assert.equal(await readAll(dial(randomBytes(32), { session })), "");
});

test("a key that is revoked during the handshake is not accepted", async (context) => {
  const validKeys = [KEY];
  const { dial } = await listen(context, () => validKeys.pop());
  assert.equal(await readAll(dial()), "");
});
