import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { isDrbdBan, withCurrentDrbdBans } from "../../../../src/core/cib/constraints/drbd-bans.js";
import { keepOperatingState, operatingStateKeys } from "../../../../src/core/cib/operating-state.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";

const setUp = (current: Configuration, vip: string) =>
  applySetup(current, parseSetup("service", { unit: ["db"], vip: [vip], drbd: ["r0"] })).configuration;
const PLAIN = setUp(EMPTY_CONFIGURATION, "198.18.0.100");

function withBan(primary: string): Configuration {
  const lines = [
    "primitive db-drbd ocf:linbit:drbd params drbd_resource=r0",
    "clone db-drbd-clone db-drbd meta promotable=true",
    `location drbd-fence-by-handler-r0-db-drbd-clone db-drbd-clone rule $role=Promoted -inf: #uname ne ${primary}`,
  ];
  const { constraints } = readConfiguration(lines, { lb1: 1, lb2: 2 });
  return { ...PLAIN, constraints: [...PLAIN.constraints, ...constraints] };
}

test("DRBD's ban outlasts a set-up, a file and a rollback, even if those have an earlier ban", () => {
  const current = withBan("lb1");
  const results = [PLAIN, withBan("lb2")].flatMap((wanted) => [
    keepOperatingState(current, wanted, new Set(operatingStateKeys(current))).configuration,
    withCurrentDrbdBans(wanted, current),
  ]);
  for (const { constraints } of [...results, setUp(current, "198.18.0.101")])
    assert.deepEqual(constraints.filter(isDrbdBan), [current.constraints.at(-1)]);
});
