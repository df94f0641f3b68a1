// Tags: full, sampled
/** The watch of a change in a simulated cluster: ports, backends, other services and the loss of a node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { isSampleRun } from "../runner/sample.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

/** lb1 is the DC, lb2 the holder, and lb3 runs the command. */
const CONFIGURATION = `property stonith-enabled=false
primitive vip ocf:quorate:vip params ip=198.18.0.80 meta requires=lease op monitor interval=10s
primitive proxy ocf:quorate:haproxy meta requires=nothing op monitor interval=10s
clone proxies proxy meta interleave=true
colocation with-proxy inf: vip proxies
location prefer vip 100: lb2
primitive other ocf:quorate:Dummy op monitor interval=1s
location pin other inf: lb3`;
const CHANGE = "resource param proxy set conf /etc/haproxy/new.cfg";

interface Row {
  /** Steps of a scenario, just before the command and just after its commit. */
  readonly before?: readonly string[];
  readonly after: readonly string[];
  /** Replaces `CHANGE`. */
  readonly change?: string;
  /** The error, if the change must be undone. */
  readonly undone?: RegExp;
}

function backend(name: string, up: 0 | 1, nodes = ["lb1", "lb2", "lb3"]): string[] {
  return nodes.flatMap((node) => [
    `attribute ${node} servers-up.proxy.${name} ${up}`,
    `attribute ${node} servers-down.proxy.${name} ${1 - up}`,
  ]);
}

const NO_SERVERS = [...backend("app", 0), ...backend("api", 0), "run for=100ms"];

const ROWS: Readonly<Record<string, Row>> = {
  "closes a port": { after: ["listen 80"], undone: /vip has lost a port: nothing listens on port 443/ },
  "empties a backend": { after: backend("api", 0), undone: /vip has lost a backend: no server is up in backend api/ },
  "follows the failure of a port and of a backend": { before: ["listen 80", ...backend("api", 0)], after: [] },
  "does not repair a service that is down": { before: NO_SERVERS, after: [] },
  "meets the failure of another service": { after: ["op-fail other start rc=6 times=9", "kill-resource other on lb3"] },
  // The steps of a rolling restart would wait for that start, as every transition does.
  "meets a slow start of another service": {
    change: "resource param proxy set max_old_workers 8",
    after: ["op-slow other start takes=19s", "kill-resource other on lb3"],
  },
  "meets the loss of the DC": { after: ["crash lb1"] },
  "meets the loss of the holder": { after: ["crash lb2"] },
  "loses all servers while the DC is lost": { after: [...NO_SERVERS, "crash lb1"], undone: /vip is down/ },
  "loses all servers while the holder is lost": { after: [...NO_SERVERS, "crash lb2"], undone: /vip is down/ },
  "closes a port while the holder is lost": { after: ["listen 80", "crash lb2"], undone: /has lost a port/ },
};

const SAMPLE = [
  "empties a backend",
  "follows the failure of a port and of a backend",
  "closes a port while the holder is lost",
];

for (const [title, { before = [], after, undone, change = CHANGE }] of Object.entries(ROWS)) {
  if (isSampleRun() && !SAMPLE.includes(title)) continue;
  const skip = process.getuid?.() !== 0 && "needs root";
  test(`a change that ${title} ${undone ? "is undone" : "stands"}`, { skip }, async (context) => {
    const cluster = await SimulatedCluster.open(CONFIGURATION, { localNode: "lb3" });
    context.after(() => cluster.close());
    cluster.stopClock();
    const run = (steps: readonly string[]) => {
      for (const step of steps) cluster.step(step);
    };
    run(["listen 80 443", ...backend("app", 1), ...backend("api", 1), "run for=7s", ...before, "run for=100ms"]);
    assert.equal(cluster.state.dc, "lb1");
    const original = cluster.state.revision.configuration;
    cluster.duringWait.push(() => run(after));

    const startedAt = cluster.now;
    const output = await cluster.crm(change, undone ? ExitCode.undone : ExitCode.ok);
    const elapsedMs = cluster.now - startedAt;
    if (undone) {
      assert.match(output, undone);
      assert.deepEqual(cluster.state.revision.configuration, original);
    } else assert.ok(elapsedMs < 15_000, `the watch took ${elapsedMs} ms of virtual time`);
  });
}

test("a change in maintenance gets a warning, and the end of maintenance reports its outage", async (context) => {
  const cluster = await SimulatedCluster.open(CONFIGURATION, { localNode: "lb3" });
  context.after(() => cluster.close());
  cluster.stopClock();
  await cluster.crm("configure property maintenance-mode=true");
  assert.match(await cluster.crm(CHANGE), /the change of proxy takes effect only when maintenance ends/);
  cluster.step("op-fail proxy start rc=6 times=9");
  const output = await cluster.crm("configure property maintenance-mode=false", ExitCode.error);
  assert.match(output, /vip is down.*crm configure rollback/s);
});
