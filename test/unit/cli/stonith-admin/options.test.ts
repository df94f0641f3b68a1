// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { readAdminOptions } from "../../../../src/cli/stonith-admin/options.js";

test("Pacemaker's options select one command", () => {
  assert.deepEqual(readAdminOptions(["-F", "lb1", "-t", "30", "--tolerance", "5s"]), {
    task: { kind: "fence", node: "lb1", action: "off", fencing: { toleranceMs: 5000, delayMs: 0 } },
    timeoutMs: 30_000,
    quiet: false,
  });
  assert.deepEqual(readAdminOptions(["-K", "-a", "stonith:fence_x", "-o", "a=1", "-o", "b=c=d", "-q"]), {
    task: { kind: "validate", agent: "fence_x", params: { a: "1", b: "c=d" }, asXml: false },
    timeoutMs: 120_000,
    quiet: true,
  });
  assert.deepEqual(readAdminOptions(["-H", "*", "-v", "-b"]).task, {
    kind: "history",
    node: "*",
    all: true,
    asXml: false,
  });
  assert.deepEqual(readAdminOptions(["-r", "lb1", "-i", "2", "-v", "a", "-v", "b"]).task, {
    kind: "level",
    target: "lb1",
    index: 2,
    devices: ["a", "b"],
  });
});

test("an invalid command line is refused with the reason", () => {
  for (const [argv, expected] of [
    [[], /no command given/],
    [["-L", "-I"], /cannot be combined/],
    [["-M"], /--agent NAME/],
    [["-F", "lb1", "-t", "soon"], /invalid --timeout 'soon': use seconds/],
    [["-K", "-a", "x", "-o", "ip"], /invalid parameter 'ip'/],
    [["-F", "lb1", "-y", "soon"], /invalid --delay 'soon': use seconds/],
    [["-r", "lb1"], /no fencing level given/],
    [["-r", "lb1", "-i", "1"], /no devices given/],
    [["-r", "lb1", "-i", "10", "-v", "x"], /invalid --index '10': use a number from 1 to 9/],
    [["--bogus"], /unknown option/],
  ] as const)
    assert.throws(() => readAdminOptions(argv), expected);
});
