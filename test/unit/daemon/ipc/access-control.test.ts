/** The responses that users with ACLs receive, and the requests that are forwarded for them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  parseElement,
  rebasedConfiguration,
  stateElement,
} from "../../../../src/cli/operations/backends/conversion.js";
import { createElement } from "../../../../src/cli/tools/cib-xml/edits.js";
import { allResources, type Configuration } from "../../../../src/core/cib/configuration.js";
import { withServerStates } from "../../../../src/core/cib/health/server-states.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import type { ClusterState, Request } from "../../../../src/core/protocol/client-api.js";
import { AccessControl } from "../../../../src/daemon/ipc/access-control.js";
import { readCib } from "../../../../src/formats/cib-xml/reader.js";
import { element } from "../../../../src/formats/xml/element.js";
import { CONFIGURATION, clusterState, HAPROXY, VIP, WEB } from "../../status/cluster-states.js";

const SECRET = { ...VIP, params: optionsOf({ ip: "192.0.2.1", password: "secret" }) };
const WITH_ACLS: Configuration = {
  ...CONFIGURATION,
  properties: optionsOf({ "stonith-enabled": "true", "enable-acl": "true" }),
  resources: [
    ...CONFIGURATION.resources.slice(0, 1),
    { ...WEB, members: [SECRET, HAPROXY] },
    ...CONFIGURATION.resources.slice(2),
  ],
  constraints: [{ kind: "location", id: "l-api", resource: "cl-api", node: "lb1", score: 5 }],
  aclRoles: [
    { id: "reader", permissions: ["read cib", "deny ref:cl-api", "deny params:vip:password"] },
    { id: "mover", permissions: ["write meta:g-web:target-role", "write location:g-web"] },
    { id: "no-status", permissions: ["write cib", "deny status"] },
    { id: "almost-all", permissions: ["write cib", "deny ref:cl-api"] },
    { id: "all", permissions: ["write cib"] },
  ],
  aclTargets: [
    { id: "joe", roles: ["reader", "mover"] },
    { id: "eve", roles: ["no-status"] },
    { id: "liz", roles: ["almost-all"] },
    { id: "max", roles: ["all"] },
  ],
};
const STATE: ClusterState = clusterState({ configuration: WITH_ACLS });
const access = new AccessControl(() => STATE);
const joe = { name: "joe" };

function authorize(request: Request, caller = joe): string {
  const decision = access.authorize(caller, request);
  return decision.kind === "allowed" ? decision.request.kind : decision.message;
}

const stopEdit = (resource: string) =>
  ({ kind: "resource-meta", resource, set: { "target-role": "Stopped" }, remove: [] }) as const;

test("a request is allowed by the user's roles, or denied with the missing permission", () => {
  const edit = (resource: string) => authorize({ kind: "edit", edit: stopEdit(resource), comment: "" });
  assert.equal(edit("g-web"), "replace-configuration");
  assert.equal(
    edit("vip"),
    "joe may not change nvpair target-role: none of this user's roles grants `write meta:vip:target-role`",
  );
  assert.equal(authorize({ kind: "move", resource: "g-web", to: "lb2" }), "move");
  assert.equal(authorize({ kind: "restart", resource: "g-web" }), "restart");
  const refused: readonly (readonly [Request, string])[] = [
    [{ kind: "move", resource: "fence-lb1", to: "lb2" }, "write location:fence-lb1"],
    [{ kind: "restart", resource: "haproxy" }, "write meta:haproxy:target-role"],
    [{ kind: "cleanup" }, "write status"],
    [{ kind: "fence", node: "lb2" }, "write cib"],
    [{ kind: "change-secret", resource: "vip", name: "ip", change: "stash", comment: "" }, "write params:vip:ip"],
  ];
  for (const [request, permission] of refused) assert.match(authorize(request), new RegExp(`none.*\`${permission}\``));
  assert.match(access.authorizeInvite(joe)?.message ?? "", /write cib/);
});

test("crm backend can be delegated on its own", () => {
  const aclRoles = [{ id: "deployer", permissions: ["read cib", "write params:haproxy:server_states"] }];
  const plain = { ...WITH_ACLS, aclRoles, aclTargets: [{ id: "joe", roles: ["deployer"] }] };
  const drained = withServerStates(plain, "haproxy", "app/one=drain");
  const decide = (before: Configuration, configuration: Configuration) =>
    new AccessControl(() => clusterState({ configuration: before })).authorize(joe, {
      kind: "replace-configuration",
      configuration,
      comment: "",
    }).kind;
  assert.deepEqual([decide(plain, drained), decide(drained, plain)], ["allowed", "allowed"]);
  assert.equal(decide(WITH_ACLS, withServerStates(WITH_ACLS, "haproxy", "app/one=drain")), "refused");
});

test("a restricted user can set neither secrets nor the record of the applied file", () => {
  const configuration = {
    ...WITH_ACLS,
    aclRoles: [{ id: "deployer", permissions: ["read cib", "write params:haproxy:server_states"] }],
    aclTargets: [{ id: "joe", roles: ["deployer"] }],
  };
  const applied = { declared: ["resources/vip"], digests: [], time: 0 };
  const request = { kind: "replace-configuration", configuration, applied, secrets: {}, comment: "" } as const;
  const decision = new AccessControl(() => clusterState({ configuration })).authorize(joe, request);
  assert.ok(decision.kind === "allowed");
  assert.ok(!("applied" in decision.request) && !("secrets" in decision.request));
});

test("only root may restore a backup, with or without ACLs", () => {
  const request = { kind: "restore-backup", configuration: CONFIGURATION, secrets: {}, comment: "" } as const;
  for (const control of [access, new AccessControl(() => clusterState({ configuration: CONFIGURATION }))]) {
    const decide = (name: string) => control.authorize({ name }, request).kind;
    assert.deepEqual([decide("root"), decide("max")], ["allowed", "refused"]);
  }
});

test("only root may inspect or change a node's programs, with or without ACLs", () => {
  for (const request of [
    { kind: "inspect-host", node: "lb1", task: "read-files", subject: "/etc/shadow" },
    { kind: "change-host", node: "lb1", task: "retire", subject: "keepalived" },
  ] as const) {
    for (const control of [access, new AccessControl(() => clusterState({ configuration: CONFIGURATION }))]) {
      const decide = (name: string) => control.authorize({ name }, request).kind;
      assert.deepEqual([decide("root"), decide("max")], ["allowed", "refused"]);
    }
  }
});

test("an edit is forwarded as the complete checked configuration with its base revision", () => {
  const decision = access.authorize(joe, { kind: "edit", edit: stopEdit("g-web"), comment: "stop" });
  assert.ok(decision.kind === "allowed" && decision.request.kind === "replace-configuration");
  const { base, configuration, comment } = decision.request;
  assert.deepEqual([base, comment], [STATE.revision.version, "stop"]);
  const changed = configuration.resources.find(({ id }) => id === "g-web");
  assert.deepEqual(changed?.meta, optionsOf({ "target-role": "Stopped" }));
});

function seenBy(name: string): ClusterState {
  const response = access.filterResponse({ name }, { kind: "state", state: STATE });
  assert.ok(response.kind === "state", JSON.stringify(response));
  return response.state;
}

test("hidden objects are left out of responses and preserved on write-back", () => {
  const { revision, status } = seenBy("joe");
  const shown = revision.configuration;
  assert.deepEqual(
    allResources(shown).map(({ id }) => id),
    ["fence-lb1", "g-web", "vip", "haproxy"],
  );
  assert.deepEqual(shown.constraints, []);
  assert.doesNotMatch(JSON.stringify([shown, status]), /secret|"api"/);
  assert.equal(seenBy("hacluster"), STATE);

  const resources = shown.resources.map((each) =>
    each.id === "g-web" ? { ...each, meta: optionsOf({ "target-role": "Stopped" }) } : each,
  );
  const request = { kind: "replace-configuration", configuration: { ...shown, resources }, comment: "" } as const;
  const decision = access.authorize(joe, request);
  assert.ok(decision.kind === "allowed" && decision.request.kind === "replace-configuration", JSON.stringify(decision));
  const { configuration } = decision.request;
  assert.deepEqual(configuration.constraints, WITH_ACLS.constraints);
  assert.match(JSON.stringify(configuration), /secret/);
  const deletion = { ...request, configuration: { ...shown, resources: shown.resources.slice(1) } };
  assert.match(authorize(deletion), /may not change primitive fence-lb1.*`write ref:fence-lb1`/);
  assert.match(authorize({ ...request, configuration: { ...shown, resources: [] } }), /may not change primitive/);
  const older = { epoch: 1, number: 3 };
  assert.match(authorize({ ...request, base: older }), /has changed since/);
});

test("a user can delete a writable object without affecting hidden ones", () => {
  const shown = seenBy("liz").revision.configuration;
  assert.doesNotMatch(JSON.stringify([shown.resources, shown.constraints]), /cl-api/);
  const configuration = { ...shown, resources: shown.resources.slice(1) };
  const caller = { name: "liz" };
  const decision = access.authorize(caller, { kind: "replace-configuration", configuration, comment: "" });
  assert.ok(decision.kind === "allowed" && decision.request.kind === "replace-configuration");
  assert.deepEqual(decision.request.configuration, { ...WITH_ACLS, resources: WITH_ACLS.resources.slice(1) });
});

test("reading needs access to the status, and a user without roles may do nothing", () => {
  const stateResponse = (caller: typeof joe) => access.filterResponse(caller, { kind: "state", state: STATE });
  const eve = stateResponse({ name: "eve" });
  assert.match(
    eve.kind === "refused" ? eve.message : "",
    /eve may not see the status: none of this user's roles grants `read status`/,
  );
  const ann = { name: "ann" };
  assert.equal(stateResponse(ann).kind, "refused");
  assert.match(authorize({ kind: "cleanup" }, ann), /ann may not change the status/);
  const unnamed = { name: "uid 7001", isUnnamed: true };
  assert.equal(stateResponse(unnamed).kind, "refused");
  assert.match(authorize({ kind: "cleanup" }, unnamed), /uid 7001 may not/);
  assert.equal(authorize({ kind: "cleanup" }, { name: "root" }), "cleanup");
});

test("a nodeattr permission allows setting an attribute on a node that has none yet", () => {
  const aclRoles = [{ id: "mover", permissions: ["read cib", "write nodeattr:standby"] }];
  const state = clusterState({ configuration: { ...WITH_ACLS, nodes: {}, aclRoles } });
  const set = (name: string) => {
    const edit = { kind: "node-attribute", node: "lb2", set: { [name]: "on" }, remove: [] } as const;
    return new AccessControl(() => state).authorize(joe, { kind: "edit", edit, comment: "" }).kind;
  };
  assert.deepEqual([set("standby"), set("maintenance")], ["allowed", "refused"]);
  assert.deepEqual([set("standby-comment"), set("standby-other")], ["allowed", "refused"]);
});

/** Adds a constraint to the XML that the user sees, as cibadmin does, and returns the decision. */
function addLocationAsXml(name: string, rsc: string) {
  const seen = seenBy(name);
  const location = element("rsc_location", { id: "new", rsc, node: "lb2", score: "+5", description: "noted" });
  const cib = createElement(stateElement(seen), [0, 3], location);
  const configuration = rebasedConfiguration(parseElement(cib).configuration, seen);
  return access.authorize({ name }, { kind: "replace-configuration", configuration, comment: "" });
}

