// Tags: full
/** Every change passes one path, which predicts its impact and then proceeds, warns, asks or refuses. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, test } from "node:test";
import { isQuery, LEVELS } from "../../src/cli/crm/command-line/command-table.js";
import { loadLevel } from "../../src/cli/crm/command-line/levels.js";
import { REQUEST_CLASSES } from "../../src/core/protocol/client-api.js";
import { openFixture } from "./support/cluster-fixture.js";
import { ROOT } from "./support/commands.js";
import { PseudoTerminal } from "./support/pseudo-terminal.js";

const CONFIGURATION = `primitive power stonith:fence_sim
primitive db ocf:test:Checked params port=1
primitive app ocf:test:Dummy op monitor interval=10s meta trace=start
primitive idle ocf:quorate:Dummy meta target-role=Stopped
primitive proxy ocf:quorate:haproxy meta target-role=Stopped
primitive store ocf:test:Stateful
clone stores store meta promotable=true
group web db app meta resource-stickiness=100
location first web 10: lb1
rsc_template base ocf:quorate:Dummy
role reader read cib
property stonith-timeout=5s readiness-check-interval=24h`;

/** Arguments with which each changing command gets as far as its change. */
const EXAMPLES: Readonly<Record<string, string>> = {
  node: `standby lb1; online lb1; maintenance lb1; ready lb1; fence lb2; clearstate lb3; delete lb3; votes lb2 2;
    accept-listener lb1 8080 1001; attribute lb1 set a 1; status-attr lb1 set a 1; utilization lb1 set cpu 1`,
  resource: `start idle; stop web; restart app; reload app; promote stores; demote stores; manage app; unmanage app;
    maintenance app; move web lb2; ban web lb1; clear web; cleanup; refresh; failcount app set lb1 1; param app set a 1;
    meta app set a 1; utilization app set cpu 1; trace db; untrace app; secret db stash port`,
  file: "add /srv/new --from one; push /srv/a --from one; rollback /srv/a; restore /srv/a; remove /srv/a",
  backend: "drain app/one -F; disable app/one -F; enable app/three -F; weight app/one 5 -F; expect app one -F",
  configure: `primitive p Dummy -F; rsc_template t Dummy -F; group g idle; modgroup web add idle; clone c idle; ms m idle;
    location l web 1: lb2; order o idle web; colocation co 1: idle web; rsc_ticket r ticket: idle; node lb1 attributes a=1;
    property batch-limit=5; rsc_defaults priority=1; op_defaults timeout=30s; fencing_topology power; alert a /bin/true;
    tag tg web; role rl read cib; acl_target alice reader; user bob role:reader; monitor idle 10s; default-timeouts idle;
    set db.port 9; rename idle lazy; erase; delete idle; edit idle; load update more.crm; apply more.crm -F; rollback 1;
    import more.crm --apply -F; xml <tag\tid="x"><obj_ref\tid="db"/></tag>`,
  cluster: `init qdevice --qnetd-hostname 198.18.0.9; start; stop lb3; restart; enable; disable; run true; copy one; rename new;
    add lb4 198.18.0.4; drill; quorum set wait_for_all true; etcd set --endpoints https://etcd1:2379; timing relaxed; token;
    rotate-key; remove lb3; crash_test --fence-node lb2 -F`,
  setup: `load-balancer --vip 198.18.0.100 --proxy haproxy -F; address --vip 198.18.0.101 -F;
    service --vip 198.18.0.102 --unit wiki -F`,
  corosync: "set quorum.wait_for_all 1; link add lb1=198.18.1.1 lb2=198.18.1.2 lb3=198.18.1.3",
  cib: "new other; commit shadow -F; delete shadow; reset shadow; import more.crm",
  maintenance: "on; off app; action app stop",
  alert: "mail ops@example.com; webhook https://chat.example.com/hook",
  fence: "test lb2 -F; remove power -F",
  site: "ticket grant ticket; switchover ticket elsewhere",
  options: "set pager less; editor vi; pager less; output plain; wait yes; reset; save",
  history: "transition save",
};

