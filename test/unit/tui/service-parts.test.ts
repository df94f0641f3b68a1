/** The live screen and the dashboard show the parts of a set-up under its name. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../src/core/cib/configuration.js";
import { resourceActions } from "../../../src/status/actions.js";
import { DEFAULT_DISPLAY } from "../../../src/status/display-options.js";
import { buildStatusModel } from "../../../src/status/model.js";
import { buildOverview } from "../../../src/status/overview/overview.js";
import { availableActions } from "../../../src/tui/actions.js";
import { buildTables } from "../../../src/tui/tables.js";
import { withThreeServices } from "../../cli/support/three-services.js";
import { clusterState, member, NOW, VIP } from "../status/cluster-states.js";

const configuration = withThreeServices({ ...EMPTY_CONFIGURATION, resources: [VIP] });
const nodes = { lb1: member([]), lb2: member([]), lb3: member([]) };
const model = buildStatusModel(clusterState({ configuration, nodes }), NOW);
const overview = buildOverview(model);

function items(table: string, filter = "", display = DEFAULT_DISPLAY) {
  const tables = buildTables(model, overview, [], { display, filter, onlyProblems: false, rows: 40, traffic: [] });
  return tables.find(({ name }) => name === table)?.items ?? [];
}

function resourceNames(filter = "", display = DEFAULT_DISPLAY): string {
  return items("resources", filter, display)
    .map(({ cells: [name = []] }) => (typeof name === "number" ? "" : name.map(({ text }) => text).join("")))
    .join(" ");
}

test("the addresses, the server and the checks follow their service", () => {
  assert.equal(
    resourceNames(),
    "vip lb ├ lb-vip ├ lb-vip6 ├ lb-proxy └ lb-check dns ├ dns-vip ├ dns-vip6 └ dns-check app ├ app-vip ├ app-unit └ app-check",
  );
});

test("a filter keeps the service of a part", () => {
  assert.equal(resourceNames("", { ...DEFAULT_DISPLAY, onlyResource: "lb-proxy" }), "lb └ lb-proxy");
  assert.equal(resourceNames("", { ...DEFAULT_DISPLAY, onlyResource: "app" }), "app ├ app-vip ├ app-unit └ app-check");
});

test("the actions of a service apply to all of it, and those of a part only to the part", () => {
  const target = items("services").find(({ key }) => key === "service lb")?.target;
  assert.ok(target);
  const commands = availableActions(target, model).map((words) => words.join(" "));
  assert.ok(commands.includes("resource stop lb") && commands.every((each) => / lb( |$)/.test(each)), commands.join());
  assert.ok(resourceActions("lb-vip", model).every(({ args }) => args.includes("lb-vip")));
});