test("writing back a filtered view as XML keeps hidden objects and passwords", () => {
  const decision = addLocationAsXml("joe", "g-web");
  assert.ok(decision.kind === "allowed" && decision.request.kind === "replace-configuration", JSON.stringify(decision));
  const { constraints, ...rest } = decision.request.configuration;
  assert.deepEqual({ ...rest, constraints: constraints.filter(({ id }) => id !== "new") }, WITH_ACLS);
  assert.equal(constraints.length, 2);
  assert.equal(addLocationAsXml("joe", "fence-lb1").kind, "refused");
});

test("only a user who may write everything can store XML notes", () => {
  assert.match(JSON.stringify(addLocationAsXml("max", "g-web")), /"written":"noted"/);
  assert.doesNotMatch(JSON.stringify(addLocationAsXml("liz", "g-web")), /xmlNotes/);
});

test("permissions apply to the ids that a query of the CIB shows", () => {
  const primitive = (id: string, content: string) =>
    `<primitive id="${id}" class="ocf" provider="quorate" type="Dummy">${content}</primitive>`;
  const set = (tag: string, id: string, name: string, value: string) =>
    `<${tag} id="${id}"><nvpair id="${id}-1" name="${name}" value="${value}"/></${tag}>`;
  const { configuration: parsed, problems } = readCib(
    `<cib><configuration>
      <nodes><node id="1" uname="lb1">${set("instance_attributes", "n", "rack", "hidden-rack")}</node></nodes>
      <resources>
        ${primitive("a", set("instance_attributes", "login", "token", "hidden-token"))}
        ${primitive("b", `<instance_attributes id-ref="login"/>${set("meta_attributes", "m", "target-role", "Started")}`)}
        ${primitive("c", set("instance_attributes", "other", "token", "visible-token"))}
      </resources>
    </configuration></cib>`,
    "",
  );
  assert.deepEqual(problems, []);
  const permissions = ["read cib", "deny ref:login-1", "deny xpath://node[@id='1']", "write ref:m"];
  const aclRoles = [{ id: "mover", permissions }];
  const aclTargets = [{ id: "joe", roles: ["mover"] }];
  const state = clusterState({ configuration: { ...parsed, properties: WITH_ACLS.properties, aclRoles, aclTargets } });
  const control = new AccessControl(() => state);
  const response = control.filterResponse(joe, { kind: "state", state });
  assert.ok(response.kind === "state");
  const seen = JSON.stringify(response.state.revision.configuration);
  assert.match(seen, /visible-token/);
  assert.doesNotMatch(seen, /hidden-/);
  const stop = (id: string) => control.authorize(joe, { kind: "edit", edit: stopEdit(id), comment: "" }).kind;
  assert.deepEqual([stop("b"), stop("c")], ["allowed", "refused"]);
});
