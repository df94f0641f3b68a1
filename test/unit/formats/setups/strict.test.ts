import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { applyEdit } from "../../../../src/core/cib/editing/edits.js";
import { findCheck } from "../../../../src/core/cib/health/checks.js";
import type { ValueChanges } from "../../../../src/core/cib/options/changes.js";
import { findSetup } from "../../../../src/core/cib/setups/setups.js";
import { validateConfiguration } from "../../../../src/core/cib/validation/validate.js";
import { exportForPacemaker } from "../../../../src/formats/cib-xml/pacemaker-export.js";
import { crmStatements } from "../../../../src/formats/crm/printer.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { readSetup } from "../../../../src/formats/setups/stored.js";

const nodeIds = { lb1: 1, lb2: 2 };
const TARGET = "tcp://127.0.0.1:80";
const LENIENT = ["strict=false", "-inf: not_defined web-check"];
const STRICT = ["strict=true", "-inf: web-check ne 1"];

function setUp(values: SetupValues, current = EMPTY_CONFIGURATION): Configuration {
  const stored = findSetup(current, "web");
  const options = { name: ["web"], vip: ["198.18.0.100"], ...values };
  return applySetup(current, parseSetup("address", options, stored && readSetup(stored))).configuration;
}

function textOf(configuration: Configuration): string {
  return crmStatements(configuration, {})
    .map(({ lines }) => lines.join(" "))
    .join("\n");
}

function edit(configuration: Configuration, from: string | RegExp, to: string): Configuration {
  return readConfiguration(textOf(configuration).replace(from, to).split("\n"), nodeIds);
}

function setStrict(configuration: Configuration, strict: string | undefined): Configuration {
  const change: ValueChanges = strict ? { set: { strict }, remove: [] } : { set: {}, remove: ["strict"] };
  const result = applyEdit(configuration, { kind: "resource-params", resource: "web-check", ...change }, []);
  assert.ok(result.kind === "changed");
  return result.configuration;
}

function issuesOf(configuration: Configuration): string {
  const issues = validateConfiguration(configuration, { nodes: [] });
  return issues.map(({ severity, message }) => `${severity}: ${message}`).join("\n");
}

const stored = (configuration: Configuration) => textOf(configuration).match(/strict=\w+|-inf: .*/g);
const lenient = setUp({ check: [TARGET] });

test("the rule follows strict, whichever command changes it", () => {
  assert.deepEqual(stored(lenient), LENIENT);
  const strict = setUp({ check: [`${TARGET} strict=true`] }, lenient);
  assert.deepEqual(stored(strict), STRICT);
  assert.deepEqual(setStrict(lenient, "true"), strict);
  assert.deepEqual(setUp({ check: [TARGET] }, strict), strict);
  assert.deepEqual(setUp({ check: [`${TARGET} strict=false`] }, strict), lenient);
  assert.deepEqual(setStrict(strict, "false"), lenient);
});

test("a primary check is always strict", () => {
  const primary = setUp({ "primary-check": [TARGET] }, lenient);
  assert.deepEqual(stored(primary), STRICT);
  assert.deepEqual(stored(setUp({ check: [TARGET] }, primary)), LENIENT);
  const shifted = setUp({ check: ["interface:eth0"] }, primary);
  assert.deepEqual(stored(shifted), ["strict=false", "strict=true", LENIENT[1], "-inf: web-check2 ne 1"]);
  assert.throws(() => setUp({ "primary-check": [`${TARGET} strict=false`] }), /must be true/);
  assert.match(issuesOf(setStrict(primary, "false")), /error: parameter strict of web-check must be true/);
});

test("a routed address does not fail open", () => {
  assert.throws(() => edit(lenient, "quorate:vip", "quorate:routed-vip"), /must be withdrawn/);
  assert.deepEqual(stored(setUp({ check: [TARGET] }, edit(setUp({}), "quorate:vip", "quorate:routed-vip"))), STRICT);
});

test("a rule that contradicts strict is reported, however it is spelled", () => {
  for (const rule of ["web-check ne 1", "web-check eq 0", "not_defined web-check or web-check lt 1"]) {
    const respelled = edit(lenient, "not_defined web-check", rule);
    assert.equal(findCheck(respelled, "web-check")?.dependents[0]?.kind, "required");
    assert.match(issuesOf(respelled), /warning: web-vip-web-check stops web-vip/);
  }
  assert.throws(() => edit(lenient, "strict=false", "strict=true"), /write the rule as `-inf: web-check ne 1`/);
});

test("an administrator's rule is not rewritten", () => {
  const added = edit(setStrict(lenient, "true"), /$/, "\nlocation own web-vip rule -inf: web-check ne 1");
  const text = textOf(setStrict(added, "false"));
  assert.match(text, /location own .* ne 1/);
  assert.match(text, /location web-vip-web-check .* not_defined/);
});

test("a check without strict is refused until it gets a value", () => {
  const incomplete = setStrict(setStrict(lenient, "true"), undefined);
  assert.match(issuesOf(incomplete), /error: web-check lacks the parameter strict/);
  assert.throws(() => setUp({ check: [TARGET] }, incomplete), /lacks the parameter strict/);
  assert.deepEqual(setStrict(incomplete, "false"), lenient);
});

test("an export for Pacemaker has the strict rule", () => {
  const { text, warnings } = exportForPacemaker(lenient, {});
  assert.equal(text, exportForPacemaker(setStrict(lenient, "true"), {}).text);
  assert.match(warnings.join("\n"), /web-check: made strict/);
});
