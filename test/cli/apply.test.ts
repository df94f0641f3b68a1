// Tags: full
/** `crm configure apply` tries new checks, owns only what its file declares, and undoes an outage. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { after, before, test } from "node:test";
import { readOnlySocketPath } from "../../src/daemon/ipc/ipc-sockets.js";
import {
  close,
  cluster,
  configuration,
  crm,
  FILE,
  OTHER_UNIT,
  open,
  run,
  runner,
  WRONG_PORT,
} from "./support/applied-cluster.js";
import { CommandRunner } from "./support/command-runner.js";

before(open);
after(close);

test("what commands have added or tuned stays until --prune", async () => {
  assert.doesNotMatch(await crm("configure plan q.yaml"), /keeping/);
  await crm("configure alert pager /bin/true");
  await crm("configure set dns-check.rise 4");
  await crm("configure rsc_defaults resource-stickiness=7");
  assert.match(await crm("configure apply q.yaml --detailed-exit-code"), /keeping .*pager.*nothing was changed/s);
  await crm("configure plan q.yaml --prune --detailed-exit-code", 2);
  assert.match(
    await crm("configure apply q.yaml --prune --show-resources"),
    /stickiness: 7 -> 1.*rise: 4 -> 2.*- alert pager/s,
  );
  assert.match(await crm("configure show"), /cluster-name=sim/);
  await crm("configure plan q.yaml --prune --detailed-exit-code");
});

test("a command and the file change strict together with its rule", async () => {
  const original = configuration();
  for (const [line, file] of [
    ["resource param dns-check set strict true", FILE],
    ["configure set dns-check.strict true", FILE],
    ["configure apply q.yaml", FILE.replace(":53", ":53 strict=true")],
  ] as const) {
    await crm(line, 0, file);
    assert.match(await crm("configure show"), /strict=true.*-inf: dns-check ne 1/s);
    await crm("configure apply q.yaml");
    assert.deepEqual(configuration(), original);
  }
  assert.match(await crm("resource param dns-check delete strict", 78), /lacks the parameter strict/);
});

test("a user who sees hidden values is told which permission is missing", async (context) => {
  const reader = await CommandRunner.start(readOnlySocketPath(dirname(cluster.socket)));
  context.after(() => reader.close());
  for (const line of ["configure plan q.yaml", "configure apply q.yaml", "setup address --name dns --prefer lb2"]) {
    const { exitCode, stdout, stderr } = await run(line, FILE, reader);
    assert.match(stdout + stderr, /^ERROR: .*only root and members of the group haclient/, line);
    assert.equal(exitCode, 4);
  }
});

test("a check or unit that would fail everywhere is refused, from a file or a command", async () => {
  const original = configuration();
  const wrong = FILE.replace(":53", WRONG_PORT);
  assert.match(await crm("configure plan q.yaml", 107, wrong), /dns-check will fail on lb1, lb2, lb3: refused/);
  await crm("configure apply q.yaml", 107, wrong);
  await crm("configure apply q.yaml", 107, FILE.replace('"]', `", "tcp://127.0.0.1${WRONG_PORT}"]`));
  await crm("configure apply q.yaml", 107, FILE.replace(":80", WRONG_PORT));
  await crm("configure apply q.yaml", 107, FILE.replace("unit: one", "unit: missing"));
  await crm("configure apply q.yaml", 107, `${FILE}  - service: { vip: 198.18.0.81, unit: missing }`);
  await crm(`configure set dns-check.target tcp://127.0.0.1${WRONG_PORT}`, 107);
  assert.deepEqual(configuration(), original);
});

test("the list of changes hides the password of a check", async () => {
  const output = await crm("configure plan q.yaml", 0, FILE.replaceAll("tcp://", "http://probe:hunter2@"));
  assert.match(output, /probe:\*{6}@127/);
  assert.doesNotMatch(output, /hunter2/);
});

test("the cluster journals the trials that run a command, without passwords", async () => {
  const file = FILE.replace("tcp://127.0.0.1:53 interval=100ms", "command:echo http://me:hunter2@host/ user=app");
  await crm("configure plan q.yaml", 0, file);
  assert.doesNotMatch(await crm("history log --detail"), /trial on/);
  await crm("configure plan q.yaml --run-checks", 0, file);
  assert.match(await crm("history log"), /trial on lb2 of dns-check as app: echo http:..me:\*{6}@host/);
});

test("a mistake is refused in maintenance too", async () => {
  await crm("maintenance on");
  assert.match(await crm("configure apply q.yaml", 107, FILE.replace("unit: one", "unit: missing")), /cannot start/);
  await crm("maintenance off");
});

test("a served address does not pass to another set-up in one change", async () => {
  const moved = FILE.replace("198.18.0.53", "198.18.0.54").replace("198.18.0.80", "[198.18.0.80, 198.18.0.53]");
  assert.match(await crm("--yes configure apply q.yaml", 107, moved), /remove the address from dns-vip first/);
});

test("a change that takes a service down is undone, with its record and its failures", async () => {
  const original = cluster.state.revision;
  cluster.step("op-fail app-unit start rc=1 times=3");
  assert.match(
    await crm("configure apply q.yaml", 69, OTHER_UNIT),
    /app-unit has failed on .*was undone\n.*--no-undo\n$/,
  );
  assert.deepEqual(configuration(), original.configuration);
  assert.deepEqual(cluster.state.revision.applied, original.applied);
  assert.match(await crm("resource status app-unit"), /is running/);
});

test("a second file leaves the first alone, and a running service is deleted only with --yes", async () => {
  const original = configuration();
  const second = (entry: string) => `cluster: sim\nsetup: [${entry}]\n`;
  const apply = "configure apply q.yaml --as /srv/mail.yaml";
  const clash = second("address: { name: dns, vip: 198.18.0.25 }");
  assert.match(await crm(`--yes ${apply}`, 107, clash), /would remove 198.18.0.53 .*add --as \S+q.yaml/s);
  const otherProgram = "cluster: sim\nconfiguration: { resources: { app-unit: { agent: 'ocf:quorate:Dummy' } } }\n";
  assert.match(await crm(`--yes ${apply}`, 107, otherProgram), /would remove app-unit \(systemd:/);
  assert.match(await crm(`${apply} --prune`, 0, clash.replace("dns", "mail")), /keeping what \S+q.yaml declares/);
  await crm("configure apply q.yaml --detailed-exit-code");
  for (const line of [apply, "configure delete mail-vip"])
    assert.match(await crm(line, 107, second("")), /mail.* will stop.*--yes/s);
  await crm("configure load replace q.yaml", 107);
  await crm(`--yes ${apply} --no-delete`, 107, second(""));
  await crm("maintenance on");
  await crm(apply, 107, second(""));
  await crm("maintenance off");
  await crm(`--yes ${apply}`, 0, second(""));
  assert.deepEqual(configuration().resources, original.resources);
});

test("the preview of a standby says that only the sessions of a unit end", async () => {
  for (const [name, fate] of [
    ["dns", "survive"],
    ["app", "end"],
  ]) {
    const [holder] = /lb\d/.exec(await crm(`resource locate ${name}-vip`)) ?? [];
    assert.match(
      await crm(`node standby ${holder} --dry-run`),
      new RegExp(`${name}.* will move .*sessions will ${fate}`),
    );
  }
});

test("plans and the history contain no recipient and no password of a URL", async () => {
  const outputOf = async (line: string) => {
    const { exitCode, stdout, stderr } = await runner.run("crm", line.split(" "));
    assert.equal(exitCode, 0, stderr);
    return stdout + stderr;
  };
  for (const line of [
    "--dry-run configure alert hook /bin/true attributes url=https://host/SECRET to SECRET@example.com",
    "configure alert hook /bin/true to SECRET@example.com to { https://host/SECRET meta timeout=5s }",
    "configure set hook.url https://host/other/SECRET",
    "node attribute lb1 set url http://me:SECRET@host/",
    "configure history",
    "history show live",
  ])
    assert.doesNotMatch(await outputOf(line), /SECRET/, line);
});
