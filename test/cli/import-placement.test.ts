// Tags: full
/** `crm configure import` of a CIB in which Pacemaker runs resources. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { openFixture } from "./support/cluster-fixture.js";

const AGENT = 'class="ocf" provider="quorate" type="Dummy"';
const PREFERENCE = '<rsc_location id="prefer" rsc="app" node="lb1" score="70"/>';

/** `app` runs on lb2, which has a transient attribute. */
function savedCib({ constraints = "" } = {}): string {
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
        <nvpair id="p1" name="stonith-enabled" value="false"/><nvpair id="p2" name="maintenance-mode" value="true"/>
      </cluster_property_set></crm_config>
      <nodes>${nodes.map((id) => `<node id="${id}" uname="lb${id}"/>`).join("")}</nodes>
      <resources><primitive id="app" ${AGENT}/></resources>
      <constraints>${constraints}</constraints>
    </configuration>
    <status>${states.join("")}</status></cib>`;
}

const { cluster, runner } = await openFixture("property stonith-enabled=false");

beforeEach(async () => {
  assert.equal((await runner.run("crm", ["--force", "configure", "erase"])).exitCode, 0);
  cluster.settle();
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

test("a cluster that would stay as it is, and survives every failure, gets no warning", async () => {
  const { exitCode, stderr } = await importCib(savedCib());
  assert.equal(exitCode, 0, stderr);
  assert.equal(
    stderr,
    "INFO: Quorate would leave every resource as it is\nINFO: every service would survive the loss and the standby of each node\n",
  );
});

test("a move is shown, and nothing changes", async () => {
  assert.match(
    (await importCib(savedCib({ constraints: PREFERENCE }))).stderr,
    /would change the placement.*Move +app/s,
  );
  assert.deepEqual(objects(), []);
});

test("a service that would not survive the loss or the standby of a node is listed", async () => {
  const constraints = `<rsc_location id="needs-ping" rsc="app">
    <rule id="r" score="-INFINITY"><expression id="e" attribute="pingd" operation="not_defined"/></rule></rsc_location>`;
  const { stderr } = await importCib(savedCib({ constraints }));
  assert.deepEqual(stderr.match(/^WARNING: .* stops/gm), [
    "WARNING: if lb2 is lost, app stops",
    "WARNING: if lb2 is in standby, app stops",
  ]);
});

test("--apply loads the configuration, and says that it leaves out the status", async () => {
  assert.match((await importCib(savedCib(), "--apply")).stderr, /status are not loaded.*crm setup from-pacemaker/);
  assert.deepEqual(objects(), ["app"]);
});

test("the preview refuses a secret that the cluster lacks, as the load does", async () => {
  const params = '<instance_attributes id="p"><nvpair id="s" name="state" value="lrm://"/></instance_attributes>';
  const cib = savedCib().replace(
    `<primitive id="app" ${AGENT}/>`,
    `<primitive id="app" ${AGENT}>${params}</primitive>`,
  );
  for (const options of [[], ["--apply"]]) {
    const { exitCode, stderr } = await importCib(cib, ...options);
    assert.equal(exitCode, ExitCode.invalidConfiguration);
    assert.match(stderr, /ERROR: configure.import: state of app refers to a secret/);
  }
});

test("a resource that requires unfencing is not predicted to restart", async () => {
  const device = `<primitive id="disk" class="stonith" type="fence_lab">
    <meta_attributes id="m"><nvpair id="m1" name="provides" value="unfencing"/></meta_attributes></primitive>`;
  const cib = savedCib().replace("</resources>", `${device}</resources>`).replace('value="false"', 'value="true"');
  const { stderr } = await importCib(cib, "--force");
  assert.match(stderr, /Quorate would/);
  assert.doesNotMatch(stderr, /(stop|restart|move) +app/i);
});

test("a node that is marked as unhealthy stays so", async () => {
  const strategy = '<nvpair id="p0" name="node-health-strategy" value="migrate-on-red"/><nvpair id="p1"';
  const cib = savedCib().replace('name="pingd" value="100"', 'name="#health-disk" value="red"');
  const { stderr } = await importCib(cib.replace('<nvpair id="p1"', strategy));
  assert.match(stderr, /Move +app.*health score/s);
});
