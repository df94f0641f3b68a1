// Tags: unit
/** The arbitration of one ticket against the model of etcd, with interleavings that need exact control. */
import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { EventQueue } from "../../../../../sim/event-queue.js";
import { EtcdStore } from "../../../../../sim/world/etcd-store.js";
import type { EtcdRequest } from "../../../../../src/core/cluster/etcd/messages.js";
import { expireTenure, handleResult, isGranted, poll } from "../../../../../src/core/resources/tickets/arbitration.js";
import { type HolderRecord, holderKey } from "../../../../../src/core/resources/tickets/records.js";
import { requestSwitchover } from "../../../../../src/core/resources/tickets/requests.js";
import {
  type Arbitration,
  type Dependents,
  INITIAL_ARBITRATION,
  type Site,
} from "../../../../../src/core/resources/tickets/state.js";

const LEASE_MS = 5000;
const WAIT_MS = 20_000;
const TICK_MS = 100;
const TIMEOUT = { kind: "failed", cause: "timeout", reason: "timeout" } as const;

let queue: EventQueue;
let store: EtcdStore;
let east: TestSite;
let west: TestSite;

class TestSite {
  state: Arbitration = INITIAL_ARBITRATION;
  connected = true;
  waitMs = WAIT_MS;
  blocked: string | undefined;
  preferredSite: string | undefined;
  /** By default, the resources stop as soon as they may not run. */
  activity: Dependents["activity"] | undefined;
  /** Intercepts the next write of the holder's record that matches, which then times out. */
  hold: RegExp | undefined;
  held: EtcdRequest | undefined;

  constructor(readonly name: string) {}

  get granted(): boolean {
    return isGranted(this.state);
  }

  get site(): Site {
    const { name, preferredSite, waitMs, blocked } = this;
    const activity = this.activity ?? (this.state.tenure?.phase.kind === "holding" ? "active" : "stopped");
    return {
      name,
      clusterId: name,
      ticket: "web",
      options: { leaseMs: LEASE_MS, ...(preferredSite && { preferredSite }) },
      freshNonce: `${name}/${queue.now}`,
      standby: false,
      mayRelease: true,
      isReplicated: true,
      dependents: { guarantee: { waitMs, ...(blocked && { blocked }) }, activity },
    };
  }

  tick(): void {
    let { state, request } = poll(expireTenure(this.state, queue.now), "web", LEASE_MS, queue.now);
    this.state = state;
    while (request) {
      ({ state, request } = handleResult(this.state, this.execute(request), this.site, queue.now));
      this.state = state;
    }
  }

  switchTo(site: string, force = false): void {
    const result = requestSwitchover(this.state, this.site, site, force, queue.now);
    assert.ok(!("code" in result));
    this.state = result;
  }

  applyHeld(): boolean {
    assert.ok(this.held);
    const result = store.execute("", this.held);
    return result.kind === "ok" && result.succeeded;
  }

  private execute(request: EtcdRequest) {
    if (!this.connected) return TIMEOUT;
    const [put] = request.kind === "txn" ? request.success : [];
    if (put?.kind !== "put" || put.key !== holderKey("web") || !this.hold?.test(put.value))
      return store.execute("", request);
    this.hold = undefined;
    this.held = request;
    return TIMEOUT;
  }
}

/** Returns the time that has passed. Fails if both sites are ever granted the ticket. */
function runUntil(isDone: (elapsedMs: number) => boolean): number {
  const start = queue.now;
  while (!isDone(queue.now - start)) {
    assert.ok(queue.now - start < 600_000, "the condition was never met");
    const tickAt = queue.now + TICK_MS;
    while (queue.next <= tickAt) queue.runNext();
    queue.advanceTo(tickAt);
    east.tick();
    west.tick();
    assert.ok(!(east.granted && west.granted), "both sites are granted the ticket");
  }
  return queue.now - start;
}

const runFor = (ms: number) => runUntil((elapsedMs) => elapsedMs >= ms);
const record = (): HolderRecord => JSON.parse(store.range(holderKey("web"))[0]?.value ?? "{}");

beforeEach(() => {
  queue = new EventQueue();
  store = new EtcdStore(queue);
  east = new TestSite("east");
  west = new TestSite("west");
  assert.ok(runUntil(() => east.granted) >= WAIT_MS, "even a free ticket needs the wait");
  runFor(LEASE_MS);
});

test("a site that finds its old tenure in a restored snapshot waits again", () => {
  const snapshot = store.snapshot();
  east.connected = false;
  runUntil(() => west.granted);
  west.connected = false;
  store.restore(snapshot, true);
  east.connected = true;
  assert.ok(runUntil(() => east.granted) >= WAIT_MS);
});

test("a site waits again if a snapshot undoes its unanswered release", () => {
  east.hold = /releasedTo/;
  east.switchTo("west");
  runUntil(() => east.held !== undefined);
  east.connected = false;
  const snapshot = store.snapshot();
  assert.ok(east.applyHeld());
  runUntil(() => west.granted);
  west.connected = false;
  store.restore(snapshot, true);
  store.revokeAllLeases();
  east.connected = true;
  assert.ok(runUntil(() => east.state.tenure?.phase.kind === "holding") >= WAIT_MS);
});

