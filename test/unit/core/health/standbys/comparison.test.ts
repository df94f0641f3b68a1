/** What a round finds about a standby, and what the scheduler does with it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import type { Comparison } from "../../../../../src/core/cib/health/comparisons.js";
import { NO_CONDITIONS, type NodeConditions } from "../../../../../src/core/cib/health/conditions.js";
import { describeDifference } from "../../../../../src/core/health/forecast/fault-texts.js";
import { judgeService } from "../../../../../src/core/health/standbys/judge.js";
import { planComparisons } from "../../../../../src/core/health/standbys/plan.js";
import type { FirewallResult, SurveyedInterface } from "../../../../../src/core/health/survey/node-survey.js";
import {
  EMPTY_SURVEY,
  MAX_HOSTS,
  type Offer,
  type SurveyedCertificate,
} from "../../../../../src/core/health/survey/survey.js";
import { at } from "../../../../../src/core/model/collections.js";
import { publicText } from "../../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../../src/core/model/records.js";
import { converged } from "../../resources/scheduler/run-transitions.js";
import {
  actionNames,
  type Cluster,
  cluster,
  scheduleFor,
  toSnapshot,
  withNodeAttribute,
} from "../../resources/scheduler/small-cluster.js";

const address = "198.18.0.100";
const NOW = 1_000_000;
const VIP = `primitive vip ocf:quorate:vip params ip=${address}`;
const PROXY = [VIP, "primitive proxy ocf:quorate:haproxy", "clone proxies proxy", "colocation c inf: vip proxies"];
const UNIT = [VIP, "primitive app systemd:app", "colocation c inf: vip app"];
const OWN_SERVICE = [`${VIP} meta client-ports=80`];

/** The address is on n1. */
function running(lines: readonly string[]): Cluster {
  const all = ["property stonith-enabled=false", ...lines, "location first vip 100: n1", "location second vip 50: n2"];
  return converged(cluster(["n1", "n2", "n3"], readConfiguration(all, { n1: 1, n2: 2, n3: 3 })));
}

function withConditions(before: Cluster, changes: Readonly<Record<string, Partial<NodeConditions>>>): Cluster {
  const nodes = mapValues(before.status.nodes, (node, name) => ({
    ...node,
    conditions: { ...NO_CONDITIONS, ...changes[name] },
  }));
  return { ...before, status: { ...before.status, nodes } };
}

const ports = (...numbers: number[]) => numbers.map((port) => ({ address, port }));
const backends = (...names: string[]) => names.map((backend) => ({ resource: "proxy", backend, state: "up" }) as const);
const unused = (state: "up" | "empty") => [{ resource: "proxy", backend: "a", state, unused: "helper" } as const];
const reply = (grade: "served" | "failed", port = 80) => [
  { address, port, scheme: "http", grade, description: "" } as const,
];
const certificate = (changes: Partial<SurveyedCertificate>) => [
  {
    address,
    port: 80,
    names: ["*.example.com"],
    validFrom: 0,
    validTo: 9 * NOW,
    isSelfSigned: false,
    issuer: "CN=CA",
    hasChain: true,
    ...changes,
  },
];

interface Machine extends Partial<Offer>, Partial<SurveyedInterface> {
  readonly answer?: keyof Pick<FirewallResult, "accepted" | "refused" | "unanswered">;
  readonly isRouted?: boolean;
  readonly isIsolated?: boolean;
}

/** Returns the comparison of n2 with n1. */
function compare(state: Cluster, holder: Machine, standby: Machine, now = NOW): Comparison | undefined {
  return judge(state, holder, standby, now).get("n2");
}

/** Returns the comparisons of n1 and n2. Both serve port 80, unless `holder` and `standby` say otherwise. */
function judge(state: Cluster, holder: Machine, standby: Machine, now = NOW): ReadonlyMap<string, Comparison> {
  const machines = { n1: holder, n2: standby };
  const surveys = mapValues(machines, (machine, node) => ({
    groups: [{ services: ["vip"], offer: { ...EMPTY_SURVEY, listeners: ports(80), reporting: ["proxy"], ...machine } }],
    interfaces: [{ addresses: [address], ownAddress: node, ownPorts: [80], hasDefaultRoute: true, ...machine }],
    idle: [],
    answering: [],
  }));
  const result = (
    node: string,
    { answer = "accepted", isRouted = false }: Machine,
    { isIsolated = false }: Machine,
  ) => [{ address: node, isRouted, isIsolated, accepted: [], refused: [], unanswered: [], [answer]: [80, 443] }];
  const firewalls = { n1: result("n2", standby, holder), n2: result("n1", holder, standby) };
  const { configuration, status } = state;
  const plan = at(planComparisons(toSnapshot(state)).services, 0);
  const seen = { configuration, initialStatus: status, status, surveys, firewalls, closed: [], now };
  return judgeService(seen, plan, []).comparisons;
}

