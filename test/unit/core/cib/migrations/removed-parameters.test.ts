import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { checkAgainstAgents, lookUpAgents } from "../../../../../src/agents/agent-checks.js";
import type { Configuration } from "../../../../../src/core/cib/configuration.js";
import { withoutRemovedParameters } from "../../../../../src/core/cib/migrations/removed-parameters.js";
import { describeFileDrift } from "../../../../../src/core/cluster/joining/file-drift.js";
import type { NodeInput } from "../../../../../src/core/protocol/host-io.js";
import { parseCrmText } from "../../../../../src/formats/crm/parser.js";
import { openFrozenState } from "../../../../compatibility/frozen-cluster.js";
import { FIRST_RELEASE } from "../../../../compatibility/releases.js";
import { worldAfter } from "../../node/simulated-cluster.js";

function parse(...lines: readonly string[]): Configuration {
  const result = parseCrmText(lines.join("\n"), "", { nodeIds: { n1: 1 } });
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return result.configuration;
}

/** The simulator's proxies have no metadata. That of the real ones lets `watch_conf` change without a restart. */
function withReloadableParameters(input: NodeInput): NodeInput {
  if (input.kind !== "operation-finished") return input;
  return { ...input, result: { ...input.result, restartNames: ["conf"] } };
}

test("watch_conf is dropped wherever our agents have it, and nowhere else", () => {
  const configuration = (setting: string) =>
    parse(
      `rsc_template base ocf:quorate:nginx params conf=/etc/a.conf ${setting}`,
      "primitive inherits @base",
      `primitive web ocf:quorate:httpd ${setting && `params ${setting}`}`,
      `primitive ruled ocf:quorate:lvs params rule #uname eq n1 conf=/etc/b.conf ${setting} params conf=/etc/c.conf`,
      "primitive foreign ocf:site:haproxy params watch_conf=true",
      "group site web foreign",
    );
  const migrated = withoutRemovedParameters(configuration("watch_conf=false"));
  assert.deepEqual(migrated, configuration(""));
  assert.equal(withoutRemovedParameters(migrated), migrated);
});

test("the error and the status name the step", async (context) => {
  const { revisions } = (await openFrozenState(context, FIRST_RELEASE, "lb1")).disk;
  const { configuration, membership = assert.fail() } = revisions.at(-1) ?? assert.fail();
  const proxies = {
    ...configuration,
    resources: configuration.resources.filter((each) => each.kind === "clone" && each.child.id === "lb-proxy"),
  };
  const [issue, ...others] = checkAgainstAgents(proxies, await lookUpAgents(proxies));
  assert.match(
    issue?.message ?? "",
    /^watch_conf is no longer a parameter of ocf:quorate:haproxy: remove it; .*crm file push/,
  );
  assert.deepEqual(others, []);
  const file = { path: "/etc/q.yaml", cluster: "web", membership, content: { configuration }, modifiedAt: 0 };
  assert.equal(
    describeFileDrift(file, { name: "web", membership, revisions }),
    "sets watch_conf, which no longer exists; remove it from /etc/q.yaml",
  );
});

test("the DC drops watch_conf in one revision once no node runs the earlier release, and restarts nothing", () => {
  const outdated = new Set(["beta", "gamma"]);
  const core: typeof productionCore = {
    ...productionCore,
    create: (settings, disk, now) =>
      productionCore.create(outdated.has(settings.self) ? { ...settings, version: "0.1.0" } : settings, disk, now),
    step: (state, input, now) => productionCore.step(state, withReloadableParameters(input), now),
  };
  const lines = ["primitive proxy ocf:quorate:haproxy params watch_conf=false", "clone proxies proxy"];
  const world = worldAfter(lines, [], core);
  const run = (action: () => void) => {
    action();
    world.runFor(20_000);
    return world.machines.map(({ disk }) =>
      JSON.stringify(disk.revisions.at(-1)?.configuration).includes("watch_conf"),
    );
  };
  const upgrade = (node: string) => () => {
    outdated.delete(node);
    world.startDaemon(node);
  };
  run(() => world.shutdown("beta"));
  assert.deepEqual(run(upgrade("beta")), [true, true, true]);
  assert.deepEqual(
    run(() => world.shutdown("gamma")),
    [true, true, true],
  );
  const traceStart = world.trace.length;
  assert.deepEqual(run(upgrade("gamma")), [false, false, false]);
  const trace = world.trace.slice(traceStart).map(({ text }) => text);
  assert.deepEqual(
    trace.filter((text) => /\bstop\b/.test(text)),
    [],
  );
  const [history = [], ...others] = world.machines.map(({ disk }) => disk.revisions);
  assert.equal(history.filter(({ comment }) => comment.startsWith("drop watch_conf")).length, 1);
  for (const other of others) assert.deepEqual(other.at(-1), history.at(-1));
});

test("the DC refuses a change that adds watch_conf, whichever client sends it", () => {
  const proxy = "primitive proxy ocf:quorate:haproxy";
  for (const lines of [
    [`${proxy} params watch_conf=true`],
    [proxy, "rsc_template t ocf:quorate:nginx params watch_conf=no"],
  ]) {
    const world = worldAfter([proxy], ["config", ...lines.map((line) => `  ${line}`), "run until=idle"]);
    assert.match(
      world.trace.map(({ text }) => text).join("\n"),
      /watch_conf is no longer a parameter of .*: remove it/,
    );
    assert.doesNotMatch(JSON.stringify(world.machine("alpha").disk.revisions), /watch_conf/);
  }
});
