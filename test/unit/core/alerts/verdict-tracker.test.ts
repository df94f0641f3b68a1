import assert from "node:assert/strict";
import { test } from "node:test";
import type { MessageEntry } from "../../../../src/core/alerts/verdict-log.js";
import type { Failover, ObservedProblem } from "../../../../src/core/alerts/verdict-news.js";
import { INITIAL_TRACKER, trackVerdict } from "../../../../src/core/alerts/verdict-tracker.js";

const SERVICES = Array.from({ length: 30 }, (_, index) => `site${index}`);

function down(service: string, cause = "no server is up"): ObservedProblem {
  const title = `${service} is down: ${cause}`;
  return {
    ...warning(title),
    id: service,
    group: cause,
    effect: "outage",
    level: "critical",
    service,
    delayMs: 5000,
  };
}

function warning(title: string, isPlanned = false): ObservedProblem {
  return { id: title, group: title, effect: "risk", level: "warning", title, line: title, delayMs: 10_000, isPlanned };
}

/** Returns the problems of servers that share a line. */
function serversDown(count: number): ObservedProblem[] {
  const line = `server down: ${count} servers`;
  return Array.from({ length: count }, (_, index) => ({
    ...warning(`server down: web${index}`),
    group: "server",
    line,
  }));
}

/** Observes a cluster at regular intervals. */
class Watcher {
  tracker = INITIAL_TRACKER;
  failovers: readonly Failover[] = [];
  readonly messages: MessageEntry[] = [];
  private now = 0;

  /** Returns the messages of the next seconds, as `SECOND LEVEL: HEADLINE`. */
  observe(seconds: number, problemsAt: (second: number) => readonly ObservedProblem[], step = 1): string[] {
    const sent: string[] = [];
    for (let second = 0; second < seconds; second += step) {
      this.now += step * 1000;
      const { messages, now, failovers } = this;
      const problems = problemsAt(second);
      const isUp = (name: string) => !problems.some(({ service }) => service === name);
      const services = ["lb", ...SERVICES].map((name) => ({ name, resources: [], isUp: isUp(name) }));
      const observation = {
        problems,
        failovers,
        services,
        isHealthy: problems.length === 0,
        lines: [],
        cutOffFrom: [],
      };
      const { tracker, message } = trackVerdict(this.tracker, { observation, messages, now, elapsedMs: step * 1000 });
      this.tracker = tracker;
      if (!message) continue;
      const id = { view: { epoch: 1, node: "lb1", incarnation: 1 }, number: messages.length + 1 };
      messages.push({ id, time: now, node: "lb1", event: { kind: "verdict", message, recipients: [] } });
      sent.push(`${second} ${message.level}: ${message.headline}`);
    }
    return sent;
  }
}

const healthy = () => [];

test("an outage is reported once it has lasted, and so is its end", () => {
  const watcher = new Watcher();
  assert.deepEqual(
    watcher.observe(60, (second) => (second < 4 ? [down("lb")] : [])),
    [],
  );
  assert.deepEqual(
    watcher.observe(60, () => [down("lb")]),
    ["5 critical: lb is down: no server is up"],
  );
  assert.deepEqual(watcher.observe(60, healthy), ["10 ok: lb is up again"]);
});

test("a title that keeps changing neither hides its problem nor repeats it", () => {
  const sent = new Watcher().observe(120, (second) => [down("lb", `request x${second} failed`)]);
  assert.deepEqual(sent, ["5 critical: lb is down: request x5 failed"]);
});

test("a warning that lasts hides no other, and no end of one", () => {
  const watcher = new Watcher();
  const fencing = warning("fencing: not tested");
  watcher.observe(60, () => [fencing]);
  assert.deepEqual(
    watcher.observe(60, () => [warning("a certificate expires"), fencing]),
    ["10 warning: a certificate expires"],
  );
  assert.deepEqual(
    watcher.observe(60, () => [fencing]),
    ["10 resolved: a certificate expires"],
  );
});

test("all is well again although a service stays disabled", () => {
  const watcher = new Watcher();
  const disabled: ObservedProblem = { ...down("site0"), effect: "risk", level: "notice", title: "site0 is disabled" };
  watcher.observe(60, () => [disabled]);
  watcher.observe(60, () => [down("lb"), disabled]);
  assert.deepEqual(
    watcher.observe(60, () => [disabled]),
    ["10 ok: lb is up again"],
  );
});

