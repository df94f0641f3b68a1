/** With many services, the screens put the problems first, and state a repeated one once. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  DRAIN_DEADLINE_ATTRIBUTE,
  HELD_CONNECTIONS_ATTRIBUTE,
} from "../../../../src/core/addresses/handover/settings.js";
import { primitivesOf } from "../../../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { initialConfiguration } from "../../../../src/core/cluster/joining/initial-configuration.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../src/core/model/records.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { DEFAULT_DISPLAY } from "../../../../src/status/display-options.js";
import { statusJson } from "../../../../src/status/json/json.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { buildOverview } from "../../../../src/status/overview/overview.js";
import { plainText } from "../../../../src/status/text/lines.js";
import { serviceLines } from "../../../../src/status/text/service-lines.js";
import { applyState, newLiveModel } from "../../../../src/tui/model.js";
import { clusterState, member, NOW, running, stopped, VIP } from "../cluster-states.js";

const NAMES = [..."abcdefgh"];
const CONFIGURATION = NAMES.map((name, index) =>
  parseSetup("address", { name: [name], vip: [`198.18.0.5${index}`], check: [`tcp://127.0.0.1:8${index}`] }),
).reduce((configuration, setup) => applySetup(configuration, setup).configuration, initialConfiguration(undefined));

/** lb1 holds all addresses. `failing` has, for each node, the letters of the services whose checks fail there. */
function cluster(failing: Record<string, string>, attributesOfLb2 = {}, configuration = CONFIGURATION): ClusterState {
  const all = configuration.resources.flatMap(primitivesOf);
  const cloned = configuration.resources.filter(({ kind }) => kind === "clone").flatMap(primitivesOf);
  const statusOf = (node: string, extra = {}) => {
    const states = Object.fromEntries(
      NAMES.map((name) => [`${name}-check`, failing[node]?.includes(name) ? "failing" : "passing"] as const),
    );
    const checks = mapValues(states, (state) => ({ state, since: NOW, reason: publicText`the reason` }));
    return member(node === "lb1" ? running(...all) : [...stopped(...all), ...running(...cloned)], {
      conditions: { ...NO_CONDITIONS, checks },
      attributes: { ...mapValues(states, (state) => (state === "passing" ? "1" : "0")), ...extra },
    });
  };
  return clusterState({
    configuration,
    nodes: { lb1: statusOf("lb1"), lb2: statusOf("lb2", attributesOfLb2), lb3: statusOf("lb3") },
  });
}

function linesWith(pattern: RegExp, state: ClusterState): string[] {
  return serviceLines(buildStatusModel(state, NOW))
    .map(plainText)
    .filter((line) => pattern.test(line));
}

test("a service that is down comes first, then one without a failover, then those with a warning", () => {
  const order = (state: ClusterState) =>
    linesWith(/^\w +198/, state)
      .map((line) => line[0])
      .join("");
  assert.equal(order(cluster({})), "abcdefgh");
  assert.equal(order(cluster({ lb1: "g", lb2: "gfc", lb3: "gfe" })), "gfceabdh");
});

test("the live screen has that order, and its selection follows the service", () => {
  const before = applyState(newLiveModel(DEFAULT_DISPLAY, 24, 80), cluster({}), NOW);
  const after = applyState(before, cluster({ lb2: "g" }), NOW);
  assert.equal(after.tables[0]?.items[0]?.key, "service g");
  assert.equal(after.selected, "service a");
});

test("the checks that fail on the same nodes share a line, except in JSON", () => {
  const state = cluster({ lb2: "abcdefgh", lb3: "e" });
  assert.deepEqual(linesWith(/^failing check/, state), [
    "failing check: a-check on lb2; likewise b-check, c-check and 4 more",
    "failing check: e-check on lb2 lb3",
  ]);
  const { problems } = statusJson(buildStatusModel(state, NOW)).verdict;
  assert.equal(problems.filter(({ text }) => text.startsWith("failing check")).length, NAMES.length);
});

test("services that are down for the same kind of fault share a line, if they are more than five", () => {
  const downLines = (names: string) => linesWith(/^service down/, cluster({ lb1: names, lb2: names, lb3: names }));
  assert.equal(downLines("abcde").length, 5);
  assert.equal(downLines("abcdef").length, 1);
});

test("the drains of a node share a line", () => {
  const attributes = NAMES.flatMap((name) => [
    [`${HELD_CONNECTIONS_ATTRIBUTE}${name}-vip`, "3"],
    [`${DRAIN_DEADLINE_ATTRIBUTE}${name}-vip`, String(NOW / 1000)],
  ]);
  const text = linesWith(/still serves/, cluster({}, Object.fromEntries(attributes))).join("\n");
  assert.match(text, /^lb2 still serves 24 connections to a-vip, b-vip and 6 more, until .*$/);
});

test("resources in maintenance share a line", () => {
  const resources = CONFIGURATION.resources.map((each) => ({ ...each, meta: optionsOf({ maintenance: "true" }) }));
  const text = linesWith(/is in maintenance/, cluster({}, {}, { ...CONFIGURATION, resources })).join("\n");
  assert.match(text, /^.*; likewise .* and 13 more$/);
});

test("the check of one service is not given as the cause of another's outage", () => {
  const configuration = { ...CONFIGURATION, resources: [{ ...VIP, id: "other" }, ...CONFIGURATION.resources] };
  const state = cluster({ lb1: "g", lb2: "g", lb3: "g" });
  const model = buildStatusModel({ ...state, revision: { ...state.revision, configuration } }, NOW);
  assert.match(buildOverview(model).verdict.service.text, /other.* not running; check g-check fails/);
});
