/** `crm configure import` of a CIB in which Pacemaker runs resources. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, beforeEach, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const AGENT = 'class="ocf" provider="quorate" type="Dummy"';
const PREFERENCE = '<rsc_location id="prefer" rsc="app" node="lb1" score="70"/>';

/** `app` runs on lb2, which has a transient attribute. */
function savedCib({ constraints = "", maintenance = true, tickets = "" } = {}): string {
  const nodes = [1, 2, 3];
  const states = nodes.map((id) => {
    const rc = id === 2 ? 0 : 7;
    const attribute = id === 2 ? '<nvpair id="a" name="pingd" value="100"/>' : "";
    return `<node_state id="${id}" uname="lb${id}" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="${id}"><instance_attributes id="s${id}">${attribute}</instance_attributes></transient_attributes>
      <lrm id="${id}"><lrm_resources><lrm_resource id="app" ${AGENT}>
        <lrm_rsc_op id="app_last_0" operation="${id === 2 ? "start" : "monitor"}" call-id="1" rc-code="${rc}" op-status="0"
          interval="0" transition-key="1:1:${rc}:x"/>
      </lrm_resource></lrm_resources></lrm></node_state>`;
  });
  return `<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
    <configuration>
      <crm_config><cluster_property_set id="cib-bootstrap-options">
        <nvpair id="p1" name="stonith-enabled" value="false"/><nvpair id="p2" name="maintenance-mode" value="${maintenance}"/>
      </cluster_property_set></crm_config>
      <nodes>${nodes.map((id) => `<node id="${id}" uname="lb${id}"/>`).join("")}</nodes>
      <resources><primitive id="app" ${AGENT}/></resources>
      <constraints>${constraints}</constraints>
    </configuration>
    <status>${states.join("")}${tickets}</status></cib>`;
}

let cluster: SimulatedCluster;
let runner: CommandRunner;
before(async () => {
  cluster = await SimulatedCluster.open("property stonith-enabled=false");
  runner = await CommandRunner.start(cluster.socket);
});
beforeEach(async () => {
  assert.equal((await runner.run("crm", ["--force", "configure", "erase"])).exitCode, 0);
  assert.equal((await runner.run("crm_attribute", "-l reboot -N lb2 -n pingd -D".split(" "))).exitCode, 0);
  cluster.settle();
});
after(async () => {
  await runner.close();
  await cluster.close();
});

async function importCib(cib: string, ...options: readonly string[]) {
  writeFileSync(join(runner.folder, "cib.xml"), cib);
  const result = await runner.run("crm", ["configure", "import", "cib.xml", ...options]);
  cluster.settle();
  return result;
}

const objects = () => {
  const { resources, constraints } = cluster.state.revision.configuration;
  return [...resources, ...constraints].map(({ id }) => id);
};
const attribute = () => cluster.state.status.nodes.lb2?.attributes.pingd;

test("a cluster that would stay as it is needs no consent, and gets its transient attributes back", async () => {
  const { exitCode, stderr } = await importCib(savedCib(), "--apply");
  assert.equal(exitCode, 0, stderr);
  assert.deepEqual([objects(), attribute()], [["app"], "100"]);
});

test("a move is shown, and nothing changes without a choice", async () => {
  const cib = savedCib({ constraints: PREFERENCE });
  assert.match((await importCib(cib)).stderr, /Move +app +\( lb2 -> lb1 \)/);
  const { exitCode, stderr } = await importCib(cib, "--apply");
  assert.equal(exitCode, ExitCode.unsafe);
  assert.match(stderr, /Move +app .*--keep-placement/s);
  assert.equal((await importCib(cib, "--apply", "--keep-placement", "--dry-run")).exitCode, 0);
  assert.deepEqual([objects(), attribute()], [[], undefined]);
});

test("--keep-placement adds the lowest sufficient preference, also in a second import", async () => {
  for (const option of ["--keep-placement", "--yes"]) {
    const { stdout, stderr } = await importCib(savedCib({ constraints: PREFERENCE }), "--apply", option);
    assert.match(stdout + stderr, /location keep-app-on-lb2 app 70: lb2/);
    assert.deepEqual(objects().sort(), ["app", "keep-app-on-lb2", "prefer"]);
  }
});

test("--allow-moves loads the configuration unchanged", async () => {
  await importCib(savedCib({ constraints: PREFERENCE }), "--apply", "--allow-moves");
  assert.deepEqual(objects(), ["app", "prefer"]);
});

test("a status that cannot be restored needs consent", async () => {
  const tickets = '<tickets><ticket_state id="site" granted="true"/></tickets>';
  const { exitCode, stderr } = await importCib(savedCib({ maintenance: false, tickets }), "--apply");
  assert.equal(exitCode, ExitCode.unsafe);
  assert.match(stderr, /attributes of lb2 \(pingd\) are not restored.*ticket site is no longer granted/s);
  assert.deepEqual([objects(), attribute()], [[], undefined]);
});

test("the options are refused where they would have no effect", async () => {
  for (const text of ["totem {\n}\n", savedCib().replace(/<status>.*<\/status>/s, "<status/>")])
    assert.equal((await importCib(text, "--keep-placement")).exitCode, 64);
});
