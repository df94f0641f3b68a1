/** How the screens judge backends by their expectations. Everything is read from the public view. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { PUBLIC_PROJECTION, projectState } from "../../../../src/core/access/projection.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { mapResources } from "../../../../src/core/cib/editing/map-resources.js";
import {
  backendAttributes,
  serverChangeAttribute,
  unusedBackendAttributes,
} from "../../../../src/core/cib/health/backend-attributes.js";
import { newServerChange } from "../../../../src/core/cib/health/node-faults.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { findPossibleDesigns } from "../../../../src/core/health/forecast/backend-advice.js";
import { assessmentOf } from "../../../../src/status/health/assessment.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { backendRows, serverRows } from "../../../../src/status/overview/backend-rows.js";
import { findProblems, ProblemWriter } from "../../../../src/status/problems/group.js";
import { serviceProblems } from "../../../../src/status/problems/service-problems.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FENCE,
  HAPROXY,
  LEASED_VIP,
  member,
  NOW,
  running,
  VIP,
} from "../cluster-states.js";

/** A server's health, or `backup` (checked), `page` (an unchecked backup) or `disabled`. By backend. */
type Backends = Readonly<Record<string, string>>;

const ENTRIES: Backends = { backup: "ready,up", page: "ready,unchecked", disabled: "maint,unchecked" };

function attributesOf(backends: Backends): Values {
  const entries = Object.entries(backends).flatMap(([name, text]) => {
    const servers = text.split(" ");
    const count = (...kinds: string[]) => servers.filter((each) => kinds.includes(each)).length;
    const up = count("up", "backup", "page");
    const id = `haproxy.${name}`;
    const counts = { id, up, down: servers.length - up, backup: count("backup", "page"), disabled: count("disabled") };
    const listed = servers.map((each, index) => `s${index},${ENTRIES[each] ?? `ready,${each}`},1`);
    return Object.entries({ ...backendAttributes(counts), [`servers.${id}`]: [name, ...listed].join(" ") });
  });
  return { ...Object.fromEntries(entries), ...unusedBackendAttributes("haproxy", ["unused"]) };
}

function expecting(text: string) {
  const meta = optionsOf(text ? { "backend-expect": text } : {});
  return mapResources(CONFIGURATION, (resource) => (resource.id === "haproxy" ? { ...resource, meta } : resource));
}

function modelOf(expectations: string, backends: Backends) {
  const lb1 = member(running(FENCE, VIP, HAPROXY, API), { attributes: attributesOf(backends) });
  const state = clusterState({ configuration: expecting(expectations), nodes: { lb1 } });
  return buildStatusModel(projectState(state, PUBLIC_PROJECTION), NOW);
}

/** The expectations, the backends, the state of the service, and its problem with the setting that is advised. */
const CASES: readonly (readonly [string, Backends, string, string?, string?])[] = [
  ["", { db: "up down", ro: "down up" }, "up", "server down: db/s1, ro/s0", "db,ro one"],
  ["", { db: "up unresolved" }, "up", "server down: db/s1", "db one"],
  ["db=one", { db: "up down" }, "up"],
  ["db=one", { db: "down down" }, "down", "no server up: haproxy.db on lb1", "db optional"],
  ["", { app: "up", acme: "down" }, "degraded", "no server up: haproxy.acme on lb1", "acme optional"],
  ["acme=optional", { app: "up", acme: "down" }, "up"],
  ["acme=optional", { app: "down", acme: "up" }, "down", "no server up: haproxy.app on lb1", "app optional"],
  ["", { app: "up", unused: "down down" }, "up"],
  ["", { app: "up", unused: "up down" }, "up"],
  ["", { app: "down", unused: "up" }, "down", "no server up: haproxy.app on lb1", "app optional"],
  ["unused=one", { app: "down", unused: "up" }, "down", "no server up: haproxy.app on lb1", "app optional"],
  ["unused=all", { app: "up", unused: "down" }, "degraded", "no server up: haproxy.unused on lb1", "unused optional"],
  ["", { app: "up page" }, "up"],
  ["", { app: "down page" }, "degraded", "only backup servers up: haproxy.app on lb1", "app one"],
  ["db=one", { db: "down backup" }, "up"],
  ["db=one", { db: "down down page" }, "degraded", "only backup servers up: haproxy.db on lb1", "db optional"],
  ["", { app: "up", old: "disabled" }, "up"],
  ["", { app: "down", old: "disabled" }, "down", "no server up: haproxy.app on lb1", "app optional"],
  ["", { app: "disabled" }, "down", "no server up: haproxy.app on lb1", "app optional"],
];

