// Tags: full, sampled
/** No command claims what it has not done: in maintenance, for unmanaged resources, or without quorum. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { isQuery, LEVELS } from "../../src/cli/crm/command-line/command-table.js";
import { loadLevel } from "../../src/cli/crm/command-line/levels.js";
import { COMMANDS as RESOURCE_COMMANDS } from "../../src/cli/crm-resource/commands.js";
import { sampled } from "../runner/sample.js";
import { openFixture } from "./support/cluster-fixture.js";

const CONFIGURATION = `primitive power stonith:fence_sim
primitive db ocf:test:Dummy params port=1 op monitor interval=10s
primitive app ocf:test:Dummy meta trace=start
primitive idle ocf:quorate:Dummy meta target-role=Stopped
primitive proxy ocf:quorate:haproxy
primitive store ocf:test:Stateful
clone stores store meta promotable=true clone-max=1
group web db app proxy
location first web 100: lb1
location second stores 100: lb1
rsc_ticket needs-ticket site: web
role reader read cib`;

const SERVICES = ["web", "stores", "front-vip"];

/** The commands that lead to each state. All services are on lb1, where the commands run. */
const STATES = {
  "cluster maintenance": ["maintenance on"],
  "node maintenance": ["node maintenance lb1"],
  "resource maintenance": SERVICES.map((id) => `resource maintenance ${id}`),
  unmanaged: [`resource unmanage ${SERVICES.join(" ")}`],
  "no quorum": [],
};

/**
 * - `done`: exits with 0.
 * - `warns`: exits with 0, and names the state in a warning.
 * - `deferred`: like `warns`, but exits with 1 with `--wait`.
 * - `fails`: stores its change, exits with 1, and names the state.
 * - `refused`: changes nothing, and names the state in an error.
 */
type Outcome = "done" | "warns" | "deferred" | "fails" | "refused";

/** The outcome with quorum, its exceptions, and command lines. Without quorum, the default is `refused`. */
type Row = readonly [Outcome, Partial<Record<keyof typeof STATES, Outcome | "skipped">>, string];

const TABLE: readonly Row[] = [
  [
    "refused",
    {},
    `resource restart db; resource restart stores; resource move web lb2; cluster drill lb1;
    crm_resource --restart -r web`,
  ],
  ["refused", {}, "setup remove front"],
  [
    "deferred",
    {},
    `resource stop db; resource demote stores; resource ban web lb1; resource move web lb2 --pin;
    resource meta db set target-role Stopped; resource param db set port 2; configure set db.port 3; node standby lb1;
    crm_resource --ban -r web -N lb1; crm_resource --move -r web -N lb2; crm_standby -N lb1 -v on;
    crm_resource --set-parameter target-role --meta -v Stopped -r db; crm_resource --delete-parameter port -r db;
    crm_attribute -N lb1 -n standby -v on`,
  ],
  // Both run already, which only a monitor can confirm.
  ["deferred", { unmanaged: "done" }, "resource start db; resource promote stores"],
  [
    "deferred",
    { "node maintenance": "done", "resource maintenance": "done", unmanaged: "done" },
    "configure primitive new ocf:quorate:Dummy; configure apply new.crm",
  ],
  ["fails", {}, "setup address --name front --vip 198.18.0.101"],
  [
    "fails",
    { "node maintenance": "skipped", "resource maintenance": "skipped", unmanaged: "skipped" },
    "setup address --name back --vip 198.18.0.102",
  ],
  ["warns", { unmanaged: "done" }, "resource manage web"],
  ["warns", {}, "backend drain a/b -F; backend disable a/b -F; backend enable a/b -F; backend weight a/b 5 -F"],
  [
    "done",
    {},
    `node online lb1; node maintenance lb2; node attribute lb1 set a 1; node utilization lb1 set cpu 1;
    node votes lb2 1; resource unmanage idle; resource maintenance idle; resource clear web; resource trace db;
    resource untrace app; resource utilization app set cpu 1; resource secret idle set a 1; resource cleanup db lb2;
    configure primitive p ocf:quorate:Dummy meta target-role=Stopped; configure rsc_template t ocf:quorate:Dummy;
    configure primitive u ocf:quorate:Dummy meta is-managed=false;
    configure group g idle; configure modgroup web add idle; configure clone c idle; configure ms m idle -F;
    configure location l web 1: lb2; configure order o web idle; configure colocation co 1: idle web;
    configure rsc_ticket r site: idle; configure node lb2 attributes a=1; configure property batch-limit=5;
    configure rsc_defaults priority=1; configure op_defaults timeout=30s; configure fencing_topology power;
    configure alert a /bin/true; configure tag tg web; configure role rl read cib; configure acl_target alice reader;
    configure user bob role:reader; configure monitor idle 10s; configure default-timeouts idle; configure rename idle lazy;
    configure delete idle; configure load update more.crm; configure apply more.crm; backend expect a one -F;
    cluster rename new; maintenance on; maintenance off; node ready lb1; crm_resource --clear -r web;
    crm_resource --delete -r idle -t primitive; cibadmin --delete --xpath //primitive[@id='idle']`,
  ],
  [
    "done",
    { "no quorum": "done" },
    `resource cleanup; resource failcount idle set lb1 1; node status-attr lb1 set a 1;
    resource refresh idle; crm_resource --cleanup; crm_resource --refresh -r idle; attrd_updater -n a -U 2;
    crm_failcount -D -r idle -N lb1`,
  ],
  // Without quorum, the proxy has stopped.
  ["done", { "no quorum": "skipped" }, "resource reload proxy"],
  ["done", {}, "file add /srv/b --from more.crm; file push /srv/a --from more.crm; file restore /srv/a"],
  // The next rows change the status, which is not restored.
  ["deferred", { "no quorum": "done" }, "site ticket revoke site; crm_ticket -t site --revoke --force"],
  ["done", {}, "node standby lb2 reboot"],
  [
    "refused",
    { "node maintenance": "skipped", "resource maintenance": "skipped", unmanaged: "skipped" },
    "node fence lb3; stonith_admin --reboot lb3",
  ],
];

