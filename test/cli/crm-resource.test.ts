// Tags: full
/** `crm_resource` against a canned daemon. */
import { after, before, test } from "node:test";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { checkTranscript } from "./support/transcript.js";
import { acceptAll, WEB_CLUSTER } from "./support/web-cluster.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(WEB_CLUSTER, acceptAll);
});

after(() => daemon.close());

test("queries show resources, locations and operations", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -L
Full List of Resources:
  * fence-lb1	(stonith:fence_ipmilan):	 Started lb1
  * Resource Group: g-web:
    * vip	(ocf:heartbeat:IPaddr2):	 Started lb1
    * haproxy	(ocf:quorate:haproxy):	 Started lb1
  * Clone Set: cl-api [api]:
    * Started: [ lb1 lb2 ]
    * Stopped: [ lb3 ]
$ crm_resource -l
fence-lb1
vip
haproxy
api:0
api:1
api:2
$ crm_resource -W -r vip
resource vip is running on: lb1
$ crm_resource -Q -W -r cl-api
lb1
lb2
$ crm_resource -O -r vip
vip	(ocf:heartbeat:IPaddr2):	 Started: vip_start_0 (node=lb1, call=20, rc=0, last-rc-change='Sat Nov 21 09:00:00 2026', exec=20ms): complete
vip	(ocf:heartbeat:IPaddr2):	 Started: vip_monitor_10000 (node=lb1, call=21, rc=0, last-rc-change='Sat Nov 21 09:00:00 2026', exec=20ms): complete
$ crm_resource -o -r vip -N lb2
vip	(ocf:heartbeat:IPaddr2):	 Started: vip_monitor_0 (node=lb2, call=27, rc=7, last-rc-change='Sat Nov 21 09:00:00 2026', exec=20ms): complete
$ crm_resource -Y -r api -N lb3
api is not placed on lb3:
  * constraint l-ban bans api from lb3
      to change that: crm configure delete l-ban
$ crm_resource -q -r haproxy
haproxy	(ocf:quorate:haproxy):	 Started lb1
Resource XML:
<primitive id="haproxy" class="ocf" provider="quorate" type="haproxy">
  <meta_attributes id="haproxy-meta_attributes">
    <nvpair id="haproxy-meta_attributes-migration-threshold" name="migration-threshold" value="3"/>
  </meta_attributes>
  <operations>
    <op id="haproxy-monitor-10s" name="monitor" interval="10s"/>
  </operations>
</primitive>
`,
  );
});

test("XML output includes results and errors", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -W -r vip --output-as=xml
<pacemaker-result api-version="2.25" request="crm_resource -W -r vip --output-as=xml">
  <nodes resource="vip">
    <node>lb1</node>
  </nodes>
  <status code="0" message="OK"/>
</pacemaker-result>
$ crm_resource -A -r vip --output-as xml
<pacemaker-result api-version="2.25" request="crm_resource -A -r vip --output-as xml">
  <constraints>
    <rsc_location node="lb1" rsc="g-web" id="l-web" score="100"/>
    <rsc_colocation id="c-web" rsc="g-web" with-rsc="cl-api" score="INFINITY"/>
    <rsc_location node="lb3" rsc="cl-api" id="l-ban" score="-INFINITY"/>
  </constraints>
  <status code="0" message="OK"/>
</pacemaker-result>
$ crm_resource -m -g resource-stickiness -r vip --output-as=xml
<pacemaker-result api-version="2.25" request="crm_resource -m -g resource-stickiness -r vip --output-as=xml">
  <list name="attributes" count="1">
    <item name="resource-stickiness">10</item>
  </list>
  <status code="0" message="OK"/>
</pacemaker-result>
$ crm_resource -W -r vpi --output-as=xml
<pacemaker-result api-version="2.25" request="crm_resource -W -r vpi --output-as=xml">
  <status code="105" message="The object does not exist">
    <errors>
      <error>Resource 'vpi' not found (did you mean &quot;vip&quot;?)</error>
    </errors>
  </status>
</pacemaker-result>
exit 105
`,
  );
});