const WITHOUT_EXAMPLE = [
  // These need a machine that is in no cluster, and share `runSteps`.
  ...["cluster join", "cluster restore"],
  // This needs a shell, as below.
  "configure commit",
  // This needs a set-up. setup.test.ts makes its dry run.
  "setup remove",
  // This needs an agent with metadata. fence-devices.test.ts makes its dry run.
  "fence add",
  // These need keepalived. test/lab/migration/keepalived-takeover.test.ts makes their dry runs.
  ...["setup from-keepalived", "setup to-keepalived"],
  // These need Pacemaker. test/lab/migration/pacemaker-takeover.test.ts makes their dry runs.
  ...["setup from-pacemaker", "setup to-pacemaker"],
];

const isRoot = process.getuid?.() === 0;

const run = (line: string) => {
  const [tool = "", ...words] = line.split(" ").map((word) => word.replaceAll("\t", " "));
  return runner.run(tool, words);
};

async function expect(line: string, exitCode: number, output: RegExp): Promise<void> {
  const result = await run(line);
  assert.match(result.stdout + result.stderr, output, `${line}: ${result.stdout}${result.stderr}`);
  assert.equal(result.exitCode, exitCode, `${line}: ${result.stderr}`);
  cluster.settle();
}

function writes() {
  return cluster.requests.filter(({ kind, validateOnly }) => REQUEST_CLASSES[kind] !== "read" && !validateOnly);
}

/** Everything that a command could change here. The runner's folder is its home, and gets the traces of programs. */
function snapshot() {
  const paths = readdirSync(runner.folder, { recursive: true, encoding: "utf8" }).map((name) =>
    join(runner.folder, name),
  );
  const files = paths.filter((path) => statSync(path).isFile()).map((path) => [path, readFileSync(path, "utf8")]);
  const { revision, status } = cluster.state;
  return { writes: writes().length, revision, requests: status.oneShotRequests, fencing: status.fencing, files };
}

const { cluster, runner } = await openFixture(CONFIGURATION);

before(async () => {
  cluster.stopClock();
  mkdirSync(join(runner.folder, "bin"));
  // A dry run may read a remote file, to show how it differs.
  const skipReads = 'case $* in *" cat /"*) exit ;; esac';
  for (const program of ["ssh", "systemctl"])
    writeFileSync(
      join(runner.folder, "bin", program),
      `#!/bin/sh\n${skipReads}\necho "$@" >>"$HOME/${program}.log"\n`,
      {
        mode: 0o755,
      },
    );
  const files = { one: "one\n", "more.crm": "primitive more ocf:quorate:Dummy\n" };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(runner.folder, name), text);
});

test("a harmless change prints nothing, and asks the cluster nothing extra", async () => {
  const earlier = cluster.requests.length;
  await expect("crm node attribute lb1 set rack r1", 0, /^$/);
  assert.deepEqual(
    cluster.requests
      .slice(earlier)
      .map(({ kind }) => kind)
      .filter((kind) => kind !== "get-state"),
    ["edit"],
  );
});

test("a script is warned only of what it did not name", async () => {
  await expect("crm resource stop web", 0, /^$/);
  await expect("crm resource start web", 0, /^$/);
  await expect("crm resource stop db", 0, /^WARNING: app will stop on lb1, and no node will take over: [^\n]*\n$/);
  await expect("crm resource meta db delete target-role", 0, /^Deleted.*\n$/);
  await expect("crm node standby lb1 lb2 lb3", 0, /WARNING: db.* will stop on lb1/);
  await expect("crm node online lb1", 0, /^INFO: online node lb1\n$/);
  await expect("crm node online lb2 lb3", 0, /^(INFO.*\n)*$/);
  await expect("crm configure property stonith-enabled=false", 0, /db, app.* will no longer be protected/);
  await expect("crm configure property stonith-enabled=true", 0, /^$/);
});

