/** Parsing of ACL permissions, their short forms and the XPath subset. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  parsePermission,
  renamePermissionIds,
  subjectToXPath,
  xpathToSubject,
} from "../../../../../src/core/cib/acl/permission.js";
import { parseXPath, selects } from "../../../../../src/core/cib/acl/xpath.js";

test("short forms convert to an XPath and back", () => {
  const cases: readonly (readonly [shortForm: string, xpath: string])[] = [
    ["cib", "/cib"],
    ["meta:vip:target-role", "//*[@id='vip']/meta_attributes/nvpair[@name='target-role']"],
    ["params:vip", "//*[@id='vip']/instance_attributes"],
    ["location:g-web", "//rsc_location[@rsc='g-web']"],
    ["property:maintenance-mode", "//crm_config//nvpair[@name='maintenance-mode']"],
    ["type:fencing-level attribute:target", "//fencing-level[@target]"],
    ["xpath:/cib/configuration/acls", "/cib/configuration/acls"],
  ];
  for (const [subject, xpath] of cases) {
    assert.equal(subjectToXPath(subject), xpath);
    assert.equal(xpathToSubject(xpath), subject);
  }
  assert.equal(subjectToXPath("tag:primitive"), subjectToXPath("type:primitive"));
});

test("malformed permissions and unsupported XPaths are refused", () => {
  const malformed = ["write", "look cib", "read vip", "read meta:", "read xpath:", "read cib more"];
  const unsupported = [
    "cib",
    "/cib/",
    "//a[1]",
    "//a[@b='c' or @d]",
    "//a|//b",
    "//a/@b",
    "//a[contains(@b,'c')]",
    "/a[b]",
    "//a['b']",
  ];
  for (const text of [...malformed, ...unsupported.map((xpath) => `deny xpath:${xpath}`)]) {
    assert.ok("problem" in parsePermission(text), text);
  }
});

test("an XPath selects elements by its steps and predicates", () => {
  const chain = ["cib", "a", "b", "a", "c"].map((tag, index) => ({
    tag,
    attributes: { id: String(index) },
    children: [],
  }));
  const cases: readonly (readonly [xpath: string, selected: boolean])[] = [
    ["//c", true],
    ["/c", false],
    ["/cib//c", true],
    ["/cib/c", false],
    ["/cib/a/b/a/c", true],
    ["//a/c", true],
    ["//b/c", false],
    ["//b//c", true],
    ["//a[@id='1']//c", true],
    ["//a[@id='1']/c", false],
    ["//*[@id='4' and @id]", true],
    [`//c[@id="4"][@name]`, false],
    ["//a", false],
  ];
  for (const [text, selected] of cases) {
    const xpath = parseXPath(text);
    assert.ok(xpath, text);
    assert.equal(selects(xpath, chain), selected, text);
  }
});

test("renaming an object updates the permissions that refer to it", () => {
  const rename = (id: string) => (id === "vip" ? "address" : id);
  assert.equal(renamePermissionIds("deny ref:vip", rename), "deny ref:address");
  assert.equal(renamePermissionIds("write location:vip", rename), "write location:address");
  assert.equal(
    renamePermissionIds('read xpath://primitive[@id="vip"]//nvpair', rename),
    'read xpath://primitive[@id="address"]//nvpair',
  );
  assert.equal(renamePermissionIds("read cib", rename), "read cib");
});
