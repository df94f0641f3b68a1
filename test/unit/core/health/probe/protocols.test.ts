import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { EMPTY_REPORT } from "../../../../../src/core/cib/files/canary-report.js";
import { formatStatedPort, parseClientPorts } from "../../../../../src/core/cib/health/client-ports.js";
import { isUnreachable, untestedPorts } from "../../../../../src/core/cib/health/probe-results.js";
import { newestFeatureUsed } from "../../../../../src/core/cib/revisions/feature-level.js";
import { withStatedChanges } from "../../../../../src/core/health/canary/stated-changes.js";
import { planAddressProbes, portRequest } from "../../../../../src/core/health/probe/plan.js";
import {
  portsToTry,
  resultOf,
  startTracker,
  type Tracker,
  withAttempts,
  withInspection,
} from "../../../../../src/core/health/probe/tracker.js";
import { at } from "../../../../../src/core/model/collections.js";
import { publicText } from "../../../../../src/core/model/public-text.js";

const address = "198.18.0.100";
const DNS_CHECK = [
  "primitive alive ocf:quorate:check params target=dns://127.0.0.1/a.test",
  "location follows vip rule -inf: alive ne 1",
];

function configure(ports: string, lines: readonly string[] = []) {
  const vip = `primitive vip ocf:quorate:vip params ip=${address} meta client-ports=${ports}`;
  return readConfiguration([vip, ...lines], { lb1: 1 });
}

function planOf(ports: string, lines?: readonly string[]) {
  const service = { id: "vip", kind: "main", parts: [{ id: "vip", mustBePromoted: false }] } as const;
  return at(planAddressProbes(configure(ports, lines), [service]), 0);
}

/** Runs three rounds while the holder has these listeners on port 53. A handshake needs `tcp`, and a check `udp`. */
function run(start: Tracker, listening: string): Tracker {
  const listenersOf = (protocol: string) =>
    listening.includes(protocol) ? [{ address, port: 53, isStalled: false }] : [];
  const inspection = {
    service: "vip",
    listeners: listenersOf("tcp"),
    udpListeners: listenersOf("udp"),
    duplicates: [],
    connected: [],
    limits: [],
    replies: [],
  };
  let tracker = start;
  for (let round = 0; round < 3; round++) {
    tracker = withInspection(tracker, inspection, 0);
    const attempts = portsToTry(tracker, inspection).map((port) => {
      const passes = listening.includes(port.method === "check" ? "udp" : "tcp") && !listening.includes("blocked");
      const outcome = passes ? ("passed" as const) : ("failed" as const);
      return { ...portRequest(tracker.plan, port), outcome, reason: publicText`no answer`, isIsolated: false };
    });
    tracker = withAttempts(tracker, inspection, attempts, 0);
  }
  return tracker;
}

function summarize(tracker: Tracker): string {
  const result = resultOf(tracker);
  return [
    ...(isUnreachable(result) ? ["down"] : []),
    ...(result.isProbed ? [] : ["not probed"]),
    ...result.failures.map(({ cause, protocol = "tcp" }) => `${protocol} ${cause}`),
    ...untestedPorts(result).map(() => "udp untested"),
  ].join(", ");
}

const CASES: readonly (readonly [title: string, ports: string, listeners: string[], summary: string])[] = [
  ["a UDP port is not tested", "53/udp", ["udp"], "not probed, udp untested"],
  ["the kernel may forward one that never had a listener", "53/udp", [""], "not probed, udp untested"],
  ["one that loses its listener fails", "53/udp", ["udp", ""], "down, not probed, udp no-listener"],
  ["a bare port with only a UDP listener is UDP", "53", ["udp"], "not probed, udp untested"],
  ["also if the listener comes late", "53", ["", "udp"], "not probed, udp untested"],
  ["a TCP listener ends that guess", "53", ["udp", "udp tcp blocked"], "down, tcp blocked"],
  ["a TCP listener that dies beside a UDP one fails", "53", ["udp", "udp tcp", "udp"], "down, tcp no-listener"],
  ["a stated protocol is never guessed", "53/tcp", ["udp"], "down, tcp no-listener"],
  ["each protocol of a port has its own result", "53,53/udp", ["udp"], "tcp no-listener, udp untested"],
];

for (const [title, ports, listeners, summary] of CASES)
  test(title, () =>
    assert.equal(summarize(listeners.reduce(run, startTracker(planOf(ports), undefined, []))), summary),
  );

test("a DNS check tests the UDP port, and a handshake the TCP port", () => {
  const start = startTracker(planOf("53/tcp,53/udp", DNS_CHECK), undefined, []);
  assert.equal(summarize(run(start, "udp")), "tcp no-listener");
  assert.equal(summarize(run(start, "tcp")), "udp check");
});

test("a recorded failure of TCP ends only if the port has never answered", () => {
  const restart = (before: Tracker, ports: string) =>
    startTracker(planOf(ports), { digest: before.plan.digest, ports: before.learned }, resultOf(before).failures);
  const start = startTracker(planOf("53"), undefined, []);
  assert.equal(summarize(run(restart(run(start, ""), "53"), "udp")), "not probed, udp untested");
  const dead = run(run(start, "tcp udp"), "udp");
  assert.equal(summarize(run(restart(dead, `${address}:53,54/udp`), "udp")), "tcp no-listener, udp untested");
});

test("a protocol has any case, and needs feature level 7", () => {
  const ports = parseClientPorts("443/TCP,[2001:2:0::1]:53/Udp 80")?.map(formatStatedPort);
  assert.deepEqual(ports, ["443/tcp", "[2001:2::1]:53/udp", "80"]);
  for (const text of ["53/", "53/sctp", "/udp", "53/udp/tcp", "1.2:53/udp"])
    assert.equal(parseClientPorts(text), undefined);
  assert.equal(newestFeatureUsed({ configuration: configure("53/udp") })?.level, 7);
  assert.equal(newestFeatureUsed({ configuration: configure("53") }), undefined);
});

test("a rollout drops only the protocol that has closed", () => {
  const close = (protocol?: "udp") =>
    withStatedChanges(configure("53/tcp,53/udp"), {
      ...EMPTY_REPORT,
      closedPorts: [{ address, port: 53, ...(protocol && { protocol }) }],
    });
  assert.deepEqual(close("udp"), configure("53/tcp"));
  assert.deepEqual(close(), configure("53/udp"));
});
