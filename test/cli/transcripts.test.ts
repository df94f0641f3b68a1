// Tags: full, long
/**
 * Transcripts of `crm` and `crm_mon`, run as processes against a fake daemon. Standard error starts with `!` and
 * requests to the cluster with `>`. A non-zero exit code comes last.
 */

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import type { Request, Response } from "../../src/core/protocol/client-api.js";
import { readCib } from "../../src/formats/cib-xml/reader.js";
import { clusterState } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";
import { checkTranscript } from "./support/transcript.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(clusterState(), cannedResponse);
});

after(() => daemon.close());

function cannedResponse(request: Request): Response {
  switch (request.kind) {
    case "move":
      if (request.to === "lb1") return refusedResponse("already-exists", `${request.resource} is already on lb1`);
      return doneResponse(`${request.resource} moves to ${request.to}`);
    case "fence":
      return doneResponse(`${request.node} will be fenced`);
    case "replace-configuration":
      return refusedResponse(
        "conflict",
        "the configuration has changed since it was read (revision 1.4, now 1.5): reload it and try again",
      );
    case "edit":
      return doneResponse(request.edit.kind === "add-location" ? "Move constraint created for g-web to lb2" : "");
    case "change-membership":
      if (request.edits[0]?.kind === "remove-node" && !request.force)
        return refusedResponse("unsafe", "lb3 is a member of the cluster: stop its daemon first");
      return doneResponse("");
    case "cancel-wait-for-all":
      return refusedResponse("already-exists", "wait_for_all is off");
    default:
      return doneResponse("Cleaned up all resources on all nodes");
  }
}

function refusedResponse(code: Extract<Response, { kind: "refused" }>["code"], message: string): Response {
  return { kind: "refused", code, message };
}

function expectTranscript(transcript: string, input?: string): Promise<void> {
  return checkTranscript({ daemon, formatRequest }, transcript, input);
}

/** Abbreviates a whole configuration to its number of resources. */
function formatRequest(request: Request): string {
  if (request.kind !== "replace-configuration") return JSON.stringify(request);
  const { kind, comment, configuration } = request;
  return JSON.stringify({ kind, comment, resources: configuration.resources.length });
}

test("status and query commands", async () => {
  await expectTranscript(`
$ crm status
Verdict: healthy
  * Up: 3 resources running
  * Survives the loss of any one node

Cluster Summary:
  * Stack: quorate
  * Current DC: lb1 (version 0.1.0) - partition with quorum
  * Last updated: NOW
  * Last change:  Sat Nov 21 09:00:00 2026 by root via crm configure load replace web.yaml
  * 3 nodes configured
  * 6 resource instances configured
  * Fencing: tested AGE ago

Node List:
  * Online: [ lb1 lb2 lb3 ]

Full List of Resources:
  * fence-lb1	(stonith:fence_ipmilan):	 Started lb1
  * Resource Group: g-web:
    * vip	(ocf:heartbeat:IPaddr2):	 Started lb1
    * haproxy	(ocf:quorate:haproxy):	 Started lb1
  * Clone Set: cl-api [api]:
    * Started: [ lb1 lb2 ]
    * Stopped: [ lb3 ]

Protection:
  * vip api: fence device fence-lb1
  * haproxy: not needed (may run on several nodes)
$ crm_mon -1D
Node List:
  * Online: [ lb1 lb2 lb3 ]

Active Resources:
  * fence-lb1	(stonith:fence_ipmilan):	 Started lb1
  * Resource Group: g-web:
    * vip	(ocf:heartbeat:IPaddr2):	 Started lb1
    * haproxy	(ocf:quorate:haproxy):	 Started lb1
  * Clone Set: cl-api [api]:
    * Started: [ lb1 lb2 ]
$ crm_mon -s
CLUSTER OK: 3 nodes online, 6 resource instances configured
$ crm node show
lb1(1): member
lb2(2): member
lb3(3): member
$ crm resource status vip
resource vip is running on: lb1 
$ crm configure get_property no-quorum-policy
stop
`);
});

