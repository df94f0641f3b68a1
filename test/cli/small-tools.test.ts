// Tags: full
/** The smaller Pacemaker and corosync tools, such as `crm_failcount`, `cibadmin` and `corosync-quorumtool`. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { readCib } from "../../src/formats/cib-xml/reader.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";
import { checkTranscript } from "./support/transcript.js";
import { acceptAll, WEB_CLUSTER } from "./support/web-cluster.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(WEB_CLUSTER, acceptAll);
});

after(() => daemon.close());

test("crm_attribute", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_attribute -n rack -N lb1 -G --output-as=xml
<pacemaker-result api-version="2.25" request="crm_attribute -n rack -N lb1 -G --output-as=xml">
  <attribute name="rack" value="r1" scope="nodes"/>
  <status code="0" message="OK"/>
</pacemaker-result>
$ crm_attribute -z -n cpu -N lb1 -G
scope=nodes  name=cpu value=8
$ crm_attribute -z -n cpu -N lb1 -v 4
> {"kind":"edit","edit":{"kind":"node-utilization","node":"lb1","set":{"cpu":"4"},"remove":[]},"comment":"crm_attribute cpu"}
$ crm_attribute -t rsc_defaults -n resource-stickiness -G -q
10
$ crm_attribute -t rsc_defaults -n constructor -G
! crm_attribute: attribute constructor not found
exit 105
$ crm_attribute -P fail-count -N lb1 -l reboot -G
scope=status  name=fail-count-haproxy#monitor_10000 value=1
$ crm_attribute -P ^fail-count -N lb1 -l reboot -D
> {"kind":"set-status-attributes","node":"lb1","set":{},"remove":["fail-count-haproxy#monitor_10000"]}
$ crm_attribute -P ( -G
! crm_attribute: invalid --pattern '(': not a regular expression
exit 64
`,
  );
});

test("crm_failcount", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_failcount -G -r haproxy -N lb1
scope=status  name=fail-count-haproxy value=1
$ crm_failcount -G -r haproxy -q
1
$ crm_failcount -G -r haproxy -N lb1 --output-as=xml
<pacemaker-result api-version="2.25" request="crm_failcount -G -r haproxy -N lb1 --output-as=xml">
  <attribute name="fail-count-haproxy" value="1" scope="status"/>
  <status code="0" message="OK"/>
</pacemaker-result>
$ crm_failcount -D -r haproxy -N lb1 -n monitor -I 10s
> {"kind":"cleanup","resource":"haproxy","node":"lb1","operation":"monitor_10000"}
$ crm_failcount -r haproxy
! crm_failcount: no command given: add --query or --delete
exit 64
$ crm_failcount -G -r g-web
! crm_failcount: g-web has no fail count of its own: specify one of vip, haproxy
exit 64
`,
  );
});

test("crm_standby", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_standby -G -N lb1
scope=status  name=standby value=off
$ crm_standby -v on -N lb2
! WARNING: vip, haproxy will no longer fail over if lb1 is lost: constraints allow no other node
> {"kind":"edit","edit":{"kind":"node-attribute","node":"lb2","set":{"standby":"on"},"remove":[]},"comment":"crm_standby of lb2"}
$ crm_standby -v on -N lb2 -l reboot
! WARNING: vip, haproxy will no longer fail over if lb1 is lost: constraints allow no other node
> {"kind":"set-status-attributes","node":"lb2","set":{"standby":"on"},"remove":[]}
$ crm_standby -v of -N lb2
! crm_standby: invalid --update 'of': use on or off
exit 64
$ crm_standby -D -N lb2
> {"kind":"edit","edit":{"kind":"node-attribute","node":"lb2","set":{},"remove":["standby"]},"comment":"crm_standby of lb2"}
`,
  );
});

test("crm_error", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_error -X 105
The object does not exist
$ crm_error -X -n -- 105 78
CRM_EX_NOSUCH - The object does not exist
CRM_EX_CONFIG - The configuration is invalid
$ crm_error 2
No such file or directory
$ crm_error -r -- -1005
! crm_error: --rc is not supported: Quorate never returns the codes of Pacemaker's library; use -X for exit codes
exit 3
$ crm_error -X x
! crm_error: invalid code 'x': use an integer
exit 64
`,
  );
});

test("crmadmin", async () => {
  await checkTranscript(
    { daemon },
    `
$ crmadmin -D
Designated Controller is: lb1
$ crmadmin -S lb1
Controller on lb1 in state S_IDLE: ok
$ crmadmin -S lb2
Controller on lb2 in state S_NOT_DC: ok
$ crmadmin -N
cluster node: lb1 (1)
cluster node: lb2 (2)
cluster node: lb3 (3)
$ crmadmin -N bogus
! crmadmin: unknown node type 'bogus': use all, cluster, guest or remote
exit 64
$ crmadmin
! crmadmin: no command given: add --dc_lookup, --nodes, --status NODE or --pacemakerd
exit 64
`,
  );
});

test("cibadmin", async () => {
  await checkTranscript(
    { daemon },
    `
$ cibadmin -Q -o nodes
<nodes>
  <node id="1" uname="lb1">
    <instance_attributes id="nodes-lb1">
      <nvpair id="nodes-lb1-rack" name="rack" value="r1"/>
    </instance_attributes>
    <utilization id="nodes-lb1-utilization">
      <nvpair id="nodes-lb1-utilization-cpu" name="cpu" value="8"/>
    </utilization>
  </node>
  <node id="2" uname="lb2"/>
  <node id="3" uname="lb3"/>
</nodes>
$ cibadmin -Q -o constraint
! cibadmin: unknown section 'constraint' (did you mean "constraints"?)
exit 64
$ cibadmin -E
! cibadmin: --erase deletes all resources, constraints and options; add --force to confirm
exit 107
`,
  );
});

test("crm_verify", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_verify -L -V
$ crm_verify -x test/fixtures/cib/web.xml
$ crm_verify -x package.json
! crm_verify: package.json:1:1: text between elements is not allowed
exit 65
$ crm_verify -X '<cib><configuration><resources><primitive id="a" clas="ocf"/></resources></configuration></cib>'
! crm_verify: --xml-text:1:32: unsupported agent class ""
! crm_verify: --xml-text:1:32: <primitive> has no type attribute
exit 78
$ crm_verify
! crm_verify: no input given: add --live-check, --xml-file FILE, --xml-text TEXT or --xml-pipe
exit 64
`,
  );
});

test("crm_diff", async () => {
  await checkTranscript(
    { daemon },
    `
$ crm_diff -o test/fixtures/cib/web.xml -n test/fixtures/cib/web.xml
$ crm_diff -u -O '<cib epoch="1"/>' -N '<cib epoch="2"/>'
$ crm_diff -u -O '<cib epoch="1"><a id="1"/></cib>' -N '<cib epoch="2"><a id="2"/></cib>'
<diff format="2">
  <change operation="delete" path="/cib/a[@id='1']"/>
  <change operation="create" path="/cib" position="0">
    <a id="2"/>
  </change>
</diff>
exit 1
$ crm_diff -O '<cib/>' -p -
! crm_diff: cannot apply the patch: the result does not match its digest, so it was made for a different CIB
exit 1
$ crm_diff -o test/fixtures/cib/web.xml
! crm_diff: two inputs are required: add --new FILE
exit 65
$ crm_diff -O '<cib/>' -p test/fixtures/cib/web.xml
! crm_diff: cannot apply the patch: expected <diff format="2">; create the patch with crm_diff
exit 1
`,
    '<diff format="2" digest="0"/>',
  );
});

test("corosync-quorumtool", async () => {
  await checkTranscript(
    { daemon },
    `
$ corosync-quorumtool -l
Membership information
----------------------
    Nodeid      Votes Name
         1          1 lb1 (local)
         2          1 lb2
$ corosync-quorumtool -e 5
! corosync-quorumtool: --expected is not supported: use \`crm cluster quorum set expected_votes N\`
exit 3
`,
  );
});

test("corosync-cfgtool", async () => {
  await checkTranscript(
    { daemon },
    `
$ corosync-cfgtool -s
Local node ID 1, transport quorate
LINK ID 0 udp
	addr	= 198.18.0.1
	status:
		nodeid:          1:	localhost
		nodeid:          2:	connected
		nodeid:          3:	disconnected since Sat Nov 21 09:20:30 2026
$ corosync-cfgtool -n
Local node ID 1, transport quorate
nodeid: 2 reachable
   LINK: 0 (198.18.0.1->198.18.0.2) enabled connected

$ corosync-cfgtool -R
! INFO: nothing to reload: configuration changes take effect on all nodes immediately
$ corosync-cfgtool -H
! corosync-cfgtool: --shutdown is not supported: use \`systemctl stop quorated\`
exit 3
`,
  );
});

test("cibadmin prints a parsable CIB and erases the configuration", async () => {
  const { stdout } = await runTool("cibadmin", ["-Q"], daemon.socket);
  const { configuration, problems } = readCib(stdout, "shown");
  assert.deepEqual(problems, []);
  assert.deepEqual(
    configuration.resources.map(({ id }) => id),
    ["fence-lb1", "g-web", "cl-api"],
  );
  const requestCount = daemon.requests.length;
  const { exitCode } = await runTool("cibadmin", ["-E", "-f"], daemon.socket);
  const [request] = daemon.requests.slice(requestCount);
  assert.deepEqual([exitCode, request?.kind === "replace-configuration" && request.configuration.resources], [0, []]);
});

test("corosync-quorumtool exits with 2 without quorum", async () => {
  const inquorateDaemon = await cannedDaemon({ ...WEB_CLUSTER, quorate: false });
  const { stdout, exitCode } = await runTool("corosync-quorumtool", ["-s"], inquorateDaemon.socket);
  await inquorateDaemon.close();
  assert.match(stdout, /^Quorate: +No$/m);
  assert.equal(exitCode, 2);
});
