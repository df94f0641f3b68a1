import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import { computeNamedDigest, operationDigest } from "../../../../../../src/core/resources/scheduler/resolve/digest.js";
import { resolveCrmText } from "./resolve-crm-text.js";

test("cluster options are read under their newer names", () => {
  const { options } = resolveCrmText("primitive p Dummy\nproperty fencing-enabled=no fencing-action=off");
  assert.deepEqual([options["stonith-enabled"], options["stonith-action"]], [false, "off"]);
});

test("a meta-attribute comes from the resource, its template, its group, its clone or the defaults, in this order", () => {
  const { p } = resolveCrmText(`rsc_template t Dummy meta priority=2 resource-stickiness=2
    primitive p @t meta priority=1
    group g p meta resource-stickiness=3 migration-threshold=3
    clone c g meta migration-threshold=4 failure-timeout=4
    rsc_defaults failure-timeout=5 is-managed=false`);
  assert.deepEqual(
    [p.priority, p.stickiness, p.migrationThreshold, p.failureTimeout, p.managed],
    [1, 2, 3, 4000, false],
  );
  const names = ["priority", "resource-stickiness", "migration-threshold", "failure-timeout", "is-managed", "critical"];
  assert.deepEqual(names.map(p.originOf), ["p", "t", "g", "c", "rsc_defaults", undefined]);
});

test("clone defaults depend on the cluster size, but not on clone-node-max", () => {
  const { p } = resolveCrmText("primitive p Dummy\ngroup g p\nclone c g meta clone-node-max=2 ordered=false");
  assert.deepEqual([p.stickiness, p.clone?.cloneMax, p.clone?.unique, p.group?.ordered], [1, 2, false, true]);
});

test("maintenance mode overrides is-managed", () => {
  assert.equal(
    resolveCrmText("primitive p Dummy meta is-managed=true\nproperty maintenance-mode=true").p.managed,
    false,
  );
});

test("the effective value of requires depends on fencing, unfencing and leases", () => {
  const text = "primitive p Dummy\nprimitive q ocf:quorate:vip meta requires=lease\nprimitive f stonith:fence_scsi";
  const effectiveRequires = (extraText: string, input = {}) =>
    resolveCrmText(text + extraText, input).primitives.map((each) => each.requires);
  assert.deepEqual(effectiveRequires("", { leases: "none" }), ["fencing", "lease", "quorum"]);
  assert.deepEqual(effectiveRequires(" meta provides=unfencing"), ["unfencing", "fencing", "quorum"]);
  assert.deepEqual(effectiveRequires("\nproperty stonith-enabled=false"), ["quorum", "quorum", "quorum"]);
});

test("addresses and proxies get the best protection that the cluster has, and a monitor", () => {
  const text = "primitive vip ocf:quorate:vip\nprimitive proxy ocf:quorate:haproxy\ngroup g vip proxy\n";
  const resolved = (extraText: string, input: object) => resolveCrmText(text + extraText, input).primitives;
  const protection = (extraText: string, input: object) =>
    resolved(extraText, input).map((each) => each.availability ?? each.requires);
  assert.deepEqual(protection("", { leases: "none" }), ["lease", "quorum"]);
  assert.deepEqual(protection("", { twoNode: true }), ["fencing", "quorum"]);
  assert.deepEqual(protection("property two-node-mode=auto", { twoNode: true }), ["address", "service"]);
  assert.deepEqual(protection("rsc_defaults requires=fencing", { leases: "none" }), ["fencing", "fencing"]);
  const others = "primitive off ocf:quorate:vip op monitor interval=5s enabled=false\nprimitive other Dummy";
  const intervals = resolved(others, {}).map(({ id, recurring }) => `${id}:${recurring.map((each) => each.interval)}`);
  assert.deepEqual(intervals.sort(), ["off:", "other:", "proxy:2000", "vip:2000"]);
});

