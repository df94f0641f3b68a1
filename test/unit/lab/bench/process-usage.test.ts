import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { test } from "node:test";
import { cpuMsWithChildren, memoryBytes, readTraffic, readUsage } from "../../../../lab/bench/process-usage.js";

test("resident memory matches process.memoryUsage, and CPU time grows with work", () => {
  const before = readUsage(process.pid);
  const beforeMs = process.cpuUsage().user + process.cpuUsage().system;
  while (process.cpuUsage().user + process.cpuUsage().system < beforeMs + 100_000);
  const after = readUsage(process.pid);
  assert.ok(after.cpuMs - before.cpuMs >= 50, `${before.cpuMs} to ${after.cpuMs}`);
  const { rss } = process.memoryUsage();
  assert.ok(Math.abs(after.residentBytes - rss) < rss / 4, `${after.residentBytes} and ${rss}`);
  assert.ok(after.peakResidentBytes >= before.residentBytes);
});

test("CPU time includes reaped children, and a missing process reports 0", () => {
  const before = cpuMsWithChildren(process.pid) - readUsage(process.pid).cpuMs;
  execFileSync(process.execPath, ["-e", "while (process.cpuUsage().user < 100000);"]);
  const after = cpuMsWithChildren(process.pid) - readUsage(process.pid).cpuMs;
  assert.ok(after - before >= 80, `${before} to ${after}`);
  assert.ok(memoryBytes(process.pid, "Pss") > 0);
  const noPid = 2 ** 30;
  assert.deepEqual([cpuMsWithChildren(noPid), memoryBytes(noPid, "Pss")], [0, 0]);
});

test("datagrams are counted", async () => {
  const socket = createSocket("udp4").bind(0, "127.0.0.1");
  await once(socket, "listening");
  const before = readTraffic(process.pid);
  const received = once(socket, "message");
  socket.send("hello", socket.address().port, "127.0.0.1");
  await received;
  socket.close();
  const after = readTraffic(process.pid);
  assert.ok(after.sentDatagrams > before.sentDatagrams);
  assert.ok(after.receivedDatagrams > before.receivedDatagrams);
});