test("parameters and meta-attributes are read and changed", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -g ip -r vip
192.0.2.10
$ crm_resource -g prot -r vip
! crm_resource: Attribute 'prot' not found for 'vip'
exit 105
$ crm_resource -p password -v s3cret -r vip
Set 'vip' option: id=vip-instance_attributes-password set=vip-instance_attributes name=password value=******
> {"kind":"edit","edit":{"kind":"resource-params","resource":"vip","set":{"password":"s3cret"},"remove":[]},"comment":"crm_resource -p password -v ****** -r vip"}
$ crm_resource -m -p target-role -v Stopped -r g-web
Set 'g-web' option: id=g-web-meta_attributes-target-role set=g-web-meta_attributes name=target-role value=Stopped
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"g-web","set":{"target-role":"Stopped"},"remove":[]},"comment":"crm_resource -m -p target-role -v Stopped -r g-web"}
$ crm_resource -m -p target-role -r vip
! crm_resource: no value given: add --parameter-value VALUE
exit 64
$ crm_resource -m -z -g cpu -r vip
! crm_resource: --meta and --utilization cannot be combined
exit 64
$ crm_resource -Q -d prot -r vip
`,
  );
});

test("resources can be moved, banned, cleared and cleaned up", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -M -r vip -N lb2
! WARNING: vip, haproxy will move from lb1 to lb2; sessions will end
! INFO: add-location done
! INFO: Use \`crm resource clear vip\` to remove this constraint
> {"kind":"edit","edit":{"kind":"add-location","resource":"vip","node":"lb2","score":1000000},"comment":"crm_resource -M -r vip -N lb2"}
$ crm_resource -M -r vip
! WARNING: vip, haproxy will move from lb1 to lb2; sessions will end
! WARNING: vip, haproxy will no longer fail over if lb2 is lost: constraints allow no other node
! INFO: add-location done
! INFO: Use \`crm resource clear vip\` to remove this constraint
> {"kind":"edit","edit":{"kind":"add-location","resource":"vip","node":"lb1","score":-1000000},"comment":"crm_resource -M -r vip"}
$ crm_resource -M -r vip -N lb9
! crm_resource: Node "lb9" is not a cluster node (did you mean "lb1"?)
exit 105
$ crm_resource -B -r cl-api
! crm_resource: cl-api is running on lb1 lb2; specify one of these nodes
exit 64
$ crm_resource -B -r cl-api -N lb2 --promoted
! INFO: add-location done
! INFO: Use \`crm resource clear cl-api\` to remove this constraint
> {"kind":"edit","edit":{"kind":"add-location","resource":"cl-api","node":"lb2","score":-1000000,"role":"Promoted"},"comment":"crm_resource -B -r cl-api -N lb2 --promoted"}
$ crm_resource -U -r vip -N lb2
! INFO: clear-locations done
> {"kind":"edit","edit":{"kind":"clear-locations","resource":"vip","node":"lb2"},"comment":"crm_resource -U -r vip -N lb2"}
$ crm_resource -C -r haproxy -N lb1 -n monitor -I 10s
! INFO: Cleaned up haproxy on lb1
> {"kind":"cleanup","resource":"haproxy","node":"lb1","operation":"monitor_10000"}
$ crm_resource -C -r haproxy -n monitor -I soon
! crm_resource: invalid interval 'soon': use a duration such as 10s
exit 64
$ crm_resource -R
! INFO: Cleaned up all resources on all nodes
> {"kind":"refresh"}
`,
  );
});

test("an invalid command line sends no request", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -W
! crm_resource: no resource given: add --resource ID
exit 64
$ crm_resource --locaet -r vip
! crm_resource: unknown option '--locaet' (Did you mean --locate?)
exit 64
$ crm_resource -L -l
! crm_resource: --list and --list-raw cannot be combined
exit 64
$ crm_resource stray
! crm_resource: unexpected argument 'stray'
exit 64
$ crm_resource --digests -r vip
! crm_resource: --digests is not supported: use \`crm why RSC\` to see why a resource is restarted
exit 3
$ crm_resource --output-as=yaml -L
! crm_resource: unknown output format 'yaml': use text or xml
exit 64
$ crm_resource --output-to /nonexistent/file -L
! crm_resource: --output-to /nonexistent/file: ENOENT: no such file or directory, open '/nonexistent/file'
exit 73
$ crm_resource --list-agents heartbeat
! crm_resource: unknown agent standard 'heartbeat': use one of ocf, lsb, service, systemd, stonith
exit 64
$ crm_resource -r
! crm_resource: option '-r, --resource <rsc>' argument missing
exit 64
`,
  );
});

