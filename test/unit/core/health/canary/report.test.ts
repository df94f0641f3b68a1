/** The parts of a canary test's report: its gaps, and the expectations that follow the files. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Expectation } from "../../../../../src/core/cib/health/backend-expectations.js";
import { findCoverage } from "../../../../../src/core/health/canary/coverage.js";
import { expectLosses, followBackends } from "../../../../../src/core/health/canary/intentions.js";
import type { CanaryPlan, PortCheck } from "../../../../../src/core/health/canary/plan.js";
import type { Sample } from "../../../../../src/core/health/canary/sample.js";
import { withoutRemovedSites, worseReplies } from "../../../../../src/core/health/canary/site-losses.js";
import {
  EMPTY_SURVEY,
  type SurveyedCertificate,
  type SurveyedPort,
  type SurveyedReply,
} from "../../../../../src/core/health/survey/survey.js";

const ENDPOINT = { address: "198.18.0.100", port: 80 };
const NOTHING: Sample = { ...EMPTY_SURVEY, reporting: ["proxy"], faults: [], allBackends: [], time: 0 };
const CHECK: PortCheck = { id: "api", port: 80, isUdp: false, path: "/api/health" };

function reply(grade: SurveyedReply["grade"], host?: string): SurveyedReply {
  return { ...ENDPOINT, scheme: "http", grade, description: grade, host };
}

function gapsOf(port: Partial<SurveyedPort>, changes: Partial<Sample> = {}, portChecks: PortCheck[] = [], old = port) {
  const plan = { services: [], probedPorts: [], commandChecks: [], portChecks } as unknown as CanaryPlan;
  const ports = [{ ...ENDPOINT, protocol: "http", paths: [], hostPatterns: [], ...port } as const];
  const sample = { ...NOTHING, ports, listeners: ports, udpListeners: ports, replies: [reply("served")], ...changes };
  const baseline = { ...sample, ports: ports.map((each) => ({ ...each, ...old })) };
  const gaps = findCoverage(plan, sample, baseline).ports.flatMap((each) => each.gaps);
  return gaps.map(({ kind, examples }) => [kind, ...examples.flatMap(Object.values)].join(" "));
}

test("a port has a gap for everything that nothing has asked for", () => {
  assert.deepEqual(gapsOf({}), []);
  assert.deepEqual(gapsOf({}, { listeners: [] }), ["unstated"]);
  assert.deepEqual(gapsOf({ protocol: "tcp" }, { replies: [] }), ["replies"]);
  assert.deepEqual(gapsOf({ protocol: "udp" }, {}, [CHECK]), ["replies"]);
  assert.deepEqual(gapsOf({ hostPatterns: ["*.example"] }, { hosts: ["a.example"] }), [
    "other-sites a.example *.example",
  ]);
});

test("an error is not a test that has passed", () => {
  assert.deepEqual(gapsOf({}, { replies: [reply("rejected")] }), ["failing-sites rejected"]);
  const replies = [reply("failed"), reply("served", "a.example"), reply("failed", "b.example")];
  assert.deepEqual(gapsOf({}, { replies }), ["failing-sites b.example failed"]);
});

test("a site that has been removed is no gap", () => {
  const after = { ...NOTHING, hasAllHosts: true, replies: [reply("served"), reply("failed", "old.example")] };
  const { replies } = withoutRemovedSites({ ...NOTHING, hosts: ["old.example"] }, after);
  assert.deepEqual(gapsOf({}, { replies }), []);
});

test("a check closes the gap of its own path and site, while it passes", () => {
  const paths = [{ path: "/api" }, { path: "/cron" }, { host: "b.example", path: "/api" }];
  assert.deepEqual(gapsOf({ paths }, {}, [CHECK]), ["paths /cron b.example /api"]);
  assert.deepEqual(gapsOf({ paths: [{ path: "/api/" }] }, {}, [{ ...CHECK, path: "/api/" }]), ["paths /api/"]);
  const faults = [{ kind: "check", subject: { kind: "resource", id: "api" }, resource: "api", reason: "" } as const];
  assert.deepEqual(gapsOf({ paths }, { faults }, [CHECK]), ["paths /api /cron b.example /api"]);
});

test("a path that has lost its rule is a gap, unless its site is gone too", () => {
  const paths = [{ path: "/api" }, { host: "old.example", path: "/cron" }];
  assert.deepEqual(gapsOf({ paths: [{ path: "/apj" }] }, {}, [], { paths }), ["paths /apj", "removed-paths /api"]);
  assert.deepEqual(gapsOf({}, {}, [CHECK], { paths }), []);
});

test("the path of ACME challenges is a gap only when it loses its rule", () => {
  const paths = [{ path: "/.well-known/acme-challenge/" }];
  assert.deepEqual(gapsOf({ paths }), []);
  assert.deepEqual(gapsOf({}, {}, [], { paths }), ["removed-paths /.well-known/acme-challenge/"]);
});

test("no check shows which clients a port admits", () => {
  assert.deepEqual(gapsOf({ filtersClients: true }, {}, [CHECK]), ["client-addresses"]);
});

test("a site without HTTPS is not lost with the site that answers for it there", () => {
  const hosts = ["shop.example", "www.example"];
  const certificate = { ...ENDPOINT, names: ["shop.example"] } as unknown as SurveyedCertificate;
  const survey = (...rejected: string[]) => ({
    ...NOTHING,
    hosts,
    listeners: [ENDPOINT],
    certificates: hosts.map((host) => ({ ...certificate, host })),
    replies: hosts.map((host) => reply(rejected.includes(host) ? "rejected" : "served", host)),
  });
  const lost = (...rejected: string[]) => worseReplies(survey(), survey(...rejected)).map(({ name }) => name);
  assert.deepEqual(lost(...hosts), ["site:shop.example"]);
  assert.deepEqual(lost("www.example"), ["site:www.example"]);
});

/** Each backend is `NAME SERVER [EXPECTATION]`. One whose server is `dead` is empty. */
function withBackends(list: string): Sample {
  const backends = list.split(", ").map((text) => {
    const [backend = "", endpoint = "", stated] = text.split(" ");
    const state = endpoint === "dead" ? "empty" : "up";
    return { resource: "proxy", backend, endpoint, state, stated: stated as Expectation } as const;
  });
  return {
    ...NOTHING,
    backends,
    allBackends: backends,
    upstreams: backends.map((each) => ({ ...each, state: "watched" })),
  };
}

test("an expectation follows a rename only if it is clear which backend has succeeded which", () => {
  const follow = (before: string, after: string) =>
    followBackends(withBackends(before), withBackends(after)).map((each) => `${each.backend}=${each.expectation}`);
  assert.deepEqual(follow("db a one, web b", "pg a, web b"), ["pg=one", "db=all"]);
  assert.deepEqual(follow("db a one, web b", "web b"), ["db=all"]);
  assert.deepEqual(follow("db a one", "pg a optional"), ["db=all"]);
  assert.deepEqual(follow("test a optional", "shop b"), []);
  assert.deepEqual(follow("test a optional, web a", "staging a, shop a"), []);
});

test("a backend that is emptied on purpose becomes optional, unless it is the last", () => {
  const accepted = [
    { kind: "backend", subject: { kind: "backend", id: "old" }, resource: "proxy", reason: "" } as const,
  ];
  const optional = { resource: "proxy", backend: "old", expectation: "optional" };
  assert.deepEqual(expectLosses(accepted, withBackends("old dead, other dead, web a")), [optional]);
  assert.deepEqual(expectLosses(accepted, withBackends("old dead")), []);
});
