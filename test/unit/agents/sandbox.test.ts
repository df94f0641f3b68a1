/** The settings that a validation takes from the unit of a proxy. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseSandbox } from "../../../src/agents/systemd/sandbox.js";

const DEFAULTS = `ProtectHome=no
SystemCallFilter=~
ReadOnlyPaths=
CapabilityBoundingSet=cap_chown cap_kill
BindReadOnlyPaths=/dev/log:/var/lib/haproxy/dev/log:rbind
UMask=0022
`;

test("a unit without a restriction has no sandbox", () => {
  assert.deepEqual(parseSandbox(`${DEFAULTS}RuntimeDirectory=web`, 2), []);
});

test("a sandbox can write to the unit's directories, but does not manage them", () => {
  assert.deepEqual(parseSandbox(`${DEFAULTS}ProtectSystem=strict\nRuntimeDirectory=a b`, 2), [
    "UMask=0022",
    "ProtectSystem=strict",
    "BindPaths=-/run/a",
    "BindPaths=-/run/b",
  ]);
});

test("an empty set of capabilities is a restriction", () => {
  assert.deepEqual(parseSandbox("CapabilityBoundingSet=", 2), ["CapabilityBoundingSet="]);
});
