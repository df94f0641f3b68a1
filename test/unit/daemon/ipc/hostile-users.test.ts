/** Attempts of restricted users to write or read more than their roles allow. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration, Primitive } from "../../../../src/core/cib/configuration.js";
import type { Edit } from "../../../../src/core/cib/editing/edits.js";
import { effectiveValues, optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import type { Request } from "../../../../src/core/protocol/client-api.js";
import { AccessControl } from "../../../../src/daemon/ipc/access-control.js";
import { CONFIGURATION, clusterState, member, primitive, record } from "../../status/cluster-states.js";

const DB = primitive("db", "ocf:quorate:Dummy", { params: optionsOf({ pin: "hidden-pin", key: "lrm://" }) });
const JOB = primitive("job", "ocf:quorate:Dummy", { template: "base" });
const ALICE = { name: "alice" };

function withRole(...permissions: string[]) {
  const configuration: Configuration = {
    ...CONFIGURATION,
    properties: optionsOf({ "enable-acl": "true" }),
    templates: [{ ...primitive("base", "ocf:quorate:Dummy"), kind: "template" }],
    resources: [DB, JOB],
    constraints: [{ kind: "location", id: "cli-prefer-db", resource: "db", node: "lb2", score: 1_000_000 }],
    aclRoles: [{ id: "role", permissions }],
    aclTargets: [{ id: "alice", roles: ["role"] }],
  };
  const nodes = { lb1: member([record(DB, "start", { digest: "the-digest", exitReason: "hidden-pin" })]) };
  const plain = clusterState({ configuration, nodes });
  const state = {
    ...plain,
    revision: { ...plain.revision, comment: "pin=hidden-pin", secrets: { db: { key: "the-secret" } } },
  };
  const access = new AccessControl(() => state);
  const sendRequest = (request: Request) => {
    const decision = access.authorize(ALICE, request);
    return decision.kind === "refused" ? decision.message : "allowed";
  };
  const replace = (change: Partial<Configuration>) =>
    sendRequest({ kind: "replace-configuration", configuration: { ...configuration, ...change }, comment: "" });
  const edit = (change: Edit) => sendRequest({ kind: "edit", edit: change, comment: "" });
  return { access, state, sendRequest, replace, edit };
}

test("a change that has no representation in the CIB is refused", () => {
  const { replace } = withRole("read cib", "write meta:db");
  assert.match(replace({ resources: [DB, { ...JOB, agent: { class: "lsb", type: "halt" } }] }), /job\.agent/);
  assert.match(replace({ resources: [DB, { ...JOB, addedLater: "x" } as Primitive] }), /job\.addedLater/);
  const meta = [{ id: "", score: 0, values: { "target-role": "Stopped" } }];
  assert.equal(replace({ resources: [{ ...DB, meta }, JOB] }), "allowed");
});

test("a permission for an id does not cover another element that is given this id", () => {
  for (const id of ["cli-prefer-db", "unused"]) {
    const { replace } = withRole("read cib", `write ref:${id}`);
    const params = [{ id, score: 0, values: { state: "/x" } }];
    assert.match(replace({ resources: [DB, { ...JOB, params }] }), /may not change/);
    assert.match(replace({ resources: [DB, JOB, primitive(id, "lsb:halt")] }), /write xpath:\/\/primitive/);
  }
  assert.equal(withRole("read cib", "write ref:cli-prefer-db").replace({ constraints: [] }), "allowed");
});

test("a reader's request never reaches the DC, even if it would change nothing now", () => {
  const { sendRequest, replace } = withRole("read cib");
  assert.match(replace({}), /may not change the configuration/);
  assert.match(sendRequest({ kind: "move", resource: "db", to: "lb2" }), /write location:db/);
  assert.match(sendRequest({ kind: "restart", resource: "created-soon" }), /not found/);
});

test("the alerts of a reader's request are not searched for secrets", () => {
  const { sendRequest } = withRole("read cib");
  const configuration = {
    ...CONFIGURATION,
    get alerts() {
      return assert.fail("the alerts were read");
    },
  };
  assert.match(sendRequest({ kind: "replace-configuration", configuration, comment: "://" }), /may not change/);
});

test("settings that affect more than their own object need `write cib`", () => {
  const attempts = ({ sendRequest, edit }: ReturnType<typeof withRole>) => [
    edit({ kind: "resource-meta", resource: "db", set: { "trace-directory": "/etc/cron.d" }, remove: [] }),
    edit({ kind: "property", set: {}, remove: ["enable-acl"] }),
    edit({ kind: "node-attribute", node: "lb1", set: { terminate: "true" }, remove: [] }),
    sendRequest({ kind: "set-status-attributes", node: "lb1", set: { terminate: "true" }, remove: [] }),
    sendRequest({ kind: "change-secret", resource: "db", name: "key", change: "unstash", comment: "" }),
  ];
  const operator = withRole("read cib", "write ref:db", "write property", "write node", "write status");
  for (const answer of attempts(operator)) assert.match(answer, /`write cib`/);
  for (const answer of attempts(withRole("write cib"))) assert.equal(answer, "allowed");
  assert.match(
    withRole("read cib", "write status", "deny ref:db").sendRequest({ kind: "cleanup", resource: "db" }),
    /may not/,
  );
});

test("the response does not reveal whether a guess at a hidden value is right", () => {
  const { edit, replace } = withRole("read cib", "write meta:db", "deny params:db:pin");
  const guess = (pin: string) => [
    edit({ kind: "resource-params", resource: "db", set: { pin }, remove: [] }),
    replace({ resources: [{ ...DB, params: optionsOf({ ...effectiveValues(DB.params), pin }) }, JOB] }),
  ];
  assert.deepEqual(guess("hidden-pin"), guess("wrong"));
});

test("secrets, digests and denied values are in neither state nor history", () => {
  const visibleText = (...permissions: string[]) => {
    const { access, state } = withRole(...permissions);
    const resources = [
      { ...DB, params: optionsOf({ key: "the-secret" }) },
      { ...DB, id: "old-name" },
    ];
    const configuration = { ...state.revision.configuration, resources };
    const revisions = [{ ...state.revision, configuration, comment: "key=the-secret" }];
    return JSON.stringify([
      access.filterResponse(ALICE, { kind: "state", state }),
      access.filterResponse(ALICE, { kind: "history", revisions }),
    ]);
  };
  assert.match(visibleText("write cib"), /the-secret/);
  assert.doesNotMatch(visibleText("write cib"), /key=the-secret/);
  assert.match(visibleText("read cib"), /hidden-pin/);
  assert.doesNotMatch(visibleText("read cib"), /the-secret|the-digest/);
  assert.doesNotMatch(visibleText("read cib", "deny params:db:pin"), /the-secret|the-digest|hidden-pin/);
});

test("a redacted configuration cannot be loaded back", () => {
  assert.match(
    withRole("write cib").replace({ resources: [{ ...DB, params: optionsOf({ pin: "******" }) }] }),
    /hidden value/,
  );
});

test("an object with a hidden part cannot be deleted", () => {
  assert.match(withRole("write cib", "deny params:db:pin").replace({ resources: [JOB] }), /partly hidden by ACLs/);
});

test("rights and sizes are checked before a configuration is converted to XML", () => {
  const params = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`p${index}`, ""]));
  const resourcesWith = (id: string, count: number) => [
    primitive(id, "ocf:quorate:Dummy", { params: [{ id: "", score: 0, values: params(count) }] }),
  ];
  // As XML, this would take a gigabyte.
  const resources = resourcesWith("x".repeat(100_000), 10_000);
  assert.match(withRole().replace({ resources }), /may not change the configuration/);
  assert.match(withRole("read cib").replace({ resources }), /may not change the configuration/);
  const { replace, edit } = withRole("read cib", "write meta:db");
  assert.match(replace({ resources }), /exceeds the size limits/);
  assert.match(replace({ resources: resourcesWith("x", 40_000) }), /may not add more than 256 KiB/);
  assert.match(edit({ kind: "resource-meta", resource: "db", set: params(40_000), remove: [] }), /256 KiB/);
});

test("a user without a role cannot start readiness tests", () => {
  assert.match(withRole().sendRequest({ kind: "check-readiness" }), /read status/);
  assert.equal(withRole("read status").sendRequest({ kind: "check-readiness" }), "allowed");
});
