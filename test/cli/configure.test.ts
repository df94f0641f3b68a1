// Tags: full
/** Transcripts of `crm configure` commands: their output and the resulting configuration changes. */
import { after, before, test } from "node:test";
import { diffConfigurations } from "../../src/core/cib/editing/diff.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import { BASE_CONFIGURATION, BASE_STATE } from "./support/base-configuration.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { checkTranscript } from "./support/transcript.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(BASE_STATE);
});

after(() => daemon.close());

function expectTranscript(
  transcript: string,
  input?: string,
  environment?: Readonly<Record<string, string>>,
): Promise<void> {
  return checkTranscript({ daemon, formatRequest, ...(environment ? { environment } : {}) }, transcript, input);
}

/** Formats a configuration change as its comment followed by the differences. */
function formatRequest(request: Request): string {
  if (request.kind !== "replace-configuration") return JSON.stringify(request);
  return [request.comment, ...diffConfigurations(BASE_CONFIGURATION, request.configuration)].join("\n");
}

test("primitives, groups, constraints and nodes can be defined", async () => {
  await expectTranscript(`
$ crm configure primitive e ocf:quorate:Dummy params state='/run/a b' op monitor interval=5s timeout=20s meta priority=3
> crm configure primitive e ocf:quorate:Dummy params state=/run/a b op monitor interval=5s timeout=20s meta priority=3
> + primitive e (ocf:quorate:Dummy)
$ crm configure group g2 d meta target-role=Stopped
> crm configure group g2 d meta target-role=Stopped
> + group g2 (d)
$ crm configure location l-ban g-web -inf: lb3
> crm configure location l-ban g-web -inf: lb3
> + constraint l-ban: location g-web -INFINITY on lb3
$ crm configure order o-web cl-api g-web --comment 'the API first'
> the API first
> + constraint o-web: order Mandatory: start cl-api then start g-web
$ crm configure node lb1 attributes rack=r2
> crm configure node lb1 attributes rack=r2
> ~ node lb1: attribute rack: r1 -> r2
`);
});

test("an alert can be defined, and its path must be absolute", async () => {
  await expectTranscript(`
$ crm configure alert log /srv/alert.sh select nodes attributes { standby } to /var/log/cluster-alerts.log
> crm configure alert log /srv/alert.sh select nodes attributes { standby } to ******
> + alert log: /srv/alert.sh
> + alert log: select: nodes attributes standby
> + alert log: recipient 1: ******
$ crm configure alert log alert.sh
! ERROR: configure.alert: path is "alert.sh", but must be an absolute path, such as /srv/alert.sh, or quorate:mail or quorate:webhook
exit 78
`);
});

test("cluster properties and defaults can be set and removed", async () => {
  await expectTranscript(`
$ crm configure property no-quorum-policy=freeze stonith-enabled=
> crm configure property no-quorum-policy=freeze stonith-enabled=
> - property stonith-enabled: true
> + property no-quorum-policy: freeze
$ crm configure rsc_defaults night: rule date spec hours=0-6 resource-stickiness=0
> crm configure rsc_defaults night: rule date spec hours=0-6 resource-stickiness=0
> + rsc_defaults (set night) rule: {"kind":"rule","id":"","boolean":"and","conditions":[{"kind":"date","id":"","operation":"date_spec","spec":{"hours":"0-6"}}]}
> + rsc_defaults (set night) resource-stickiness: 0
`);
});

test("modgroup, set, monitor and default-timeouts change existing objects", async () => {
  // The canned daemon carries nothing out, so a watch of the restart would never end.
  await expectTranscript(`
$ crm --no-undo configure modgroup g-web add d before haproxy
! WARNING: haproxy will restart on lb1; sessions will end
> crm configure modgroup g-web add d before haproxy
> ~ g-web: members: vip haproxy -> vip d haproxy
$ crm configure set vip.monitor.timeout 30s
> crm configure set vip.monitor.timeout 30s
> ~ vip: op monitor every 10s: (defaults) -> timeout=30s
$ crm configure monitor d 30s:10s
> crm configure monitor d 30s:10s
> + d: op monitor every 30s: timeout=10s
$ crm configure default-timeouts d
> crm configure default-timeouts d
> ~ d: op monitor every 10s: (defaults) -> timeout=20s
> + d: op start: timeout=20s
> + d: op stop: timeout=20s
`);
});

test("delete reports the objects that refer to its target", async () => {
  await expectTranscript(`
$ crm configure delete g-web
! ERROR: configure.delete: g-web: still used by location l-web, colocation c-web; delete those as well, or add --force
exit 107
$ crm configure delete g-web -F
! INFO: also deleted location l-web, which referred to it
! INFO: also deleted colocation c-web, which referred to it
> crm configure delete g-web -F
> - group g-web (vip haproxy)
> - constraint l-web: location g-web 100 on lb1
> - constraint c-web: colocation g-web with cl-api INFINITY
$ crm --yes configure delete haproxy web
! WARNING: haproxy will be deleted: it keeps running where the cluster found its systemd unit running, and stops elsewhere
> crm configure delete haproxy web
> - tag web: vip haproxy
> - primitive haproxy (ocf:quorate:haproxy)
> ~ g-web: members: vip haproxy -> vip
`);
});

