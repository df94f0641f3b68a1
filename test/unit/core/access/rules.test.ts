/** ACL evaluation, with one case for each rule in Pacemaker's manual. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { suggestSubject } from "../../../../src/core/access/required-access.js";
import { accessAt, filterReadable, findDeniedChange, userPermissions } from "../../../../src/core/access/rules.js";
import { type Permission, parsePermission } from "../../../../src/core/cib/acl/permission.js";
import type { CibElement } from "../../../../src/core/cib/acl/xpath.js";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";

function element(tag: string, attributes: CibElement["attributes"] = {}, ...children: CibElement[]): CibElement {
  return { tag, attributes, children };
}

interface CibVariant {
  readonly role?: string;
  readonly ip?: string;
  readonly mode?: string;
  readonly pin?: boolean;
  readonly more?: readonly CibElement[];
}

/** A CIB with a primitive in a group, a cluster property and, optionally, a location constraint. */
function cib({ role, ip = "192.0.2.1", mode = "false", pin = false, more = [] }: CibVariant = {}): CibElement {
  const pair = (set: string, name: string, value: string) => element("nvpair", { id: `${set}-${name}`, name, value });
  const meta = role === undefined ? [] : [element("meta_attributes", { id: "m" }, pair("m", "target-role", role))];
  const params = element("instance_attributes", { id: "p" }, pair("p", "ip", ip), pair("p", "password", "x"));
  const vip = element("primitive", { id: "vip", class: "ocf", type: "IPaddr2" }, params, ...meta);
  const constraint = element("rsc_location", { id: "cli-prefer-vip", rsc: "vip", node: "lb1", score: "INFINITY" });
  const options = element("cluster_property_set", { id: "o" }, pair("o", "maintenance-mode", mode));
  return element(
    "cib",
    {},
    element(
      "configuration",
      {},
      element("crm_config", {}, options),
      element("resources", {}, element("group", { id: "web", description: "why" }, vip), ...more),
      element("constraints", {}, ...(pin ? [constraint] : [])),
    ),
  );
}

function permissions(...texts: readonly string[]): readonly Permission[] {
  return texts.map((text) => {
    const parsed = parsePermission(text);
    assert.ok("kind" in parsed, JSON.stringify(parsed));
    return parsed;
  });
}

/** The subject of the permission that the change lacks, or undefined if it is allowed. */
function missingPermission(rules: readonly string[], before: CibVariant, after: CibVariant): string | undefined {
  const chain = findDeniedChange(permissions(...rules), cib(before), cib(after));
  return chain && suggestSubject(chain, cib(before));
}

test("a change needs write access, and the refusal names the narrowest sufficient permission", () => {
  const cases: readonly (readonly [needed: string, before: CibVariant, after: CibVariant])[] = [
    ["meta:vip:target-role", { role: "Started" }, { role: "Stopped" }],
    ["meta:vip:target-role", {}, { role: "Stopped" }],
    ["meta:vip:target-role", { role: "Stopped" }, {}],
    ["params:vip:ip", {}, { ip: "192.0.2.2" }],
    ["property:maintenance-mode", {}, { mode: "true" }],
    ["location:vip", {}, { pin: true }],
    ["location:vip", { pin: true }, {}],
    ["xpath://primitive[@id='db']", {}, { more: [element("primitive", { id: "db", type: "Dummy" })] }],
  ];
  for (const [subject, before, after] of cases) {
    assert.equal(missingPermission(["read cib"], before, after), subject);
    assert.equal(missingPermission([`write ${subject}`], before, after), undefined, subject);
    assert.equal(missingPermission(["write cib", `deny ${subject}`], before, after), subject);
  }
  assert.equal(missingPermission([], { role: "Stopped" }, { role: "Stopped" }), undefined);
});

test("the innermost permission wins; on one element deny overrides write, which overrides read", () => {
  const role = [{ role: "Started" }, { role: "Stopped" }] as const;
  assert.equal(missingPermission(["write ref:vip"], ...role), undefined);
  assert.equal(missingPermission(["write ref:web", "read ref:vip"], ...role), "meta:vip:target-role");
  assert.equal(missingPermission(["deny ref:web", "write ref:vip"], ...role), undefined);
  assert.equal(missingPermission(["read ref:vip", "write ref:vip"], ...role), undefined);
  assert.equal(missingPermission(["write ref:vip", "deny ref:vip"], ...role), "meta:vip:target-role");
  assert.equal(missingPermission(["write type:nvpair attribute:value"], ...role), undefined);
  assert.equal(missingPermission(["write type:nvpair attribute:score"], ...role), "meta:vip:target-role");
});

test("unreadable elements are hidden, and ancestors of readable ones keep only their identity", () => {
  const fullCib = cib({ role: "Started" });
  assert.equal(filterReadable(permissions("read cib"), fullCib), fullCib);
  assert.equal(filterReadable(permissions("read ref:other"), fullCib), undefined);
  const listNames = (from: CibElement | undefined): readonly string[] =>
    from ? [from.attributes.name ?? from.tag, ...from.children.flatMap(listNames)] : [];
  const visible = filterReadable(
    permissions("read cib", "deny params:vip", "read params:vip:ip", "deny property"),
    fullCib,
  );
  assert.deepEqual(listNames(visible), [
    ...["cib", "configuration", "resources", "group", "primitive", "instance_attributes", "ip"],
    ...["meta_attributes", "target-role", "constraints"],
  ]);
  const targetRoleOnly = filterReadable(permissions("read meta:vip:target-role"), fullCib);
  const group = targetRoleOnly?.children[0]?.children[0]?.children[0];
  assert.deepEqual(group?.attributes, { id: "web" });
  assert.deepEqual(group?.children[0]?.attributes, { id: "vip", class: "ocf", type: "IPaddr2" });
});

test("with enable-acl, only root and hacluster have access without a role", () => {
  const configuration = {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf({ "enable-acl": "true" }),
    aclRoles: [
      { id: "reader", permissions: ["read cib"] },
      { id: "other", permissions: ["write cib"] },
    ],
    aclTargets: ["joe", "root", "hacluster", "eve"].map((id) => ({ id, roles: id === "eve" ? [] : ["reader"] })),
  };
  const statusAccess = (user: string, overrides = {}) => {
    const granted = userPermissions(user, { ...configuration, ...overrides });
    return granted && accessAt(granted, "cib", "status");
  };
  assert.deepEqual(
    ["joe", "eve", "ann", "root", "hacluster"].map((user) => statusAccess(user)),
    ["read", "deny", "deny", undefined, undefined],
  );
  assert.equal(statusAccess("joe", { properties: [] }), undefined);
});