test("node standby and fence", async () => {
  await expectTranscript(`
$ crm node standby lb2
! INFO: standby node lb2
> {"kind":"edit","edit":{"kind":"node-attribute","node":"lb2","set":{"standby":"on"},"remove":[]},"comment":"crm node standby lb2"}
$ crm node standby reboot
! WARNING: vip, haproxy will move from lb1 to lb2; sessions will end
! INFO: standby node lb1
> {"kind":"set-status-attributes","node":"lb1","set":{"standby":"on"},"remove":[]}
$ crm node standby lb9
! ERROR: node.standby: Node "lb9" is not a cluster node (did you mean "lb1"?)
exit 105
$ crm node fence lb2
! ERROR: node.fence: confirmation required: "Do you want to fence lb2?"; run the command again with --yes
exit 107
$ crm -F node fence lb2
! WARNING: vip, haproxy will no longer fail over if lb1 is lost: quorum would be lost
! INFO: lb2 will be fenced
> {"kind":"fence","node":"lb2"}
$ crm -n node fence lb2
! INFO: cancelled; nothing was changed
exit 1
`);
});

test("resource stop, move and cleanup", async () => {
  await expectTranscript(`
$ crm resource stop vip
! WARNING: haproxy will stop on lb1, and no node will take over: haproxy is in group g-web after vip, which will stop
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"vip","set":{"target-role":"Stopped"},"remove":[]},"comment":"crm resource stop vip"}
$ crm resource move g-web lb2
! WARNING: vip, haproxy will move from lb1 to lb2; sessions will end
! INFO: g-web moves to lb2; no constraint was added
> {"kind":"move","resource":"g-web","to":"lb2"}
$ crm resource move g-web lb1
! ERROR: resource.move: g-web is already on lb1 (Requested item already exists)
> {"kind":"move","resource":"g-web","to":"lb1"}
exit 108
$ crm resource move g-web
! ERROR: resource.move: Move requires either a target node or 'force'
exit 64
$ crm resource move g-web lb2 --pin
! WARNING: vip, haproxy will move from lb1 to lb2; sessions will end
! INFO: Move constraint created for g-web to lb2
! INFO: Use \`crm resource clear g-web\` to remove this constraint
> {"kind":"edit","edit":{"kind":"add-location","resource":"g-web","node":"lb2","score":1000000},"comment":"crm resource move g-web lb2 --pin"}
$ crm resource cleanup
! INFO: Cleaned up all resources on all nodes
> {"kind":"cleanup"}
$ crm resource locate
! ERROR: resource.locate: missing required argument 'rsc'
exit 64
`);
});

test("resource trace and untrace", async () => {
  await expectTranscript(`
$ crm resource trace g-web start /tmp/t
! INFO: Trace for vip:start is written to /tmp/t on each node that runs it
! INFO: Trace for haproxy:start is written to /tmp/t on each node that runs it
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"vip","set":{"trace":"start","trace-directory":"/tmp/t"},"remove":[]},"comment":"crm resource trace g-web start /tmp/t"}
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"haproxy","set":{"trace":"start","trace-directory":"/tmp/t"},"remove":[]},"comment":"crm resource trace g-web start /tmp/t"}
$ crm resource trace vip monitor 10
! INFO: Trace for vip:monitor:10s is written to /var/lib/quorate/trace/vip on each node that runs it
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"vip","set":{"trace":"monitor:10s"},"remove":[]},"comment":"crm resource trace vip monitor 10"}
$ crm resource trace vip monitor 7s
! ERROR: resource.trace: vip has no monitor with interval 7s; its recurring operations are monitor 10s
exit 105
$ crm resource trace vip strat
! ERROR: resource.trace: unknown operation 'strat' (did you mean "start"?)
exit 64
$ crm resource untrace vip
! INFO: Stop tracing vip
> {"kind":"edit","edit":{"kind":"resource-meta","resource":"vip","set":{},"remove":["trace","trace-directory"]},"comment":"crm resource untrace vip"}
$ crm resource untrace vip probe
! ERROR: resource.untrace: probe of vip is not traced individually
exit 108
`);
});

