/** The simulator's model of etcd behaves like a real etcd behind the daemon's client. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import { Etcd, whyEtcdUnavailable } from "../../../../lab/services/etcd.js";
import { EventQueue } from "../../../../sim/event-queue.js";
import { Random } from "../../../../sim/random.js";
import { Etcd as EtcdModel } from "../../../../sim/world/etcd.js";
import { DEFAULT_ETCD_PREFIX } from "../../../../src/core/cib/membership/membership-config.js";
import {
  type EtcdOperation,
  type EtcdRequest,
  type EtcdResult,
  type EtcdSuccess,
  readRequest,
} from "../../../../src/core/cluster/etcd/messages.js";
import { EtcdClient } from "../../../../src/daemon/etcd/client.js";
import { eventually } from "../../../lab/support/eventually.js";

const TIMEOUT_MS = 30_000;
const LONG_TTL_SECONDS = 3600;
const skip = whyEtcdUnavailable();

/** A new, empty etcd. */
interface Subject {
  request(request: EtcdRequest): Promise<EtcdResult>;
  stop(): Promise<void>;
  start(): Promise<void>;
  /** Returns a function that restores the snapshot. */
  snapshot(): Promise<(keepsClusterId: boolean) => Promise<void>>;
  /** Makes the database exceed its quota. */
  fill(): Promise<void>;
}

async function startModel(): Promise<Subject> {
  const queue = new EventQueue();
  const etcd = new EtcdModel(queue, new Random(1, "etcd"));
  return {
    request: (request) =>
      new Promise((resolve) => {
        let result: EtcdResult | undefined;
        etcd.request("node", DEFAULT_ETCD_PREFIX, request, TIMEOUT_MS, (answer) => {
          result = answer;
        });
        while (!result) queue.runNext();
        resolve(result);
      }),
    stop: async () => etcd.setState("stopped"),
    start: async () => etcd.setState("running"),
    snapshot: async () => {
      const snapshot = etcd.store.snapshot();
      return async (keepsClusterId) => etcd.store.restore(snapshot, keepsClusterId);
    },
    fill: async () => {
      etcd.store.full = true;
    },
  };
}

async function startReal(context: TestContext): Promise<Subject> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-etcd-"));
  const etcd = await Etcd.start({ directory, members: 1, flags: ["--quota-backend-bytes=2000000"] });
  const client = new EtcdClient({ ...etcd.options, clusterId: "id" });
  context.after(async () => {
    client.close();
    await etcd.stop();
    rmSync(directory, { recursive: true });
  });
  const request = (each: EtcdRequest) => client.request(each, TIMEOUT_MS);
  return {
    request,
    stop: () => etcd.stop(),
    start: () => etcd.startAll(),
    snapshot: async () => {
      const file = join(directory, "snapshot");
      await etcd.saveSnapshot(file);
      return async (keepsClusterId) => {
        await etcd.restoreSnapshot(file, keepsClusterId ? undefined : "another");
        // Requests with the old token hang.
        await eventually("the client logs in again", async () =>
          assert.equal(outcome(await client.request(readRequest("key"), 1000)), "ok"),
        );
      };
    },
    fill: () =>
      eventually("etcd is full", async () => {
        const result = await request(transaction({ kind: "put", key: "filler", value: "x".repeat(50_000) }));
        assert.equal(outcome(result), "no-space");
      }),
  };
}

function transaction(...success: readonly EtcdOperation[]): EtcdRequest {
  return { kind: "txn", compare: [], success, failure: [] };
}

function put(key: string, lease?: string): EtcdRequest {
  return transaction({ kind: "put", key, value: "value", ...(lease && { lease }) });
}

function outcome(result: EtcdResult): string {
  return result.kind === "ok" ? "ok" : result.cause;
}

async function succeed(etcd: Subject, request: EtcdRequest): Promise<EtcdSuccess> {
  const result = await etcd.request(request);
  if (result.kind !== "ok") throw new Error(JSON.stringify(result));
  return result;
}

async function grant(etcd: Subject, ttlSeconds: number): Promise<string> {
  return (await succeed(etcd, { kind: "lease-grant", ttlSeconds })).lease?.id ?? "";
}

async function keys(etcd: Subject): Promise<readonly string[]> {
  return (await succeed(etcd, readRequest("", true))).entries.map(({ key }) => key);
}

