// Tags: full
/** Commands that work on CIB_file, on a shadow CIB or on no CIB at all, and therefore need no daemon. */
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, beforeEach, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { CibFile } from "../../src/cli/operations/backends/file.js";
import { readXml } from "../../src/formats/xml/reader.js";
import { ROOT } from "./support/commands.js";
import { runTool } from "./support/run-tool.js";

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="1" epoch="5" num_updates="3" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="opts">
        <nvpair id="o1" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="7" uname="b"/>
      <node id="1" uname="a"/>
    </nodes>
    <resources>
      <!-- the database -->
      <primitive id="d" class="ocf" provider="heartbeat" type="Dummy" description="db">
        <meta_attributes id="m">
          <nvpair id="m1" name="target-role" value="Started"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="d" node="b" score="+10"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="7" uname="b" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member" origin="x">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="d" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" call-id="2" rc-code="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <unknown id="u"/>
  </status>
</cib>
`;

const directory = fs.mkdtempSync(join(tmpdir(), "quorate-cib-file-"));
const file = join(directory, "cib.xml");
const socket = join(directory, "socket");
let connections = 0;
const daemon = createServer((connection) => {
  connections++;
  connection.destroy();
});

before(() => new Promise<void>((resolve) => daemon.listen(socket, resolve)));
beforeEach(() => {
  connections = 0;
  fs.writeFileSync(file, CIB);
});
afterEach(() => assert.equal(connections, 0, "a command connected to the daemon"));
after(() => {
  daemon.close();
  fs.rmSync(directory, { recursive: true });
});

const content = () => fs.readFileSync(file, "utf8");

function run(line: string, environment: Record<string, string> = { CIB_file: file }, input = "") {
  const [tool = "", ...argv] = line.split(" ");
  return runTool(tool, argv, socket, input, directory, environment);
}

async function output(line: string, environment?: Record<string, string>, input?: string): Promise<string> {
  const { stdout, stderr, exitCode } = await run(line, environment, input);
  assert.equal(exitCode, 0, `${line}: ${stderr}`);
  return stdout;
}

test("queries read the configuration and the status from the file", async () => {
  assert.match(await output("crm_mon"), /Online: \[ a b \].*Started a/s);
  assert.match(await output("crm_simulate -L -R"), /Move +d +\( a -> b \)/);
  assert.equal(await output("crm_resource -r d -W -Q"), "a\n");
  assert.equal(await output("crm_node -l"), "1 a member\n7 b member\n");
  assert.equal(await output("crm_verify -L"), "");
  assert.equal(content(), CIB);
});

test("an edit changes only its target and the version, through a link, and keeps the mode", async () => {
  fs.chmodSync(file, 0o640);
  fs.symlinkSync(file, join(directory, "link"));
  const { ino } = fs.statSync(file);
  await output("crm resource stop d", { CIB_file: "link" });
  const expected = CIB.replace('"Started"', '"Stopped"').replace('"5" num_updates="3"', '"6" num_updates="0"');
  const sortedAttributes = (text: string) => text.split("\n").map((line) => line.split(/[ />]+/).sort());
  assert.deepEqual(sortedAttributes(content()), sortedAttributes(expected));
  assert.equal(fs.statSync(file).mode & 0o777, 0o640);
  assert.notEqual(fs.statSync(file).ino, ino, "the file was overwritten in place");
});

test("a caller that holds the file open, as pcs does, reads the edit through its descriptor", async () => {
  const descriptor = fs.openSync(file, "r");
  await output("crm configure rsc_defaults resource-stickiness=1");
  const text = fs.readFileSync(descriptor, "utf8");
  fs.closeSync(descriptor);
  assert.match(text, /<\/constraints>\s*<rsc_defaults>.*resource-stickiness.*<\/rsc_defaults>\s*<\/configuration>/s);
  assert.equal(text, content());
});

test("loading another CIB keeps the node ids, to which the status refers", async () => {
  await output("crm -F configure load replace -", undefined, CIB.replace(/<nodes>.*<\/nodes>/s, "<nodes/>"));
  assert.match(content(), /<node id="7" uname="b"\/>/);
});

test("transient attributes go into the status, and permanent ones into the configuration", async () => {
  await output("crm_attribute -N a -l reboot -n x -v 1");
  assert.match(content(), /epoch="5" num_updates="4".*<nvpair id="status-1-x" name="x" value="1"\/>/s);
  await output("crm_standby -N b -v on");
  assert.match(await output("crm_mon -1 -A"), /Node b: standby.*x\s+: 1/s);
});

test("concurrent edits are all kept", async () => {
  const edit = (name: string) => ({ kind: "property", set: { [name]: "1" }, remove: [] }) as const;
  const names = ["p", "q", "r"];
  await Promise.all(names.map((name) => new CibFile(file).request({ kind: "edit", edit: edit(name), comment: "" })));
  for (const name of names) assert.match(content(), new RegExp(`name="${name}"`));
});

test("a writer cannot slip in between another writer's check and its write", async () => {
  class SlowFile extends CibFile {
    protected override async store(text: string, expected: string): Promise<boolean> {
      if (content() !== expected) return false;
      await sleep(100);
      fs.writeFileSync(file, text);
      return true;
    }
  }
  const set = (name: string) =>
    new SlowFile(file).request({
      kind: "edit",
      edit: { kind: "property", set: { [name]: "1" }, remove: [] },
      comment: "",
    });
  await Promise.all([set("p"), set("q")]);
  for (const name of ["p", "q"]) assert.match(content(), new RegExp(`name="${name}"`));
});

test("an XML write is refused if it is stale or leaves a dangling reference", async () => {
  const cib = new CibFile(file);
  const base = await cib.readXml();
  const write = (from: string, to: string) => {
    const result = readXml(CIB.replace(from, to));
    assert.ok(result.kind === "ok");
    return cib.writeXml(result.root, base);
  };
  await assert.rejects(write('rsc="d"', 'rsc="e"'), { exitCode: 78 });
  await assert.rejects(write('id="l"', 'id="d"'), { exitCode: 78 });
  assert.equal(content(), CIB);
  await write('node="b"', 'node="future"');
  await assert.rejects(write("+10", "20"), { exitCode: 103 });
});

for (const line of ["crm_resource -C", "stonith_admin -F b", "crm cluster stop", "corosync-quorumtool"]) {
  test(`${line} refuses a file`, async () => {
    const { exitCode, stderr } = await run(line);
    assert.match(stderr, /needs the live cluster, but CIB_file is set/);
    assert.deepEqual([exitCode, content()], [102, CIB]);
  });
}

test("a missing or malformed file gives Pacemaker's exit code", async () => {
  const line = "crm_attribute -n x -v 1";
  for (const CIB_file of ["missing.xml", ""]) assert.equal((await run(line, { CIB_file })).exitCode, 105);
  const truncated = CIB.slice(0, 300);
  fs.writeFileSync(file, truncated);
  const { exitCode, stderr } = await run(line);
  assert.match(stderr, /cib\.xml:\d+:\d+: /);
  assert.deepEqual([exitCode, content()], [78, truncated]);
});

test("a read-only file is not replaced, although its directory is writable", () => {
  fs.chmodSync(file, 0o444);
  // Root can write any file, unless it drops that capability.
  const prefix = process.getuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override"] : [];
  const [program = "", ...argv] = [...prefix, process.execPath, join(ROOT, "bin/crm.js"), "resource", "stop", "d"];
  const { status, stderr } = spawnSync(program, argv, { env: { ...process.env, CIB_file: file }, encoding: "utf8" });
  fs.chmodSync(file, 0o644);
  assert.match(stderr, /cannot write .*cib\.xml/);
  assert.deepEqual([status, content()], [1, CIB]);
});

test("an agent's call with CIB_file bypasses the tool server, and may read a pipe", async () => {
  const env = { ...process.env, QUORATE_TOOLS: socket, QUORATE_SOCKET: socket, OCF_RESOURCE_INSTANCE: "d" };
  const script = 'CIB_file=$1 "$0/crm_master" -N a -v 5 && CIB_file=<(cat "$1") "$0/crm_mon" -1 -A';
  const { stdout } = await promisify(execFile)("bash", ["-c", script, join(ROOT, "bin/agent"), file], { env });
  assert.match(stdout, /master-d\s+: 5/);
});

test("a shadow of a file keeps its own status, and commits to the file", async () => {
  const environment = { CIB_file: file, CIB_shadow_dir: directory };
  await output("crm cib new s withstatus", environment);
  await output("crm -c s resource stop d", environment);
  assert.equal(content(), CIB);
  assert.match(await output("crm_simulate -R", { CIB_shadow_dir: directory, CIB_shadow: "s" }), /Stop +d +\( a \)/);
  await output("crm cib commit s", environment);
  assert.match(content(), /<nvpair id="m1" name="target-role" value="Stopped"\/>/);
});

const NO_DAEMON = { QUORATE_SOCKET: join(directory, "none") };

test("without a daemon, import, verify and plan take the nodes from the text", async () => {
  const text = "property stonith-enabled=false\nprimitive d ocf:heartbeat:Dummy\nlocation l d 5: lb2\n";
  const yaml = await output("crm -F configure import -", NO_DAEMON, text);
  assert.match(await output("crm -F configure plan -", NO_DAEMON, yaml), /Start +d +\( lb2 \)/);
  assert.equal((await run("crm -F configure verify -", NO_DAEMON, text)).exitCode, 0);
  assert.equal((await run("crm -F configure verify -", NO_DAEMON, `${text}order o d e\n`)).exitCode, 78);
  assert.equal((await run("crm -F configure import - --apply", NO_DAEMON, text)).exitCode, 102);
});

test("without a daemon, plan starts a leased address although there is no fence device", async () => {
  const text = "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease\n";
  assert.match(await output("crm -F configure plan -", NO_DAEMON, text), /Start +vip/);
});

test("plan shows what Quorate would do with a Pacemaker cluster", async () => {
  const move = /^Planned actions:\n.*Move +d +\( a -> b \)/;
  assert.match(await output("crm -F configure plan cib.xml", NO_DAEMON), move);
  assert.match(await output("crm configure plan"), move);
  const sticky = "property stonith-enabled=false\nprimitive d ocf:heartbeat:Dummy\nlocation l d 5: a\n";
  assert.doesNotMatch(await output("crm -F configure plan -", undefined, sticky), /Move|Start +d/);
  fs.writeFileSync(file, CIB.replace('name="target-role" value="Started"', 'name="target-role" value="x"'));
  assert.equal((await run("crm configure plan")).exitCode, 78);
});

test("a script for crmsh may refer to earlier commands, and use xml and user", async () => {
  const script = `configure
