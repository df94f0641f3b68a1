/** The screen of `crm status` on a terminal. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseStatusArguments } from "../../../../src/cli/crm/status.js";
import { type Configuration, primitivesOf } from "../../../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { initialConfiguration } from "../../../../src/core/cluster/joining/initial-configuration.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { mapValues, pick } from "../../../../src/core/model/records.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { DEFAULT_DISPLAY } from "../../../../src/status/display-options.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { buildOverview } from "../../../../src/status/overview/overview.js";
import { plainText } from "../../../../src/status/text/lines.js";
import { serviceLines } from "../../../../src/status/text/service-lines.js";
import { applyState, newLiveModel } from "../../../../src/tui/model.js";
import {
  CONFIGURATION,
  clusterState,
  FENCE,
  member,
  NOW,
  record,
  running,
  stopped,
  VIP,
  WEB,
} from "../cluster-states.js";

const FIVE_SERVICES = [
  parseSetup("load-balancer", { vip: ["198.18.0.10", "2001:2::10"], proxy: ["haproxy"] }),
  parseSetup("service", { vip: ["198.18.0.30"], unit: ["grafana"], "may-run-twice": ["true"] }),
  ...["dns", "ntp", "mail"].map((name, index) => parseSetup("address", { name: [name], vip: [`198.18.0.5${index}`] })),
].reduce((configuration, setup) => applySetup(configuration, setup).configuration, initialConfiguration(undefined));

function servedByLb1(configuration: Configuration): ClusterState {
  const all = configuration.resources.flatMap(primitivesOf);
  const cloned = configuration.resources.filter(({ kind }) => kind === "clone").flatMap(primitivesOf);
  const standby = member([...stopped(...all), ...running(...cloned)]);
  return clusterState({ configuration, nodes: { lb1: member(running(...all)), lb2: standby, lb3: standby } });
}

function screen(state: ClusterState): string {
  return serviceLines(buildStatusModel(state, NOW)).map(plainText).join("\n");
}

test("five healthy services fit in ten lines, under the names of their set-ups", () => {
  assert.equal(
    screen(servedByLb1(FIVE_SERVICES)).replaceAll(/to lb[23]/g, "to lbN"),
    `web: healthy (3 of 3 nodes online)

SERVICE  ADDRESS         STATE           ON   IF THAT NODE FAILS
lb       198.18.0.10 +1  up, not probed  lb1  moves to lbN (not tested yet)
grafana  198.18.0.30     up, not probed  lb1  moves to lbN (not tested yet)
dns      198.18.0.50     up, not probed  lb1  moves to lbN (not tested yet)
ntp      198.18.0.51     up, not probed  lb1  moves to lbN (not tested yet)
mail     198.18.0.52     up, not probed  lb1  moves to lbN (not tested yet)

May run twice when a node is lost: grafana-unit`,
  );
});

test("a pipe and a keyword get Pacemaker's format, whose verdict names the addresses", () => {
  assert.equal(parseStatusArguments([], true).form, "services");
  assert.equal(parseStatusArguments([], false).form, "text");
  assert.equal(parseStatusArguments(["full"], true).form, "text");
  const { verdict } = buildOverview(buildStatusModel(servedByLb1(FIVE_SERVICES), NOW));
  assert.match(verdict.service.text, /^Up: 198.18.0.10 on lb1, 2001:2::10 on lb1, .*198.18.0.52 on lb1$/);
});

test("nodes in standby are named, with what that means for a failover", () => {
  const standby = { attributes: optionsOf({ standby: "on" }) };
  const text = screen(servedByLb1({ ...FIVE_SERVICES, nodes: { lb2: standby, lb3: standby } }));
  assert.match(text, /^web: WARNING \(3 of 3 nodes online; lb2: standby.*; lb3: standby/);
  assert.match(text, /^dns .* lb1 {2}goes down: no other node is available$/m);
});

test("a service that the user has stopped keeps its line", () => {
  const resources = [FENCE, { ...WEB, meta: optionsOf({ "target-role": "Stopped" }) }];
  const nodes = { lb1: member(running(FENCE)), lb2: member([]) };
  assert.match(
    screen(clusterState({ configuration: { ...CONFIGURATION, resources }, nodes })),
    /^g-web +- +disabled +- +-$/m,
  );
});

test("a start that fails on several nodes is one problem", () => {
  const failed = member([record(VIP, "start", { rc: 1, exitReason: "syntax error" }), record(VIP, "stop")], {
    attributes: { "fail-count-vip#start_0": "INFINITY" },
  });
  const problems = (lb1: typeof failed) => {
    const configuration = { ...CONFIGURATION, resources: [FENCE, VIP] };
    const state = clusterState({ configuration, nodes: { lb1, lb2: failed, lb3: failed } });
    const { verdict } = buildOverview(buildStatusModel(state, NOW));
    return verdict.problems.filter(({ subject }) => subject?.id !== FENCE.id).map(({ text }) => text);
  };
  assert.deepEqual(problems(failed), ["stopped resource: vip"]);
  assert.deepEqual(problems(member(running(VIP))), ["banned resource: vip on lb2 lb3"]);
});

test("the services that a partition without quorum has stopped are one problem", () => {
  const lost = member([], { state: "lost" });
  const nodes = { lb1: member([]), lb2: lost, lb3: lost };
  const text = screen(clusterState({ configuration: FIVE_SERVICES, nodes, state: { quorate: false } }));
  assert.equal(text.match(/not running in this partition/g)?.length, 1, text);
});

function withCheck(result: "passing" | "failing"): ClusterState {
  const setup = parseSetup("address", { name: ["dns"], vip: ["198.18.0.50"], check: ["tcp://127.0.0.1:53"] });
  const state = servedByLb1(applySetup(FIVE_SERVICES, setup).configuration);
  const conditions = {
    ...NO_CONDITIONS,
    checks: { "dns-check": { state: result, since: NOW, reason: publicText`the reason` } },
  };
  const attributes = { "dns-check": result === "passing" ? "1" : "0" };
  const nodes = mapValues(state.status.nodes, (node) => ({ ...node, conditions, attributes }));
  return { ...state, status: { ...state.status, nodes } };
}

test("a check that takes a service down is stated once, with all its nodes", () => {
  const text = screen(withCheck("failing"));
  assert.match(text, /^dns +198.18.0.50 +down .*dns-check on lb1 lb2 lb3/ms);
  assert.equal(text.match(/the reason/g)?.length, 1, text);
});

test("a service whose check fails on its standbys is up, but would go down", () => {
  const state = withCheck("passing");
  const nodes = { ...state.status.nodes, ...pick(withCheck("failing").status.nodes, "lb2", "lb3") };
  const text = screen({ ...state, status: { ...state.status, nodes } });
  assert.match(text, /^web: WARNING/);
  assert.match(text, /^dns .* up.* lb1 +goes down: check dns-check fails on lb[23]/m);
});

test("a short live screen lists a check only while it fails", () => {
  const checkRows = (rows: number, state: ClusterState) =>
    applyState(newLiveModel(DEFAULT_DISPLAY, rows, 80), state, NOW).tables.find(({ name }) => name === "checks")?.items
      .length;
  assert.equal(checkRows(24, withCheck("passing")), 0);
  assert.equal(checkRows(24, withCheck("failing")), 3);
  assert.equal(checkRows(40, withCheck("passing")), 3);
});