for (const [expectations, backends, state, problem, setting] of CASES) {
  test(`${JSON.stringify(backends)} with ${expectations || "the default"}: ${problem ?? "healthy"}`, () => {
    const model = modelOf(expectations, backends);
    const services = assessmentOf(model);
    assert.equal(services.find(({ parts }) => parts.some(({ id }) => id === "haproxy"))?.state, state);
    const writer = new ProblemWriter(model, serviceProblems(model, services), services);
    const problems = writer.lines();
    assert.deepEqual(
      problems.map(({ text }) => text),
      problem ? [problem] : [],
    );
    assert.equal(/`crm backend expect (.*)`$/.exec(problems[0]?.advice ?? "")?.[1], setting);
    const findings = writer.findings(writer.problems);
    assert.equal(
      findings.some((each) => "fault" in each.problem && "backend" in each.problem.fault),
      problem !== undefined,
    );
    const labels = [...backendRows(model).map((row) => row.state), ...serverRows(model).map((row) => row.status)];
    assert.equal(
      labels.some(({ tone }) => tone === "bad" || tone === "warning"),
      problem !== undefined,
    );
  });
}

test("a service survives the loss of its node only if the standbys reach every backend that it reaches", () => {
  const address = ["primitive vip ocf:quorate:vip meta requires=lease", "colocation with-proxy inf: vip proxies"];
  const proxy = ["primitive haproxy ocf:quorate:haproxy meta requires=quorum", "clone proxies haproxy"];
  const configuration = readConfiguration([...address, ...proxy], {});
  const outcome = (onHolder: Backends, onStandbys: Backends) => {
    const lb1 = member(running(LEASED_VIP, HAPROXY), { attributes: attributesOf(onHolder) });
    const standby = member(running(HAPROXY), { attributes: attributesOf(onStandbys) });
    const state = clusterState({ configuration, nodes: { lb1, lb2: standby, lb3: standby } });
    return assessmentOf(buildStatusModel(state, NOW))[0]?.losses[0]?.outcome;
  };
  const withoutDb = { app: "up", db: "down" };
  assert.equal(outcome({ app: "up", db: "up" }, withoutDb), "impaired");
  assert.equal(outcome({ app: "up", db: "up" }, { app: "down", db: "down" }), "fails");
  assert.equal(outcome(withoutDb, withoutDb), "survives");
});

test("an expectation is proposed only for what all nodes see, and never for a proxy without servers", () => {
  const proposed = (expectations: string, ...nodes: Backends[]) => {
    const facts = nodes.map((backends) => ({ attributes: attributesOf(backends) }));
    return findPossibleDesigns(expecting(expectations), facts, "haproxy").map(
      ({ backend, kind }) => `${backend} ${kind}`,
    );
  };
  const site = { acme: "down", db: "up down" };
  assert.deepEqual(proposed("", site, site), ["acme empty-backend", "db server-down"]);
  assert.deepEqual(proposed("acme=one db=all", site, site), []);
  assert.deepEqual(proposed("", site, { acme: "up", db: "down up" }), []);
  assert.deepEqual(proposed("", { app: "down" }, { app: "down" }), []);
});

test("a reported time counts only together with the change of the required servers", () => {
  const change = { time: NOW, errorMs: 500 };
  const before = { attributes: attributesOf({ app: "down" }) };
  const after = { attributes: { ...attributesOf({ app: "up" }), ...serverChangeAttribute("haproxy", change) } };
  assert.deepEqual(newServerChange(CONFIGURATION, before, after, "haproxy"), change);
  assert.equal(newServerChange(CONFIGURATION, { attributes: {} }, after, "haproxy"), undefined);
  assert.equal(newServerChange(expecting("app=optional"), before, after, "haproxy"), undefined);
});

test("an expectation for an unknown backend is a warning while the proxy reports its backends", () => {
  const warningFor = (backends: Backends) =>
    findProblems(modelOf("db=one", backends)).find(({ text }) => text.includes("unknown backend"));
  const warning = warningFor({ app: "up" });
  assert.equal(warning?.critical, false);
  assert.match(warning?.advice ?? "", /`crm backend expect db all --resource haproxy`/);
  assert.equal(warningFor({ db: "up" }), undefined);
  assert.equal(warningFor({}), undefined);
});

test("the attributes of a node are read as often for many servers as for few", () => {
  const countReads = (backendCount: number) => {
    const model = modelOf("", Object.fromEntries(Array.from({ length: backendCount }, (_, n) => [`b${n}`, "up up"])));
    const node = model.view.settings.nodesByName.get("lb1") ?? assert.fail();
    let reads = 0;
    Object.defineProperty(node.attributes, "counted", { enumerable: true, get: () => String(++reads) });
    assert.equal(serverRows(model).length, 2 * backendCount);
    return reads;
  };
  assert.equal(countReads(20), countReads(1));
});