test("configure reports conflicts and invalid arguments", async () => {
  await expectTranscript(`
$ crm configure property no-quorum-policy=freeze
! ERROR: configure.property: the configuration has changed since it was read (revision 1.4, now 1.5): reload it and try again
> {"kind":"replace-configuration","comment":"crm configure property no-quorum-policy=freeze","resources":3}
exit 103
$ crm configure property no-quorum-polcy=freeze
! ERROR: configure.property: unknown property 'no-quorum-polcy' (did you mean "no-quorum-policy"?)
exit 78
$ crm configure load replace /nonexistent/web.yaml
! ERROR: configure.load: cannot read /nonexistent/web.yaml: ENOENT: no such file or directory, stat '/nonexistent/web.yaml'
exit 66
$ crm configure load merge web.yaml
! ERROR: configure.load: unknown method 'merge': use replace, update or push
exit 64
`);
});

test("load rejects an invalid file and reports the position of the error", async () => {
  await expectTranscript(
    `
$ crm configure load replace -
! ERROR: configure.load: stdin:2:20: stonith-enabled is "ture", but must be true or false (did you mean "true"?)
exit 78
`,
    "properties:\n  stonith-enabled: ture\n",
  );
});

test("load asks for confirmation before deleting all resources", async () => {
  await expectTranscript(
    `
$ crm configure load replace -
! ERROR: configure.load: confirmation required: "Do you want to delete all resources?"; run the command again with --yes
exit 107
`,
    "properties: { stonith-enabled: false }\n",
  );
});

test("load checks parameters against the agent's metadata unless forced", async () => {
  await expectTranscript(
    `
$ crm configure load update -
! ERROR: configure.load: stdin:1:38: unknown parameter of ocf:quorate:Dummy "stat" (did you mean "state"?)
exit 78
$ crm -F configure load update -
! ERROR: configure.load: the configuration has changed since it was read (revision 1.4, now 1.5): reload it and try again
> {"kind":"replace-configuration","comment":"crm configure load update -","resources":4}
exit 103
`,
    "primitive d ocf:quorate:Dummy params stat=/x\n",
  );
});

test("load sends its base version and reports a concurrent change", async () => {
  const earlierRequestCount = daemon.requests.length;
  const document = "properties: { stonith-enabled: true }\nnodes: { lb1: { attributes: { rack: r1 } } }\n";
  const result = await runTool("crm", ["configure", "load", "update", "-"], daemon.socket, document);
  assert.equal(
    result.stderr.split("\n")[0],
    "ERROR: configure.load: the configuration has changed since it was read (revision 1.4, now 1.5): reload it and try again",
  );
  assert.equal(result.exitCode, 103);
  const [request] = daemon.requests.slice(earlierRequestCount);
  assert.ok(request?.kind === "replace-configuration");
  assert.deepEqual(request.base, { epoch: 1, number: 4 });
  assert.deepEqual(request.configuration.nodes, { lb1: { attributes: optionsOf({ rack: "r1" }) } });
  assert.equal(request.configuration.resources.length, 3);
});