/** The changing commands that are not in the table, by reason. */
const EXEMPT = {
  "changes only a local file": `options set; options editor; options pager; options output; options wait; options reset;
    options save; history transition; cib new; cib delete; cib reset; cib import`,
  "acts on machines, which the simulator lacks": `cluster init; cluster join; cluster restore; cluster start; cluster stop;
    cluster restart; cluster enable; cluster disable; cluster run; cluster copy; setup from-keepalived;
    setup to-keepalived; setup from-pacemaker; setup to-pacemaker; node accept-listener`,
  "changes the membership or its credentials, and asks nothing of a resource": `node delete; node clearstate; cluster add;
    cluster remove; cluster quorum; cluster etcd; cluster timing; cluster token; cluster rotate-key; corosync set; corosync link`,
  "sends the same request as a command in the table": `configure commit; configure edit; configure erase; configure xml;
    configure import; configure rollback; cib commit; alert mail; alert webhook; setup load-balancer; setup service; file rollback; fence test;
    fence add; fence remove; cluster crash_test`,
  "only forgets a file": "file remove",
  "needs a second cluster": "site switchover",
  "bypasses the scheduler": `maintenance action; crm_resource --fail; crm_resource --force-start; crm_resource --force-stop;
    crm_resource --force-promote; crm_resource --force-demote`,
};

const RESOURCE_QUERIES = /^(list|query|show|get)|^(locate|constraints|stack|why|wait|validate|force-check)$/;
const NAMES_STATE = "(maintenance|managed|quorum)";

const split = (lines: string) => lines.split(/;\s+/);

test("every changing command is in the table, or exempt for a reason", async () => {
  const known = [...TABLE.map(([, , lines]) => lines), ...Object.values(EXEMPT)].flatMap(split);
  const commands = Object.keys(RESOURCE_COMMANDS).flatMap((name) =>
    RESOURCE_QUERIES.test(name) ? [] : `crm_resource --${name}`,
  );
  for (const level of Object.keys(LEVELS))
    for (const name of Object.keys(await loadLevel(level)))
      if (!isQuery(level, name)) commands.push(`${level} ${name}`);
  assert.deepEqual(
    commands.filter((command) => !known.some((line) => `${line} `.startsWith(`${command} `))),
    [],
  );
});