test("a warning that has become an outage ends with it", () => {
  const watcher = new Watcher();
  watcher.observe(60, () => [warning("a certificate expires")]);
  watcher.observe(60, () => [down("lb")]);
  assert.deepEqual(watcher.observe(60, healthy), ["10 ok: lb is up again"]);
});

test("a problem that has come back often does not keep the verdict critical", () => {
  const watcher = new Watcher();
  const noQuorum: ObservedProblem = { ...warning("no quorum"), effect: "outage", level: "critical", delayMs: 5000 };
  for (const round of [1, 2, 3, 4]) {
    watcher.observe(20, () => [down("lb", `lb${round} has no quorum`), noQuorum]);
    assert.deepEqual(watcher.observe(15, healthy), ["10 ok: lb is up again"]);
  }
  // The last outage still counts for a second of the next one.
  assert.deepEqual(
    watcher.observe(10, () => [down("lb")]),
    ["4 critical: lb is down: no server is up"],
  );
});

test("warnings during one outage do not delay the next outage", () => {
  const watcher = new Watcher();
  const problems = [down("site0")];
  for (const name of ["a", "b", "c", "d", "e"]) {
    problems.push(warning(name));
    watcher.observe(85, () => problems);
  }
  assert.deepEqual(
    watcher.observe(10, () => [down("lb"), ...problems]),
    ["5 critical: lb is down: no server is up"],
  );
});

test("the end of an outage does not hide a new warning", () => {
  const watcher = new Watcher();
  watcher.observe(30, () => [down("lb")]);
  assert.deepEqual(
    watcher.observe(30, () => [warning("offline node: lb2")]),
    ["10 warning: lb is up again; offline node: lb2"],
  );
});

test("a warning that an outage hides is not reported as over", () => {
  const watcher = new Watcher();
  const standby = warning("lb2 cannot take over");
  watcher.observe(60, () => [standby]);
  assert.equal(watcher.observe(60, () => [down("lb")]).length, 1);
  assert.deepEqual(
    watcher.observe(60, () => [standby]),
    ["10 resolved: lb is up again"],
  );
});

for (const [downSeconds, period, limit] of [
  [2, 4, 1],
  [15, 30, 3],
  [20, 70, 5],
  [60, 300, 7],
] as const) {
  test(`a service that is down for ${downSeconds} s in every ${period} s is reported, but not each time`, () => {
    const watcher = new Watcher();
    const sent = watcher.observe(1800, (second) => (second % period < downSeconds ? [down("lb")] : []));
    assert.ok(sent.length <= limit, sent.join("\n"));
    assert.match(sent.at(-1) ?? "", /critical: lb is down/);
    assert.match(watcher.observe(320, healthy).join(), /^\d+ ok: lb is up again$/);
  });
}

test("thirty services that fail one after another share four messages", () => {
  const watcher = new Watcher();
  const sent = watcher.observe(120, (second) => SERVICES.slice(0, 1 + second / 2).map((name) => down(name)));
  assert.equal(sent.length, 4, sent.join("\n"));
  assert.match(sent.at(-1) ?? "", /critical: site17 is down: .* \(and 12 more services\)$/);
  assert.deepEqual(watcher.observe(60, healthy), ["10 ok: site0 is up again (and 29 more services)"]);
});

test("a new DC repeats nothing that has been reported, and reports its end", () => {
  const watcher = new Watcher();
  watcher.observe(30, () => [down("lb")]);
  watcher.tracker = INITIAL_TRACKER;
  assert.deepEqual(
    watcher.observe(30, () => [down("lb", "the same, in other words")]),
    [],
  );
  watcher.tracker = INITIAL_TRACKER;
  assert.deepEqual(watcher.observe(30, healthy), ["10 ok: lb is up again"]);
});

test("planned work gets one reminder after four hours, and an alarm if it becomes a fault", () => {
  const watcher = new Watcher();
  assert.deepEqual(
    watcher.observe(8 * 3600, () => [warning("offline node: lb2", true)], 600),
    ["14400 notice: offline node: lb2"],
  );
  assert.deepEqual(
    watcher.observe(30, () => [warning("offline node: lb2")]),
    ["10 warning: offline node: lb2"],
  );
});