test("crm syntax can be loaded and shown", async () => {
  const earlierRequestCount = daemon.requests.length;
  const text = "location l-web g-web 100: lb2\nproperty no-quorum-policy=freeze\n";
  await runTool("crm", ["configure", "load", "update", "-"], daemon.socket, text);
  const [request] = daemon.requests.slice(earlierRequestCount);
  assert.ok(request?.kind === "replace-configuration");
  assert.deepEqual(request.configuration.constraints, [
    { kind: "location", id: "l-web", resource: "g-web", node: "lb2", score: 100 },
  ]);
  assert.deepEqual(
    request.configuration.properties,
    optionsOf({ "stonith-enabled": "true", "no-quorum-policy": "freeze" }),
  );
  assert.equal(request.configuration.resources.length, 3);
  await expectTranscript(`
$ crm configure show g-web vip lb2
node 2: lb2
primitive vip IPaddr2 \\
	op monitor interval=10s
group g-web vip haproxy
$ crm configure show vpi
! ERROR: configure.show: object vpi does not exist (did you mean "vip"?)
exit 105
`);
  await expectTranscript(
    `
$ crm configure load replace -
! ERROR: configure.load: stdin:1:16: unknown resource "g-web"
exit 78
`,
    "location l-web g-web 100: lb9\n",
  );
});

const PACEMAKER_CIB = `<cib validate-with="pacemaker-3.9"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
  <nvpair id="p1" name="dc-version" value="2.1.5"/>
  <nvpair id="p2" name="shutdown-lock" value="perhaps"/>
</cluster_property_set></crm_config>
<nodes><node id="1" uname="lb1"/><node id="9" uname="lb9"/></nodes>
<resources>
  <bundle id="web"><podman image="i"/></bundle>
  <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
    <operations><op id="ip-m" name="monitor" interval="10" timeout="20"/></operations>
  </primitive>
</resources>
<constraints>
  <rsc_colocation id="c" rsc="ip" with-rsc="web" score="INFINITY"/>
  <rsc_location id="l" rsc="ip"><rule id="r" score="50"><expression id="e" attribute="#uname" operation="ne" value="lb2"/></rule></rsc_location>
</constraints>
</configuration><status/></cib>
`;

test("import converts a Pacemaker CIB and reports the unsupported parts", async () => {
  await expectTranscript(
    `
$ crm configure import -
! ERROR: configure.import: stdin:4:3: shutdown-lock is "perhaps", but must be true or false
! ERROR: configure.import: stdin:6:34: unknown node "lb9" (did you mean "lb1"?)
! ERROR: configure.import: stdin:8:3: bundle web: bundles are not supported; run the container with ocf:heartbeat:podman instead
! ERROR: configure.import: stdin:14:35: unknown resource "web"
exit 78
$ crm -F configure import - --apply
! WARNING: stdin:4:3: skipped: shutdown-lock is "perhaps", but must be true or false (left out: properties.shutdown-lock)
! WARNING: stdin:6:34: skipped: unknown node "lb9" (left out: node lb9)
! WARNING: stdin:7:1: ip needs fencing and waits for a fence device; add one: crm fence add AGENT ...; or change the agent of ip to ocf:quorate:vip, which a lease protects: crm configure edit ip
! WARNING: stdin:8:3: skipped: bundle web: bundles are not supported; run the container with ocf:heartbeat:podman instead
! WARNING: stdin:14:35: skipped: unknown resource "web" (left out: constraint c)
! WARNING: vip will stop on lb1, and no node will take over: deleted from the configuration
! WARNING: haproxy will be deleted: it keeps running where the cluster found its systemd unit running, and stops elsewhere
! WARNING: api will stop on lb1, lb2, and no node will take over: deleted from the configuration
! ERROR: configure.import: the configuration has changed since it was read (revision 1.4, now 1.5): reload it and try again
> {"kind":"replace-configuration","comment":"crm configure import - --apply","resources":1}
exit 103
`,
    PACEMAKER_CIB,
  );
  await expectTranscript(
    `
$ crm configure import -
! ERROR: configure.import: stdin:1:1: not a CIB: the root element is <html>, not <cib>
exit 65
`,
    "<html/>",
  );
  await expectTranscript(
    `
$ crm configure load xml replace -
! ERROR: configure.load: stdin:2:6: expected </a> but found </b>
exit 65
`,
    "<a>\n     </b>",
  );
  await expectTranscript(
    `
$ crm configure load xml -
! ERROR: configure.load: expected: load [xml] replace | update | push FILE
exit 64
`,
    PACEMAKER_CIB,
  );
});

