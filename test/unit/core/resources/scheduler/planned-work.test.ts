/** Restarts of clones and the stops of proxies, which must not interrupt the clients of an address. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import type { Action } from "../../../../../src/core/resources/scheduler/graph.js";
import { converged, runTransition } from "./run-transitions.js";
import {
  actionName,
  type Cluster,
  cluster,
  scheduleFor,
  summary,
  waitsFor,
  withNodeAttribute,
  withOperation,
  withRequest,
  withStatusAttributes,
} from "./small-cluster.js";

const NODES = ["n1", "n2", "n3"];
const ORDER = "order proxy-first Mandatory: proxies vip";

function configured(...lines: string[]): Cluster {
  return cluster(NODES, readConfiguration(["property stonith-enabled=false", ...lines], { n1: 1, n2: 2, n3: 3 }));
}

/** The address is on n1. */
function loadBalancer(...lines: string[]): Cluster {
  return converged(
    configured(
      "primitive proxy ocf:quorate:haproxy op stop timeout=20s",
      "clone proxies proxy",
      "primitive vip ocf:quorate:vip params ip=198.18.0.100 drain_timeout=90",
      "location vip-on-n1 vip inf: n1",
      "colocation vip-with-proxy inf: vip proxies",
      ...lines,
    ),
  );
}

function withRestart(before: Cluster, resource: string): Cluster {
  const lastCallId = (node: string) =>
    Math.max(...Object.values(before.status.nodes[node]?.operations ?? {}).map(({ callId }) => callId));
  const after = Object.fromEntries(NODES.map((node) => [node, lastCallId(node)]));
  return withRequest(before, { kind: "restart", resource, after });
}

/** The actions of each transition until the cluster is idle. The requests are kept, as the DC keeps them. */
function transitions(before: Cluster): string[] {
  const all: string[] = [];
  for (let state = before; all.length < 10 && scheduleFor(state).graph.actions.length > 0;) {
    const names: string[] = [];
    const record = (action: Action) => action.kind === "resource" && names.push(actionName(action).replace(/:\d/, ""));
    const { nodes } = runTransition(state, new Set(), undefined, record).status;
    state = { ...state, status: { ...state.status, nodes } };
    all.push(names.join(", "));
  }
  return all;
}

for (const lines of [[], [ORDER]]) {
  test(`a clone restarts node by node, and its address migrates away first ${lines.length ? "with" : "without"} an order`, () => {
    const [first, second, third = "", fourth, ...rest] = transitions(withRestart(loadBalancer(...lines), "proxies"));
    assert.equal(first, "stop proxy on n2, start proxy on n2, monitor_2000 proxy on n2");
    assert.equal(second, "stop proxy on n3, start proxy on n3, monitor_2000 proxy on n3");
    assert.match(third, /^migrate_to vip on n1, migrate_from vip on n[23], .*stop proxy on n1, .*start proxy on n1/);
    assert.match(fourth ?? "", /migrate_from vip on n1/);
    assert.deepEqual(rest, []);
  });
}

test("a restart goes no further when an instance cannot start again", () => {
  let state = withRestart(loadBalancer(ORDER), "proxies");
  state = withOperation(state, "n2", "proxy", "stop", {
    agent: { class: "ocf", provider: "quorate", type: "haproxy" },
  });
  assert.deepEqual(
    summary(scheduleFor(state)).map((line) => line.replace(/:\d/, "")),
    ["start proxy n2"],
  );
  assert.deepEqual(summary(scheduleFor(withStatusAttributes(state, "n2", { "fail-count-proxy": "INFINITY" }))), []);
});

test("a restart skips a node in maintenance, and reaches the promoted instance last", () => {
  const promotable = configured("primitive db Stateful", "clone dbs db meta promotable=true");
  const running = converged(withStatusAttributes(promotable, "n1", { "master-db": "10" }));
  const state = withRestart(withNodeAttribute(running, "n2", { maintenance: "true" }), "dbs");
  assert.deepEqual(transitions(state), [
    "stop db on n3, start db on n3",
    "demote db on n1, stop db on n1, start db on n1, promote db on n1",
  ]);
});

function stopOfProxy(state: Cluster) {
  const stop = scheduleFor(state).graph.actions.find((action) => /^stop proxy.* on n1/.test(actionName(action)));
  assert.equal(stop?.kind, "resource");
  return stop;
}

test("in standby, the proxy stops after the handover, and gets the address's drain_timeout for it", () => {
  const state = withNodeAttribute(loadBalancer(), "n1", { standby: "on" });
  const stop = stopOfProxy(state);
  assert.deepEqual([stop.timeoutMs, stop.params.CRM_meta_timeout], [110_000, "110000"]);
  assert.ok(waitsFor(scheduleFor(state), actionName(stop), "migrate_from vip on n2"));
});

