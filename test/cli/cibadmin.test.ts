// Tags: full
/** Changes to a running cluster through `cibadmin` and `crm_diff`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";
import { runTool } from "./support/run-tool.js";

const { cluster, runner } = await openFixture(`
    primitive power stonith:fence_sim
    primitive db ocf:quorate:Dummy op monitor interval=10s`);

async function expectExit(exitCode: number, tool: string, ...argv: string[]): Promise<string> {
  const result = await runner.run(tool, argv);
  assert.equal(result.exitCode, exitCode, `${tool} ${argv.join(" ").slice(0, 200)}: ${result.stderr}`);
  return result.stdout;
}

const cibadmin = (...argv: string[]) => expectExit(0, "cibadmin", ...argv);
const location = (id: string) => `<rsc_location id="${id}" rsc="db" node="lb1" score="1"/>`;
const nextEpoch = (cib: string) => cib.replace(/ epoch="(\d+)"/, (_, epoch) => ` epoch="${Number(epoch) + 1}"`);

const GROUP = `<group id="g">
  <primitive id="web" class="ocf" provider="quorate" type="Dummy">
    <operations>
      <op id="web-monitor-interval-60" name="monitor" interval="60"/>
    </operations>
    <meta_attributes id="empty"/>
  </primitive>
  <meta_attributes id="mine">
    <nvpair id="mine-1" name="priority" value="1"/>
  </meta_attributes>
</group>
`;

test("XML comes back as it was written, also after other changes", async () => {
  await cibadmin("-C", "-o", "resources", "-X", GROUP);
  const attributes = '<instance_attributes id="n"><nvpair id="n-1" name="rack" value="1"/></instance_attributes>';
  await cibadmin("-M", "-X", `<node id="2">${attributes}</node>`);
  await expectExit(0, "crm", "resource", "stop", "db");
  await expectExit(0, "crm", "configure", "primitive", "other", "ocf:quorate:Dummy");
  await expectExit(0, "crm", "configure", "rename", "--force", "other", "renamed");
  for (const file of ["saved.crm", "saved.yaml"]) {
    await expectExit(0, "crm", "configure", "save", file);
    await expectExit(0, "crm", "configure", "property", "cluster-recheck-interval=7min");
    await expectExit(0, "crm", "--force", "configure", "load", "replace", file);
  }
  await expectExit(0, "crm", "configure", "delete", "--force", "renamed");
  assert.equal(await cibadmin("-Q", "-A", "//group"), GROUP);
  assert.match(await cibadmin("-Q", "-o", "nodes"), /"lb1".*"lb2".*id="n".*id="n-1".*"lb3"/s);
  assert.doesNotMatch(await expectExit(0, "crm", "configure", "show", "db"), /id=/);
});

test("a stale replacement or versioned patch fails, but a patch without versions applies", async () => {
  const original = await cibadmin("-Q");
  const edited = original.replace('name="priority" value="1"', 'name="priority" value="2"');
  const versioned = await expectExit(1, "crm_diff", "-O", original, "-N", nextEpoch(edited));
  const unversioned = await expectExit(1, "crm_diff", "--no-version", "-O", original, "-N", nextEpoch(edited));
  await cibadmin("--bump");
  await expectExit(103, "cibadmin", "-R", "-X", edited);
  await expectExit(103, "cibadmin", "-P", "-X", versioned);
  await cibadmin("-P", "-X", unversioned);
  const current = await cibadmin("-Q");
  assert.match(current, /name="priority" value="2"/);
  const next = nextEpoch(current.replace('name="priority" value="2"', 'name="priority" value="3"'));
  await cibadmin("-P", "-X", await expectExit(1, "crm_diff", "-O", current, "-N", next));
  await cibadmin("-R", "-X", (await cibadmin("-Q")).replace('name="priority" value="3"', 'name="priority" value="4"'));
  assert.match(await cibadmin("-Q", "-A", "//nvpair[@id='mine-1']"), /value="4"/);
});

test("concurrent changes all survive", async () => {
  const ids = ["c1", "c2", "c3", "c4"];
  const results = await Promise.all(
    ids.map((id) => runTool("cibadmin", ["-C", "-o", "constraints", "-p"], cluster.socket, location(id))),
  );
  for (const { exitCode, stderr } of results) assert.equal(exitCode, 0, stderr);
  assert.deepEqual(cluster.state.revision.configuration.constraints.map(({ id }) => id).sort(), ids);
  await cibadmin("--delete-all", "--force", "--xpath", "//rsc_location");
  assert.deepEqual(cluster.state.revision.configuration.constraints, []);
});

test("bad input, and changes that a cluster cannot store, are refused and change nothing", async () => {
  const { version } = cluster.state.revision;
  const cases: readonly (readonly [number, ...string[]])[] = [
    [108, "-C", "-o", "resources", "-X", GROUP],
    [78, "-C", "-o", "constraints", "-X", location("db")],
    [78, "-C", "-o", "constraints", "-X", location("l").replace('"db"', '"missing"')],
    [78, "-C", "-o", "constraints", "-X", "<rsc_location"],
    [78, "-C", "-o", "constraints", "-X", '<rsc_colocation id="c" rsc="db" with-rsc="g" score="INFINTY"/>'],
    [78, "-C", "-o", "constraints", "-X", '<rsc_order id="o" first="db" then="g" symetrical="false"/>'],
    [78, "-C", "-o", "acls", "-X", '<acl_group id="staff"/>'],
    [78, "-M", "-X", '<configuration><constraints id="second"/></configuration>'],
    [78, "-M", "--allow-create", "-X", location("l")],
    [105, "-M", "-X", location("l")],
    [105, "-D", "-A", "//["],
    [1, "-P", "-X", '<diff format="2"><change operation="move" path="/cib/missing"/></diff>'],
    [3, "-D", "-A", "//node_state"],
    [3, "-M", "-X", '<node_state id="1" crmd="offline"/>'],
    [3, "-R", "-o", "status", "-X", "<status/>"],
    [3, "-R", "-X", "<status/>"],
    [3, "-M", "-X", '<cib remote-tls-port="1234"/>'],
    [3, "-D", "-X", '<node uname="lb3"/>'],
  ];
  for (const [exitCode, ...argv] of cases) await expectExit(exitCode, "cibadmin", ...argv);
  assert.deepEqual(cluster.state.revision.version, version);
});

test("a secret is not shown, and survives when the CIB is written back", async () => {
  await expectExit(0, "cibsecret", "set", "db", "fake", "hunter2");
  const { secrets } = cluster.state.revision;
  assert.match(JSON.stringify(secrets), /hunter2/);
  const configuration = await cibadmin("-Q", "-o", "configuration");
  assert.doesNotMatch(configuration, /hunter2/);
  await cibadmin("-R", "-X", configuration.replace('<primitive id="db"', '$& description="changed"'));
  assert.match(await cibadmin("-Q", "-A", "//primitive[@id='db']"), /changed/);
  assert.deepEqual(cluster.state.revision.secrets, secrets);
});