test("show xml prints the configuration as a CIB", async () => {
  const result = await runTool("crm", ["configure", "show", "xml"], daemon.socket, "");
  const { configuration, problems } = readCib(result.stdout, "shown");
  assert.deepEqual(problems, []);
  const { properties, resources } = clusterState().revision.configuration;
  const withoutIds = JSON.parse(JSON.stringify(configuration.resources), (key, value) => {
    return key === "operations" ? value.map(({ id: _, ...operation }: { id: string }) => operation) : value;
  });
  assert.deepEqual([configuration.properties, withoutIds], [properties, resources]);
});

test("unknown and unsupported commands are rejected", async () => {
  await expectTranscript(`
$ crm cluster geo_init
! ERROR: cluster.geo_init: \`crm cluster geo_init\` is not supported: etcd takes the place of booth: use \`crm cluster etcd set\` and \`crm site ticket add\`
exit 3
$ crm ndoe show
! ERROR: crm: unknown command 'ndoe' (did you mean "node"?)
exit 64
$ crm_mon --bogus
! crm_mon: unknown option '--bogus'
exit 64
`);
});

test("cluster setup commands validate their tokens, names and options", async () => {
  await expectTranscript(`
$ crm cluster rotate-key
! INFO: the cluster key was rotated: the old key and earlier join tokens are no longer valid
> {"kind":"change-credentials","change":{"kind":"rotate-key","excludeOffline":false},"comment":"crm cluster rotate-key"}
$ crm cluster token revoke
! ERROR: cluster.token: specify either an id from \`crm cluster token list\`, or --all
exit 64
$ crm cluster token revoke --all
! INFO: revoked all join tokens
> {"kind":"change-credentials","change":{"kind":"revoke-token"},"comment":"revoke all join tokens"}
$ crm cluster join
! ERROR: cluster.join: specify a join token, - for standard input, or --token-file; create a new join token on a member with: crm cluster token
exit 64
$ crm cluster join a-token
! ERROR: cluster.join: the join token is invalid or incomplete: copy all of it, or create a new join token on a member with: crm cluster token
exit 64
$ crm cluster init -n web/1
! ERROR: cluster.init: 'web/1' is not a valid cluster name: use letters, digits, ".", "_" and "-"
exit 64
$ crm cluster init -N lb2
! ERROR: cluster.init: -N/--nodes is not supported: run \`crm cluster join TOKEN\` on each of the other machines
exit 3
$ crm cluster init -s /dev/sdb
! ERROR: cluster.init: -s/--sbd-device is not supported: run the command without it, let the other nodes join, and then set up SBD:
! ERROR: cluster.init: 1. on every node, install sbd and the agent fence_sbd, and do not set \`watchdog\` in quorate.yaml
! ERROR: cluster.init: 2. on one node, overwrite the start of the disk: sbd -d /dev/sdb -1 10 -4 20 create
! ERROR: cluster.init: 3. on every node, set SBD_DEVICE=/dev/sdb in /etc/default/sbd (on RHEL, /etc/sysconfig/sbd)
! ERROR: cluster.init: 4. on one node at a time: crm cluster restart
! ERROR: cluster.init: 5. crm fence add fence_sbd devices=/dev/sdb
! ERROR: cluster.init: 6. crm configure property stonith-timeout=60s
! ERROR: cluster.init: 7. crm fence test NODE
exit 3
$ crm cluster init csync2
! ERROR: cluster.init: the stage csync2 is not supported: run the command without a stage: it performs all steps and resumes after an interruption
exit 3
$ crm cluster stop lb9
! ERROR: cluster.stop: unknown node 'lb9'; the nodes are lb1 lb2 lb3
exit 105
$ crm cluster run 'echo here' lb1
here
! INFO: [lb1]
$ crm cluster status
quorated is running; lb1 is a member of web; DC: lb1; quorum: 3 of 3 votes
$ crm cluster wait_for_startup soon
! ERROR: cluster.wait_for_startup: 'soon' is not a valid number of seconds
exit 64
`);
});

