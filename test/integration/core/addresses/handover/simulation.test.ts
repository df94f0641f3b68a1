/** Runs both sides of the handover in a model network (network.ts), which checks the safety invariants throughout. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { POLL_INTERVAL_MS } from "../../../../../src/core/addresses/handover/drain.js";
import { SETTLE_MS } from "../../../../../src/core/addresses/handover/state.js";
import { DRAIN_TIMEOUT_MS, type Interruption, Network } from "../../../../unit/core/addresses/handover/network.js";

type Event = (network: Network) => void;

/** Gives the event a readable form in counterexamples. */
function event<T extends unknown[]>(
  name: string,
  values: fc.Arbitrary<T>,
  run: (network: Network, ...values: T) => void,
) {
  return values.map((each): Event => {
    return Object.assign((network: Network) => run(network, ...each), {
      [fc.toStringMethod]: () => name + JSON.stringify(each),
    });
  });
}

function runFor(network: Network, seconds: number): void {
  for (let second = 0; second < seconds; second++) {
    network.send();
    network.tick();
  }
}

// Few ports, so that they are often reused.
const port = fc.nat(3);
const node = fc.nat(2);
const interruption = fc.record<Interruption>({ how: fc.constantFrom("crash", "fail"), at: fc.nat(4) });
const maybe = fc.option(interruption, { nil: undefined, freq: 2 });

const ORDINARY = [
  event("connect", fc.tuple(port), (network, each) => network.connect(each)),
  event("close", fc.tuple(port), (network, each) => network.close(each)),
  event("move", fc.tuple(node), (network, to) => network.move(to)),
  event("run", fc.tuple(fc.nat(6)), runFor),
  event("kill drainers", fc.tuple(fc.nat(2)), (network, at) => network.tick({ how: "crash", at })),
  event("restart daemon", fc.tuple(node), (network, index) => {
    network.node(index).daemonRuns = false;
    runFor(network, 20);
    network.node(index).daemonRuns = true;
    runFor(network, 1);
  }),
  event("flush between packets", fc.tuple(node), (network, index) => {
    network.node(index).tables.clear();
    network.tick();
  }),
];

const FAULTS = [
  event("faulty move", fc.tuple(node, maybe, maybe), (network, ...args) => network.move(...args)),
  event("faulty poll", fc.tuple(interruption), (network, each) => network.tick(each)),
  event("flush", fc.tuple(node), (network, index) => network.node(index).tables.clear()),
  event("flush routes", fc.tuple(node), (network, index) => network.node(index).routes.clear()),
  event("reboot", fc.tuple(node), (network, index) => network.reboot(index)),
  event("block", fc.tuple(node), (network, index) => {
    network.node(index).blocked = true;
  }),
];

const histories = (events: readonly fc.Arbitrary<Event>[]) =>
  fc.array(fc.oneof(...events), { maxLength: 40, size: "max" });

/** The client opens a connection and uses all others between any two effects of a move. */
function busyNetwork(): Network {
  const network = new Network();
  let nextPort = 1000;
  network.duringMove = () => {
    network.connect(nextPort++);
    network.send();
  };
  return network;
}

test("moves, chains of moves, daemon restarts and firewall reloads break no connection", async () => {
  await fc.assert(
    fc.property(histories(ORDINARY), (events) => {
      const network = busyNetwork();
      for (const run of events) run(network);
      network.send();
      assert.deepEqual({ resets: network.resets, journal: network.journal }, { resets: 0, journal: [] });
    }),
    { numRuns: 300 },
  );
});

test("after any faults, no connection hangs and everything is cleaned up", async () => {
  await fc.assert(
    fc.property(histories([...ORDINARY, ...FAULTS]), (events) => {
      const network = busyNetwork();
      for (const run of events) run(network);
      runFor(network, 40);
      for (const [connection, owner] of network.open) {
        const reachable = owner.active || (owner.routes.size > 0 && !owner.blocked);
        assert.ok(network.nodes.includes(owner) && reachable, `${connection} hangs`);
      }
      runFor(network, DRAIN_TIMEOUT_MS / 1000);
      assert.ok(network.isClean);
    }),
    { numRuns: 300 },
  );
});

function draining(): Network {
  const network = new Network();
  network.connect(1);
  network.move(1);
  return network;
}

test("a drain ends soon after its last connection", () => {
  const network = draining();
  runFor(network, 20);
  network.close(1);
  runFor(network, 5);
  assert.ok(network.isClean);
});

for (const [when, healthySeconds, limitSeconds] of [
  ["from the start", 0, 3],
  ["later", 20, 10],
] as const) {
  test(`if the path is broken ${when}, clients are reset and the journal says why`, () => {
    const network = draining();
    runFor(network, healthySeconds);
    network.node(0).blocked = true;
    runFor(network, limitSeconds);
    assert.equal(network.resets, 1);
    assert.match(network.journal.join(), /packets forwarded for 198.18.0.100 do not arrive/);
  });
}

test("idle connections do not make the path look broken", () => {
  const network = draining();
  for (let second = 0; second < 100; second++) {
    if (second % 17 === 0) network.send();
    network.tick();
  }
  assert.deepEqual([network.open.size, network.journal], [1, []]);
});

test("lowering drain_timeout ends a drain that is in progress", () => {
  const network = new Network();
  network.connect(1);
  network.move(1);
  network.tick();
  assert.equal(network.resets, 0);
  network.drainTimeoutMs = 1000;
  network.tick();
  assert.equal(network.open.size, 0);
});

test("a timeout of 0 ends both sides of a drain while no daemon runs", () => {
  const network = new Network();
  network.connect(1);
  network.move(1);
  for (let ms = 0; ms <= SETTLE_MS; ms += POLL_INTERVAL_MS) network.tick();
  for (const node of network.nodes) node.daemonRuns = false;
  network.drainTimeoutMs = 0;
  network.tick();
  assert.deepEqual(
    network.nodes.map(({ tables }) => tables.size),
    [0, 0, 0],
  );
});

test("drain_timeout=0 makes a plain move", () => {
  const network = new Network();
  network.drainTimeoutMs = 0;
  network.connect(1);
  network.move(1);
  assert.deepEqual([network.resets, network.journal[0], network.isClean], [1, "drain_timeout is 0", true]);
});
