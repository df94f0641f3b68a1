import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Violation } from "../../../../sim/checks/violation.js";
import type { Disk } from "../../../../sim/world/disk.js";
import type { World } from "../../../../sim/world/world.js";
import type { OperationSpec } from "../../../../src/core/cib/operations/operation-spec.js";
import type { Revision } from "../../../../src/core/cib/revisions/revision.js";
import type { Now } from "../../../../src/core/model/step.js";
import type { NodeEffect, NodeInput } from "../../../../src/core/protocol/host-io.js";
import type { PeerMessage } from "../../../../src/core/protocol/peer-messages.js";
import { receivedKinds, type StubState, stubWorld } from "../stub-core.js";

const VIEW = { epoch: 1, node: "a", incarnation: 1 };
const NUMBERED_MESSAGES: readonly PeerMessage[] = Array.from({ length: 50 }, (_, number) => ({
  kind: "acknowledge",
  view: VIEW,
  number,
  error: "",
}));

/** Tests use the shutdown input to make a stub core emit its effects. */
function trigger(world: World<StubState>, node: string): void {
  world.shutdown(node);
  world.runFor(0);
}

function receivedNumbers(world: World<StubState>, node: string): readonly number[] {
  return (world.machine(node).daemon?.state.received ?? []).flatMap(({ input }) =>
    input.kind === "message" && input.message.kind === "acknowledge" ? [input.message.number] : [],
  );
}

const sendsAll = (stub: StubState, input: NodeInput | undefined): readonly NodeEffect[] =>
  input?.kind === "shutdown" && stub.settings.self === "a"
    ? NUMBERED_MESSAGES.map((message) => ({ kind: "send", to: ["b"], message }))
    : [];

describe("sessions", () => {
  it("deliver in order despite loss, jitter and duplication", () => {
    const world = stubWorld(sendsAll);
    Object.assign(world.network.link("a", "b"), { loss: 0.4, jitterMs: 500, duplication: 0.5 });
    trigger(world, "a");
    world.runFor(60_000);
    assert.deepEqual(
      receivedNumbers(world, "b"),
      NUMBERED_MESSAGES.map((_, index) => index),
    );
  });

  it("stall after a loss until a retransmission, whose timeout doubles", () => {
    const world = stubWorld(sendsAll);
    const link = Object.assign(world.network.link("a", "b"), { loss: 1 });
    trigger(world, "a");
    world.runFor(700);
    link.loss = 0;
    world.runFor(600);
    assert.deepEqual(receivedNumbers(world, "b"), []);
    world.runFor(200);
    assert.equal(receivedNumbers(world, "b").length, NUMBERED_MESSAGES.length);
  });

  it("wait while one direction is cut, and resume when it is repaired", () => {
    const world = stubWorld(sendsAll);
    world.network.link("b", "a").cut = true;
    trigger(world, "a");
    world.runFor(10_000);
    assert.deepEqual(receivedNumbers(world, "b"), []);
    world.network.heal();
    world.runFor(10_000);
    assert.equal(receivedNumbers(world, "b").length, NUMBERED_MESSAGES.length);
  });

  it("are lost when the receiving daemon dies", () => {
    const world = stubWorld(sendsAll);
    world.network.link("a", "b").cut = true;
    trigger(world, "a");
    world.killDaemon("b");
    world.startDaemon("b");
    world.network.heal();
    world.runFor(10_000);
    assert.deepEqual(receivedKinds(world, "b"), []);
  });

  it("deliver all messages after a clean exit, and a prefix after a kill", () => {
    const world = stubWorld((stub, input) => {
      const effects = sendsAll(stub, input);
      return effects.length > 0 ? [...effects, { kind: "exit", code: "shutdown", reason: "requested" }] : [];
    });
    trigger(world, "a");
    world.runFor(1000);
    assert.equal(receivedNumbers(world, "b").length, NUMBERED_MESSAGES.length);

    const killed = stubWorld(sendsAll, { seed: 3 });
    trigger(killed, "a");
    killed.killDaemon("a");
    killed.runFor(1000);
    const numbers = receivedNumbers(killed, "b");
    assert.ok(numbers.length < NUMBERED_MESSAGES.length);
    assert.deepEqual(
      numbers,
      numbers.map((_, index) => index),
    );
  });
});

