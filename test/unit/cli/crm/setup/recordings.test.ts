/**
 * Compares the plan, the objects and `crm setup show` of each kind of set-up with the files in recordings/. Run with
 * REWRITE=1 to update them, then review the diff.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { show } from "../../../../../src/cli/crm/setup/queries.js";
import { describeChanges } from "../../../../../src/cli/operations/changes/plan-text.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import type { SetupKind } from "../../../../../src/core/cib/setups/setup-owner.js";
import { printCrmText } from "../../../../../src/formats/crm/printer.js";
import { applySetup, removeSetup } from "../../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../../src/formats/setups/options.js";
import { ROOT } from "../../../../cli/support/commands.js";
import { clusterState } from "../../../status/cluster-states.js";

const INITIAL = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "cluster-name": "web" }) };
const IPV4 = { vip: ["198.18.0.10"] };
const IPV6 = { vip: ["2001:2:0::A/64"], nic: ["eth1"], prefer: ["lb1"] };
const BOTH = {
  name: ["shop"],
  vip: ["2001:2::a/64", "198.18.0.11/24", "198.18.0.10/24"],
  nic: ["eth1"],
  prefer: ["lb2"],
};

const CASES: Readonly<Record<SetupKind, readonly SetupValues[]>> = {
  address: [
    IPV4,
    { ...IPV6, check: ["tcp://[::1]:53"] },
    { ...BOTH, check: ["tcp://127.0.0.1:5432 fall=5"], "primary-check": ["http://127.0.0.1:8008/primary"] },
  ],
  "load-balancer": [
    { ...IPV4, proxy: ["haproxy"] },
    { ...IPV6, proxy: ["lvs"] },
    { ...BOTH, proxy: ["nginx"], config: ["/etc/nginx/shop.conf"], check: ["http://127.0.0.1/health status=204"] },
  ],
  service: [
    { ...IPV4, unit: ["wiki.service"] },
    { ...IPV6, unit: ["wiki@main"], "may-run-twice": ["true"] },
    { ...BOTH, unit: ["wiki"], check: ["tcp://127.0.0.1:80 start_period=30s", "ping:gateway"] },
  ],
};

async function runShow(configuration: Configuration): Promise<string[]> {
  const output: string[] = [];
  const session = {
    state: async () => clusterState({ configuration }),
    print: (lines: readonly string[]) => output.push(...lines),
    warn: (text: string) => output.push(`WARNING: ${text}`),
  };
  await show({ args: [], line: "", options: {}, session: session as unknown as Session });
  return output;
}

async function recordSetup(kind: SetupKind, values: SetupValues): Promise<string> {
  const setup = parseSetup(kind, values);
  const { configuration } = applySetup(INITIAL, setup);
  return [
    `# ${JSON.stringify(values)}`,
    ...describeChanges(INITIAL, configuration, {}),
    "$ crm configure show",
    printCrmText(configuration).trimEnd(),
    "$ crm setup show",
    ...(await runShow(configuration)),
    "",
  ].join("\n");
}

for (const kind of Object.keys(CASES) as SetupKind[]) {
  test(`crm setup ${kind} matches its recording for IPv4, IPv6 and both`, async () => {
    const file = `${ROOT}test/unit/cli/crm/setup/recordings/${kind}.txt`;
    const blocks = await Promise.all(CASES[kind].map((values) => recordSetup(kind, values)));
    const actual = blocks.join("\n");
    if (process.env.REWRITE) writeFileSync(file, actual);
    assert.equal(actual, readFileSync(file, "utf8"));
  });

  test(`crm setup ${kind} is idempotent, and its removal leaves no object`, () => {
    for (const values of CASES[kind]) {
      const setup = parseSetup(kind, values);
      const { configuration } = applySetup(INITIAL, setup);
      assert.deepEqual(applySetup(configuration, setup).configuration, configuration);
      const { resources, constraints } = removeSetup(configuration, setup.name);
      assert.deepEqual([...resources, ...constraints], []);
    }
  });
}