test("status reports an unreachable daemon", async () => {
  const result = await runTool("crm", ["status"], "/nonexistent.sock");
  assert.equal(result.exitCode, 102);
  assert.match(
    result.stderr,
    /^ERROR: status: Connection to cluster failed: cannot connect to quorated at \/nonexistent\.sock/,
  );
  const healthCheck = await runTool("crm_mon", ["-s"], "/nonexistent.sock");
  assert.equal(healthCheck.exitCode, 2);
  assert.match(healthCheck.stdout, /^CLUSTER CRIT: Connection to cluster failed: /);
});

test("crm_mon supports JSON output", async () => {
  const result = await runTool("crm_mon", ["-1", "--output-as", "json"], daemon.socket);
  assert.equal(JSON.parse(result.stdout).format, "quorate-status/1");
});

test("crm_mon writes its output to a file", async () => {
  const directory = await mkdtemp(join(tmpdir(), "quorate-mon-"));
  const file = join(directory, "status.txt");
  await expectTranscript(`
$ crm_mon -1 --output-to=${file}
$ crm_mon -1 --output-to=/nonexistent/status.txt
! crm_mon: cannot write /nonexistent/status.txt: ENOENT: no such file or directory, open '/nonexistent/status.txt'
exit 73
`);
  assert.match(await readFile(file, "utf8"), /^Cluster Summary:\n/);
  await rm(directory, { recursive: true });
});

test("crm_mon rejects an unknown node or resource", async () => {
  await expectTranscript(`
$ crm_mon -1 --node=lb9
! crm_mon: no node or tag named 'lb9' (did you mean "lb1"?)
exit 105
$ crm_mon -1 --resource=vipp
! crm_mon: no resource or tag named 'vipp' (did you mean "vip"?)
exit 105
`);
});