test("only the unmount of a set-up's disk hangs up shells", () => {
  const hangsUp = (settings: string) => {
    const mount = `primitive disk ocf:heartbeat:Filesystem params device=/dev/a directory=/srv ${settings}`;
    const state = converged(configured(mount, "location home disk 1: n1"));
    const { actions } = scheduleFor(withNodeAttribute(state, "n1", { standby: "on" })).graph;
    return actions.flatMap((each) =>
      each.kind === "resource" && each.operation === "stop" ? [each.params.CRM_meta_hangs_up] : [],
    );
  };
  assert.deepEqual(hangsUp("meta crm-setup=service:db"), ["true"]);
  assert.deepEqual(hangsUp(""), [undefined]);
});

test("a proxy gets no time for a drain after a failure, without quorum, or when it loses a ticket", () => {
  const agent = { class: "ocf", provider: "quorate", type: "haproxy" } as const;
  const running = loadBalancer();
  const constraints = [{ kind: "ticket", id: "needs-site", resource: "proxies", ticket: "site" } as const];
  for (const state of [
    withOperation(running, "n1", "proxy", "monitor", { agent, interval: 5000, rc: 1 }),
    { ...running, quorate: false },
    { ...running, configuration: { ...running.configuration, constraints } },
  ])
    assert.equal(stopOfProxy(state).timeoutMs, 20_000);
});

/** The cluster in which n1 has come back from standby, while its instance of the resource is still being stopped. */
function backDuringStop(running: Cluster, resource: string): Cluster {
  const inStandby = converged(withNodeAttribute(running, "n1", { standby: "on" }));
  const start = running.status.nodes.n1?.operations[`${resource}_start_0`];
  assert.ok(start);
  const { agent, digest } = start;
  const started = withOperation({ ...inStandby, configuration: running.configuration }, "n1", resource, "start", {
    agent,
    digest,
  });
  return withOperation(started, "n1", resource, "stop", { agent, digest, outcome: "pending" });
}

const PAIR = ["location no-proxy-on-n3 proxies -inf: n3"];

for (const lines of [[], [ORDER]]) {
  const variant = `${lines.length ? "with" : "without"} an order`;
  test(`an address does not return to a node whose proxy is still stopping, ${variant}`, () => {
    const state = backDuringStop(loadBalancer(...lines), "proxy");
    assert.deepEqual(summary(scheduleFor(state)), []);
    const stopped = withOperation(state, "n1", "proxy", "stop", {
      agent: { class: "ocf", provider: "quorate", type: "haproxy" },
    });
    assert.match(transitions(stopped).join(), /migrate_from vip on n1/);
  });

  test(`a standby waits while the only other proxy is still stopping, ${variant}`, () => {
    const state = withNodeAttribute(backDuringStop(loadBalancer(...PAIR, ...lines), "proxy"), "n2", { standby: "on" });
    assert.deepEqual(summary(scheduleFor(state)), []);
  });

  test(`a failed address prefers a running proxy to one that is still stopping, ${variant}`, () => {
    const running = converged(
      configured(
        "primitive proxy ocf:quorate:haproxy",
        "clone proxies proxy",
        "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta migration-threshold=1",
        "location vip-on-n1 vip 100: n1",
        "colocation vip-with-proxy inf: vip proxies",
        ...lines,
      ),
    );
    const state = withStatusAttributes(backDuringStop(running, "proxy"), "n2", { "fail-count-vip": "1" });
    assert.match(summary(scheduleFor(state)).join(), /vip.* n3$/);
  });
}

const UNIT = ["primitive base Dummy", "clone bases base", "primitive unit Dummy", "location unit-on-n1 unit 100: n1"];
const ON_BASE = ["colocation unit-with-base inf: unit bases", "order base-first Mandatory: bases unit"];

test("a resource that cannot migrate keeps running until the stop on its target has finished", () => {
  assert.deepEqual(summary(scheduleFor(backDuringStop(converged(configured(...UNIT, ...ON_BASE)), "base"))), []);
});

test("a lost ticket does not wait for the stop on the target of a move", () => {
  const lines = [...UNIT, ...ON_BASE, "primitive job Dummy", "order job-last Optional: bases job"];
  const state = backDuringStop(converged(configured(...lines)), "base");
  const ticket = { kind: "ticket", id: "needs-site", resource: "job", ticket: "site" } as const;
  const configuration = { ...state.configuration, constraints: [...state.configuration.constraints, ticket] };
  assert.match(summary(scheduleFor({ ...state, configuration })).join(), /stop job/);
});

test("a promotion does not move to an instance that is still stopping", () => {
  const promotable = configured("primitive db Stateful", "clone dbs db meta promotable=true");
  const scored = withStatusAttributes(withStatusAttributes(promotable, "n1", { "master-db": "10" }), "n2", {
    "master-db": "5",
  });
  assert.deepEqual(summary(scheduleFor(backDuringStop(converged(scored), "db"))), []);
});
