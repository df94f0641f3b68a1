// Tags: full
/** What the short forms of ACL permissions grant, and what they withhold. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import type { Edit } from "../../../../src/core/cib/editing/edits.js";
import { validateConfiguration } from "../../../../src/core/cib/validation/validate.js";
import type { Request } from "../../../../src/core/protocol/client-api.js";
import { AccessControl } from "../../../../src/daemon/ipc/access-control.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";
import { clusterState } from "../../status/cluster-states.js";

const BASE = `
node lb1 attributes serial=1 maintenance=false
rsc_template base ocf:quorate:Dummy meta resource-stickiness=1
primitive db ocf:quorate:Stateful params password=secret op stop interval=0 on-fail=fence timeout=60s
clone dbs db meta promotable=true requires=fencing
primitive web ocf:quorate:Dummy params $id=fast 2: rule disk eq ssd state=/a params $id=slow 1: state=/b \\
  meta $id=strict 2: multiple-active=block meta $id=lax 1: multiple-active=stop_start
primitive lb2 ocf:quorate:Dummy
primitive power stonith:fence_sim
location cli-prefer-web web inf: lb1
location never web -inf: lb3
location connected web rule -inf: not_defined pingd
location licensed web rule 100: licence eq param{password}
location versions /^(w).*/ rule 100: version-%1 eq meta{version}
location probed lb2 resource-discovery=never rule -inf: #site-name eq east
colocation near inf: web dbs node-attribute=room
rsc_ticket only-here east: web
alert page /srv/page attributes level=1 meta user=hacluster to oncall
fencing_topology attr:pdu=a power
rsc_defaults rule rack eq 1 resource-stickiness=1
op_defaults timeout=30s
property cib-bootstrap-options: enable-acl=true stonith-enabled=true
property $id=other 5: stonith-enabled=false
`;

function parse(text: string): Configuration {
  const parsed = parseCrmText(text, "test", { nodeIds: { lb1: 1, lb2: 2, lb3: 3 } });
  assert.ok("configuration" in parsed && parsed.configuration, JSON.stringify(parsed));
  return parsed.configuration;
}

/** Each function returns "allowed", or the permission that the refusal asks for. */
function withRole(...permissions: string[]) {
  const acls = {
    aclRoles: [{ id: "role", permissions: ["read cib", ...permissions] }],
    aclTargets: [{ id: "alice", roles: ["role"] }],
  };
  const state = clusterState({ configuration: { ...parse(BASE), ...acls } });
  const send = (request: Request) => {
    const decision = new AccessControl(() => state).authorize({ name: "alice" }, request);
    return decision.kind === "refused" ? (/`(.*)`$/.exec(decision.message)?.[1] ?? decision.message) : "allowed";
  };
  const submit = (configuration: Configuration) =>
    send({ kind: "replace-configuration", configuration: { ...configuration, ...acls }, comment: "" });
  const edit = (change: Edit) => send({ kind: "edit", edit: change, comment: "" });
  return {
    send,
    submit,
    edit,
    add: (line: string) => submit(parse(BASE + line)),
    replace: (from: string | RegExp, to: string) => {
      assert.notEqual(BASE.replace(from, to), BASE);
      return submit(parse(BASE.replace(from, to)));
    },
    meta: (resource: string, name: string) =>
      edit({ kind: "resource-meta", resource, set: { [name]: "2" }, remove: [] }),
    attribute: (name: string) => edit({ kind: "node-attribute", node: "lb2", set: { [name]: "1" }, remove: [] }),
    transient: (name: string) => send({ kind: "set-status-attributes", node: "lb2", set: {}, remove: [name] }),
  };
}

test("everyday tasks need only their short forms", () => {
  const alice = withRole("write meta:web", "write location:web", "write nodeattr", "write status");
  const location = { kind: "add-location", resource: "web", node: "lb2" } as const;
  const answers = [
    alice.meta("web", "target-role"),
    alice.send({ kind: "restart", resource: "web" }),
    alice.send({ kind: "move", resource: "web", to: "lb2" }),
    alice.edit({ ...location, score: 1_000_000 }),
    alice.edit({ ...location, score: -1_000_000, until: "2030-01-01T00:00:00Z", role: "Promoted" }),
    alice.edit({ kind: "clear-locations", resource: "web" }),
    alice.add("location home web rule 100: rack eq 1"),
    ...["standby", "rack", "pingd", "#health-disk"].flatMap((name) => [alice.attribute(name), alice.transient(name)]),
    alice.transient("fail-count-web#monitor_10000"),
    alice.send({ kind: "cleanup", resource: "web" }),
  ];
  assert.deepEqual(
    answers,
    answers.map(() => "allowed"),
  );
});

test("options are privileged unless the registry says otherwise, under any spelling", () => {
  const names = ["promoted-max", "master-max", "promoted_max", "Target-Role", "clone-max", "globally-unique"];
  for (const name of [...names, "requires", "multiple-active", "trace", "stop_delay"]) {
    assert.equal(withRole("write meta:dbs", `write meta:dbs:${name}`).meta("dbs", name), "write cib", name);
    assert.equal(withRole("write cib").meta("dbs", name), "allowed", name);
  }
});

test("suspending the cluster's management needs a permission that names the option", () => {
  const maintenanceMode = { kind: "property", set: { "maintenance-mode": "true" }, remove: [] } as const;
  const attempts = (alice: ReturnType<typeof withRole>) => [
    alice.meta("web", "is-managed"),
    alice.attribute("maintenance"),
    alice.edit(maintenanceMode),
  ];
  const needed = ["write meta:web:is-managed", "write nodeattr:maintenance", "write property:maintenance-mode"];
  const broad = ["write meta:web", "write meta:dbs:is-managed", "write nodeattr", "write property"];
  assert.deepEqual(attempts(withRole(...broad)), needed);
  assert.deepEqual(attempts(withRole(...needed)), ["allowed", "allowed", "allowed"]);
});

test("a privileged setting cannot be removed, overridden or switched off", () => {
  const alice = withRole("write xpath:/cib/configuration");
  const changes: readonly (readonly [from: string | RegExp, to: string])[] = [
    [" requires=fencing", ""],
    ["meta promotable", "meta rule date lt 2000-01-01 promotable"],
    ["$id=lax 1:", "$id=lax 3:"],
    ["$id=lax", "$id=cib-bootstrap-options"],
    ["Dummy meta resource-stickiness=1", "Dummy meta requires=nothing"],
    [/rsc_defaults.*/, "$& requires=nothing"],
    ["on-fail=fence", "on-fail=ignore"],
    [/ op stop .*/, ""],
    ["timeout=30s", "timeout=1ms"],
    ["stonith-enabled=true", "fencing-enabled=true"],
    ["enable-acl=true", "enable-acl=true no-quorum-policy=ignore"],
    ["eq param{password}", "lt param{password}"],
    [/rsc_ticket.*/, ""],
    [/fencing_topology.*/, ""],
  ];
  for (const [from, to] of changes) assert.equal(alice.replace(from, to), "write cib", `${from} to ${to}`);
  assert.equal(alice.replace("timeout=60s", "timeout=90s"), "allowed");
  assert.equal(alice.replace("meta $id=strict", "meta $id=added 9: target-role=Stopped meta $id=strict"), "allowed");
  assert.equal(alice.replace(/(primitive db|clone dbs|colocation near).*/g, ""), "allowed");
});

test("the bootstrap set cannot lose its precedence by losing its id", () => {
  const configuration = parse(BASE);
  const properties = configuration.properties.map((set, index) => (index === 0 ? { ...set, id: "" } : set));
  assert.match(withRole("write meta:web").submit({ ...configuration, properties }), /write cib/);
});

test("a location permission cannot read parameters, stop probes, or reach root's constraints and other resources", () => {
  const alice = withRole("write location:web", "write ref:cli-prefer-db");
  for (const line of [
    "location x web rule 1: guess lte param{state}",
    "location x web rule 1: guess eq meta{state}",
    "location x web resource-discovery=never -inf: lb2",
    "location x /.*/ -inf: lb2",
    "location x { web dbs } -inf: lb2",
    "location cli-prefer-db power -inf: lb2",
    "order cli-prefer-db Mandatory: web power",
  ])
    assert.equal(alice.add(line), "write cib", line);
  assert.equal(alice.replace(/location never.*/, ""), "write ref:never");
  assert.equal(alice.replace("never web -inf", "never web 1"), "write ref:never");
  assert.equal(withRole("write ref:never").replace(/location never.*/, ""), "allowed");
  assert.equal(alice.replace("cli-prefer-web web", "x dbs"), "write location:dbs");
});

test("a rule cannot publish a node attribute that is hidden from its author", () => {
  const alice = withRole("write location:web", "deny nodeattr:serial");
  const hidden = parse(`${BASE.replace("serial=1 ", "")}location x web rule 1: serial lt 5`);
  assert.equal(alice.submit(hidden), "read cib");
});

test("a rule cannot publish a node attribute that existing rules test without revealing its value", () => {
  const alice = withRole("write location:web", "deny nodeattr:pingd", "deny nodeattr:licence");
  for (const rule of ["1: pingd lt 5", "1: licence gt m", "pingd: defined pingd"])
    assert.equal(alice.add(`location x web rule ${rule}`), "read cib", rule);
  for (const rule of ["1: defined pingd", "1: rack eq 2"])
    assert.equal(alice.add(`location x web rule ${rule}`), "allowed", rule);
});

test("node attributes that the cluster acts on, or that switch or probe a setting, are privileged", () => {
  const alice = withRole("write nodeattr", "write status");
  const switches = ["disk", "licence", "version-w", "site-name", "room", "pdu"];
  for (const name of ["master-db", "terminate", "#node-unfenced", "#uname", ...switches])
    assert.deepEqual([alice.attribute(name), alice.transient(name)], ["write cib", "write cib"], name);
  assert.equal(alice.attribute("fail-count-db#start_0"), "write cib");
  assert.equal(alice.transient("maintenance"), "write cib");
});

test("write status neither injects failures nor edits tickets", () => {
  const { send } = withRole("write status");
  assert.equal(send({ kind: "fail", resource: "db", node: "lb1" }), "write cib");
  assert.equal(send({ kind: "change-ticket", ticket: "east", set: { expires: "0" }, remove: [] }), "write cib");
});

test("the short forms for a resource do not cover a node or template with that name", () => {
  assert.equal(withRole("write params:lb2").attribute("standby"), "write nodeattr:standby");
  const change = (permission: string) =>
    withRole(permission).replace("Dummy meta resource-stickiness=1", "Dummy meta resource-stickiness=2");
  assert.match(change("write meta:base"), /^write xpath:\/\/template/);
  assert.equal(change(change("write meta:base")), "allowed");
});

test("a role that names a privileged option is warned about", () => {
  const permissions = [
    "write meta:dbs:requires",
    "write property:fencing-enabled",
    "write meta:dbs:is-managed",
    "deny meta:dbs:requires",
  ];
  const issues = validateConfiguration({ ...parse(BASE), aclRoles: [{ id: "role", permissions }] }, { nodes: [] });
  assert.deepEqual(
    issues.filter(({ path }) => path[0] === "acl_roles").map(({ severity, path }) => [severity, path.at(-1)]),
    [
      ["warning", "0"],
      ["warning", "1"],
    ],
  );
});

test("a permission for alerts does not reach another user's account", () => {
  const alice = withRole("write xpath://alerts");
  assert.equal(alice.add("alert new /bin/true"), "allowed");
  assert.equal(alice.add("alert new /bin/true meta user=root"), "write cib");
  assert.equal(alice.replace("/srv/page", "/bin/sh"), "write cib");
  assert.equal(alice.replace("level=1", "LD_PRELOAD=/tmp/x"), "write cib");
  assert.equal(alice.replace("oncall", "/etc/passwd"), "write cib");
});
