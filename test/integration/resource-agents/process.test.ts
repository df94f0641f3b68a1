import assert from "node:assert/strict";
import { chmodSync, existsSync, linkSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "../../lab/support/eventually.js";
import { AgentUnderTest, alive, listChildPids, type Params } from "../../unit/resource-agents/agent-under-test.js";

/** Runs `body` with a fresh resource, and stops and removes the resource afterwards. */
async function withProcess(params: Params, body: (subject: AgentUnderTest) => Promise<void>): Promise<void> {
  const subject = new AgentUnderTest("process", params);
  try {
    await body(subject);
  } finally {
    await subject.dispose();
  }
}

async function start(subject: AgentUnderTest): Promise<number> {
  const run = await subject.run("start");
  assert.equal(run.rc, 0, run.stderr);
  return subject.watchedPid();
}

/** The scripts below set their traps before they start a child. */
function trapsInstalled(pid: number): Promise<void> {
  return eventually("the script has a child", () => assert.ok(listChildPids(pid).length > 0));
}

test("start and stop are idempotent", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    assert.equal((await subject.run("monitor")).rc, 7);
    const pid = await start(subject);
    assert.ok(alive(pid));
    assert.equal(await start(subject), pid, "a second start starts nothing");
    assert.equal((await subject.run("monitor")).rc, 0);
    for (const _ of ["first", "second"]) assert.equal((await subject.run("stop")).rc, 0);
    assert.ok(!alive(pid));
    assert.equal((await subject.run("monitor")).rc, 7);
  }));

test("start writes the pid file, and monitor refreshes the watch file", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    const pid = await start(subject);
    assert.equal(readFileSync(join(subject.directory, "state", "process-web:0.pid"), "utf8"), `${pid}\n`);
    writeFileSync(subject.watchFile, "1\n");
    await subject.run("monitor");
    assert.equal(subject.watchedPid(), pid);
  }));

test("start fails if the program exits at once, and reports its exit code and last log line", () =>
  withProcess({ command: "sh -c 'echo out of cheese; exit 3'" }, async (subject) => {
    const logfile = join(subject.directory, "log");
    const { rc, reason } = await subject.run("start", { logfile, grace: "60" });
    assert.equal(rc, 1);
    assert.match(reason, /exit code 3: out of cheese/);
    assert.equal((await subject.run("monitor")).rc, 7);
  }));

test("after the program is killed, monitor returns 7 and start works", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    const pid = await start(subject);
    process.kill(pid, "SIGKILL");
    await eventually("the program has exited", () => assert.ok(!alive(pid)));
    assert.equal((await subject.run("monitor")).rc, 7);
    assert.notEqual(await start(subject), pid);
  }));

test("children that outlive the program fail the monitor, and stop kills them", () =>
  withProcess({ command: "sh -c 'sleep 1000 & sleep 1000; true'" }, async (subject) => {
    const pid = await start(subject);
    await eventually("both children run", () => assert.equal(listChildPids(pid).length, 2));
    const children = listChildPids(pid);
    process.kill(pid, "SIGKILL");
    await eventually("the program has exited", () => assert.ok(!alive(pid)));
    const { rc, reason } = await subject.run("monitor");
    assert.equal(rc, 1);
    assert.match(reason, /its children are still running/);
    assert.equal((await subject.run("stop")).rc, 0);
    assert.deepEqual(children.filter(alive), []);
  }));

test("a program that ignores the stop signal is killed, children included", () =>
  withProcess({ command: `sh -c 'trap "" TERM; sleep 1000 & sleep 1000'`, stop_timeout: "200ms" }, async (subject) => {
    const pid = await start(subject);
    await trapsInstalled(pid);
    const all = [pid, ...listChildPids(pid)];
    assert.equal((await subject.run("stop")).rc, 0);
    assert.deepEqual(all.filter(alive), []);
  }));

test("the operation's timeout caps stop_timeout", () =>
  withProcess({ command: `sh -c 'trap "" TERM; while :; do sleep 1; done'`, stop_timeout: "1000" }, async (subject) => {
    const pid = await start(subject);
    await trapsInstalled(pid);
    assert.equal((await subject.run("stop", { CRM_meta_timeout: "3200" })).rc, 0);
    assert.ok(!alive(pid));
  }));

test("stop sends the configured stop_signal", () =>
  withProcess(
    { command: `sh -c 'trap "echo bye; exit" INT; trap "" TERM; while :; do sleep 0.05; done'` },
    async (subject) => {
      const logfile = join(subject.directory, "log");
      await subject.run("start", { logfile, stop_signal: "SIGINT" });
      await trapsInstalled(subject.watchedPid());
      assert.equal((await subject.run("stop", { stop_signal: "SIGINT" })).rc, 0);
      assert.equal(readFileSync(logfile, "utf8"), "bye\n");
    },
  ));

test("a suspended program fails the monitor, and can still be stopped", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    const pid = await start(subject);
    process.kill(pid, "SIGSTOP");
    await eventually("the monitor fails", async () => assert.equal((await subject.run("monitor")).rc, 1));
    assert.match((await subject.run("monitor")).reason, new RegExp(`process ${pid} was suspended by a signal$`));
    assert.equal((await subject.run("stop")).rc, 0);
    assert.ok(!alive(pid));
  }));

test("an unrelated process that reuses the pid is neither monitored nor stopped", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    const state = join(subject.directory, "state");
    mkdirSync(state);
    writeFileSync(join(state, "process-web:0.pid"), `${process.pid}\n`);
    writeFileSync(join(state, "process-web:0.start"), `${process.pid} 1\n`);
    assert.equal((await subject.run("monitor")).rc, 7);
    assert.equal((await subject.run("stop")).rc, 0);
    assert.ok(alive(process.pid), "this test still runs");
  }));

