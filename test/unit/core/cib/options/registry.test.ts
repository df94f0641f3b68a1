/** Runs the boundary values of every option and alias through validation and `readOption`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type Primitive,
  type Values,
} from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import {
  type OptionSpec,
  optionNames,
  readOption,
  type ValueKind,
} from "../../../../../src/core/cib/options/option.js";
import * as tables from "../../../../../src/core/cib/options/registry.js";
import { validateConfiguration } from "../../../../../src/core/cib/validation/validate.js";

const DAY_MS = 86_400_000;
const HUGE_NUMBER = "9".repeat(400);
const DUMMY: Primitive = {
  kind: "primitive",
  id: "r",
  agent: { class: "ocf", provider: "quorate", type: "vip" },
  params: [],
  meta: [],
  operations: [],
};

const SCOPES: [string, readonly OptionSpec[], (values: Values) => Partial<Configuration>][] = [
  ["property", tables.CLUSTER_PROPERTIES, (properties) => ({ properties: optionsOf(properties) })],
  ["resource", tables.RESOURCE_META, (meta) => ({ resources: [{ ...DUMMY, meta: optionsOf(meta) }] })],
  [
    "clone",
    tables.CLONE_META,
    (meta) => ({ resources: [{ kind: "clone", id: "c", child: DUMMY, meta: optionsOf(meta) }] }),
  ],
  [
    "operation",
    tables.OPERATION_OPTIONS,
    (options) => ({ resources: [{ ...DUMMY, operations: [{ name: "monitor", interval: 1000, options }] }] }),
  ],
  [
    "fence device",
    tables.FENCE_DEVICE_PARAMS,
    (params) => ({
      resources: [{ ...DUMMY, agent: { class: "stonith", type: "fence_x" }, params: optionsOf(params) }],
    }),
  ],
  ["alert", tables.ALERT_META, (meta) => ({ alerts: [{ id: "a", path: "/a", recipients: [], attributes: {}, meta }] })],
  ["node", tables.NODE_ATTRIBUTES, (attributes) => ({ nodes: { a: { attributes: optionsOf(attributes) } } })],
];

function validate(change: Partial<Configuration>) {
  return validateConfiguration({ ...EMPTY_CONFIGURATION, ...change }, { nodes: ["a"] });
}

/** Maps each input to its parsed value, or to undefined if it must be refused. */
function boundaryValues(kind: ValueKind): Record<string, unknown> {
  const refused = (...texts: string[]) => Object.fromEntries(["", ...texts].map((text) => [text, undefined]));
  const valueIf = (allowed: boolean | undefined, value: number) => (allowed ? value : undefined);
  switch (kind.kind) {
    case "ports":
      return { ...refused("0", "65536", "none 80", "::1:80"), "80,[2001:2::1]:443": "80,[2001:2::1]:443" };
    case "setup":
      return { ...refused("dns", "address:", "proxy:dns"), "address:dns": "address:dns" };
    case "expectations":
      return { ...refused("db", "db=two", "db/a=one", "db=one db=all"), "db=one a=optional": "db=one a=optional" };
    case "addresses":
      return { ...refused("router", "192.0.2.1/24", "224.0.0.1"), "192.0.2.1, fe80::1": "192.0.2.1, fe80::1" };
    case "boolean":
      return { ...refused("-1", "2", "INFINITY"), 0: false, 1: true, OFF: false, Yes: true, n: false, true: true };
    case "integer":
      return {
        ...refused("-2", "1.5", "1e3", "2147483648", HUGE_NUMBER, "INFINITY", `${kind.min - 1}`, `${kind.max + 1}`),
        [kind.min]: kind.min,
        [kind.max]: kind.max,
        "-1": valueIf(kind.orUnlimited, -1),
      };
    case "score":
      return {
        ...refused("1.5", "NaN"),
        ...{ 1: 1, 2147483648: 1e6, [HUGE_NUMBER]: 1e6, INFINITY: 1e6, "+inf": 1e6 },
        ...{ 0: valueIf(kind.min <= 0, 0), "-1": valueIf(kind.min < 0, -1), "-INFINITY": valueIf(kind.min < 0, -1e6) },
      };
    case "duration":
      return {
        ...refused("-5s", HUGE_NUMBER, "INFINITY", "P", "PT", "P1D5M", "P10001D", "1constructor"),
        ...{ 1: 1000, PT1M: 60_000, P1M: 30 * DAY_MS, P1Y: 365 * DAY_MS, P10S: 10_000, "2147483648ms": 2 ** 31 },
        0: valueIf(kind.min === 0 || kind.orZero, 0),
        "1ms": valueIf(kind.min <= 1, 1),
        "-1": valueIf(kind.derivable, -1),
      };
    case "enum":
      return { ...refused("0", "constructor"), ...Object.fromEntries(kind.values.map((word) => [word, word])) };
    case "time":
      return { ...refused("noon", "2025-02-30"), "1970-01-01T00:00:01Z": 1000 };
    case "timing":
      return { ...refused("59ms", "61s", "quick", "constructor", "-1"), default: 1000, "60ms": 60, 60: 60_000 };
    case "role":
      return { ...refused("0", "constructor"), stopped: "Stopped", Master: "Promoted", Slave: "Unpromoted" };
    case "text":
      return {};
  }
}

for (const [scope, table, configure] of SCOPES) {
  test(`${scope} options: aliases and boundary values`, () => {
    for (const spec of table) {
      const defaultValue: unknown = readOption(table, {}, spec.name);
      for (const name of optionNames(spec)) {
        for (const [text, expected] of Object.entries(boundaryValues(spec.value))) {
          const label = `${name}=${text.slice(0, 20)}`;
          const errors = validate(configure({ [name]: text })).filter(({ severity }) => severity === "error");
          if (expected === undefined)
            assert.ok(
              errors.some(({ message }) => message.includes(name)),
              label,
            );
          else
            assert.ok(
              errors.every(({ unsupported }) => unsupported),
              label,
            );
          assert.equal(readOption(table, { [name]: text }, spec.name), expected ?? defaultValue, label);
        }
      }
    }
  });
}

test("settings that would be ignored or would stall the cluster are reported by name", () => {
  const rule = { kind: "rule", id: "", boolean: "and", conditions: [{ kind: "resource", id: "" }] } as const;
  const cases: [Partial<Configuration>, RegExp][] = [
    [{ properties: optionsOf({ "cluster-delay": "5s" }) }, /^warning cluster-delay has no effect/],
    [{ properties: optionsOf({ "transition-delay": "5s" }) }, /^warning transition-delay has no effect/],
    [{ opDefaults: optionsOf({ enabled: "false" }) }, /^warning enabled has no effect/],
    [{ properties: [{ id: "", score: 0, rule, values: { "enable-acl": "true" } }] }, /^warning enable-acl .* rule/],
    [{ properties: optionsOf({ "migration-limit": "0" }) }, /^error migration-limit/],
    [{ properties: optionsOf({ "cluster-recheck-interval": "1ms" }) }, /^error .*at least 1s, or 0/],
  ];
  for (const [change, expected] of cases)
    assert.match(
      validate(change)
        .map(({ severity, message }) => `${severity} ${message}`)
        .join(),
      expected,
    );
});
