/** `crm cib` and `crm cibstatus`: a shadow CIB affects the cluster only when it is committed. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { diffConfigurations } from "../../src/core/cib/editing/diff.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import { BASE_CONFIGURATION, BASE_STATE } from "./support/base-configuration.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { checkTranscript } from "./support/transcript.js";

let daemon: CannedDaemon;
let directory: string;

before(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-shadow-"));
  daemon = await cannedDaemon(BASE_STATE);
});

after(async () => {
  await daemon.close();
  await rm(directory, { recursive: true });
});

function formatRequest(request: Request): string {
  if (request.kind !== "replace-configuration") return JSON.stringify(request);
  return [request.comment, ...diffConfigurations(BASE_CONFIGURATION, request.configuration)].join("\n");
}

function expectTranscript(transcript: string): Promise<void> {
  return checkTranscript({ daemon, formatRequest, environment: { CIB_shadow_dir: directory } }, transcript);
}

test("changes to a shadow CIB reach the cluster only on commit", async () => {
  await expectTranscript(`
$ crm cib new t
! INFO: t shadow CIB created
$ crm cib commit t
! INFO: the live configuration already matches t; nothing was changed
$ crm -c t configure location l2 d 5: lb2
$ crm -c t resource stop vip
$ crm -c t node fence lb2 --yes
! ERROR: node.fence: this command needs the live cluster, but the shadow CIB t is active: omit --cib, or unset CIB_shadow
exit 64
$ crm cib diff t
+ vip: meta target-role: Stopped
+ constraint l2: location d 5 on lb2
$ crm cib commit t
! WARNING: vip will stop on lb1, and no node will take over: vip has target-role=Stopped
! WARNING: haproxy will stop on lb1, and no node will take over: haproxy is in group g-web after vip, which will stop
! INFO: committed 't' shadow CIB to the cluster
> crm cib commit t
> + vip: meta target-role: Stopped
> + constraint l2: location d 5 on lb2
`);
});

test("invalid, duplicate and unknown shadow names are rejected", async () => {
  await expectTranscript(`
$ crm cib new t
! ERROR: cib.new: shadow CIB t already exists; add --force to overwrite it
exit 108
$ crm cib new ../t
! ERROR: cib.new: invalid shadow CIB name '../t': use letters, digits, '.', '-' and '_'
exit 64
$ crm -c tt configure show
! ERROR: configure.show: shadow CIB tt does not exist (did you mean "t"?)
exit 105
$ crm cib delete t
! INFO: t shadow CIB deleted
$ crm cib list
`);
});

test("simulated events last until the status is reloaded", async () => {
  const notice = "! INFO: recorded for this shell session; use `run` or `simulate` to see the effect";
  await checkTranscript(
    { daemon, formatRequest, environment: { CIB_shadow_dir: directory } },
    `
$ crm -F -f -
node-fail lb1
op-inject api_monitor_10000@lb2=7
live
${notice}
${notice}
! ERROR: cibstatus.op: unknown result 'not_runing' (did you mean "not_running"?)
! ERROR: cibstatus.node: Node "lb9" is not a cluster node (did you mean "lb1"?)
exit 64
`,
    `cibstatus
node lb1 unclean
op monitor api not_running lb2
op monitor api not_runing lb2
node lb9 online
show
load live
show
origin
`,
  );
});
