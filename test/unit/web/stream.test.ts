import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import { Writable } from "node:stream";
import { test } from "node:test";
import { Streams } from "../../../src/web/stream.js";

/** A client that reads only when `resume` is called. */
function slowClient() {
  const events: string[] = [];
  let resume = (): void => undefined;
  const socket = new Writable({
    highWaterMark: 20,
    write: (chunk, _, done) => {
      events.push(String(chunk));
      if (String(chunk).startsWith("data")) resume = done;
      else done();
    },
  });
  const response = Object.assign(socket, { req: { socket } }) as unknown as ServerResponse;
  return { events, response, resume: () => resume() };
}

test("a slow reader skips to the newest event, and one that stops reading is disconnected", () => {
  let error = "state 0";
  const streams = new Streams({ read: () => ({ error }) }, { analyse: () => assert.fail() });
  const client = slowClient();
  streams.add(client.response);
  for (let number = 1; number <= 100; number++) {
    error = `state ${number}`;
    streams.broadcast();
  }
  client.resume();
  streams.broadcast();
  assert.deepEqual(client.events.join("").match(/state \d+/g), ["state 0", "state 100"]);
  assert.equal(client.response.destroyed, false);
  streams.broadcast(performance.now() + 60_000);
  assert.equal(client.response.destroyed, true);
});
