// Tags: full
/** The screens and the review of a change follow the state of DRBD, and no file ends the ban that DRBD has added. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { openFixture } from "./support/cluster-fixture.js";

const CONFIGURATION = `primitive power stonith:fence_sim
primitive drbd ocf:test:drbd params drbd_resource=r0 op monitor interval=19s role=Promoted op monitor interval=21s role=Unpromoted
clone disks drbd meta promotable=true clone-max=2
primitive fs ocf:test:Filesystem params device=/dev/drbd0 directory=/srv op monitor interval=20s
primitive db ocf:test:Dummy op monitor interval=20s
group service fs db
colocation on-primary inf: service disks:Promoted
order primary-first Mandatory: disks:promote service:start
location not-on-lb3 { disks service } -inf: lb3
location on-lb1 disks rule $role=Promoted 50: #uname eq lb1
rsc_defaults resource-stickiness=100`;
const BAN = "drbd-fence-by-handler-r0-disks";

const { cluster, crm, run, runner } = await openFixture(CONFIGURATION);

test("a standby whose DRBD is not up to date is announced, and gets no planned move", async () => {
  assert.match(await crm("status"), /Survives the loss of any one node/);
  cluster.setPrecondition("lb2", "drbd", "misjudged");
  assert.match(await crm("resource move service lb2", 107), /drbd cannot start on lb2: simulated/);
  assert.match(await crm("node standby lb1", 107), /no node will take over: lb2 is not ready/);
  for (const line of ["status", "why service"])
    assert.match(await crm(line), /not survive losing lb1: lb2 is not ready/);
  assert.match(await run("crm_mon -s", 1), /lb2 cannot take over disks/);
  cluster.setPrecondition("lb2", "drbd", "met");
  assert.doesNotMatch(await crm("cluster health", 1), /lb2 cannot take over/);
});

test("DRBD's ban is explained, and outlasts every kind of apply", async (context) => {
  const expression = '<expression attribute="#uname" operation="ne" value="lb1" id="ban-expr"/>';
  const xml = `<rsc_location rsc="disks" id="${BAN}"><rule role="Master" score="-INFINITY" id="ban-rule">${expression}</rule></rsc_location>`;
  assert.equal((await runner.run("cibadmin", ["-C", "-o", "constraints", "-X", xml])).exitCode, 0);
  cluster.settle();
  assert.match(await crm("status"), /not survive losing lb1: DRBD has banned its peer/);
  const explanation = await crm("why service lb2");
  assert.match(explanation, /DRBD lifts this ban by itself/);
  assert.doesNotMatch(explanation, /configure delete drbd/);
  const file = join(temporaryDirectory(context), "cluster.crm");
  writeFileSync(file, CONFIGURATION);
  for (const line of ["apply FILE", "apply FILE --prune", "apply FILE --prune --reset-state", "load replace FILE"]) {
    await crm(`--yes configure ${line.replace("FILE", file)}`);
    assert.match(await crm("configure show"), new RegExp(BAN), line);
  }
});