property $id="opts" no-quorum-policy="ignore"
primitive e ocf:quorate:Dummy operations $id=ops \\
  op monitor interval=9
primitive f ocf:quorate:Dummy operations $id-ref=ops
xml <rsc_location id="x" rsc="f" node="a" score="5"/>
role look read cib
user ann role:look
commit
show f x ann
xml '<rsc_location id="x" rsc="f" node="a" score="6"/>'
`;
  const { stdout, stderr } = await run("crm -f -", { CIB_file: file }, script);
  assert.equal(
    stdout,
    "primitive f ocf:quorate:Dummy \\\n\top monitor interval=9\nlocation x f 5: a\nacl_target ann look\n",
  );
  assert.match(stderr, /ERROR: configure.xml: x already exists/);
});

test("a change that would be ignored or corrupt a value is refused", async () => {
  const modify = (attributes: string) => run("cibadmin -M -p", undefined, `<rsc_location id="l" ${attributes}/>`);
  assert.match((await modify('score="ten"')).stderr, /nothing was changed.*"ten" is not a valid score/s);
  assert.match((await modify('rol="Promoted"')).stderr, /unknown attribute rol .*did you mean "role"/);
  assert.equal((await run("crm_resource -r d -p fake -v a\u0001b")).exitCode, 78);
  assert.equal(content(), CIB);

  const latin1 = Buffer.from(CIB.replace('"db"', '"caf\u00e9"'), "latin1");
  fs.writeFileSync(file, latin1);
  assert.match((await run("crm_attribute -n batch-limit -v 1")).stderr, /:\d+:\d+: a byte is not valid UTF-8/);
  assert.deepEqual(fs.readFileSync(file), latin1);

  fs.writeFileSync(file, CIB.replace('score="+10"', '$& custom="1"'));
  assert.equal((await modify('score="5"')).exitCode, 0, "an existing problem must not block other changes");
});

test("crm_attribute refuses an option that would have no effect", async () => {
  for (const options of [
    "-n batch-limit -v 1 -D",
    "-n batch-limit -G -v 1",
    "-n batch-limit -v 1 -d 2",
    "-n batch-limit -t crm_config -N a -v 1",
    "-n rack -P ra -N a -D",
    "-n rack -p d -N a -v 1",
    "-n cpu -z -N a -l reboot -v 1",
    "-n rack -t status -l forever -N a -v 1",
  ])
    assert.equal((await run(`crm_attribute ${options}`)).exitCode, 64, options);
  assert.equal(content(), CIB);
});

test("the file of a pair keeps availability mode", async () => {
  fs.writeFileSync(file, CIB.replace("<status>", '<status two-node="true">'));
  await output("crm configure primitive vip ocf:quorate:vip params ip=198.18.0.100");
  await output("crm configure property stonith-enabled=true two-node-mode=auto");
  await output(`crm_simulate -x ${file} -I ${file}`);
  assert.match(await output("crm why vip"), /Protection of vip: availability mode/);
  assert.match(await output(`crm_simulate -R -x ${file}`), /Start +vip/);
});
