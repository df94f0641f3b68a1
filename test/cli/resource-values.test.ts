// Tags: full
/**
 * Commands that show and change single values: `crm resource param|meta|failcount...` and `crm node
 * utilization|server`.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { API, CONFIGURATION, clusterState } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";
import { checkTranscript } from "./support/transcript.js";
import { WEB_CLUSTER } from "./support/web-cluster.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(WEB_CLUSTER, (request) =>
    doneResponse(request.kind === "cleanup" ? `Cleaned up ${request.resource} on ${request.node}` : ""),
  );
});

after(() => daemon.close());

test("resource parameters, meta-attributes and utilization can be shown, set and deleted", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm resource param vip show ip
192.0.2.10
$ crm resource param vip show prot
! ERROR: resource.param: Attribute 'prot' not found for 'vip'
exit 105
$ crm resource param vpi show ip
! ERROR: resource.param: Resource 'vpi' not found (did you mean "vip"?)
exit 105
$ crm resource param vip set ip 192.0.2.11
Set 'vip' option: id=vip-instance_attributes-ip set=vip-instance_attributes name=ip value=192.0.2.11
> {"kind":"edit","edit":{"kind":"resource-params","resource":"vip","set":{"ip":"192.0.2.11"},"remove":[]},"comment":"crm resource param vip set ip 192.0.2.11"}
$ crm resource param vip delete ip
Deleted 'vip' option: id=vip-instance_attributes-ip name=ip
! WARNING: vip lacks the required parameter ip of ocf:heartbeat:IPaddr2
> {"kind":"edit","edit":{"kind":"resource-params","resource":"vip","set":{},"remove":["ip"]},"comment":"crm resource param vip delete ip"}
$ crm resource param vip delete prot
$ crm resource param vip set ip
! ERROR: resource.param: the value of ip is missing: set ip VALUE
exit 64
$ crm resource param vip shwo ip
! ERROR: resource.param: unknown action 'shwo': use set, delete or show
exit 64
$ crm resource meta vip show resource-stickiness
10
$ crm resource meta api set is-managed false
Set 'cl-api' option: id=cl-api-meta_attributes-is-managed set=cl-api-meta_attributes name=is-managed value=false
! INFO: using is-managed of cl-api, the clone that contains api
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"cl-api","set":{"is-managed":"false"},"remove":[]},"comment":"crm resource meta api set is-managed false"}
$ crm resource utilization vip show cpu
2
$ crm resource utilization vip set memory 512
Set 'vip' option: id=vip-utilization-memory set=vip-utilization name=memory value=512
> {"kind":"edit","edit":{"kind":"resource-utilization","resource":"vip","set":{"memory":"512"},"remove":[]},"comment":"crm resource utilization vip set memory 512"}
`,
  );
});

test("a meta-attribute of a cloned resource is changed there, because it overrides that of the clone", async (t) => {
  const child = { ...API, meta: optionsOf({ "migration-threshold": "2" }) };
  const configuration = { ...CONFIGURATION, resources: [{ kind: "clone", id: "cl-api", child, meta: [] } as const] };
  const cloned = await cannedDaemon(clusterState({ configuration }), () => doneResponse(""));
  t.after(() => cloned.close());
  await checkTranscript(
    { daemon: cloned },
    `
$ crm resource meta api set migration-threshold 1
Set 'api' option: id=api-meta_attributes-migration-threshold set=api-meta_attributes name=migration-threshold value=1
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"api","set":{"migration-threshold":"1"},"remove":[]},"comment":"crm resource meta api set migration-threshold 1"}
$ crm resource meta api delete migration-threshold
Deleted 'api' option: id=api-meta_attributes-migration-threshold name=migration-threshold
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"api","set":{},"remove":["migration-threshold"]},"comment":"crm resource meta api delete migration-threshold"}
`,
  );
});

test("fail counts can be shown, set and deleted", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm resource failcount haproxy show lb1
scope=status  name=fail-count-haproxy value=1
$ crm resource failcount cl-api show lb1
scope=status  name=fail-count-api value=0
$ crm resource failcount g-web show lb1
! ERROR: resource.failcount: g-web has no fail count of its own: specify one of vip, haproxy
exit 64
$ crm resource failcount haproxy set lb1 INFINITY start
! WARNING: vip, haproxy will move from lb1 to lb2; sessions will end
! WARNING: vip, haproxy will no longer fail over if lb2 is lost: haproxy has failed on lb1
> {"kind":"set-status-attributes","node":"lb1","set":{"fail-count-haproxy#start_0":"INFINITY"},"remove":["fail-count-haproxy#monitor_10000","last-failure-haproxy#monitor_10000"]}
$ crm resource failcount haproxy set lb1 0
> {"kind":"set-status-attributes","node":"lb1","set":{},"remove":["fail-count-haproxy#monitor_10000","last-failure-haproxy#monitor_10000"]}
$ crm resource failcount haproxy set lb1 many
! ERROR: resource.failcount: invalid fail count 'many': use a non-negative integer or INFINITY
exit 64
$ crm resource failcount haproxy delete lb1
! INFO: Cleaned up haproxy on lb1
> {"kind":"cleanup","resource":"haproxy","node":"lb1"}
$ crm resource failcount haproxy delete lb9
! ERROR: resource.failcount: Node "lb9" is not a cluster node (did you mean "lb1"?)
exit 105
`,
  );
});

test("constraints, operations and scores are listed", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm resource constraints vip
Locations:
  * Node lb1 (score=100, id=l-web, rsc=g-web)
Resources g-web is colocated with:
  * cl-api (score=INFINITY, id=c-web)
    * Locations:
      * Node lb3 (score=-INFINITY, id=l-ban, rsc=cl-api)
$ crm resource constraints fence-lb1
! INFO: fence-lb1 has no constraints
$ crm resource operations vip
vip	(ocf:heartbeat:IPaddr2):	 Started: vip_start_0 (node=lb1, call=20, rc=0, last-rc-change='Sat Nov 21 09:00:00 2026', exec=20ms): complete
vip	(ocf:heartbeat:IPaddr2):	 Started: vip_monitor_10000 (node=lb1, call=21, rc=0, last-rc-change='Sat Nov 21 09:00:00 2026', exec=20ms): complete
$ crm resource operations api lb3
`,
  );
  const { stdout } = await runTool("crm", ["resource", "scores"], daemon.socket);
  assert.match(stdout, /^api score on lb3: -INFINITY \(constraint l-ban: -INFINITY\)$/m);
});

test("node utilization and server show capacities and addresses", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm node utilization lb1 show cpu
scope=nodes  name=cpu value=8
$ crm node utilization lb1 show memory
! ERROR: node.utilization: Attribute 'memory' not found for 'lb1'
exit 105
$ crm node utilization lb2 set cpu 4
> {"kind":"edit","edit":{"kind":"node-utilization","node":"lb2","set":{"cpu":"4"},"remove":[]},"comment":"crm node utilization lb2 set cpu 4"}
$ crm node server
lb1
lb2
lb3
$ crm node server lb2
198.18.0.2
`,
  );
});