async function openCluster(context: TestContext) {
  const fixture = await openFixture(CONFIGURATION, {}, context);
  writeFileSync(join(fixture.runner.folder, "more.crm"), "tag more idle\n");
  writeFileSync(join(fixture.runner.folder, "new.crm"), "primitive new ocf:quorate:Dummy\n");
  writeFileSync(join(fixture.runner.folder, "one"), "one\n");
  fixture.cluster.stopClock();
  await fixture.crm("--yes site ticket grant site");
  return fixture;
}

/** Returns the variants of a line. Tools have no `--wait`, and a backend would wait for the reports of a real proxy. */
function variantsOf(line: string, outcome: Outcome): string[] {
  const [first = ""] = line.split(" ");
  if (!(first in LEVELS)) return [line];
  if (first === "backend") return [`crm --yes ${line}`];
  // `--wait` only adds a last step, so a success with it implies one without it.
  return [...(outcome === "done" ? [] : [`crm --yes ${line}`]), `crm --yes --wait ${line}`];
}

function isExpected(outcome: Outcome, line: string, exitCode: number | null, stderr: string): boolean {
  const namesState = (prefix: string) => new RegExp(`${prefix}.*${NAMES_STATE}`).test(stderr);
  if (outcome === "done") return exitCode === ExitCode.ok && !stderr.includes("no effect");
  if (outcome === "refused") return (exitCode === ExitCode.unsafe || exitCode === ExitCode.noQuorum) && namesState("");
  if (outcome === "fails" || (outcome === "deferred" && line.includes("--wait")))
    return exitCode === ExitCode.error && namesState("ERROR");
  return exitCode === ExitCode.ok && namesState("WARNING");
}

for (const state of Object.keys(STATES) as (keyof typeof STATES)[]) {
  test(`commands tell the truth: ${state}`, { skip: process.getuid?.() !== 0 && "needs root" }, async (context) => {
    const { cluster, runner, crm } = await openCluster(context);
    for (const line of [
      "setup address --name front --vip 198.18.0.100 --prefer lb1",
      "file add /srv/a --from one",
      ...STATES[state],
    ])
      await crm(`--yes ${line}`);
    if (state === "no quorum") {
      for (const node of ["lb2", "lb3"]) cluster.step(`crash ${node}`);
      cluster.runFor(5000);
    }
    const { configuration } = cluster.state.revision;
    const wrong: string[] = [];
    for (const [usual, exceptions, lines] of TABLE) {
      const outcome = exceptions[state] ?? (state === "no quorum" ? "refused" : usual);
      if (outcome === "skipped") continue;
      const all = split(lines);
      // The commands that the state does not affect take most of the time.
      const selected = outcome === "done" ? all.slice(0, sampled(all.length)) : all;
      for (const line of selected.flatMap((each) => variantsOf(each, outcome))) {
        const [tool = "", ...argv] = line.split(" ");
        const { version } = cluster.state.revision;
        const { exitCode, stderr } = await runner.run(tool, argv);
        if (!isExpected(outcome, line, exitCode, stderr)) wrong.push(`${line}: not ${outcome}: ${exitCode} ${stderr}`);
        if (outcome === "refused") assert.deepEqual(cluster.state.revision.version, version, line);
        else cluster.restore(configuration);
      }
    }
    assert.deepEqual(wrong, []);
  });
}

test("a command reports that an unmanaged resource keeps another from stopping", async (context) => {
  const { crm } = await openCluster(context);
  await crm("resource restart web stores");
  await crm("resource unmanage app");
  assert.match(await crm("resource restart db", 1), /db was not restarted on lb1/);
  assert.match(await crm("resource stop db"), /no effect on db/);
});

test("a new resource waits for the maintenance of its group or node, unless it asks for it", async (context) => {
  const { crm, runner } = await openFixture(
    "primitive power stonith:fence_sim\nprimitive first ocf:quorate:Dummy\nlocation home first 100: lb1",
    {},
    context,
  );
  const load = (text: string, exitCode: number) => {
    writeFileSync(join(runner.folder, "new.crm"), `${text}\n`);
    return crm("--wait --no-undo configure load update new.crm", exitCode);
  };
  await load("group all first", 0);
  await crm("node maintenance lb1");
  const output = await load("primitive second ocf:quorate:Dummy\ngroup all first second", 1);
  assert.match(output, /WARNING: second will not start for now: lb1 is in maintenance/);
  assert.match(output, /ERROR: .*but second is not running; lb1 is in maintenance/);
  await crm("--wait node ready lb1");
  await crm("resource unmanage all");
  assert.match(await load("primitive third ocf:quorate:Dummy\ngroup all first second third", 1), /all is unmanaged/);
  await crm("--wait resource manage all");
  await load("property maintenance-mode=true\nprimitive fourth ocf:quorate:Dummy", 0);
});

