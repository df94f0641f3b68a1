/** The user of a command check: its option, and what later runs of the set-up do to it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { listChecks } from "../../../../src/core/cib/health/checks.js";
import { listSetups } from "../../../../src/core/cib/setups/setups.js";
import { formatCommandOption } from "../../../../src/formats/setups/command-option.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { readSetup } from "../../../../src/formats/setups/stored.js";

const vip = ["198.18.0.100"];
const parse = (text: string) => parseSetup("address", { vip, check: [text] }).checks[0];

/** Returns the configuration after one run of the set-up for each list of checks. */
function setUp(kind: "address" | "service", ...runs: string[][]): Configuration {
  const values = { vip, ...(kind === "service" && { unit: ["web"] }) };
  return runs.reduce(
    (current, check) => applySetup(current, parseSetup(kind, { ...values, check })).configuration,
    EMPTY_CONFIGURATION,
  );
}

const usersOf = (configuration: Configuration) => listChecks(configuration).map(({ params }) => params.user);

test("parameters are read from the end of a command", () => {
  assert.deepEqual(parse("command:A=1 b host=c user=app fall=3\n"), {
    target: "command:A=1 b host=c",
    user: "app",
    fall: "3",
  });
  assert.deepEqual(parse('command:a user="app"'), { target: "command:a", user: "app" });
  for (const target of ["command:a 'b user=root'", "command:a user=root;", "command:a user=root | b"])
    assert.deepEqual(parse(target), { target });
  for (const text of ["command:a user=app intervall=2s", "command:a user="])
    assert.throws(() => parse(text), /after its target/);
});

test("an export has the user, and does not turn an argument into one", () => {
  const check = ["command:a user=app fall=5", "command:b user='keepalived_script root'"];
  assert.deepEqual(
    listSetups(setUp("address", check)).flatMap((setup) => readSetup(setup).values.check),
    check,
  );
  assert.deepEqual(parse(formatCommandOption("mysql user=root", {})), { target: "command:mysql user=root;" });
});

for (const kind of ["address", "service"] as const) {
  test(`${kind}: a user stays, but root is not passed on to another command`, () => {
    assert.deepEqual(usersOf(setUp(kind, ["command:a user=root"], ["command:a"])), ["root"]);
    assert.deepEqual(usersOf(setUp(kind, ["command:a user=app"], ["command:b"])), ["app"]);
    assert.deepEqual(usersOf(setUp(kind, ["tcp://[::1]:80 user=root"], ["command:b"])), [undefined]);
    assert.throws(() => setUp(kind, ["command:a user=root"], ["command:b"]), /runs as root is replaced/);
  });
}

test("a user follows its command to another position", () => {
  const first = ["command:a user=root", "command:b user=app"];
  const usersAfter = (...check: string[]) => usersOf(setUp("address", first, check));
  assert.deepEqual(usersAfter("command:new", "command:b", "command:a"), [undefined, "app", "root"]);
  assert.deepEqual(usersAfter("command:b2", "command:a"), ["app", "root"]);
  assert.throws(() => usersAfter("command:a", "command:b2", "command:new"), /runs as app is replaced/);
});