function summarize(comparison: Comparison | undefined): string {
  const { differences = [], untested = [], arpDoubt } = comparison ?? assert.fail("n2 was not compared");
  return [...differences.map(describeDifference), ...untested.map(({ aspect }) => `${aspect}?`), arpDoubt ?? []]
    .flat()
    .join("; ");
}

const SHOP = certificate({ host: "shop.test", names: ["shop.test"] });
const manyHosts = (first: number) => Array.from({ length: MAX_HOSTS }, (_, index) => `s${first + index}.test`);
const BLOCKED = "port 80: blocked by its firewall";
const SILENT: Machine = { answer: "unanswered" };
const ISOLATED: Machine = { ...SILENT, isIsolated: true };
const PROXY_CASES: readonly (readonly [title: string, holder: Machine, standby: Machine, expected: string])[] = [
  ["equal nodes", {}, {}, ""],
  ["a firewall that drops", {}, { answer: "unanswered" }, BLOCKED],
  ["a firewall that resets", {}, { answer: "refused" }, BLOCKED],
  ["a reset where only the virtual address is bound", {}, { answer: "refused", ownPorts: [] }, ""],
  ["firewalls that admit only the virtual address", { answer: "unanswered" }, { answer: "unanswered" }, "firewall?"],
  [
    "a standby in the wrong VLAN",
    SILENT,
    ISOLATED,
    "the clients: it is cut off from the network of the address; firewall?",
  ],
  ["a holder in the wrong VLAN", ISOLATED, SILENT, "firewall?"],
  ["two nodes that reach nobody", ISOLATED, ISOLATED, "firewall?"],
  ["a forgotten port", { listeners: ports(80, 443) }, {}, "port 443: nothing listens there"],
  ["a forgotten UDP port", { udpListeners: ports(80) }, {}, "UDP port 80: nothing listens there; firewall?"],
  ["more on the standby", {}, { listeners: ports(80, 443), backends: backends("b"), hosts: ["b.test"] }, ""],
  ["no default route", {}, { hasDefaultRoute: false }, "IPv4 clients in other networks: it has no default route"],
  ["no default route anywhere", { hasDefaultRoute: false }, { hasDefaultRoute: false }, ""],
  [
    "a forgotten backend",
    { backends: backends("a", "b") },
    { backends: backends("a") },
    "backend b: its proxy has not loaded it",
  ],
  [
    "backends that are named after their node",
    { backends: backends("at-n1") },
    { backends: backends("at-n2") },
    "backends?",
  ],
  ["an empty helper", { backends: unused("up") }, { backends: unused("empty") }, ""],
  [
    "a forgotten route",
    { backends: backends("a") },
    { backends: unused("up") },
    "backend a: no frontend sends clients to it",
  ],
  ["a proxy that does not report", { backends: backends("a") }, { reporting: [] }, "backends?"],
  ["a forgotten site", { hosts: ["shop.test"] }, {}, "site shop.test: its proxy has not loaded it"],
  ["a standby that does not list its sites", { hosts: ["shop.test"] }, { reporting: [] }, "backends?; sites?"],
  ["a holder that does not list its sites", { reporting: [] }, {}, "backends?; sites?"],
  ["one more site in a full list", { hosts: manyHosts(1001) }, { hosts: manyHosts(1000) }, "sites?"],
  ["each node's own name", { hosts: ["n1.test"] }, { hosts: ["n2.test"] }, ""],
  [
    "a worse reply",
    { replies: reply("served") },
    { replies: reply("failed") },
    `http://${address}:80/: it answers with a 5xx status, or not in time`,
  ],
  [
    "a port whose sites the standby cannot request, beside one that it can",
    { listeners: ports(80, 443), replies: [...reply("served"), ...reply("served", 443)] },
    { listeners: ports(80, 443), replies: reply("served") },
    "sites?",
  ],
  [
    "a port whose certificate the standby cannot request, beside one that it can",
    { listeners: ports(80, 443), certificates: [...certificate({}), ...certificate({ port: 443 })] },
    { listeners: ports(80, 443), certificates: certificate({}) },
    "certificates?",
  ],
  ["an error on both", { replies: reply("failed") }, { replies: reply("failed") }, ""],
  [
    "another valid certificate",
    { certificates: certificate({}) },
    { certificates: certificate({ validTo: 2 * NOW }) },
    "",
  ],
  [
    "an expired certificate",
    { certificates: certificate({}) },
    { certificates: certificate({ validTo: 1 }) },
    `https://${address}:80/: its certificate has expired`,
  ],
  [
    "a forgotten chain",
    { certificates: certificate({}) },
    { certificates: certificate({ hasChain: false }) },
    `https://${address}:80/: its certificate lacks the chain`,
  ],
  [
    "no chain anywhere",
    { certificates: certificate({ hasChain: false }) },
    { certificates: certificate({ hasChain: false }) },
    "",
  ],
  [
    "another issuer that needs no chain",
    { certificates: certificate({}) },
    { certificates: certificate({ issuer: "CN=Root", hasChain: false }) },
    "",
  ],
  [
    "a wildcard for a name",
    { certificates: certificate({ names: ["a.example.com"] }) },
    { certificates: certificate({}) },
    "",
  ],
  [
    "a missing name",
    { certificates: certificate({ names: ["example.com"] }) },
    { certificates: certificate({}) },
    `https://${address}:80/: its certificate is not valid for example.com`,
  ],
  [
    "a forgotten certificate",
    { certificates: [...certificate({}), ...SHOP] },
    { certificates: certificate({}) },
    "https://shop.test:80/: its certificate is not valid for shop.test",
  ],
  [
    "another default certificate",
    { certificates: certificate({ names: ["shop.test"] }) },
    { certificates: [...certificate({}), ...SHOP] },
    "",
  ],
  [
    "placeholders",
    { certificates: certificate({ names: ["localhost"] }) },
    { certificates: certificate({ names: ["other"] }) },
    "",
  ],
  ["a gateway between the nodes", {}, { isRouted: true }, "n1 reaches n2 only through a gateway"],
];

