/** The prediction of a deletion has the order that the cluster then follows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { withConfiguration } from "../../../../src/core/change/change.js";
import { DEFAULT_QUORUM } from "../../../../src/core/cib/membership/membership-config.js";
import { forecast } from "../../../../src/core/health/forecast/forecast.js";
import { serverFrameCodec } from "../../../../src/wire/message-codecs.js";

const POWER = "primitive power stonith:fence_sim";
const PRIMITIVES = [POWER, "primitive fs ocf:test:Dummy", "primitive db ocf:test:Dummy op stop timeout=120s"];

function read(...lines: string[]) {
  return readConfiguration(lines, { n1: 1, n2: 2 });
}

test("a node reports what a client needs to predict the stops after an earlier change", () => {
  const scenario = new Scenario(productionCore, "none");
  scenario.createWorld({ seed: 1, nodes: ["n1", "n2"], tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: Infinity }, []);
  scenario.preload(read(...PRIMITIVES, "group store fs db"));
  scenario.begin();
  const { world } = scenario;
  world.runUntilIdle(60_000);
  const base = world.stateOf("n2")?.revision.version;
  assert.ok(base);
  world.request("n2", "ungroup", {
    kind: "replace-configuration",
    configuration: read(...PRIMITIVES),
    base,
    comment: "",
  });
  world.runFor(500);
  const reported = world.stateOf("n2");
  assert.ok(reported);

  const frame = serverFrameCodec.decode(serverFrameCodec.encode({ kind: "state", id: 1, state: reported }));
  assert.ok(frame.ok && frame.value.kind === "state");
  const { state } = frame.value;
  const { actions } = forecast(withConfiguration(state, read(POWER)), [], state.revision.time);
  const stops = actions.filter((action) => action.kind === "resource").filter(({ operation }) => operation === "stop");
  assert.deepEqual(
    stops.map(({ resource, timeoutMs }) => [resource, timeoutMs]),
    [
      ["db", 120_000],
      ["fs", 20_000],
    ],
  );
  assert.deepEqual(stops[1]?.after, [stops[0]?.id]);
});