for (const [name, start] of [
  ["the model", startModel],
  ["a real etcd", startReal],
] as const) {
  describe(name, { skip: start === startReal && skip }, () => {
    test("a lease has a minimum TTL, and its keys are deleted when it expires", async (context) => {
      const etcd = await start(context);
      const { lease: short } = await succeed(etcd, { kind: "lease-grant", ttlSeconds: 1 });
      assert.equal(short?.ttlSeconds, 2);
      await succeed(etcd, put("long", await grant(etcd, LONG_TTL_SECONDS)));
      let lease = "";
      await eventually("a key is attached to a short lease", async () => {
        lease = await grant(etcd, 2);
        assert.equal(outcome(await etcd.request(put("short", lease))), "ok");
      });
      await eventually("the key expires", async () => assert.ok(!(await keys(etcd)).includes("short")));
      assert.deepEqual(await keys(etcd), ["long"]);
      assert.equal(outcome(await etcd.request({ kind: "lease-keepalive", lease })), "lease-not-found");
    });

    test("keys and leases survive a restart", async (context) => {
      const etcd = await start(context);
      const lease = await grant(etcd, LONG_TTL_SECONDS);
      const { header: before } = await succeed(etcd, put("key", lease));
      await etcd.stop();
      assert.equal(outcome(await etcd.request(readRequest("key"))), "unreachable");
      await etcd.start();
      await succeed(etcd, { kind: "lease-keepalive", lease });
      const { header, entries } = await succeed(etcd, readRequest("key"));
      assert.equal(entries[0]?.lease, lease);
      assert.deepEqual(header, before);
    });

    test("a restored snapshot rolls back keys, leases and the revision, and may keep the cluster id", async (context) => {
      const etcd = await start(context);
      const oldLease = await grant(etcd, LONG_TTL_SECONDS);
      const { header: before } = await succeed(etcd, put("old", oldLease));
      const restore = await etcd.snapshot();
      for (const keepsClusterId of [true, false]) {
        await succeed(etcd, { kind: "lease-revoke", lease: oldLease });
        const lease = await grant(etcd, LONG_TTL_SECONDS);
        await succeed(etcd, put("new", lease));
        await restore(keepsClusterId);
        const { header } = await succeed(etcd, readRequest("old"));
        assert.equal(header.revision, before.revision);
        assert.equal(header.clusterId === before.clusterId, keepsClusterId);
        assert.deepEqual(await keys(etcd), ["old"]);
        assert.equal(outcome(await etcd.request({ kind: "lease-keepalive", lease })), "lease-not-found");
      }
    });

    test("a full database refuses writes and new leases, but serves reads and keepalives", async (context) => {
      const etcd = await start(context);
      const lease = await grant(etcd, LONG_TTL_SECONDS);
      await etcd.fill();
      assert.equal(outcome(await etcd.request(put("key"))), "no-space");
      assert.equal(outcome(await etcd.request({ kind: "lease-grant", ttlSeconds: 5 })), "no-space");
      await succeed(etcd, readRequest("key"));
      await succeed(etcd, { kind: "lease-keepalive", lease });
    });
  });
}

test("the model and a real etcd give the same results for random requests", { skip }, async (context) => {
  const seed = Number(process.env.TEST_SEED ?? 1);
  const expected = await runRandomRequests(await startReal(context), seed);
  const actual = await runRandomRequests(await startModel(), seed);
  for (const [index, line] of expected.entries()) assert.equal(actual[index], line);
  for (const text of ['"succeeded":false', "lease-not-found", '"other"', '"lease":"lease-'])
    assert.ok(
      expected.some((line) => line.includes(text)),
      `no result contains ${text}`,
    );
});

/** Returns each request with its result, as JSON in which leases are numbered. */
async function runRandomRequests(etcd: Subject, seed: number): Promise<readonly string[]> {
  const random = new Random(seed, "requests");
  const leases = [await grant(etcd, LONG_TTL_SECONDS)];
  const numbered = (key: string, value: unknown) =>
    (key === "lease" || key === "id") && typeof value === "string" ? `lease-${leases.indexOf(value)}` : value;
  const lines: string[] = [];
  let revision = 1;
  while (lines.length < 500) {
    const request = randomRequest(random, leases.slice(-3), revision);
    const result = await etcd.request(request);
    if (result.kind === "ok" && request.kind === "lease-grant") leases.push(result.lease?.id ?? "");
    if (result.kind === "ok" && request.kind === "txn") revision = result.header.revision;
    lines.push(JSON.stringify([request, revision, comparable(result)], numbered));
  }
  return lines;
}

function comparable(result: EtcdResult): unknown {
  if (result.kind === "failed") return result.cause;
  const { succeeded, entries, lease } = result;
  const rows = entries.map(({ key, value, modRevision, lease }) => [key, value, modRevision, { lease }]);
  return { succeeded, rows, id: lease?.id, ttlSeconds: lease?.ttlSeconds };
}

function randomRequest(random: Random, leases: readonly string[], revision: number): EtcdRequest {
  const key = () => random.pick(["a", "a/1", "a/2", "ab", "b"]);
  const some = <T>(max: number, draw: () => T) => Array.from({ length: random.integer(max + 1) }, draw);
  const operation = () =>
    random.pick<EtcdOperation>([
      { kind: "get", key: key() },
      { kind: "get", key: key(), prefix: true },
      { kind: "put", key: key(), value: random.pick(["", "x", "ü"]) },
      { kind: "put", key: key(), value: "leased", lease: random.pick(leases) },
      { kind: "delete", key: key(), prefix: random.chance(0.3) },
    ]);
  if (random.chance(0.2)) {
    return random.pick<EtcdRequest>([
      { kind: "lease-grant", ttlSeconds: LONG_TTL_SECONDS },
      { kind: "lease-keepalive", lease: random.pick(leases) },
      { kind: "lease-revoke", lease: random.pick(leases) },
    ]);
  }
  const compare = some(2, () => ({
    key: key(),
    revision: random.pick([0, 0, revision, revision - 1]),
  }));
  return { kind: "txn", compare, success: some(3, operation), failure: some(2, operation) };
}