test("renaming a running resource requires --force", async () => {
  await expectTranscript(`
$ crm configure rename d dummy
> crm configure rename d dummy
> - primitive d (ocf:quorate:Dummy)
> + primitive dummy (ocf:quorate:Dummy)
$ crm configure rename vip address
! ERROR: configure.rename: vip is running on lb1 and would be restarted as address; stop it first, or add --force
exit 107
`);
});

test("show filters by id, type, tag and relation", async () => {
  await expectTranscript(`
$ crm configure show type:group or l-web
group g-web vip haproxy
location l-web g-web 100: lb1
$ crm configure show related:vip and type:group
group g-web vip haproxy
$ crm configure show yaml l-web tag:web
resources:
  vip:
    agent: ocf:heartbeat:IPaddr2
    op:
      monitor: { interval: 10s }
  haproxy:
    agent: ocf:quorate:haproxy
    meta: { migration-threshold: 3 }
    op:
      monitor: { interval: 10s }
constraints:
  l-web: { location: g-web, node: lb1, score: 100 }
tags:
  web: [vip, haproxy]
$ crm configure show changed
`);
});

test("errors name the invalid argument and suggest a correction", async () => {
  await expectTranscript(`
$ crm configure primitive vip ocf:quorate:Dummy
! ERROR: configure.primitive: vip already exists; change it with \`crm configure edit vip\` or \`crm configure set\`, or add --force to replace it
exit 108
$ crm configure primitive e ocf:quorate:Dummy params stat=/x op montor interval=5s
! ERROR: configure.primitive: unknown operation "montor" (did you mean "monitor"?)
exit 78
$ crm configure location l2 g-wbe 100: lb9
! ERROR: configure.location: unknown resource "g-wbe" (did you mean "g-web"?)
exit 78
$ crm configure set vpi.ip 192.0.2.20
! ERROR: configure.set: object vpi does not exist (did you mean "vip"?)
exit 105
$ crm configure set vip.montor.timeout 30s
! ERROR: configure.set: vip has no operation montor (did you mean "monitor"?)
exit 105
$ crm configure modgroup g-web add d before hapoxy
! ERROR: configure.modgroup: hapoxy is not in g-web (did you mean "haproxy"?)
exit 105
$ crm configure delete lb1
! ERROR: configure.delete: lb1 is a node; to remove it, run: crm node delete lb1
exit 64
$ crm configure show type:grop
! ERROR: configure.show: unknown type 'grop' (did you mean "group"?)
exit 64
$ crm configure erase
! ERROR: configure.erase: confirmation required: "Do you want to delete all resources, constraints and options?"; run the command again with --yes
exit 107
`);
});

test("edit applies the changes and deletions made in the editor", async () => {
  const sedAsEditor = (script: string) => ({ EDITOR: `sed -i -e '${script}'`, VISUAL: "" });
  const transcript = `
$ crm configure edit type:location d
> crm configure edit type:location d
> ~ d: op monitor every 10s: (defaults) -> timeout=7s
> - constraint l-web: location g-web 100 on lb1
`;
  await expectTranscript(transcript, "", sedAsEditor("/^location/d; s/interval=10s/interval=10s timeout=7s/"));
  await expectTranscript("$ crm configure edit d\n! INFO: nothing was changed\n", "", sedAsEditor("s/x/x/"));
});

const PROPOSED_CONFIGURATION = `
node lb1 attributes rack=r1 zone=a
primitive fence-lb1 stonith:fence_ipmilan op monitor interval=10s
primitive vip IPaddr2 op monitor interval=10s
primitive haproxy ocf:quorate:haproxy op monitor interval=10s meta migration-threshold=3
primitive api nginx op monitor interval=10s
group g-web vip haproxy
clone cl-api api meta clone-max=2
tag web vip haproxy
colocation c-web inf: g-web cl-api
location l-web g-web inf: lb2
fencing_topology lb1: fence-lb1
property stonith-enabled=true
`;

test("a dry run shows the differences, actions and downtime, and apply checks the base version", async () => {
  await expectTranscript(
    `
$ crm -F configure apply - --prune --dry-run --show-resources
Compared with version 1.4 of the configuration.

Changes to the configuration:
  - primitive d (ocf:quorate:Dummy)
  + cl-api: meta clone-max: 2
  ~ constraint l-web: location g-web 100 on lb1 -> location g-web INFINITY on lb2

Planned actions:
  * Move       vip         ( lb1 -> lb2 )
      because: constraint l-web gives vip a score of INFINITY on lb2
  * Move       haproxy     ( lb1 -> lb2 )
      because: haproxy is in group g-web after vip, which will run on lb2

Expected downtime:
  g-web: about 0.0 s

Impact:
  vip, haproxy will move from lb1 to lb2; sessions will end

This was a dry run; nothing was changed.
$ crm -F configure apply - --base 1.3
! ERROR: configure.apply: the configuration changed from version 1.3 to 1.4; to preview the change again, run: crm configure apply - --dry-run
exit 103
$ crm -F configure apply - --base 1.4 --prune
Changes to the configuration:
  - primitive d (ocf:quorate:Dummy)
  + cl-api: meta clone-max: 2
  ~ constraint l-web: location g-web 100 on lb1 -> location g-web INFINITY on lb2

! WARNING: vip, haproxy will move from lb1 to lb2; sessions will end
> crm configure apply - --base 1.4 --prune
> - primitive d (ocf:quorate:Dummy)
> + cl-api: meta clone-max: 2
> ~ constraint l-web: location g-web 100 on lb1 -> location g-web INFINITY on lb2
`,
    PROPOSED_CONFIGURATION,
  );
});