describe("datagrams", () => {
  const sendsHeartbeats = (stub: StubState, input: NodeInput | undefined): readonly NodeEffect[] => {
    if (input?.kind !== "shutdown") return [];
    const { self: from, incarnation } = stub.settings;
    const heartbeat = {
      incarnation,
      number: 1,
      reachable: [],
      overdue: [],
      unreachable: [],
      inView: false,
      eligible: true,
      epoch: 0,
      revision: { epoch: 0, number: 0 },
      downLinks: [],
    };
    return Array.from({ length: 1000 }, (_, epoch) => ({
      kind: "heartbeat",
      to: [from === "a" ? "b" : "a"],
      heartbeat: { ...heartbeat, epoch },
    }));
  };
  const epochs = (world: World<StubState>) =>
    (world.machine("b").daemon?.state.received ?? []).flatMap(({ input }) =>
      input.kind === "heartbeat" ? [input.heartbeat.epoch] : [],
    );

  it("are lost, duplicated and reordered as the link is configured", () => {
    const world = stubWorld(sendsHeartbeats);
    Object.assign(world.network.link("a", "b"), { loss: 0.3, duplication: 0.1, jitterMs: 100 });
    trigger(world, "a");
    world.runFor(1000);
    const received = epochs(world);
    const distinctCount = new Set(received).size;
    assert.ok(distinctCount > 600 && distinctCount < 800, `${distinctCount} of 1000`);
    assert.ok(received.length - distinctCount > 30, "some are duplicated");
    assert.notDeepEqual(
      received,
      received.toSorted((a, b) => a - b),
    );
  });

  it("one direction can be cut alone", () => {
    const world = stubWorld(sendsHeartbeats);
    world.network.link("b", "a").cut = true;
    trigger(world, "a");
    trigger(world, "b");
    world.runFor(1000);
    assert.equal(epochs(world).length, 1000);
    assert.deepEqual(receivedKinds(world, "a"), ["shutdown"]);
  });

  it("a frozen daemon receives them late, up to the size of its socket buffer", () => {
    const world = stubWorld(sendsHeartbeats);
    world.freeze("b");
    trigger(world, "a");
    world.runFor(5000);
    assert.deepEqual(receivedKinds(world, "b"), []);
    world.thaw("b");
    assert.equal(epochs(world).length, 270);
  });
});

describe("time", () => {
  it("fires each node's timer at its deadline, by its own clock", () => {
    const world = stubWorld((stub, input, now) => {
      if (input === undefined || input.kind === "time") stub.deadline = now.mono + 250;
      return [];
    });
    world.runFor(1000);
    for (const { daemon } of world.machines) {
      const firings = daemon?.state.received.map(({ mono }) => mono) ?? [];
      assert.equal(firings.length, 4);
      assert.deepEqual(
        firings.slice(1).map((mono, index) => Math.round(mono - (firings[index] ?? 0))),
        [250, 250, 250],
      );
    }
  });

  it("a fast clock fires the timer more often", () => {
    const world = stubWorld((stub, input, now) => {
      if (input === undefined || input.kind === "time") stub.deadline = now.mono + 100;
      return [];
    });
    world.machine("b").clock.rate = 1.5;
    world.runFor(10_000);
    assert.ok(Math.abs(receivedKinds(world, "b").length - 150) <= 1);
  });

  it("a pause stops the monotonic clock, the wall clock and the watchdog", () => {
    const world = stubWorld((_, input) => (input ? [] : [{ kind: "watchdog", action: "open" }]), { watchdogMs: 1000 });
    const machine = world.machine("a");
    world.runFor(400);
    const before = machine.clocks();
    world.pause("a");
    world.runFor(3000);
    world.resume("a");
    assert.deepEqual(machine.clocks(), before);
    world.runFor(599);
    assert.ok(machine.powered);
    world.runFor(1);
    assert.ok(!machine.powered);
  });

  it("a pending timer follows a change of the clock's rate and a pause", () => {
    const world = stubWorld(() => []);
    const firedAt: number[] = [];
    world.machine("a").clock.after(1000, () => firedAt.push(world.now));
    world.runFor(500);
    world.changeClockRate("a", 0.5);
    world.runFor(500);
    world.pause("a");
    world.runFor(2000);
    world.resume("a");
    world.runFor(5000);
    assert.deepEqual(firedAt, [3500]);
  });

  it("a core whose deadline never advances fails the run", () => {
    const world = stubWorld((stub) => {
      stub.deadline = 0;
      return [];
    });
    assert.throws(() => world.runFor(1), { name: "Violation", rule: "livelock: virtual time does not advance" });
  });

  it("a core that throws fails the run", () => {
    const world = stubWorld((stub, input, now) => {
      if (input) throw new Error("nonsense");
      stub.deadline = now.mono + 10;
      return [];
    });
    assert.throws(
      () => world.runFor(100),
      (error: unknown) => error instanceof Violation && error.rule === "the core threw an exception",
    );
  });
});