test("quorum options and the node list can be shown and changed", async () => {
  await expectTranscript(`
$ crm cluster quorum
quorum: yes, 3 of 3 votes, 2 needed
options:
  expected_votes            (sum of node votes)
  two_node                  false
  wait_for_all              false
  auto_tie_breaker          false
  last_man_standing         false
  last_man_standing_window  10s
votes:
  lb1                       1
  lb2                       1
  lb3                       1
$ crm cluster quorum set two_node 0 auto_tie_breaker=1
> {"kind":"change-membership","edits":[{"kind":"quorum","set":{"two_node":"0","auto_tie_breaker":"1"},"remove":[]}],"force":false,"comment":"crm cluster quorum set two_node 0 auto_tie_breaker=1"}
$ crm cluster quorum set two_nodes 0
! ERROR: cluster.quorum: unknown quorum option 'two_nodes' (did you mean "two_node"?)
exit 64
$ crm cluster quorum set two_node
! ERROR: cluster.quorum: the value of two_node is missing: set NAME VALUE
exit 64
$ crm cluster quorum set allow_downscale 1
! ERROR: cluster.quorum: allow_downscale is not supported: remove nodes explicitly with crm node delete NODE
exit 3
$ crm cluster quorum unset expected_votes
> {"kind":"change-membership","edits":[{"kind":"quorum","set":{},"remove":["expected_votes"]}],"force":false,"comment":"crm cluster quorum unset expected_votes"}
$ crm cluster quorum lower
! ERROR: cluster.quorum: unknown action 'lower': use show, set, unset, force or cancel-wait
exit 64
$ crm cluster quorum cancel-wait -F
! ERROR: cluster.quorum: wait_for_all is off
> {"kind":"cancel-wait-for-all"}
exit 108
$ crm cluster add lb4 198.18.0.4,198.18.1.4 7 2
! INFO: added lb4 to the cluster; give it the current key file and a quorate.yaml that lists all nodes, then run \`crm cluster start\` there
> {"kind":"change-membership","edits":[{"kind":"add-node","node":"lb4","id":7,"addresses":["198.18.0.4","198.18.1.4"],"votes":2}],"force":false,"comment":"crm cluster add lb4 198.18.0.4,198.18.1.4 7 2"}
$ crm cluster add lb4 198.18.0.4 seven
! ERROR: cluster.add: the node ID must be a whole number, not 'seven'
exit 64
$ crm node votes lb2 3
> {"kind":"change-membership","edits":[{"kind":"node-votes","node":"lb2","votes":3}],"force":false,"comment":"crm node votes lb2 3"}
$ crm node votes lb2 many
! ERROR: node.votes: the number of votes must be a whole number, not 'many'
exit 64
$ crm node delete lb3
! ERROR: node.delete: confirmation required: "Do you want to remove lb3 from the cluster?"; run the command again with --yes
exit 107
$ crm node delete lb3 --yes
! ERROR: node.delete: lb3 is a member of the cluster: stop its daemon first
> {"kind":"change-membership","edits":[{"kind":"remove-node","node":"lb3"},{"kind":"quorum","set":{"two_node":"true"},"remove":[]}],"force":false,"comment":"crm node delete lb3 --yes"}
exit 107
$ crm node delete lb3 -F
! INFO: removed lb3 from the cluster
! INFO: enabled two_node: either node has quorum alone
! INFO: the cluster key was rotated: the old key and earlier join tokens are no longer valid
> {"kind":"change-membership","edits":[{"kind":"remove-node","node":"lb3"},{"kind":"quorum","set":{"two_node":"true"},"remove":[]}],"force":true,"comment":"crm node delete lb3 -F"}
> {"kind":"get-history"}
$ crm cluster remove lb9 -F
! ERROR: cluster.remove: Node "lb9" is not a cluster node (did you mean "lb1"?)
exit 105
$ crm corosync show
totem {
    cluster_name: web
    token: 1000
}
nodelist {
    node {
        ring0_addr: 198.18.0.1
        name: lb1
        nodeid: 1
        quorum_votes: 1
    }
    node {
        ring0_addr: 198.18.0.2
        name: lb2
        nodeid: 2
        quorum_votes: 1
    }
    node {
        ring0_addr: 198.18.0.3
        name: lb3
        nodeid: 3
        quorum_votes: 1
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 0
    wait_for_all: 0
    auto_tie_breaker: 0
    last_man_standing: 0
    last_man_standing_window: 10000
}
$ crm corosync get quorum.two_node
0
$ crm corosync get quorum.two_nod
! ERROR: corosync.get: unknown path quorum.two_nod (did you mean "quorum.two_node"?)
exit 105
$ crm corosync set quorum.two_node 1
> {"kind":"change-membership","edits":[{"kind":"quorum","set":{"two_node":"1"},"remove":[]}],"force":false,"comment":"crm corosync set quorum.two_node 1"}
$ crm corosync set nodelist.node.1.quorum_votes 2
> {"kind":"change-membership","edits":[{"kind":"node-votes","node":"lb2","votes":2}],"force":false,"comment":"crm corosync set nodelist.node.1.quorum_votes 2"}
$ crm corosync set nodelist.node.1.ring0_addr 198.18.0.22
> {"kind":"change-membership","edits":[{"kind":"node-addresses","node":"lb2","addresses":["198.18.0.22"]}],"force":false,"comment":"crm corosync set nodelist.node.1.ring0_addr 198.18.0.22"}
$ crm corosync set nodelist.node.9.quorum_votes 2
! ERROR: corosync.set: nodelist.node.9.quorum_votes: there is no such node
exit 64
$ crm corosync set totem.token 1000
> {"kind":"edit","edit":{"kind":"property","set":{"timing":"1000ms"},"remove":[]},"comment":"crm corosync set totem.token 1000"}
$ crm corosync set totem.token 10
! ERROR: corosync.set: invalid timing '10ms': specify fast, default, relaxed, or a duration from 60ms to 60s
exit 64
`);
});
