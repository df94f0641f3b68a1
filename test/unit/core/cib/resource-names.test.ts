import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { nameInCommand, whyCommand } from "../../../../src/core/cib/setups/resource-names.js";
import { withThreeServices } from "../../../cli/support/three-services.js";
import { VIP } from "../../status/cluster-states.js";

const CONFIGURATION = withThreeServices({ ...EMPTY_CONFIGURATION, resources: [VIP] });

test("a hint names the service only if the command then covers the resource", () => {
  for (const [id, part, expected] of [
    ["lb-proxy", "server", "lb"],
    ["lb-proxies", "restart", "lb"],
    ["app-unit", "server", "app"],
    ["lb-check", "all", "lb"],
    ["lb-check", "serving", "lb-check"],
    ["lb-proxies", "leader", "lb-proxies"],
    ["lb-vip", "server", "lb-vip"],
    ["vip", "all", "vip"],
  ] as const)
    assert.equal(nameInCommand(CONFIGURATION, id, part), expected, `${id} ${part}`);
  assert.equal(whyCommand(CONFIGURATION, "lb-vip", "lb2"), "crm why lb lb2");
  assert.equal(whyCommand(CONFIGURATION, "lb-vip6", "lb2"), "crm why lb-vip6 lb2");
});

test("a hint names the part if a resource or a tag hides the name of the set-up", () => {
  const withResource = { ...CONFIGURATION, resources: [...CONFIGURATION.resources, { ...VIP, id: "lb" }] };
  const withTag = { ...CONFIGURATION, tags: [{ id: "lb", members: ["vip"] }] };
  for (const each of [withResource, withTag]) assert.equal(nameInCommand(each, "lb-proxy", "server"), "lb-proxy");
});