const REVISION: Revision = {
  version: { epoch: 1, number: 1 },
  author: "root",
  time: 0,
  comment: "",
  configuration: {
    properties: [],
    nodes: {},
    resources: [],
    constraints: [],
    fencingTopology: [],
    rscDefaults: [],
    opDefaults: [],
  },
};

describe("disks", () => {
  const writesToDisk = (_: StubState, input: NodeInput | undefined): readonly NodeEffect[] =>
    input?.kind === "shutdown"
      ? [
          { kind: "persist", correlationId: 1, record: { kind: "epoch", epoch: 7 } },
          { kind: "persist", correlationId: 2, record: { kind: "revision", revision: REVISION } },
        ]
      : [];

  it("keep synced writes across a power cut", () => {
    const world = stubWorld(writesToDisk);
    trigger(world, "a");
    world.runFor(100);
    assert.deepEqual(receivedKinds(world, "a"), ["shutdown", "persisted", "persisted"]);
    world.crash("a");
    world.boot("a");
    const { epoch, revisions } = world.machine("a").daemon?.state.disk ?? {};
    assert.deepEqual([epoch, revisions], [7, [REVISION]]);
  });

  it("keep a random prefix of the unsynced writes across a power cut", () => {
    const found = new Set<string>();
    for (let seed = 1; seed <= 30; seed++) {
      const world = stubWorld(writesToDisk, { seed });
      trigger(world, "a");
      world.crash("a");
      const { epoch, revisions } = world.machine("a").disk.state;
      found.add(`${epoch} ${revisions.length}`);
    }
    assert.deepEqual([...found].sort(), ["0 0", "7 0", "7 1"]);
  });

  it("reject writes when full, and keep their content", () => {
    const world = stubWorld(writesToDisk);
    world.machine("a").disk.full = true;
    trigger(world, "a");
    world.runFor(100);
    const errors = world
      .machine("a")
      .daemon?.state.received.map(({ input }) => input.kind === "persisted" && input.error);
    assert.deepEqual(errors, [false, "no space left on device", "no space left on device"]);
    const { epoch, revisions } = world.machine("a").disk.state;
    assert.deepEqual([epoch, revisions], [0, []]);
  });

  it("can be wiped, restored from a backup, or damaged", () => {
    const found = (corrupt: (disk: Disk) => void) => {
      const world = stubWorld(writesToDisk);
      world.runFor(1000);
      trigger(world, "a");
      world.runFor(1000);
      world.crash("a");
      world.corruptDisk("a", corrupt);
      const { epoch, revisions } = world.machine("a").disk.state;
      return `${epoch} ${revisions.length}`;
    };
    assert.equal(
      found(() => {}),
      "7 1",
    );
    assert.equal(
      found((disk) => disk.wipe()),
      "0 0",
    );
    assert.equal(
      found((disk) => disk.restore(1500)),
      "0 0",
    );
    assert.equal(
      found((disk) => disk.restore(100)),
      "7 1",
    );
    assert.equal(
      found((disk) => disk.damage("epoch")),
      "1 1",
    );
    assert.equal(
      found((disk) => disk.damage("history")),
      "7 0",
    );
  });

  it("cannot be corrupted under a running daemon", () => {
    const world = stubWorld(writesToDisk);
    assert.throws(() => world.corruptDisk("a", (disk) => disk.wipe()), /a daemon is running on a/);
  });
});

function operation(name: string, timeoutMs = 20_000): OperationSpec {
  const agent = { class: "ocf", provider: "test", type: "Dummy" } as const;
  return { resource: "db", agent, operation: name, interval: 0, timeoutMs, params: {} };
}

