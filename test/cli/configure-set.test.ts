// Tags: full
/** `crm configure set` on objects other than the options of a resource. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

const { cluster, runner } = await openFixture(`primitive vip ocf:quorate:vip params ip=198.18.0.100
rsc_template base ocf:quorate:Dummy op monitor interval=5s
primitive app @base
location prefer vip 50: lb1
location by-rule vip rule $id=first-rule 10: #uname eq lb2
location two-rules app rule 1: #uname eq lb1 rule 2: #uname eq lb2
colocation together inf: app vip
order in-turn Mandatory: vip app
alert mail /bin/true
tag both: vip app
property stonith-enabled=false`);

const set = (path: string, value: string) => runner.run("crm", ["--force", "configure", "set", path, value]);

test("constraints, templates, alerts and the default monitor can be changed", async () => {
  for (const [path, value, shown] of [
    ["prefer.score", "-inf", /vip -inf: lb1/],
    ["prefer.node", "lb3", /: lb3/],
    ["by-rule.score", "500", /500: #uname/],
    ["together.score", "100", /100: app vip/],
    ["in-turn.kind", "optional", /Optional: vip app/],
    ["base.monitor.timeout", "7s", /timeout=7s/],
    ["base.priority", "3", /meta priority=3/],
    ["mail.timeout", "9s", /meta timeout=9s/],
    ["vip.monitor.timeout", "30s", /op monitor interval=2s timeout=30s/],
  ] as const) {
    const { exitCode, stderr } = await set(path, value);
    assert.equal(exitCode, 0, stderr);
    cluster.settle();
    assert.match((await runner.run("crm", ["configure", "show", path.replace(/\..*/, "")])).stdout, shown);
  }
});

test("a refusal says why, and what to do instead", async () => {
  for (const [path, value, error] of [
    ["prefer.score", "high", /expected a whole number/],
    ["prefer.kind", "Optional", /set one of score, role/],
    ["together.with-rsc", "nothing", /unknown resource "nothing"/],
    ["two-rules.score", "5", /has 2 rules.*crm configure edit two-rules/],
    ["first-rule.score", "5", /first-rule is a part of .*set by-rule.NAME/],
    ["both.x", "y", /is a tag.*crm configure edit both/],
    ["vip.nic", "lo", /clients cannot reach an address on lo/],
  ] as const) {
    const { exitCode, stderr } = await set(path, value);
    assert.notEqual(exitCode, 0, path);
    assert.match(stderr, error);
  }
});