test("a corrupt pid file counts as stopped", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    const state = join(subject.directory, "state");
    mkdirSync(state);
    for (const garbage of ["", "\n", "-1\n", "0\n", "1\n", "a b\n", "99999999999999999999\n", "\0\0"]) {
      writeFileSync(join(state, "process-web:0.pid"), garbage);
      assert.equal((await subject.run("monitor")).rc, 7, JSON.stringify(garbage));
    }
  }));

test("the program runs in its directory, with its environment file, in a session of its own", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    const envfile = join(subject.directory, "env");
    writeFileSync(envfile, "CHEESE='old gouda'\n");
    await subject.run("start", { envfile, directory: "/usr" });
    const pid = subject.watchedPid();
    await eventually("the program sleeps", () =>
      assert.match(readFileSync(`/proc/${pid}/stat`, "utf8"), /\(sleep\) S/),
    );
    assert.match(readFileSync(`/proc/${pid}/environ`, "utf8"), /(^|\0)CHEESE=old gouda(\0|$)/);
    const [, group, session] = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ").slice(1) ?? [];
    assert.deepEqual([group, session], [String(pid), String(pid)]);
  }));

test("a failed check fails the monitor, with the check's last line of output", () =>
  withProcess({ command: "sleep 1000" }, async (subject) => {
    await start(subject);
    assert.equal((await subject.run("monitor", { check: "test -d ." })).rc, 0);
    const { rc, reason } = await subject.run("monitor", { check: "echo looking; echo no cheese; exit 4" });
    assert.equal(rc, 1);
    assert.equal(reason, "the check failed with exit code 4: no cheese");
  }));

test("runs as another user", { skip: process.getuid?.() !== 0 && "needs root" }, () =>
  withProcess({ command: "sleep 1000", user: "nobody", check: 'test "$(id -un)" = nobody' }, async (subject) => {
    const pid = await start(subject);
    const isNobody = () => /^Uid:\t65534\t65534\t65534\t65534$/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
    await eventually("the program runs as that user", async () => assert.ok(isNobody()));
    assert.equal((await subject.run("monitor")).rc, 0);
  }),
);

/** A directory that other users can write to. */
function sharedDirectory(subject: AgentUnderTest): string {
  const shared = join(subject.directory, "shared");
  mkdirSync(shared);
  chmodSync(shared, 0o777);
  return shared;
}

test("does not write through links that another user can have planted", () =>
  withProcess({ command: "sh -c 'echo written; exec sleep 1000'" }, async (subject) => {
    const shared = sharedDirectory(subject);
    const victim = join(subject.directory, "victim");
    writeFileSync(victim, "precious");
    for (const name of ["log", "pid", "pid.new"]) symlinkSync(victim, join(shared, name));
    symlinkSync(subject.directory, join(shared, "up"));
    for (const params of [
      { logfile: `${shared}/log` },
      { logfile: `${shared}/up/victim` },
      { pidfile: `${shared}/up/victim` },
    ] as Params[]) {
      assert.equal((await subject.run("start", params)).rc, 4);
      assert.equal((await subject.run("stop", params)).rc, 0);
    }
    linkSync(victim, join(shared, "hard"));
    assert.equal((await subject.run("start", { logfile: `${shared}/hard` })).rc, 4);
    const pidfile = join(shared, "pid");
    assert.equal((await subject.run("start", { pidfile })).rc, 0);
    assert.equal(readFileSync(victim, "utf8"), "precious");
    rmSync(pidfile);
    assert.equal((await subject.run("monitor", { pidfile })).rc, 0, "it still runs without its pid file");
  }));

test(
  "an environment file that the user can change is not run as root",
  { skip: process.getuid?.() !== 0 && "needs root" },
  () =>
    withProcess({ command: "sleep 1000", user: "nobody" }, async (subject) => {
      chmodSync(subject.directory, 0o755);
      const shared = sharedDirectory(subject);
      writeFileSync(`${shared}/env`, `touch ${shared}/$(id -un)\n`);
      assert.equal((await subject.run("start", { envfile: `${shared}/env` })).rc, 0);
      await eventually("the file is read as nobody", () => assert.ok(existsSync(`${shared}/nobody`)));
      assert.ok(!existsSync(`${shared}/root`));
    }),
);

test(
  "root's private environment file takes effect only for the user",
  { skip: process.getuid?.() !== 0 && "needs root" },
  () =>
    withProcess({ command: "sleep 1000", user: "nobody" }, async (subject) => {
      chmodSync(subject.directory, 0o755);
      const shared = sharedDirectory(subject);
      const envfile = join(subject.directory, "env");
      writeFileSync(`${shared}/setpriv`, "#!/bin/sh\nexit 9\n", { mode: 0o755 });
      writeFileSync(envfile, `PATH=${shared}:$PATH\nREADER=$(id -un)\n`, { mode: 0o600 });
      const check = '[ "$(printenv READER)" = nobody ] && [ ! -e /dev/fd/3 ] && ! env | grep OCF_RESKEY';
      for (const action of ["start", "monitor"]) assert.equal((await subject.run(action, { envfile, check })).rc, 0);
    }),
);

test("root does not run an environment file that another user can change", () =>
  withProcess({ command: "sleep 1000", check: "true" }, async (subject) => {
    const envfile = `${sharedDirectory(subject)}/env`;
    writeFileSync(envfile, `touch ${envfile}.ran\n`);
    assert.equal((await subject.run("start", { envfile })).rc, 5);
    await subject.run("start");
    assert.equal((await subject.run("monitor", { envfile })).rc, 190);
    assert.ok(!existsSync(`${envfile}.ran`));
  }));