test("a failover and its cause share one message", () => {
  const watcher = new Watcher();
  watcher.failovers = [{ id: "1", service: "lb", level: "warning", title: "lb has failed over" }];
  assert.deepEqual(
    watcher.observe(60, () => [warning("offline node: lb1")]),
    ["5 warning: lb has failed over"],
  );
  assert.deepEqual(watcher.observe(60, healthy), ["10 ok: all is well again"]);
});

test("a hundred failed servers send one message, and so does each later change", () => {
  const watcher = new Watcher();
  assert.deepEqual(
    watcher.observe(60, (second) => serversDown(Math.min(100, 20 + 20 * second))),
    ["10 warning: server down: 100 servers"],
  );
  assert.deepEqual(
    watcher.observe(60, () => serversDown(101)),
    ["10 warning: server down: web100"],
  );
  assert.deepEqual(
    watcher.observe(60, () => serversDown(51)),
    ["10 resolved: server down: web51 (and 49 more)"],
  );
});

test("a worse effect is an alarm, and a milder one is not", () => {
  const watcher = new Watcher();
  const mild = warning("lb2 has a warning");
  const severe: ObservedProblem = {
    ...mild,
    title: "lb2 cannot take over",
    line: "lb2 cannot take over",
    effect: "defect",
  };
  watcher.observe(60, () => [mild]);
  assert.deepEqual(
    watcher.observe(60, () => [severe]),
    ["10 warning: lb2 cannot take over"],
  );
  assert.doesNotMatch(watcher.messages.at(-1)?.event.message.text ?? "", /Resolved/);
  assert.deepEqual(
    watcher.observe(60, () => [mild]),
    ["10 resolved: less severe now: lb2 has a warning"],
  );
  assert.deepEqual(watcher.observe(60, healthy), ["10 ok: all is well again"]);
});

test("a port that is still blocked is not called resolved with the others", () => {
  const watcher = new Watcher();
  const port = (number: number, effect: ObservedProblem["effect"]) => ({ ...warning(`port ${number}`), effect });
  watcher.observe(60, () => [port(81, "defect"), port(80, "defect")]);
  assert.deepEqual(
    watcher.observe(60, () => [port(81, "risk")]),
    ["10 resolved: port 80"],
  );
  assert.doesNotMatch(watcher.messages.at(-1)?.event.message.text ?? "", /port 81/);
});

test("a problem for which another one stands is neither reported nor ended", () => {
  const watcher = new Watcher();
  watcher.observe(60, () => serversDown(1));
  const covered = serversDown(2).map((each) => ({ ...each, isCovered: true }));
  assert.deepEqual(
    watcher.observe(60, () => covered),
    [],
  );
});

test("a failover that cost clients something is a warning, even if it has ended the last problem", () => {
  const failover: Failover = { id: "1", service: "lb", level: "warning", title: "lb has failed over", outageMs: 3000 };
  const degraded: ObservedProblem = { ...down("lb"), effect: "degraded" };
  for (const [before, expected] of [
    [warning("lb2 would lose port 443"), "5 warning: lb has failed over"],
    [degraded, "5 warning: lb is up again; lb has failed over"],
    [down("lb"), "10 ok: lb is up again"],
  ] as const) {
    const watcher = new Watcher();
    watcher.observe(60, () => [before]);
    watcher.failovers = [failover];
    assert.deepEqual(watcher.observe(60, healthy), [expected]);
  }
});

test("the problems that version 0.8.0 has reported are not reported again, but their changes are", () => {
  const watcher = new Watcher();
  const earlier = { id: "warning services #", group: "warning services", level: "warning", isNew: true } as const;
  const problems = [
    { ...earlier, title: "server down: 3 servers" },
    { ...earlier, id: "service lb down", level: "critical", title: "lb is down: an older cause", service: "lb" },
  ] as const;
  const message = { level: "critical", headline: "", text: "", problems, failovers: [] } as const;
  const id = { view: { epoch: 1, node: "lb1", incarnation: 1 }, number: 1 };
  watcher.messages.push({ id, time: 0, node: "lb1", event: { kind: "verdict", message, recipients: [] } });
  assert.deepEqual(
    watcher.observe(60, () => [down("lb"), ...serversDown(3)]),
    [],
  );
  assert.deepEqual(
    watcher.observe(60, () => serversDown(4)),
    ["10 warning: lb is up again; server down: web3"],
  );
});