test("a parameter that fails its check is refused, but Pacemaker's tools only warn", async () => {
  cluster.setPrecondition("lb1", "db", "misjudged");
  const earlier = writes().length;
  for (const option of ["--no", "--yes", "--dry-run"])
    await expect(
      `crm resource param db set port 2 --run-checks ${option}`,
      option === "--no" ? 1 : 107,
      /db cannot start on lb1/,
    );
  assert.equal(writes().length, earlier);
  await expect("crm_resource -r db -p port -v 3", 0, /WARNING: db cannot start on lb1/);
  await expect("crm resource param db set port 1 --force", 0, /WARNING: .*db/);
  cluster.setPrecondition("lb1", "db", "met");
  await expect("crm cluster health", 1, /./);
  await run("crm resource move web lb1");
  cluster.settle();
});

test("a terminal is asked", async () => {
  const earlier = writes().length;
  const terminal = new PseudoTerminal(`${process.execPath} ${ROOT}bin/crm.js resource stop web`, {
    QUORATE_SOCKET: cluster.socket,
  });
  assert.match(await terminal.expect("(y/n)?"), /db, app will stop on lb1/);
  terminal.type("n\n");
  assert.equal(await terminal.exitCode(), 1);
  assert.equal(writes().length, earlier);
});

test("a dry run reports what the cluster would refuse", async () => {
  await expect("crm cluster remove lb2 --dry-run", 107, /lb2 is a member of the cluster/);
});

test("a script's dry run shows its commit", async () => {
  writeFileSync(join(runner.folder, "script"), "configure\nlocation away web -inf: lb1\ncommit\n");
  const earlier = writes().length;
  await expect("crm --dry-run -f script", 0, /\+ constraint away.*will move from lb1.*This was a dry run/s);
  assert.equal(writes().length, earlier);
});

test("a file that differs on another node is shown, and not overwritten", {
  skip: !isRoot && "needs root",
}, async () => {
  cluster.step("file lb2 /srv/b local-rule");
  await expect(
    "crm file add /srv/b --from one --resource app",
    107,
    /^\+local-rule.*\/srv\/b on lb2 will be overwritten/ms,
  );
  const { stdout, stderr } = await run("crm file add /srv/b --from one --resource app --secret");
  assert.match(stdout, /^Secret files .* differ\n$/);
  assert.doesNotMatch(stderr, /local-rule/);
});

test("a stop that costs the others their quorum is refused", async () => {
  cluster.step("shutdown lb3");
  cluster.settle();
  await expect("crm cluster stop lb2 --yes", 107, /will lose quorum.*db.* will stop on lb1/s);
  await expect("crm cluster stop --all --dry-run", 0, /will stop on lb1/);
});

test("every command is a query, or changes nothing in a dry run", { skip: !isRoot && "needs root" }, async () => {
  const examples = Object.entries(EXAMPLES).flatMap(([level, lines]) =>
    lines.split(/;\s+/).map((line) => `${level} ${line}`),
  );
  for (const level of Object.keys(LEVELS)) {
    for (const name of Object.keys(await loadLevel(level))) {
      const command = `${level} ${name}`;
      const hasExample =
        WITHOUT_EXAMPLE.includes(command) || examples.some((line) => `${line} `.startsWith(`${command} `));
      assert.notEqual(isQuery(level, name), hasExample, `${command} must be either in QUERIES or in EXAMPLES`);
    }
  }
  for (const line of [
    "file add /srv/a --from one",
    "file push /srv/a --from more.crm",
    "options set editor rewrite",
    "backend drain app/three -F",
    "cib new shadow",
    "-c shadow resource stop app",
  ])
    await expect(`crm ${line}`, 0, /^/);
  const editor = join(runner.folder, "bin", "rewrite");
  writeFileSync(editor, '#!/bin/sh\nsed -i s/Stopped/Started/ "$1"\n', { mode: 0o755 });
  const initial = snapshot();
  const missed: string[] = [];
  for (const line of examples) {
    const earlier = cluster.requests.length;
    const { stdout, stderr } = await run(`crm ${line} --dry-run`);
    const isValidated = cluster.requests.slice(earlier).some(({ validateOnly }) => validateOnly);
    if (!isValidated && !stdout.includes("This was a dry run")) missed.push(`${line}: ${stdout}${stderr}`);
    assert.deepEqual(snapshot(), initial, line);
  }
  assert.deepEqual(missed, []);
});
