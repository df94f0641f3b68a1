import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import { Channel } from "../../../../src/daemon/workers/channel.js";

test("a notification does not overtake the result that was sent before it", async () => {
  const port = new EventEmitter();
  const order: string[] = [];
  const notified = new Promise<void>((resolve) => {
    const changed = () => {
      order.push("changed");
      resolve();
    };
    const channel = new Channel<{ pull(): string }>(port, { changed });
    void (async () => order.push(await channel.call("pull")))();
  });
  // Node.js emits all messages of one read before it runs any promise callback.
  port.emit("message", [
    { kind: "result", id: 1, value: "state" },
    { kind: "call", method: "changed", args: [] },
  ]);
  await notified;
  assert.deepEqual(order, ["state", "changed"]);
});

test("the calls of one turn travel together", async () => {
  const sizes: number[] = [];
  const send = (messages: readonly unknown[]) => sizes.push(messages.length);
  const channel = new Channel<{ changed(): void }>(Object.assign(new EventEmitter(), { send }), {});
  for (let count = 0; count < 30; count++) channel.notify("changed");
  await new Promise(setImmediate);
  assert.deepEqual(sizes, [30]);
});
