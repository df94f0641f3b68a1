/** Beside a Pacemaker with ACLs, membership of haclient grants nothing. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { AccessControl } from "../../../../src/daemon/ipc/access-control.js";
import { PacemakerAcls } from "../../../../src/daemon/ipc/pacemaker-acls.js";
import { CONFIGURATION, clusterState } from "../../status/cluster-states.js";

const ALICE = { name: "alice", isUnderPacemakerAcls: true };

test("the saved CIB is followed, and counts as restricted in doubt", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-cib-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "cib.xml");
  const acls = new PacemakerAcls(path);
  const setting = (value: string) => `<nvpair id="a" value="${value}" name="enable-acl"/>`;
  assert.equal(await acls.areEnabled(), false);
  for (const [options, expected] of [
    ["", false],
    [setting("yes"), true],
    [setting("false"), false],
    [setting("false") + setting("true"), true],
    [`<!-- </crm_config> -->${" ".repeat(2 ** 21)}${setting("true")}`, true],
  ] as const) {
    writeFileSync(path, `<cib><configuration><crm_config>${options}</crm_config></configuration></cib>`);
    assert.equal(await acls.areEnabled(), expected, options.slice(0, 100));
  }
  assert.equal(await new PacemakerAcls(directory).areEnabled(), true);
});

test("without ACLs of its own, the cluster admits only root and hacluster", () => {
  const state = clusterState();
  const access = new AccessControl(() => state);
  assert.match(JSON.stringify(access.authorize(ALICE, { kind: "cleanup" })), /refused.*Pacemaker.*enable-acl=true/);
  assert.equal(access.authorizeInvite(ALICE)?.kind, "refused");
  assert.equal(access.filterResponse(ALICE, { kind: "state", state }).kind, "refused");
  for (const caller of [{ name: "alice" }, { ...ALICE, name: "hacluster" }])
    assert.equal(access.authorize(caller, { kind: "cleanup" }).kind, "allowed");
});

test("the cluster's own ACLs apply once they are enabled", () => {
  const configuration = {
    ...CONFIGURATION,
    properties: optionsOf({ "enable-acl": "true" }),
    aclRoles: [{ id: "operator", permissions: ["write status"] }],
    aclTargets: [{ id: "alice", roles: ["operator"] }],
  };
  const access = new AccessControl(() => clusterState({ configuration }));
  assert.equal(access.authorize(ALICE, { kind: "cleanup" }).kind, "allowed");
});
