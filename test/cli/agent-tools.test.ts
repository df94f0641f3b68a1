// Tags: full
/** The tools that agents call: their output, their requests and their exit codes. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { clusterState, member } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

let daemon: CannedDaemon;

before(async () => {
  const nodeWithScores = { ...member([]), attributes: { "master-db": "10", pingd: "300" } };
  const configuration = {
    ...clusterState().revision.configuration,
    nodes: { lb2: { attributes: optionsOf({ site: "west" }) } },
  };
  daemon = await cannedDaemon(clusterState({ nodes: { lb2: nodeWithScores }, configuration }));
});

after(() => daemon.close());

type ToolName = Parameters<typeof runTool>[0];

async function runCommandLine(line: string, environment: Readonly<Record<string, string>> = {}): Promise<string> {
  const [tool = "", ...argv] = line.split(" ");
  const requestCount = daemon.requests.length;
  const { stdout, stderr, exitCode } = await runTool(tool as ToolName, argv, daemon.socket, "", undefined, environment);
  const requests = daemon.requests.slice(requestCount).map((request) => `> ${JSON.stringify(request)}\n`);
  return `${stdout}${stderr}${requests.join("")}exit ${exitCode}`;
}

const SET_SCORE_OUTPUT = '> {"kind":"set-status-attributes","node":"lb1","set":{"master-db":"10"},"remove":[]}\nexit 0';
const AGENT_ENVIRONMENT = { OCF_RESOURCE_INSTANCE: "db", OCF_RESKEY_CRM_meta_on_node: "lb1" };

test("an agent sets its promotion score", async () => {
  for (const line of ["crm_attribute --promotion -v 10", "crm_attribute -p db -v 10", "crm_master -l reboot -v 10"])
    assert.equal(await runCommandLine(line, AGENT_ENVIRONMENT), SET_SCORE_OUTPUT, line);
  assert.equal(
    await runCommandLine("crm_master -D -r other -N lb2 -l reboot"),
    '> {"kind":"set-status-attributes","node":"lb2","set":{},"remove":["master-other"]}\nexit 0',
  );
  assert.match(
    await runCommandLine("crm_master -r db -v -INFINITY", AGENT_ENVIRONMENT),
    /"set":\{"master-db":"-INFINITY"\}/,
  );
  assert.match(await runCommandLine("crm_attribute -p -v 10"), /^crm_attribute: no resource given.*\nexit 64$/);
});

test("an agent stores values in its own property set", async () => {
  const edit = (change: string) =>
    `> {"kind":"edit","edit":{"kind":"property",${change}},"comment":"crm_attribute db_REPL"}\nexit 0`;
  const baseCommand = "crm_attribute --type crm_config --name db_REPL -s redis_replication";
  assert.equal(
    await runCommandLine(`${baseCommand} -v lb1 -q`),
    edit('"set":{"db_REPL":"lb1"},"remove":[],"propertySet":"redis_replication"'),
  );
  assert.equal(
    await runCommandLine(`${baseCommand} -D`),
    edit('"set":{},"remove":["db_REPL"],"propertySet":"redis_replication"'),
  );
  assert.equal(
    await runCommandLine(`${baseCommand} --query -q`),
    "crm_attribute: attribute db_REPL not found\nexit 105",
  );
});

test("a set name is refused where it would be ignored", async () => {
  for (const target of ["-N lb2 -n site", "-N lb2 -z -n cpu", "-t rsc_defaults -n priority", "-p db"])
    assert.match(
      await runCommandLine(`crm_attribute ${target} -s mine -v 1`),
      /^crm_attribute: --set-name outside crm_config is not supported.*\nexit 3$/,
    );
});

test("queries print scores, attributes and node information", async () => {
  const cases: readonly (readonly [line: string, expected: string])[] = [
    ["crm_attribute -p db -G -N lb2", "scope=status  name=master-db value=10\nexit 0"],
    ["crm_attribute -p db -G -N lb2 -q", "10\nexit 0"],
    ["crm_attribute -p db -GQ -U lb2", "10\nexit 0"],
    ["crm_attribute --attr-name site --get-value --node-uname lb2", "scope=nodes  name=site value=west\nexit 0"],
    ["crm_attribute -p db -G -N lb3", "crm_attribute: attribute master-db not found\nexit 105"],
    ["crm_attribute -n site -N lb2", "scope=nodes  name=site value=west\nexit 0"],
    ["crm_attribute -n site -N lb3 -d east -q", "east\nexit 0"],
    ["crm_attribute -n no-quorum-policy -G", "scope=crm_config  name=no-quorum-policy value=stop\nexit 0"],
    [
      "crm_attribute -n site -N lb9 -G",
      'crm_attribute: Node "lb9" is not a cluster node (did you mean "lb1"?)\nexit 105',
    ],
    ["attrd_updater -n pingd -Q -N lb2", 'name="pingd" host="lb2" value="300"\nexit 0'],
    ["attrd_updater -n pingd -Q -A", 'name="pingd" host="lb2" value="300"\nexit 0'],
    ["attrd_updater -n pingd -Q", 'name="pingd" host="lb1" value=""\nexit 0'],
    ["attrd_updater -n load -Q", "attrd_updater: attribute load not found\nexit 105"],
    ["crm_node -n", "lb1\nexit 0"],
    ["crm_node -q", "1\nexit 0"],
    ["crm_node -N 2", "lb2\nexit 0"],
    ["crm_node -q -l", "1 lb1 lost\n2 lb2 lost\n3 lb3 lost\nexit 0"],
  ];
  for (const [line, expected] of cases) assert.equal(await runCommandLine(line), expected, line);
});

test("updates change attributes and properties", async () => {
  for (const updateFlag of ["U", "B", "v"])
    assert.equal(
      await runCommandLine(`attrd_updater -n pingd -${updateFlag} 100 -d 5s`, AGENT_ENVIRONMENT),
      '> {"kind":"set-status-attributes","node":"lb1","set":{"pingd":"100"},"remove":[],"delayMs":5000}\nexit 0',
      updateFlag,
    );
  assert.equal(
    await runCommandLine("crm_attribute -N lb2 -n site -v east"),
    '> {"kind":"edit","edit":{"kind":"node-attribute","node":"lb2","set":{"site":"east"},"remove":[]},"comment":"attribute site of lb2"}\nexit 0',
  );
  assert.equal(
    await runCommandLine("crm_attribute -n maintenance-mode -D"),
    '> {"kind":"edit","edit":{"kind":"property","set":{},"remove":["maintenance-mode"]},"comment":"crm_attribute maintenance-mode"}\nexit 0',
  );
});

test("crm_node removes a stopped node", async () => {
  const edit = '{"kind":"remove-node","node":"lb3"},{"kind":"quorum","set":{"two_node":"true"},"remove":[]}';
  assert.equal(
    await runCommandLine("crm_node -R lb3 -f"),
    `INFO: removed lb3 from the cluster\nINFO: enabled two_node: either node has quorum alone\nINFO: the cluster key was rotated: the old key and earlier join tokens are no longer valid\n> {"kind":"change-membership","edits":[${edit}],"force":true,"comment":"crm_node --remove lb3"}\n> {"kind":"get-history"}\nexit 0`,
  );
});

test("an agent can tell an unreachable cluster from a missing value", async () => {
  const { stderr, exitCode } = await runTool(
    "crm_resource",
    ["-Q", "-r", "vm", "-z", "-g", "cpu"],
    "/nonexistent.sock",
  );
  assert.match(stderr, /not connected/);
  assert.equal(exitCode, 102);
});

test("an invalid command line sends no request", async () => {
  assert.match(
    await runCommandLine("crm_resource -W -C -r a"),
    /^crm_resource: --locate and --cleanup cannot be combined\nexit 64$/,
  );
  assert.match(await runCommandLine("crm_attribute -G"), /no attribute name given.*\nexit 64$/);
  assert.match(await runCommandLine("attrd_updater -n a"), /no command given.*\nexit 64$/);
  assert.match(await runCommandLine("crm_node --lsit"), /^crm_node: unknown option '--lsit'.*\nexit 64$/);
  assert.match(
    await runCommandLine("crm_attribute -n a -t tickets -G"),
    /--type tickets is not supported: .*\nexit 3$/,
  );
});