/** A stub that runs the next of these operations on each trigger. */
function runsOperations(...names: readonly string[]) {
  const next = new Map<string, number>();
  return (stub: StubState, input: NodeInput | undefined): readonly NodeEffect[] => {
    if (input?.kind !== "shutdown") return [];
    const at = next.get(stub.settings.self) ?? 0;
    next.set(stub.settings.self, at + 1);
    return [{ kind: "run-operation", correlationId: at, operation: operation(names[at] ?? "monitor") }];
  };
}

function results(world: World<StubState>, node: string): readonly string[] {
  return (world.machine(node).daemon?.state.received ?? []).flatMap(({ input }) =>
    input.kind === "operation-finished" ? [`${input.result.kind} ${input.result.rc}`] : [],
  );
}

describe("agents", () => {
  it("start, monitor and stop resources", () => {
    const world = stubWorld(runsOperations("monitor", "start", "monitor", "stop"));
    for (let step = 0; step < 4; step++) trigger(world, "a");
    world.runFor(10_000);
    assert.deepEqual(results(world, "a"), ["exited 7", "exited 0", "exited 0", "exited 0"]);
    assert.deepEqual(world.holders("db"), []);
  });

  it("fail, hang and misreport when configured to", () => {
    const world = stubWorld(runsOperations("start", "stop", "start", "monitor"));
    const common = { resource: "db", times: 1 };
    world.agentFaults.push(
      { ...common, operation: "start", failure: { kind: "fails", rc: 1, leavesRunning: true } },
      { ...common, operation: "stop", failure: { kind: "hangs", leavesRunning: true } },
      { ...common, operation: "monitor", failure: { kind: "lies", rc: 7 } },
    );
    for (let step = 0; step < 4; step++) trigger(world, "a");
    world.runFor(60_000);
    assert.deepEqual(results(world, "a"), ["exited 1", "timed-out 1", "exited 0", "exited 7"]);
    assert.deepEqual(world.holders("db"), ["a"]);
  });

  it("may have taken effect when the daemon is killed; a power cut stops the resource", () => {
    const world = stubWorld(runsOperations("start"));
    trigger(world, "a");
    world.killDaemon("a");
    world.runFor(1000);
    assert.equal(world.machine("a").resources.active.get("db"), "started");
    world.crash("a");
    assert.deepEqual(world.holders("db"), []);
  });

  it("that start a resource on two nodes violate S1, even before the first start ends", () => {
    const world = stubWorld(runsOperations("start"));
    trigger(world, "a");
    world.shutdown("b");
    assert.throws(() => world.runFor(0), { rule: "S1: active on two nodes" });
  });

  it("may start a dead machine's resource only after it is fenced", () => {
    const world = stubWorld(runsOperations("start"));
    trigger(world, "a");
    world.crash("a");
    world.shutdown("b");
    assert.throws(() => world.runFor(0), { rule: "S1: started before fencing" });

    const fenced = stubWorld((stub, input) => {
      if (input?.kind === "fence-agent-finished") {
        return [{ kind: "run-operation", correlationId: 2, operation: operation("start") }];
      }
      return stub.settings.self === "a" ? runsOperations("start")(stub, input) : fencesA(stub, input);
    });
    trigger(fenced, "a");
    fenced.crash("a");
    trigger(fenced, "b");
    fenced.runFor(3000);
    assert.deepEqual(fenced.holders("db"), ["b"]);
    assert.equal(fenced.machine("a").daemon, undefined);
    fenced.runFor(5000);
    assert.ok(fenced.machine("a").daemon, "a reboot brings the machine back");
  });

  it("a process exit is reported to the daemon, unless it is silent", () => {
    const world = stubWorld(runsOperations("start", "start"));
    trigger(world, "a");
    world.runFor(1000);
    world.killResource("a", "db", "process");
    world.runFor(1000);
    assert.equal(receivedKinds(world, "a").at(-1), "process-exited");
    assert.throws(() => world.killResource("a", "db", "silent"), /not active/);
  });
});