test("a release that a snapshot brings back is not trusted", () => {
  east.activity = "active";
  east.switchTo("west");
  runUntil(() => east.state.tenure?.phase.kind === "releasing");
  west.connected = false;
  east.activity = undefined;
  runUntil(() => record().releasedTo === "west");
  const snapshot = store.snapshot();
  runUntil(() => east.granted);
  east.connected = false;
  store.restore(snapshot, true);
  west.connected = true;
  assert.ok(runUntil(() => west.granted) >= WAIT_MS);
});

test("a release that is applied late fails once the switchover has been cancelled", () => {
  east.hold = /releasedTo/;
  east.switchTo("west");
  runUntil(() => east.held !== undefined);
  west.connected = false;
  east.activity = "unknown";
  runUntil(() => east.state.tenure?.phase.kind === "holding");
  assert.equal(east.applyHeld(), false);
});

test("a shorter waiting time that is applied late cannot replace the one in use", () => {
  east.hold = /"waitMs":10000/;
  east.waitMs = 10_000;
  assert.ok(runUntil(() => east.held !== undefined) >= WAIT_MS, "the old time stays recorded for its own length");
  east.waitMs = WAIT_MS;
  runFor(LEASE_MS);
  assert.equal(east.applyHeld(), false);
  assert.ok(east.granted);
});

test("a write that is applied late does not evict a holder that is back", () => {
  west.hold = /west/;
  east.connected = false;
  runUntil(() => west.held !== undefined);
  west.connected = false;
  east.connected = true;
  east.hold = /east/;
  runUntil(() => east.held !== undefined);
  assert.equal(west.applyHeld(), false);
});

test("a successor waits for the holder's time, even if its own is shorter and the record is deleted", () => {
  east.waitMs = 3 * WAIT_MS;
  runFor(LEASE_MS);
  east.connected = false;
  store.deletePrefix("");
  assert.ok(runUntil(() => west.granted) >= 3 * WAIT_MS);
});

for (const erasure of ["deleted", "rolled back"]) {
  const eraseBlockedRecord = (isHolderConnected: boolean) => {
    const snapshot = store.snapshot();
    east.blocked = "maintenance";
    runFor(LEASE_MS);
    east.connected = isHolderConnected;
    if (erasure === "deleted") store.deletePrefix("");
    else store.restore(snapshot, true);
  };

  test(`a lost holder that cannot stop needs a forced takeover, even if its record is ${erasure}`, () => {
    eraseBlockedRecord(false);
    west.hold = /maintenance/;
    runFor(3 * WAIT_MS);
    assert.equal(west.granted, false);
    assert.deepEqual([record().site, record().blocked], ["east", "maintenance"]);
    west.switchTo("west", true);
    runUntil(() => west.granted);
  });

  test(`a holder that cannot stop keeps the ticket if its record is ${erasure}`, () => {
    eraseBlockedRecord(true);
    runFor(2 * WAIT_MS);
    assert.ok(east.granted);
    east.blocked = undefined;
    runUntil(() => record().blocked === undefined);
    east.connected = false;
    runUntil(() => west.granted);
  });
}

test("a waiting site records the time of the previous holder for a third site", () => {
  east.waitMs = 3 * WAIT_MS;
  runFor(LEASE_MS);
  east.connected = false;
  runUntil(() => record().site === "west");
  runFor(2 * WAIT_MS);
  assert.equal(record().waitMs, 3 * WAIT_MS);
});

test("a site that still reports active resources holds up its successor", () => {
  east.activity = "active";
  east.connected = false;
  runUntil(() => record().site === "west");
  east.connected = true;
  runFor(3 * WAIT_MS);
  assert.equal(west.granted, false);
  east.activity = undefined;
  runUntil(() => west.granted);
});

test("sites that prefer each other do not both defer", () => {
  east.preferredSite = "west";
  west.preferredSite = "east";
  runFor(LEASE_MS);
  store.deletePrefix(holderKey("web"));
  runUntil(() => !east.granted);
  runUntil(() => east.granted || west.granted);
});

test("the preferred site takes a vacant ticket, but not a held one", () => {
  east.preferredSite = "west";
  west.preferredSite = "west";
  runFor(2 * WAIT_MS);
  assert.ok(east.granted);
  store.deletePrefix(holderKey("web"));
  runUntil(() => west.granted);
});

test("a record that cannot be parsed blocks every site until it is deleted", () => {
  const put = { kind: "put", key: holderKey("web"), value: "{" } as const;
  store.execute("", { kind: "txn", compare: [], success: [put], failure: [] });
  runFor(3 * WAIT_MS);
  assert.deepEqual([east.granted, west.granted], [false, false]);
  store.deletePrefix(holderKey("web"));
  runUntil(() => east.granted || west.granted);
});
