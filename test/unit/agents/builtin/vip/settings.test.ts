// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSettings, type VipSettings } from "../../../../../src/agents/builtin/vip/settings.js";
import { DEFAULT_DRAIN_TIMEOUT_MS } from "../../../../../src/core/addresses/handover/settings.js";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import { OcfRc } from "../../../../../src/core/model/ocf.js";
import { agentCall } from "../agent-call.js";

const DEFAULTS: VipSettings = {
  addresses: ["198.18.0.9"],
  nic: undefined,
  prefix: undefined,
  label: undefined,
  conflictWaitMs: 10,
  drainTimeoutMs: DEFAULT_DRAIN_TIMEOUT_MS,
  announceIntervalMs: 60_000,
  isLeased: false,
};

const read = (params: Values, action = "start") => readSettings(agentCall(action, { ip: "198.18.0.9", ...params }));

test("each parameter of an address changes only its own setting", () => {
  const cases: readonly [Values, Partial<VipSettings>][] = [
    [{}, {}],
    [{ ip: "198.18.0.1, 2001:2:0::A 2001:2::a," }, { addresses: ["198.18.0.1", "2001:2::a"] }],
    [{ cidr_netmask: "24" }, { prefix: 24 }],
    [{ cidr_netmask: "32" }, { prefix: 32 }],
    [
      { ip: "2001:2::1", cidr_netmask: "128" },
      { addresses: ["2001:2::1"], prefix: 128 },
    ],
    [{ nic: "eth0.7" }, { nic: "eth0.7" }],
    [{ label: "eth0:0123456789" }, { label: "eth0:0123456789" }],
    [{ conflict_wait: "0.5" }, { conflictWaitMs: 500 }],
    [{ conflict_wait: "5s", CRM_meta_abandoned: "true" }, { conflictWaitMs: 0 }],
    [{ drain_timeout: "7s" }, { drainTimeoutMs: 7000 }],
    [{ announce_interval: "0" }, { announceIntervalMs: 0 }],
    [{ CRM_meta_requires: "lease" }, { isLeased: true }],
    [{ CRM_meta_requires: "fencing" }, {}],
  ];
  for (const [params, expected] of cases) assert.deepEqual(read(params), { ...DEFAULTS, ...expected });
});

test("an invalid parameter of an address is named", () => {
  const cases: readonly [Values, RegExp][] = [
    [{ ip: "" }, /ip is required/],
    [{ ip: "," }, /no address found/],
    [{ ip: "198.18.0.9/24" }, /put the prefix length in cidr_netmask/],
    [{ ip: "fe80::1%eth0" }, /neither an IPv4 nor an IPv6/],
    [{ cidr_netmask: "33" }, /more than the 32 bits/],
    [{ cidr_netmask: "024" }, /not a whole number/],
    [{ ip: "2001:2::1", cidr_netmask: "129" }, /more than the 128 bits/],
    [{ ip: "198.18.0.9 2001:2::1", cidr_netmask: "24" }, /both IPv4 and IPv6/],
    [{ nic: "../eth0" }, /parameter nic/],
    [{ label: "eth0:0123456789a" }, /parameter label/],
    [{ drain_timeout: "5min" }, /not a time/],
  ];
  for (const [params, message] of cases) assert.throws(() => read(params), { rc: OcfRc.notConfigured, message });
});

test("a stop uses the default of a parameter that has the wrong type", () => {
  assert.deepEqual(read({ drain_timeout: "soon", cidr_netmask: "/24" }, "stop"), DEFAULTS);
});
