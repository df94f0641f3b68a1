/**
 * The output of `crm why` and `crm explain` for a cluster in which lb2 is in standby and haproxy has failed on lb1.
 * Lines on standard error start with `!`. The wording of each reason is tested in explain.test.ts.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../src/core/cib/configuration.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import {
  API,
  clusterState,
  FENCE,
  HAPROXY,
  member,
  record,
  running,
  stopped,
  VIP,
} from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

let daemon: CannedDaemon;

const stickyMeta = { "resource-stickiness": "100" };

before(async () => {
  const haproxy = { ...HAPROXY, meta: optionsOf({ "migration-threshold": "1" }) };
  const failure = record(HAPROXY, "monitor", { interval: 10_000, rc: 7 });
  const failures = { "fail-count-haproxy#monitor_10000": "1", "last-failure-haproxy#monitor_10000": "1795253000" };
  const state = clusterState({
    configuration: {
      ...EMPTY_CONFIGURATION,
      nodes: { lb2: { attributes: optionsOf({ standby: "on" }) } },
      resources: [
        { ...FENCE, meta: optionsOf(stickyMeta) },
        { kind: "group", id: "g-web", members: [VIP, haproxy], meta: optionsOf(stickyMeta) },
        { kind: "clone", id: "cl-api", child: API, meta: [] },
      ],
      constraints: [{ kind: "location", id: "cli-ban-api", resource: "cl-api", node: "lb3", score: -1_000_000 }],
    },
    nodes: {
      lb1: member([...running(FENCE, VIP, HAPROXY, API), failure], { attributes: failures }),
      lb2: member(stopped(FENCE, VIP, HAPROXY, API)),
    },
  });
  daemon = await cannedDaemon(state, () => doneResponse("[]"));
});

after(() => daemon.close());

const TRANSCRIPTS: readonly (readonly [command: string, expected: string])[] = [
  [
    "crm why fence-lb1",
    `
fence-lb1 is running on lb1 and stays there.
  * fence-lb1 is already running on lb1 (stickiness 100)
`,
  ],
  [
    "crm resource why g-web",
    `
g-web is up on lb1.

Problems:
  * haproxy failed on lb1: not running (TIME ago)

vip is running on lb1 and will move to lb3.
  * haproxy failed once on lb1 (migration-threshold=1)
  * haproxy follows vip in group g-web
  * no other node can run vip
  * lb2 is in standby
      to change that: crm node online lb2
haproxy is running on lb1 and will move to lb3.
  * haproxy is in group g-web after vip, which will run on lb3
Protection of vip: fence device fence-lb1.
Protection of haproxy: not needed (may run on several nodes).

What to do:
  * Repair what made haproxy fail. Then, to try again at once: crm resource cleanup haproxy
`,
  ],
  [
    "crm explain haproxy",
    `
haproxy is running on lb1 and will move to lb3.
  * haproxy failed once on lb1 (migration-threshold=1)
      after the repair: crm resource cleanup haproxy lb1
  * haproxy is in group g-web after vip, which will run on lb3
  * no other node can run vip
  * haproxy follows vip in group g-web
  * lb2 is in standby
      to change that: crm node online lb2
haproxy is not placed on lb1:
  * haproxy failed once on lb1 (migration-threshold=1)
      after the repair: crm resource cleanup haproxy lb1
haproxy is not placed on lb2:
  * lb2 is in standby
      to change that: crm node online lb2
`,
  ],
  [
    "crm resource explain api lb3",
    `
api is not placed on lb3:
  * constraint cli-ban-api bans api from lb3
      to change that: crm resource clear cl-api
`,
  ],
  [
    "crm explain cl-api lb2",
    `
cl-api is not placed on lb2:
  * lb2 is in standby
      to change that: crm node online lb2
`,
  ],
  [
    "crm explain hparoxy",
    `
! ERROR: explain: Resource 'hparoxy' not found (did you mean "haproxy"?)
exit 105
`,
  ],
  [
    "crm explain vip lb9",
    `
! ERROR: explain: Node "lb9" is not a cluster node (did you mean "lb1"?)
exit 105
`,
  ],
];

for (const [command, expected] of TRANSCRIPTS) {
  test(command, async () => {
    const [, ...argv] = command.split(" ");
    const { stdout, stderr, exitCode } = await runTool("crm", argv, daemon.socket);
    const errors = stderr && `! ${stderr}`;
    const output = stdout.replace(/\([^(]* ago\)/g, "(TIME ago)");
    assert.equal(`\n${output}${errors}${exitCode === 0 ? "" : `exit ${exitCode}\n`}`, expected);
    assert.deepEqual(
      daemon.requests.filter(({ kind }) => !["inspect-host", "get-journal", "get-history"].includes(kind)),
      [],
      "the command changes nothing",
    );
  });
}
