import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { allResources, type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { listChecks } from "../../../../src/core/cib/health/checks.js";
import { effectiveValues } from "../../../../src/core/cib/options/attribute-sets.js";
import type { SetupKind } from "../../../../src/core/cib/setups/setup-owner.js";
import { applySetup, removeSetup } from "../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";

const vip = ["198.18.0.100"];
const apply = (current: Configuration, kind: SetupKind, values: SetupValues) =>
  applySetup(current, parseSetup(kind, { vip, ...values })).configuration;
const read = (...lines: string[]) => readConfiguration(lines, { lb1: 1, lb2: 2 });
const idsOf = (configuration: Configuration) => allResources(configuration).map(({ id }) => id);

test("an invalid description names its option", () => {
  const cases: readonly (readonly [SetupKind, SetupValues, string, RegExp])[] = [
    ["address", { unit: ["web"] }, "unit", /not an option of address/],
    ["address", { prefer: ["lb1", "lb2"] }, "prefer", /only one value/],
    ["address", { vip: ["::1"] }, "vip", /reserved/],
    ["address", { check: ["tcp://127.0.0.1:53 verify=false"] }, "check", /verify does not apply/],
    ["address", { check: ["tcp://127.0.0.1:53 start_period=1s"] }, "check", /after its target/],
    ["address", { vip: ["198.18.0.0/24"] }, "vip", /reserved/],
    ["address", { vip: ["2001:2::1/129"] }, "vip", /not an IP address/],
    ["address", { nic: ["eth0:1"] }, "nic", /not an interface name/],
    ["address", { name: ["a:b"] }, "name", /is invalid/],
    ["service", { unit: ["web"], "may-run-twice": ["maybe"] }, "may-run-twice", /true or false/],
    ["service", {}, "unit", /is required/],
    ["service", { unit: ["../web"] }, "unit", /not a unit name/],
    ["service", { unit: ["web"], check: ["tcp://[::1]:80", "tcp://[::1]:81"] }, "check", /only one way/],
  ];
  for (const [kind, values, option, message] of cases)
    assert.throws(() => parseSetup(kind, { vip, ...values }), { option, message });
});

test("both families require every check, and only the primary's passes on one node", () => {
  const values = { vip: [...vip, "2001:2::1"], check: ["command:test a = b"], "primary-check": ["tcp://[::1]:80"] };
  const configuration = apply(EMPTY_CONFIGURATION, "address", values);
  assert.deepEqual(
    listChecks(configuration).map(({ passesOn, dependents }) => [passesOn, dependents.map((each) => each.kind)]),
    [
      ["all", ["fail-open", "fail-open"]],
      ["one", ["required", "required"]],
    ],
  );
  assert.deepEqual(apply(configuration, "address", values), configuration);
});

test("a changed set-up loses what it no longer has, but keeps the timing of a check", () => {
  const check = ["https://[::1]/ verify=false fall=7", "ping:gateway"];
  const first = apply(EMPTY_CONFIGURATION, "address", { check, prefer: ["lb1"] });
  const second = apply(first, "address", { check: ["tcp://[::1]:80"] });
  assert.deepEqual(
    listChecks(second).map(({ params }) => params),
    [{ target: "tcp://[::1]:80", fall: "7", strict: "false", interval: "1s", rise: "2" }],
  );
  assert.deepEqual(
    second.constraints.map(({ id }) => id),
    ["address-vip-address-check", "address-vip-after-address-check"],
  );
});

test("a command keeps its user, and another kind of check drops it", () => {
  const current = read(
    "primitive address-check ocf:quorate:check meta crm-setup=address:address params command=true user=nobody command_timeout=1 strict=true",
    "clone address-check-clone address-check meta crm-setup=address:address",
  );
  const paramsFor = (check: string) => listChecks(apply(current, "address", { check: [check] }))[0]?.params;
  assert.deepEqual(paramsFor("command:false"), {
    target: "command:false",
    user: "nobody",
    command_timeout: "1",
    strict: "true",
  });
  assert.deepEqual(paramsFor("ping:gateway"), { target: "ping:gateway", strict: "true" });
});

test("a service keeps a member that an administrator has added", () => {
  const mark = "meta crm-setup=service:web";
  const current = read(
    `primitive web-vip ocf:quorate:vip ${mark} params ip=198.18.0.100`,
    "primitive data ocf:quorate:Dummy",
    `primitive web-unit systemd:web ${mark} requires=quorum check=tcp://[::1]:80 op monitor interval=10s`,
    `group web web-vip data web-unit ${mark}`,
  );
  const changed = apply(current, "service", { unit: ["web"], vip: ["2001:2::1"], check: ["interface:eth1"] });
  assert.deepEqual(idsOf(changed), ["web-check-clone", "web-check", "web", "web-vip6", "data", "web-unit"]);
  assert.deepEqual(effectiveValues(allResources(changed)[5]?.meta ?? []), { "crm-setup": "service:web" });
  const removed = removeSetup(changed, "web");
  assert.deepEqual([idsOf(removed), removed.constraints], [["data"], []]);
});

test("what an administrator has made or moved is left alone", () => {
  const own = "primitive address-vip ocf:quorate:vip meta crm-setup=address:address params ip=198.18.0.1";
  const other = "primitive app ocf:quorate:Dummy";
  assert.throws(() => apply(read(own, other, "group all address-vip app"), "address", {}), /has been moved/);
  assert.throws(() => apply(read(other, "location address-prefer app 1: lb1"), "address", {}), /constraint address-p/);
  assert.throws(() => apply(read(other), "service", { unit: ["app"] }), /resource app was not created/);
});

test("a new preference keeps the administrator's score", () => {
  const own = "primitive address-vip ocf:quorate:vip meta crm-setup=address:address params ip=198.18.0.100";
  const preferring = (node: string) => read(own, `location address-prefer address-vip 50: ${node}`);
  assert.deepEqual(apply(preferring("lb1"), "address", { prefer: ["lb2"] }).constraints, preferring("lb2").constraints);
});

test("another proxy does not inherit the parameters of the old one", () => {
  const current = read(
    "primitive lb-proxy ocf:quorate:haproxy meta crm-setup=load-balancer:lb params binary=/opt/haproxy",
    "clone lb-proxies lb-proxy meta crm-setup=load-balancer:lb",
  );
  const { server } = applySetup(current, parseSetup("load-balancer", { vip, proxy: ["nginx"] }));
  assert.deepEqual([server?.agent.type, effectiveValues(server?.params)], ["nginx", {}]);
});

test("another resource's address or unit is recognized in any spelling", () => {
  const current = read(
    "primitive old ocf:heartbeat:IPv6addr params ipv6addr=2001:2:0::A",
    "primitive app service:web.service",
  );
  assert.throws(() => apply(current, "address", { vip: ["2001:2::a"] }), /belongs to the resource old/);
  assert.throws(() => apply(current, "service", { unit: ["web"] }), /belongs to the resource app/);
});

test("may-run-twice: false leaves a unit in need of fencing", () => {
  assert.deepEqual(
    apply(EMPTY_CONFIGURATION, "service", { unit: ["web"], "may-run-twice": ["false"] }),
    apply(EMPTY_CONFIGURATION, "service", { unit: ["web"] }),
  );
});

test("parts that are added later have the order that a file gives them", () => {
  const proxy = ["haproxy"];
  const check = ["tcp://127.0.0.1:80", "tcp://127.0.0.1:81"];
  const full = { proxy, check, vip: [...vip, "2001:2::1"] };
  const betweenOthers = (values: SetupValues) => {
    const first = apply(EMPTY_CONFIGURATION, "address", { name: ["first"], vip: ["198.18.0.1"] });
    return apply(apply(first, "load-balancer", values), "address", { name: ["last"], vip: ["198.18.0.2"] });
  };
  for (const initial of [{ proxy }, { proxy, check: check.slice(0, 1) }, { proxy, vip: ["2001:2::1"] }])
    assert.deepEqual(idsOf(apply(betweenOthers(initial), "load-balancer", full)), idsOf(betweenOthers(full)));
});