const proxy = running(PROXY);
for (const [title, holder, standby, expected] of PROXY_CASES)
  test(`a proxy: ${title}`, () => assert.equal(summarize(compare(proxy, holder, standby)), expected));

test("a standby that lacks a UDP port still serves the TCP port of that number", () => {
  const holder = { udpListeners: ports(80) };
  assert.equal(compare(proxy, holder, {})?.servesNobody, false);
  assert.equal(compare(proxy, holder, { listeners: [] })?.servesNobody, true);
  assert.equal(compare(proxy, { ...holder, listeners: [] }, {})?.servesNobody, true);
});

test("a new holder keeps a difference for as long as the former holder shows it", () => {
  const subject = { kind: "site", id: "shop.test" } as const;
  const difference = {
    kind: "sites",
    resource: "vip",
    subject,
    reason: publicText``,
    since: 0,
    isConfirmed: true,
  } as const;
  const earlier = { holder: "n2", compared: [], untested: [], differences: [difference], servesNobody: false };
  const state = withConditions(proxy, { n1: { comparisons: { vip: earlier } } });
  const shop = { hosts: ["shop.test"] };
  assert.deepEqual(judge(state, {}, shop).get("n1")?.differences, [difference]);
  assert.equal(judge(state, shop, shop).get("n1"), undefined);
});

test("a stopped unit shows only its node's firewall", () => {
  const stopped = { listeners: [], ownPorts: [] };
  assert.equal(summarize(compare(running(UNIT), {}, { ...stopped, answer: "refused" })), "listeners?");
  assert.equal(summarize(compare(running(UNIT), {}, { ...stopped, answer: "unanswered" })), `${BLOCKED}; listeners?`);
});

test("a server that binds each address when it appears is not tested, but one that lacks a wildcard is worse", () => {
  const bound = { listeners: [{ address, port: 80, isBoundToAddress: true }] };
  assert.equal(summarize(compare(running(OWN_SERVICE), bound, { listeners: [] })), "listeners?");
  assert.equal(summarize(compare(running(OWN_SERVICE), {}, { listeners: [] })), "port 80: nothing listens there");
});

test("another port of a checked program is missing only if no program has it on the standby", () => {
  const checked = running([VIP]);
  const holder = { listeners: ports(80, 443) };
  assert.equal(summarize(compare(checked, holder, {})), "port 443: nothing listens there");
  assert.equal(summarize(compare(checked, holder, { ownPorts: [80, 443] })), "listeners?");
});

test("a banned node is not compared", () => {
  assert.equal(compare(running([...PROXY, "location never vip -inf: n2"]), {}, { answer: "unanswered" }), undefined);
});