test("a stored or inherited requires=lease means fencing for an agent that does not implement a lease", () => {
  const members = "primitive vip ocf:quorate:vip\nprimitive db ocf:heartbeat:vip";
  const places = [
    "primitive vip ocf:quorate:vip meta requires=quorum\nprimitive db Dummy meta requires=quorum",
    `${members}\ngroup g vip db meta requires=quorum`,
    `${members}\ngroup g vip db\nclone c g meta requires=quorum`,
    `${members}\nrsc_defaults rule date gt 1960-01-01 requires=quorum`,
  ];
  for (const text of places) {
    // The parser would refuse the value.
    const valid = resolveCrmText(`${text}\nproperty two-node-mode=availability`).configuration;
    const configuration = JSON.parse(JSON.stringify(valid).replaceAll('"quorum"', '"lease"'));
    const protection = (input: object) =>
      resolveCrmText(text, { configuration, ...input }).primitives.map((each) => each.availability ?? each.requires);
    assert.deepEqual(protection({ leases: "none" }), ["lease", "fencing"], text);
    assert.deepEqual(protection({ twoNode: true }), ["address", "fencing"], text);
  }
});

test("parameter sets are chosen per node, by rule and score", () => {
  const { p, a, b } = resolveCrmText("primitive p Dummy params 2: rule #uname eq b x=b params 1: x=any y=1");
  assert.deepEqual(p.parametersOn(a), { x: "any", y: "1" });
  assert.deepEqual(p.parametersOn(b), { x: "b", y: "1" });
});

test("operations combine the primitive, its template and the defaults", () => {
  const { p } = resolveCrmText(`rsc_template t Dummy op monitor interval=5 op start timeout=3
    primitive p @t op monitor interval=7 timeout=2 op monitor interval=1 timeout=9 enabled=false
    op_defaults timeout=4`);
  assert.deepEqual(p.recurring, [p.operation("monitor", 7000)]);
  const timeouts = ["monitor", "start", "stop"].map((name) => p.operation(name, 0).timeout);
  assert.deepEqual(timeouts, [2000, 3000, 4000]);
});

test("on-fail defaults depend on the operation and on fencing", () => {
  const onFailValues = (fencing: boolean) => {
    const { p } = resolveCrmText(`primitive p Stateful op monitor interval=5 role=Promoted on-fail=standby
      clone c p meta promotable=true
      property stonith-enabled=${fencing}`);
    return ["start", "demote", "stop"].map((name) => p.operation(name, 0).onFail);
  };
  assert.deepEqual(onFailValues(true), ["restart", "standby", "fence"]);
  assert.deepEqual(onFailValues(false), ["restart", "standby", "block"]);
});

test("each node-health-strategy gives the expected health score", () => {
  const expected = { none: 0, "migrate-on-red": 3, "only-green": -INFINITY, progressive: 93, custom: -7 };
  for (const [strategy, score] of Object.entries(expected)) {
    const { a } = resolveCrmText(`primitive p Dummy
      node a attributes #health-disk=yellow #health-cpu=3
      property node-health-strategy=${strategy} node-health-base=100 node-health-yellow=-10`);
    assert.equal(a.health, score, strategy);
  }
});

test("digests keep the format that existing histories contain", () => {
  const md5 = (attributes: string) => createHash("md5").update(` <parameters ${attributes}/>\n`).digest("hex");
  const { p, a } = resolveCrmText('primitive p Dummy params z="<&" id=1 b=2 op monitor interval=5 timeout=3 fails=2');
  assert.equal(operationDigest(p.operation("start", 0), a), md5('b="2" id="1" z="&lt;&amp;"'));
  assert.equal(
    operationDigest(p.operation("monitor", 5000), a),
    md5('CRM_meta_fails="2" CRM_meta_timeout="3000" b="2" id="1" z="&lt;&amp;"'),
  );
  assert.equal(computeNamedDigest(p.parametersOn(a), ["b", "constructor"]), md5('b="2"'));
  assert.equal(computeNamedDigest({ b: "é漢😀" }, ["b"]), md5('b="é漢😀"'));
  assert.equal(computeNamedDigest({}, []), "f2317cad3d54cec5d7d7aa7d0bf35cf8", "as Pacemaker records it");
});

test("remote nodes and guest nodes are refused by name", () => {
  assert.throws(() => resolveCrmText("primitive far ocf:pacemaker:remote"), /^Error: far: remote nodes/);
  assert.throws(() => resolveCrmText("primitive vm Xen meta remote-node=inner"), /^Error: vm: guest nodes \(inner\)/);
});
