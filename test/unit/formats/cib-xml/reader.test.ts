/** Parsing of valid and invalid CIBs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { NEW_NODE_STATUS } from "../../../../src/core/cib/status.js";
import { readCib, toSchedulerInput } from "../../../../src/formats/cib-xml/reader.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";

function cib(configuration: string, options: { status?: string; attributes?: string } = {}): string {
  const { status = "", attributes = 'validate-with="pacemaker-3.9"' } = options;
  return `<cib ${attributes}>\n<configuration>\n${configuration}\n</configuration>\n<status>${status}</status>\n</cib>\n`;
}

function read(...args: Parameters<typeof cib>) {
  const document = readCib(cib(...args), "cib.xml");
  assert.deepEqual(document.problems, []);
  return document;
}

function problems(text: string): readonly string[] {
  return readCib(text, "cib.xml").problems.map(formatProblem);
}

const primitive = (id: string, inner = "") =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${inner}</primitive>`;

test("a single set without a rule becomes plain values; other sets stay sets", () => {
  const set = (id: string, inner: string, score = "") =>
    `<meta_attributes id="${id}"${score}>${inner}</meta_attributes>`;
  const pair = (id: string, name: string, value: string) => `<nvpair id="${id}" name="${name}" value="${value}"/>`;
  const rule =
    '<rule id="r" score="0"><date_expression id="e" operation="date_spec"><date_spec id="s" hours="9-16"/></date_expression></rule>';
  const { configuration } = read(
    `<resources>${primitive("a", set("a1", pair("n1", "priority", "5")))}${primitive(
      "b",
      set("b1", rule + pair("n2", "priority", "7"), ' score="10"') + set("b2", pair("n3", "priority", "1")),
    )}</resources>`,
  );
  const [a, b] = configuration.resources;
  assert.deepEqual(a?.meta, optionsOf({ priority: "5" }));
  assert.deepEqual(b?.meta, [
    {
      id: "b1",
      score: 10,
      rule: {
        kind: "rule",
        id: "r",
        boolean: "and",
        score: 0,
        conditions: [{ kind: "date", id: "e", operation: "date_spec", spec: { hours: "9-16" } }],
      },
      values: { priority: "7" },
    },
    { id: "b2", score: 0, values: { priority: "1" } },
  ]);
});

test("id-ref is replaced by its target", () => {
  const first = primitive(
    "a",
    `<instance_attributes id="shared"><nvpair id="ip" name="ip" value="192.0.2.1"/></instance_attributes>
     <operations id="ops"><op id="a-m" name="monitor" interval="10s" timeout="5s"/></operations>`,
  );
  const second = primitive("b", `<instance_attributes id-ref="shared"/><operations id-ref="ops"/>`);
  const third = primitive(
    "c",
    `<instance_attributes id="c-i"><nvpair id-ref="ip" name="address"/></instance_attributes>`,
  );
  const [, b, c] = read(`<resources>${first}${second}${third}</resources>`).configuration.resources;
  assert.ok(b?.kind === "primitive" && c?.kind === "primitive");
  assert.deepEqual(b.params, optionsOf({ ip: "192.0.2.1" }));
  assert.deepEqual(b.operations, [{ name: "monitor", interval: 10_000, options: { timeout: "5s" } }]);
  assert.deepEqual(c.params, optionsOf({ address: "192.0.2.1" }));
});

test("intervals are converted to milliseconds, and OCF_CHECK_LEVEL becomes an operation option", () => {
  const operations = ["10", "10s", "500ms", "PT1M", "P10S", "1min"].map(
    (interval, index) => `<op id="o${index}" name="monitor" interval="${interval}"/>`,
  );
  const params = '<instance_attributes id="i"><nvpair id="l" name="OCF_CHECK_LEVEL" value="10"/></instance_attributes>';
  const inner = `<operations>${operations.join("")}<op id="p" name="monitor" interval="30" role="Master">${params}</op></operations>`;
  const [a] = read(`<resources>${primitive("a", inner)}</resources>`).configuration.resources;
  assert.ok(a?.kind === "primitive");
  assert.deepEqual(
    a.operations.map(({ interval }) => interval),
    [10_000, 10_000, 500, 60_000, 10_000, 60_000, 30_000],
  );
  assert.deepEqual(a.operations.at(-1)?.options, { role: "Master", OCF_CHECK_LEVEL: "10" });
});

test("parses legacy role names, order scores and location rules", () => {
  const resources = `<resources>${primitive("a")}${primitive("b")}</resources>`;
  const { constraints } = read(`${resources}<constraints>
    <rsc_colocation id="c" rsc="a" rsc-role="Slave" with-rsc="b" with-rsc-role="Master" score="inf"/>
    <rsc_order id="o" first="a" then="b" score="0" then-action="stop"/>
    <rsc_order id="s" first="a" first-action="stop" then="b" kind="Serialize"/>
    <rsc_location id="l" rsc-pattern="^a(.*)"><rule id="r" role="Master" score-attribute="pingd" boolean-op="or">
      <expression id="e" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location></constraints>`).configuration;
  assert.deepEqual(constraints, [
    {
      kind: "colocation",
      id: "c",
      score: 1_000_000,
      resource: "a",
      role: "Unpromoted",
      with: "b",
      withRole: "Promoted",
      spelling: { score: "inf", role: "Slave", withRole: "Master" },
    },
    {
      kind: "order",
      id: "o",
      orderKind: "Optional",
      first: "a",
      firstAction: "start",
      then: "b",
      thenAction: "stop",
      symmetrical: true,
    },
    {
      kind: "order",
      id: "s",
      orderKind: "Serialize",
      first: "a",
      firstAction: "stop",
      then: "b",
      thenAction: "stop",
      symmetrical: false,
    },
    {
      kind: "location-rule",
      id: "l",
      of: { kind: "pattern", pattern: "^a(.*)" },
      rules: [
        {
          kind: "rule",
          id: "r",
          boolean: "or",
          scoreAttribute: "pingd",
          spelling: { role: "Master" },
          role: "Promoted",
          conditions: [{ kind: "attribute", id: "e", attribute: "#uname", operation: "eq", value: "n1" }],
        },
      ],
    },
  ]);
});

test("parses node states, operation history and tickets", () => {
  const document = read(
    '<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="r" uname="r" type="remote"/></nodes>',
    {
      attributes: 'validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="2" execution-date="1500000000"',
      status: `<node_state id="1" in_ccm="1700000000" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="t"><nvpair id="f" name="fail-count-a#monitor_10000" value="2"/>
      </instance_attributes></transient_attributes>
      <lrm id="1"><lrm_resources><lrm_resource id="a" class="ocf" provider="test" type="Dummy">
        <lrm_rsc_op id="a_last_failure_0" operation_key="a_monitor_10000" operation="monitor" interval="10000" call-id="7"
          rc-code="7" op-status="0" transition-key="3:12:0:abc" last-rc-change="1499999999" exec-time="5" exit-reason="gone"
          op-digest="d1" op-force-restart=" x  y " op-restart-digest="d2"/>
        <lrm_rsc_op id="a_start_0" operation="start" transition-magic="-1:193;4:13:0:abc" call-id="-1"/>
      </lrm_resource></lrm_resources></lrm></node_state>
      <node_state id="r" uname="r" remote_node="true" node_fenced="1700000000" in_ccm="0"/>
      <tickets><ticket_state id="t1" granted="true" standby="false" last-granted="5" owner="me"/></tickets>`,
    },
  );
  const { status, quorate, dc, now } = toSchedulerInput(document, document.executionDate ?? 0);
  assert.deepEqual([quorate, dc, now], [true, "n2", 1_500_000_000_000]);
  // The round trip through JSON drops the fields that are undefined, and the attributes that are kept for printing.
  const plain = JSON.parse(JSON.stringify(status, (key, value) => (key === "xml" ? undefined : value)));
  const common = { resource: "a", agent: { class: "ocf", provider: "test", type: "Dummy" }, expectedRc: 0, queueMs: 0 };
  assert.deepEqual(plain, {
    nodes: {
      n1: {
        ...NEW_NODE_STATUS,
        state: "member",
        wasQuorate: true,
        attributes: { "fail-count-a#monitor_10000": "2" },
        operations: {
          a_last_failure_0: {
            ...common,
            operation: "monitor",
            interval: 10_000,
            callId: 7,
            outcome: "complete",
            rc: 7,
            exitReason: "gone",
            lastRcChange: 1_499_999_999_000,
            execMs: 5,
            digest: "d1",
            restartDigest: "d2",
            restartNames: ["x", "y"],
            imported: { status: 0, transitionId: 12, transitionOwner: "abc" },
          },
          a_start_0: {
            ...common,
            operation: "start",
            interval: 0,
            callId: -1,
            outcome: "pending",
            rc: 193,
            exitReason: "",
            lastRcChange: 0,
            execMs: 0,
            digest: "",
            imported: { status: -1, transitionId: 13, transitionOwner: "abc" },
          },
        },
        imported: { remote: false, joined: true, utilization: {} },
      },
      n2: NEW_NODE_STATUS,
      r: {
        ...NEW_NODE_STATUS,
        state: "left",
        wasQuorate: true,
        imported: { remote: true, joined: false, utilization: {} },
      },
    },
    fencing: [],
    oneShotRequests: [],
    tickets: { t1: { granted: true, standby: false, lastGranted: 5, attributes: { owner: "me" } } },
    imported: {
      nodes: [
        { name: "n1", id: "1" },
        { name: "n2", id: "2" },
      ],
      hadQuorum: false,
      haveWatchdog: false,
    },
  });
});

test("converts the membership fields of a node to one of the five states", () => {
  const convert = (attributes: string, content = "") => {
    const status = `<node_state id="1" uname="n1" ${attributes}>${content}</node_state>`;
    const { state, imported } = read("", { status }).status.nodes.n1 ?? assert.fail();
    return imported?.partial ? [state, imported.partial] : state;
  };
  const gone = 'in_ccm="false" crmd="offline" join="down"';
  const shutdown = `<transient_attributes id="1"><instance_attributes id="t">
    <nvpair id="s" name="shutdown" value="1700000000"/></instance_attributes></transient_attributes>`;
  assert.equal(convert(""), "unseen");
  assert.equal(convert(`${gone} expected="member"`), "lost");
  assert.equal(convert(`${gone} expected="member"`, shutdown), "left");
  assert.equal(convert(`${gone} expected="down"`), "left");
  assert.deepEqual(convert('in_ccm="true" crmd="online" join="pending"'), ["member", { kind: "joining" }]);
  assert.deepEqual(convert('in_ccm="1700" crmd="0"'), ["left", { kind: "joining", waitingSince: 1_700_000 }]);
  assert.deepEqual(convert('in_ccm="true" crmd="offline" expected="member"'), ["lost", { kind: "daemon-lost" }]);
  assert.deepEqual(convert('in_ccm="true" crmd="online" join="banned"'), [
    "member",
    { kind: "rejected", inMembership: true },
  ]);
});

test("parses the legacy ticket attributes", () => {
  const status = `<tickets><instance_attributes id="status-tickets">
    <nvpair id="a" name="granted-ticket-A" value="true"/><nvpair id="b" name="last-granted-A" value="12"/>
    </instance_attributes></tickets>`;
  assert.deepEqual(read("", { status }).status.tickets, {
    A: { granted: true, standby: false, lastGranted: 12, attributes: {} },
  });
});

test("upgrades older schemas", () => {
  const properties = `<crm_config><cluster_property_set id="cib-bootstrap-options">
    <nvpair id="p1" name="no_quorum_policy" value="ignore"/><nvpair id="p2" name="default-resource-stickiness" value="100"/>
    <nvpair id="p3" name="default-action-timeout" value="30s"/></cluster_property_set></crm_config>`;
  const inner = `<operations><op id="s" name="start" interval="0" requires="nothing"/>
    <op id="m" name="monitor" interval="10"><instance_attributes id="mi">
      <nvpair id="mt" name="timeout" value="7s"/></instance_attributes></op></operations>`;
  const resources = `<resources>${primitive("a", inner)}<master id="ms"><meta_attributes id="mm">
    <nvpair id="m1" name="master-max" value="2"/></meta_attributes>${primitive("b")}</master></resources>`;
  const { configuration } = read(properties + resources, { attributes: 'validate-with="pacemaker-1.2"' });
  assert.deepEqual(configuration.properties, optionsOf({ "no-quorum-policy": "ignore" }));
  assert.deepEqual(configuration.rscDefaults, optionsOf({ "resource-stickiness": "100" }));
  assert.deepEqual(configuration.opDefaults, optionsOf({ timeout: "30s" }));
  const [a, ms] = configuration.resources;
  assert.ok(a?.kind === "primitive" && ms?.kind === "clone");
  assert.deepEqual(a.meta, optionsOf({ requires: "nothing" }));
  assert.deepEqual(
    a.operations.map(({ options }) => options),
    [{}, { timeout: "7s" }],
  );
  assert.deepEqual(ms.meta, optionsOf({ "promoted-max": "2", promotable: "true" }));
});

test("distinguishes text that is not a CIB from an invalid configuration", () => {
  const kind = (text: string) => readCib(text, "cib.xml").problemKind;
  assert.equal(kind("<cib"), "data");
  assert.deepEqual(problems("<html/>"), ["cib.xml:1:1: not a CIB: the root element is <html>, not <cib>"]);
  assert.equal(kind("<html/>"), "data");
  assert.equal(kind("<cib/>"), "configuration");
  assert.deepEqual(problems("<cib/>"), ["cib.xml:1:1: the CIB has no <configuration>"]);
});

test("reports unknown elements, duplicate ids and dangling references", () => {
  const resources = `<resources>${primitive("a")}
${primitive("a")}
<container id="x"/>
<primitive id="b" template="t"/>
<primitive id="c" class="upstart" type="x"/>
<group id="g"/>
<clone id="k"/>
<bundle id="u"/>
${primitive("d", '<meta_attributes id-ref="none"/>')}
</resources>`;
  assert.deepEqual(problems(cib(resources)), [
    'cib.xml:4:12: duplicate id "a"',
    "cib.xml:5:1: <container> is not allowed in <resources>",
    'cib.xml:6:19: no template has the id "t"',
    'cib.xml:7:19: unsupported agent class "upstart"',
    "cib.xml:8:1: a group must contain at least one primitive",
    "cib.xml:9:1: a clone must contain a primitive or a group",
    "cib.xml:10:1: bundle u: bundles are not supported; run the container with ocf:heartbeat:podman instead",
    'cib.xml:11:77: id-ref to "none", but no <meta_attributes> has this id',
  ]);
});

test("ignores a constraint on an unknown resource, with a warning", () => {
  const constraint = '<rsc_order id="o" first="a" then="nobody"/>';
  const document = read(`<resources>${primitive("a")}</resources><constraints>\n${constraint}</constraints>`);
  assert.deepEqual(document.warnings.map(formatProblem), [
    'cib.xml:4:29: unknown resource "nobody"; the reference is ignored',
  ]);
});

test("reports errors in a 100 MB document and enforces the element limit", () => {
  const pairs = '<nvpair id="i" name="n" value="'.concat("x".repeat(1024), '"/>\n');
  const large = `<cib><configuration><crm_config><cluster_property_set id="s">${pairs.repeat(100_000)}`;
  assert.match(problems(large)[0] ?? "", /unexpected end of file inside <cluster_property_set>$/);
  const many = `<cib>${"<a/>".repeat(1_000_001)}</cib>`;
  assert.match(problems(many)[0] ?? "", /more than 1000000 elements$/);
});

test("a pair without a value has no effect, and referenced operations are copied without ids", () => {
  const pairs = '<nvpair id="n1" name="flag"/><nvpair id="n2" name="p" value=""/>';
  const operation = `<op id="o" name="start" interval="0"><meta_attributes id="m">${pairs}</meta_attributes></op>`;
  const original = primitive("a", `<operations id="ops">${operation}</operations>`);
  const { configuration } = read(`<resources>${original}${primitive("b", '<operations id-ref="ops"/>')}</resources>`);
  const copy = configuration.resources[1];
  assert.deepEqual(copy?.kind === "primitive" && copy.operations, [
    { name: "start", interval: 0, options: {}, metaSets: [{ id: "", score: 0, values: { p: "" } }] },
  ]);
});

test("a master whose only meta-attributes have a rule becomes promotable", () => {
  const rule = '<rule id="r" score="0"><expression id="e" attribute="x" operation="defined"/></rule>';
  const master = `<master id="m"><meta_attributes id="m-meta_attributes">${rule}</meta_attributes>${primitive("a")}</master>`;
  const [clone] = read(`<resources>${master}</resources>`).configuration.resources;
  assert.deepEqual(clone?.meta[0]?.values, { promotable: "true" });
});

test("clone-node-max makes a clone globally unique only in a CIB of Pacemaker 3", () => {
  const meta = '<meta_attributes id="m"><nvpair id="n" name="clone-node-max" value="2"/></meta_attributes>';
  const metaIn = (attributes: string) =>
    read(`<resources><clone id="c">${meta}${primitive("p")}</clone></resources>`, { attributes }).configuration
      .resources[0]?.meta[0]?.values;
  assert.deepEqual(metaIn('validate-with="pacemaker-3.9" crm_feature_set="3.19.6"'), { "clone-node-max": "2" });
  for (const attributes of ['validate-with="pacemaker-3.9" crm_feature_set="3.20.0"', 'validate-with="pacemaker-4.0"'])
    assert.deepEqual(metaIn(attributes), { "clone-node-max": "2", "globally-unique": "true" });
});
