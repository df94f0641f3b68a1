import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION, type Values } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { traceForRun } from "../../../../../src/core/cib/options/tracing.js";
import { validateConfiguration } from "../../../../../src/core/cib/validation/validate.js";

function configurationWithMeta(meta: Values, agentClass: "ocf" | "stonith" | "systemd" = "ocf"): Configuration {
  const agent = { class: agentClass, type: "Dummy" };
  const primitive = { kind: "primitive", id: "vip", agent, params: [], meta: optionsOf(meta), operations: [] } as const;
  return { ...EMPTY_CONFIGURATION, resources: [{ kind: "group", id: "g", members: [primitive], meta: [] }] };
}

test("trace selectors match operations by name and interval", () => {
  const operations = {
    start: ["start", 0],
    probe: ["monitor", 0],
    "monitor 10s": ["monitor", 10_000],
    "monitor 60s": ["monitor", 60_000],
  } as const;
  const expectedByTrace: Readonly<Record<string, readonly string[]>> = {
    all: Object.keys(operations),
    start: ["start"],
    probe: ["probe"],
    monitor: ["monitor 10s", "monitor 60s"],
    "start monitor:1min": ["start", "monitor 60s"],
  };
  for (const [trace, expected] of Object.entries(expectedByTrace)) {
    const configuration = configurationWithMeta({ trace });
    const traced = Object.entries(operations).filter(([, [operation, interval]]) =>
      traceForRun(configuration, "vip", { operation, interval }),
    );
    assert.deepEqual(
      traced.map(([name]) => name),
      expected,
      trace,
    );
  }
  const start = { operation: "start", interval: 0 };
  assert.deepEqual(traceForRun(configurationWithMeta({ trace: "all", "trace-directory": "/x" }), "vip", start), {
    directory: "/x",
  });
  assert.equal(traceForRun(configurationWithMeta({}), "vip", start), undefined);
});

test("invalid trace settings are refused", () => {
  const firstError = (configuration: Configuration) =>
    validateConfiguration(configuration, { nodes: [] }).find(({ severity }) => severity === "error")?.message;
  const suffix = ", but must be all, or operations such as start, probe, monitor or monitor:10s";
  assert.equal(firstError(configurationWithMeta({ trace: "start monitor:10s" })), undefined);
  for (const trace of ["strat", "start:10s", "monitor:soon", ""])
    assert.equal(firstError(configurationWithMeta({ trace })), `trace is ${JSON.stringify(trace)}${suffix}`);
  assert.equal(
    firstError(configurationWithMeta({ trace: "all", "trace-directory": "x" })),
    'trace-directory is "x", but must be an absolute path',
  );
  assert.match(firstError(configurationWithMeta({ trace: "all" }, "systemd")) ?? "", /journalctl/);
});