test("a repeated apply fails for as long as maintenance delays what the file declares", async (context) => {
  const { crm, runner } = await openFixture("primitive power stonith:fence_sim", {}, context);
  const applyTwice = async (text: string, exitCode: number) => {
    writeFileSync(join(runner.folder, "app.crm"), `${text}\n`);
    await crm("--wait configure apply app.crm", exitCode);
    return crm("--wait configure apply app.crm", exitCode);
  };
  const app = (version: number) => `primitive app ocf:quorate:Dummy params state=/run/app${version}`;
  await crm("maintenance on");
  assert.match(await applyTwice(app(1), 1), /ERROR: .*but app is not running; the cluster is in maintenance/);
  await crm("configure apply app.crm");
  await crm("--wait maintenance off");

  // This resource would not run without the maintenance either.
  const banned = "primitive banned ocf:quorate:Dummy\nlocation nowhere banned rule -inf: defined #uname";
  await applyTwice(`${app(1)}\n${banned}`, 0);
  await crm("maintenance on");
  await applyTwice(`${app(1)}\n${banned}`, 0);
  assert.match(await applyTwice(`${app(2)}\n${banned}`, 1), /but app still has its previous definition/);
  await crm("--wait maintenance off");
  await applyTwice(`${app(2)}\n${banned}\nprimitive new ocf:quorate:Dummy\nproperty maintenance-mode=true`, 0);
});

const LOAD_BALANCER = "--yes setup load-balancer --vip 198.18.0.100 --proxy haproxy";

async function openLoadBalancer(context: TestContext) {
  const fixture = await openFixture("primitive power stonith:fence_sim", {}, context);
  fixture.cluster.stopClock();
  await fixture.crm(LOAD_BALANCER);
  return fixture;
}

test("the start of a clone is not carried out while one instance is missing or not monitored", async (context) => {
  const { cluster, crm } = await openLoadBalancer(context);
  await crm("node maintenance lb2");
  assert.match(await crm("--wait resource start lb-proxy", 1), /lb-proxy is not monitored on lb2/);
  await crm("node ready lb2");
  await crm("--wait resource ban lb-proxies lb3");
  await crm("resource unmanage lb");
  await crm("--wait resource start lb");
  cluster.step("kill-resource lb-proxy on lb1");
  cluster.runFor(15_000);
  const refusal = /WARNING: .*no effect on lb-proxy.*ERROR: .*is not running on lb1; lb-proxies is unmanaged/s;
  assert.match(await crm("--wait resource start lb", 1), refusal);
  // The instance now counts as stopped, and no longer as failed.
  await crm("resource cleanup lb");
  assert.match(await crm("--wait resource start lb", 1), refusal);
});

test("a set-up reports a proxy and its backends only where a monitor sees them", async (context) => {
  const { cluster, crm } = await openLoadBalancer(context);
  for (const node of ["lb1", "lb2", "lb3"]) {
    cluster.step(`attribute ${node} servers-up.lb-proxy.app 2`);
    cluster.step(`attribute ${node} servers-down.lb-proxy.app 0`);
  }
  await crm("node maintenance lb2");
  assert.match(
    await crm(LOAD_BALANCER),
    /haproxy runs on lb1, lb3\..*2\/2 up on lb1, lb3\n.*whether lb-proxy runs on lb2,/s,
  );
  await crm("node ready lb2");
  await crm("maintenance on");
  const output = await crm(LOAD_BALANCER);
  assert.match(output, /WARNING: cannot tell whether lb-proxy runs on lb1, lb2, lb3, .*crm maintenance off/);
  assert.doesNotMatch(output, /serves 198|haproxy runs|not running|2\/2 up/);
  await crm("maintenance off");
  await crm("resource unmanage lb");
  cluster.step("kill-resource lb-proxy on lb3");
  cluster.runFor(15_000);
  assert.match(await crm(LOAD_BALANCER), /haproxy runs on lb1, lb2\..*haproxy is not running on lb3/s);
});