test("a difference is confirmed once it has lasted, and stands while it cannot be observed", () => {
  const lacking = [{ backends: backends("a") }, {}] as const;
  const after = (comparison: Comparison | undefined) =>
    withConditions(proxy, { n2: { comparisons: { vip: comparison ?? assert.fail() } } });
  const first = compare(proxy, ...lacking);
  const isConfirmed = (comparison: Comparison | undefined) => comparison?.differences[0]?.isConfirmed;
  assert.equal(isConfirmed(compare(after(first), ...lacking, NOW + 5000)), false);
  const confirmed = compare(after(first), ...lacking, NOW + 15_000);
  assert.equal(isConfirmed(confirmed), true);
  assert.equal(isConfirmed(compare(after(confirmed), lacking[0], { reporting: [] })), true);
  assert.equal(isConfirmed(compare(after(confirmed), {}, {})), undefined);
});

test("a blocked standby is not excused by a holder that has just been blocked too", () => {
  const silent = { answer: "unanswered" } as const;
  const known = withConditions(proxy, { n2: { comparisons: { vip: compare(proxy, {}, silent) ?? assert.fail() } } });
  assert.equal(summarize(compare(known, silent, silent)), `${BLOCKED}; firewall?`);
});

function blocked(changes: Partial<Comparison> = {}): Partial<NodeConditions> {
  const difference = {
    kind: "firewall",
    resource: "vip",
    subject: { kind: "port", protocol: "tcp", port: 80 },
    reason: publicText`blocked`,
    since: 0,
    isConfirmed: true,
  } as const;
  return {
    comparisons: {
      vip: { holder: "n1", compared: [], untested: [], differences: [difference], servesNobody: true, ...changes },
    },
  };
}

/** Returns the nodes on which the next transition brings the address up. */
function arrivals(state: Cluster): string {
  const names = actionNames(scheduleFor(state)).filter((name) => /^(start|migrate_from)\W+vip\b/.test(name));
  return names.map((name) => name.slice(-2)).join();
}

test("a difference steers an address that must move, but never moves or stops one", () => {
  const leaving = withNodeAttribute(proxy, "n1", { standby: "on" });
  assert.equal(arrivals(leaving), "n2");
  assert.equal(arrivals(withConditions(leaving, { n2: blocked() })), "n3");
  assert.equal(arrivals(withConditions(leaving, { n2: blocked(), n3: blocked() })), "n2");
  assert.equal(arrivals(withConditions(leaving, { n2: blocked(), n3: blocked({ servesNobody: false }) })), "n3");
  assert.deepEqual(actionNames(scheduleFor(withConditions(proxy, { n1: blocked() }))), []);
});

test("an address leaves its holder only for a node that has passed, and only within the limits", () => {
  const target = (lines: readonly string[]) =>
    arrivals(withConditions(running(lines), { n1: blocked({ leavesFor: ["n3"] }) }));
  assert.equal(target(PROXY), "n3");
  assert.equal(target([...PROXY, "location cli-prefer-vip vip inf: n1"]), "");
  assert.equal(target(UNIT), "");
  const inMaintenance = {
    ...proxy,
    configuration: running(PROXY.map((line) => line.replace("proxies proxy", "proxies proxy meta maintenance=true")))
      .configuration,
  };
  assert.equal(arrivals(withConditions(inMaintenance, { n1: blocked({ leavesFor: ["n3"] }) })), "");
});

test("a node that is blamed for an outage is the last way out of a holder that serves nobody", () => {
  const [firewall = assert.fail()] = blocked().comparisons?.vip?.differences ?? [];
  const n2 = blocked({ differences: [{ ...firewall, kind: "experience" }] });
  const target = (...leavesFor: string[]) => arrivals(withConditions(proxy, { n1: blocked({ leavesFor }), n2 }));
  assert.equal(target("n2", "n3"), "n3");
  assert.equal(target("n2"), "n2");
});

test("a route that moves with the address does not prevent the comparison of listeners", () => {
  const route = "primitive way ocf:quorate:route params destination=default gateway=198.18.0.1";
  const state = running([...PROXY, route, "colocation with-route inf: vip way"]);
  const { differences = [] } = compare(state, { listeners: ports(80, 443) }, { hasDefaultRoute: false }) ?? {};
  // The standby gets its default route with the address, so only the port differs.
  assert.deepEqual(
    differences.map(({ subject }) => subject),
    [{ kind: "port", protocol: "tcp", port: 443 }],
  );
});