function fencesA(_: StubState, input: NodeInput | undefined): readonly NodeEffect[] {
  if (input?.kind !== "shutdown") return [];
  const run = {
    device: "stonith-device",
    agent: "fence_sim",
    action: "reboot",
    timeoutMs: 10_000,
    params: { plug: "a" },
  };
  return [{ kind: "run-fence-agent", correlationId: 1, run }];
}

describe("fence devices", () => {
  const fenceResult = (world: World<StubState>) =>
    (world.machine("b").daemon?.state.received ?? []).flatMap(({ input }) =>
      input.kind === "fence-agent-finished" ? [`${input.result.kind} ${input.result.rc}`] : [],
    );
  const fenceWith = (mode: "works" | "fails" | "hangs" | "late") => {
    const world = stubWorld(fencesA, { bootMs: Number.POSITIVE_INFINITY });
    Object.assign(world.devices.behaviour("stonith-device"), { mode, lateMs: 30_000 });
    trigger(world, "b");
    world.runFor(20_000);
    return world;
  };

  it("cut the power or fail, and report the result", () => {
    const outcome = (mode: "works" | "fails" | "hangs" | "late") => {
      const world = fenceWith(mode);
      return [fenceResult(world).join(), world.machine("a").powered];
    };
    assert.deepEqual(outcome("works"), ["exited 0", false]);
    assert.deepEqual(outcome("fails"), ["exited 1", true]);
    assert.deepEqual(outcome("hangs"), ["timed-out 1", true]);
    assert.deepEqual(outcome("late"), ["timed-out 1", true]);
  });

  it("can fence long after their timeout", () => {
    const world = fenceWith("late");
    world.runFor(20_000);
    assert.equal(world.machine("a").powered, false);
  });

  it("do not fence when the agent's machine has lost power", () => {
    const world = stubWorld(fencesA, { bootMs: Number.POSITIVE_INFINITY });
    trigger(world, "b");
    world.crash("b");
    world.runFor(10_000);
    assert.equal(world.machine("a").powered, true);
  });

  it("must not be used by a node against itself", () => {
    const world = stubWorld(fencesA);
    world.shutdown("a");
    assert.throws(() => world.runFor(0), { rule: "a node fenced itself" });
  });
});

describe("a slow event loop", () => {
  const ticksAndSends = (stub: StubState, input: NodeInput | undefined, now: Now): readonly NodeEffect[] => {
    if (input === undefined || input.kind === "time") stub.deadline = now.mono + 100;
    return sendsAll(stub, input);
  };
  const times = (world: World<StubState>, kind: NodeInput["kind"]) =>
    (world.machine("b").daemon?.state.received ?? []).flatMap(({ input, mono }) => (input.kind === kind ? [mono] : []));

  it("processes inputs one by one, with its timer in between, and recovers afterwards", () => {
    const world = stubWorld(ticksAndSends);
    world.slowDown("b", 40);
    trigger(world, "a");
    world.runFor(1000);
    const gaps = times(world, "message").map((mono, index, all) => mono - (all[index - 1] ?? mono));
    assert.ok(
      gaps.slice(1).every((gap) => gap >= 40),
      `${gaps}`,
    );
    assert.ok(times(world, "time").length >= 5, "the timer still fires");
    world.slowDown("b", 0);
    world.runFor(10);
    assert.equal(receivedNumbers(world, "b").length, NUMBERED_MESSAGES.length);
  });
});

describe("daemons", () => {
  it("that exit unexpectedly are restarted with a new incarnation", () => {
    const started: number[] = [];
    const world = stubWorld((stub, input) => {
      const { self, incarnation } = stub.settings;
      if (input === undefined && self === "a" && started.push(incarnation) === 1) stub.deadline = 0;
      return input?.kind === "time" ? [{ kind: "exit", code: "shutdown", reason: "its disk is gone" }] : [];
    });
    world.runFor(500);
    assert.equal(world.machine("a").daemon, undefined);
    world.runFor(1000);
    const [first = 0, second = 0] = started;
    assert.equal(world.machine("a").daemon?.incarnation, second);
    assert.ok(second > first);
  });

  it("that were asked to stop stay down", () => {
    const world = stubWorld((_, input) =>
      input?.kind === "shutdown" ? [{ kind: "exit", code: "shutdown", reason: "done" }] : [],
    );
    trigger(world, "a");
    world.runFor(10_000);
    assert.equal(world.machine("a").daemon, undefined);
  });
});