test("utilization attributes are read and changed", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -Q -r vip -z -g cpu
2
$ crm_resource -r vip -z -p cpu -v 4
Set 'vip' option: id=vip-utilization-cpu set=vip-utilization name=cpu value=4
> {"kind":"edit","edit":{"kind":"resource-utilization","resource":"vip","set":{"cpu":"4"},"remove":[]},"comment":"crm_resource -r vip -z -p cpu -v 4"}
$ crm_resource --resource=vip --utilization --delete-parameter=cpu
Deleted 'vip' option: id=vip-utilization-cpu name=cpu
> {"kind":"edit","edit":{"kind":"resource-utilization","resource":"vip","set":{},"remove":["cpu"]},"comment":"crm_resource --resource=vip --utilization --delete-parameter=cpu"}
`,
  );
});
test("--delete requires the correct resource type", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -D -r haproxy
! crm_resource: --delete requires --resource-type primitive, group or clone
exit 64
$ crm_resource -D -r haproxy -t group
! crm_resource: haproxy is a primitive, not a group
exit 64
$ crm_resource -D -r haproxy -t primitve
! crm_resource: unknown resource type 'primitve': use one of primitive, group, clone, master
exit 64
$ crm_resource -D -r cl-api -t clone
! crm_resource: cl-api: still used by location l-ban, colocation c-web; delete those as well, or add --force
exit 107
`,
  );
});

test("--fail marks a resource as failed on a node", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource -F -r haproxy
! crm_resource: no node given: add --node NAME
exit 64
$ crm_resource -F -r haproxy -N lb1
! INFO: fail done
> {"kind":"fail","resource":"haproxy","node":"lb1"}
`,
  );
});

test("forced operations run on the local node", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource --force-check -r vip
Operation monitor for vip (ocf:heartbeat:IPaddr2) returned 7 (not running)
> {"kind":"force-operation","resource":"vip","operation":"monitor"}
exit 7
$ crm_resource --force-check=10 -r vip --output-as=xml
<pacemaker-result api-version="2.25" request="crm_resource --force-check=10 -r vip --output-as=xml">
  <resource-agent-action action="monitor" rsc="vip" class="ocf" type="IPaddr2">
    <agent-status code="7" message="not running"/>
  </resource-agent-action>
  <status code="7" message="The resource is stopped"/>
</pacemaker-result>
> {"kind":"force-operation","resource":"vip","operation":"monitor","level":"10"}
exit 7
$ crm_resource --force-start -r vip
! crm_resource: vip is active on lb1 already, so this could create a second instance; use --force to run the operation anyway
exit 107
$ crm_resource --force-start -r vip -T 5s -f
Operation start for vip (ocf:heartbeat:IPaddr2) returned 0 (ok)
! WARNING: quorum and fencing do not protect a start by hand: the cluster may start vip on another node too, until you run \`crm resource refresh vip\`
> {"kind":"force-operation","resource":"vip","operation":"start","timeoutMs":5000}
$ crm maintenance action vip monitor
Operation monitor for vip (ocf:heartbeat:IPaddr2) returned 7 (not running)
> {"kind":"force-operation","resource":"vip","operation":"monitor"}
exit 7
$ crm maintenance action vip moniter
! ERROR: maintenance.action: unknown action 'moniter' (did you mean "monitor"?)
exit 64
$ crm_resource --force-stop -r g-web
! crm_resource: g-web is a group: name one of its primitives
exit 64
$ crm_resource --force-stop -r vip -T soon
! crm_resource: invalid --timeout 'soon': use a duration such as 30s
exit 64
`,
  );
});

test("--validate runs the agent's validation", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource --validate --provider quorate --agent Dummy --option state=/tmp/x
$ crm_resource --validate --provider quorate --agent Dummy --option state
! crm_resource: invalid parameter 'state': expected NAME=VALUE
exit 64
$ crm_resource --validate
! crm_resource: nothing to validate: add --resource ID, or --agent TYPE with --option NAME=VALUE
exit 64
`,
  );
});

test("an option that does not apply to the command is refused", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_resource --list -T 5s
! crm_resource: --timeout cannot be used with --list
exit 64
$ crm_resource -W -r vip -u PT1H
! crm_resource: --lifetime cannot be used with --locate
exit 64
`,
  );
});
