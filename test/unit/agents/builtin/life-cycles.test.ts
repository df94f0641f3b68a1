// Tags: long
/** The server and process agents, with shell scripts as their programs. */

import assert from "node:assert/strict";
import { chmodSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import { type AgentHost, type BuiltInAgent, failure, readIfPresent } from "../../../../src/agents/builtin/agent.js";
import { PROCESS_AGENT } from "../../../../src/agents/builtin/process/process-agent.js";
import { readProcess } from "../../../../src/agents/builtin/processes.js";
import { startDaemon } from "../../../../src/agents/builtin/servers/control.js";
import { Haproxy } from "../../../../src/agents/builtin/servers/haproxy/haproxy.js";
import { NGINX } from "../../../../src/agents/builtin/servers/nginx/nginx.js";
import type { ServerKind } from "../../../../src/agents/builtin/servers/server.js";
import { ServerAgent } from "../../../../src/agents/builtin/servers/server-agent.js";
import { CANDIDATE_MOUNTS } from "../../../../src/agents/candidate-mounts.js";
import { parseSkipCause } from "../../../../src/agents/skipped-validation.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { eventually } from "../../../lab/support/eventually.js";
import { makeCertificate } from "../../daemon/files/certificate.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";
import { agentCall, outcomeOf } from "./agent-call.js";
import { ScriptedUnit } from "./scripted-unit.js";

const RECURRING = { CRM_meta_interval: "2000" };

/** Has one child, which SIGHUP replaces, and records its environment and the signal that ends it. */
const PROGRAM = `cd "$1"
sleep 120 &
for signal in USR1 TERM; do trap "echo $signal >signal; "'kill -9 $!; wait; exit' $signal; done
trap 'kill -9 $!; sleep 120 & echo $! >child' HUP
export -p >environment
echo $! >child
echo $$ >"$2"
until wait; do :; done`;

function resourceOf(context: TestContext, agent: BuiltInAgent, paramsIn: (directory: string) => Values) {
  // Hooks run in order, and the stop needs the directory.
  context.after(() => expect("stop", /^ok$/));
  const directory = temporaryDirectory(context);
  const path = (name: string) => join(directory, name);
  const read = (name: string) => readIfPresent(path(name)).trim();
  const environment = { HA_RSCTMP: directory, QUORATE_KEEP: directory, QUORATE_WATCH: path("watch") };
  writeFileSync(path("program"), PROGRAM);
  let unloaded = "";
  const host: AgentHost = {
    publishUnloaded(report) {
      unloaded = report ? `${report.validity} ${report.paths.map((each) => basename(each)).join(" ")}` : "";
    },
  };

  async function expect(action: string, outcome: RegExp, params: Values = {}): Promise<void> {
    process.env.QUORATE_SYSTEMD_RUN = paramsIn(directory).unit === "" ? directory : path("no-systemd");
    const call = agentCall(action, { unit: "none", ...paramsIn(directory), ...params }, environment, host);
    assert.match(await outcomeOf(agent.run(call)), outcome);
  }

  /** Validates the configuration as a rollout does, and returns why that was skipped. */
  async function findSkipCause() {
    process.env.QUORATE_SYSTEMD_RUN = directory;
    const params = { ...paramsIn(directory), CRM_meta_candidate: "true" };
    const call = agentCall("ready", params, { ...environment, [CANDIDATE_MOUNTS]: path("mounts") });
    await agent.run(call);
    return parseSkipCause(call.stderr);
  }

  /** Signals the watched process, and waits for the effect. */
  async function signal(name: "SIGSTOP" | "SIGKILL"): Promise<void> {
    const pid = Number(read("watch"));
    assert.ok(pid > 1);
    process.kill(pid, name);
    await eventually("the signal has taken effect", () => assert.notEqual(readProcess(pid)?.isSuspended, false));
  }

  return {
    agent,
    path,
    read,
    expect,
    findSkipCause,
    unloaded: () => unloaded,
    signal,
    isAlive: (pidFile: string) => readProcess(Number(read(pidFile))) !== undefined,
  };
}

/** The server's test refuses the configuration `invalid`. `unusable` passes the test, but cannot be loaded. */
function serverOf(context: TestContext, runner: "direct start" | "unit" = "direct start") {
  const tested: string[] = [];
  let loadedAt = 0;
  const loaded: string[] = [];
  const load = (text = "") => {
    loaded.push(text);
    if (text === "invalid" || text === "unusable") throw failure("cannot load");
    // The clock of a file system is coarse, so a later edit must wait for its next tick.
    loadedAt = Date.now() + 1;
    while (Date.now() < loadedAt + 21);
  };
  const kind: ServerKind = {
    description: NGINX.description,
    packages: ["dash"],
    stopSignal: "SIGUSR1",
    listeners: NGINX.listeners,
    findError: () => undefined,
    async render({ settings }, reader) {
      let text = await reader.read(settings.conf);
      for (const file of await reader.glob(resource.path("sites/*"))) text += await reader.read(file);
      return text;
    },
    referencedFiles: async () => [
      { path: resource.path("map"), type: "data" },
      { path: resource.path("pem"), type: "certificate" },
    ],
    units: { names: ["web.service"], defaultFiles: [], reloadSignal: "SIGHUP", filesIn: (command) => command.slice(1) },
    codeFiles: new Haproxy().codeFiles,
    writtenPaths: new Haproxy().writtenPaths,
    loadsUnknownFiles: new Haproxy().loadsUnknownFiles,
    certificates: async () => [resource.path("pem")],
    lastLoad: async () => ({ id: String(loadedAt), time: loadedAt }),
    async test(_server, { text = "" }) {
      tested.push(text);
      return text === "invalid" ? "syntax error" : undefined;
    },
    reload: async (_server, text) => load(text),
    async launch(server, { text }) {
      load(text);
      const { stateDirectory } = server.call;
      const { pidfile } = server.settings;
      await startDaemon(
        server,
        ["setsid", "-f", "sh", join(stateDirectory, "program"), stateDirectory, pidfile],
        pidfile,
      );
    },
  };
  const unit = new ScriptedUnit((name) => resource.path(name), load);
  const resource: ReturnType<typeof resourceOf> = resourceOf(context, new ServerAgent(kind, unit), (directory) => ({
    unit: runner === "unit" ? "" : "none",
    binary: "/bin/sh",
    conf: join(directory, "conf"),
    pidfile: join(directory, "pid"),
  }));
  const configure = (text: string) => writeFileSync(resource.path("conf"), text);
  mkdirSync(resource.path("sites"));
  configure("good");
  return { ...resource, unit, loaded, tested, configure };
}

// The contract of a ServerRunner.
for (const runner of ["direct start", "unit"] as const) {
  describe(runner, () => {
    test("a server starts once, without the parameters in its environment, and stops gracefully", async (context) => {
      const { expect, loaded, read, path, isAlive } = serverOf(context, runner);
      await expect("monitor", /^notRunning/);
      await expect("start", /^ok$/);
      await expect("start", /^ok$/);
      assert.deepEqual(loaded, ["good"]);
      assert.equal(read("watch"), read("pid"));
      assert.doesNotMatch(read("environment"), /OCF_RESKEY/);
      await expect("stop", /^ok$/);
      assert.equal(read("signal"), "USR1");
      assert.ok(!isAlive("watch"));
      assert.ok(!existsSync(path("pid")));
      await expect("monitor", /^notRunning/);
    });

    test("a server is found without its pid file, and a recovery skips the graceful stop", async (context) => {
      const { expect, read, path, isAlive } = serverOf(context, runner);
      await expect("start", /^ok$/);
      rmSync(path("pid"));
      await expect("monitor", /^ok$/);
      await expect("stop", /^ok$/, { CRM_meta_recovery: "true" });
      assert.notEqual(read("signal"), "USR1");
      assert.ok(!isAlive("watch"));
    });

    test("a suspended server has failed, and is killed", async (context) => {
      const { expect, signal, isAlive } = serverOf(context, runner);
      await expect("start", /^ok$/);
      await signal("SIGSTOP");
      await expect("monitor", /^error: .*was suspended by a signal$/);
      await expect("stop", /^ok$/);
      assert.ok(!isAlive("watch"));
    });

    test("an edit is validated once and reported, and only a reload loads it", async (context) => {
      const { expect, configure, loaded, tested, unloaded } = serverOf(context, runner);
      await expect("start", /^ok$/);
      for (const [text, outcome, report] of [
        ["good", /^ok$/, ""],
        ["invalid", /^degraded: .*syntax error/, "invalid conf"],
        ["good", /^ok$/, ""],
        ["better", /^ok$/, "valid conf"],
      ] as const) {
        configure(text);
        for (let run = 0; run < 3; run++) await expect("monitor", outcome);
        assert.equal(unloaded(), report, text);
      }
      for (const action of ["monitor", "start", "reload-agent"])
        await expect(action, /^ok$/, { CRM_meta_timeout: "20000" });
      assert.deepEqual([loaded, tested], [["good"], ["invalid", "better"]]);
      await expect("reload", /^ok$/);
      await expect("monitor", /^ok$/);
      assert.deepEqual([loaded, unloaded()], [["good", "better"], ""]);
      configure("unusable");
      await expect("reload", /^degraded: .*previous configuration is still active/);
      await expect("monitor", /^degraded: (cannot load|web.service failed to reload)/);
    });

    test("maps, certificates and the entries of an included directory are watched", async (context) => {
      const { expect, path, unloaded } = serverOf(context, runner);
      for (const name of ["map", "pem", "sites/old", "available"]) writeFileSync(path(name), "one");
      await expect("start", /^ok$/);
      for (const name of ["map", "pem"]) writeFileSync(path(name), "two");
      rmSync(path("sites/old"));
      symlinkSync(path("available"), path("sites/new"));
      await expect("monitor", /^ok$/);
      assert.equal(unloaded(), "valid old map pem new");
      chmodSync(path("map"), 0o666);
      await expect("monitor", /^ok$/);
      assert.match(unloaded(), /^not-validated /, "another user could link the map to any file");
    });

    test("a crash is reported at once, and a recovery starts the server again", async (context) => {
      const { agent, expect, signal, read, isAlive } = serverOf(context, runner);
      await expect("start", /^ok$/);
      const child = Number(read("child"));
      await signal("SIGKILL");
      await expect("monitor", /^notRunning: the main process has exited/, RECURRING).finally(() => process.kill(child));
      assert.equal(await agent.mayBeRestarting?.(), false);
      await expect("stop", /^ok$/, { CRM_meta_recovery: "true" });
      await expect("start", /^ok$/);
      assert.ok(isAlive("watch"));
    });

    test("the warning about a certificate stays until the server has loaded the new one", async (context) => {
      const { expect, path, configure } = serverOf(context, runner);
      writeFileSync(path("pem"), makeCertificate("old", 2).certificate);
      await expect("start", /^ok$/);
      await expect("ready", /^degraded: certificate .* renew it/);
      writeFileSync(path("pem"), makeCertificate("new", 90).certificate);
      await expect("ready", /^degraded: .*still serves the old certificate/);
      configure("invalid");
      await expect("ready", /^degraded: .*still serves the old certificate.*syntax error/);
      configure("good");
      await expect("reload", /^ok$/);
      await expect("ready", /^ok$/);
    });
  });
}

test("a running unit is adopted, and reloaded only if its file is newer and it is managed", async (context) => {
  for (const [edit, isManaged, expected] of [
    [undefined, "true", ["good"]],
    ["edited", "true", ["good", "edited"]],
    ["edited", "false", ["good"]],
  ] as const) {
    const { expect, unit, configure, loaded, read } = serverOf(context, "unit");
    await unit.run();
    const pid = read("pid");
    if (edit) configure(edit);
    await expect("monitor", /^ok$/, { CRM_meta_timeout: "20000", CRM_meta_is_managed: isManaged });
    assert.deepEqual(loaded, expected);
    assert.equal(read("watch"), pid);
  }
});

test("a later probe does not load what the adoption has left unloaded", async (context) => {
  const { expect, unit, path, configure, loaded, unloaded } = serverOf(context, "unit");
  await unit.run();
  configure("edited");
  writeFileSync(path("pem"), "renewed");
  for (const isManaged of ["false", "true"])
    await expect("monitor", /^ok$/, { CRM_meta_timeout: "20000", CRM_meta_is_managed: isManaged });
  await expect("monitor", /^ok$/);
  assert.deepEqual([loaded, unloaded()], [["good"], "valid conf pem"]);
  await unit.reload();
  await expect("monitor", /^ok$/);
  assert.equal(unloaded(), "");
});

test("a reload from outside is not repeated, and a restart is no failure", async (context) => {
  const { agent, expect, unit, configure, loaded, read } = serverOf(context, "unit");
  await expect("start", /^ok$/);
  configure("edited");
  await unit.reload();
  for (let run = 0; run < 3; run++) await expect("monitor", /^ok$/);
  assert.deepEqual(loaded, ["good", "edited"]);
  await unit.beginRestart();
  assert.equal(await agent.mayBeRestarting?.(), true);
  await expect("monitor", /^ok$/);
  assert.equal(read("watch"), read("pid"));
});

test("only the unit loads a configuration that another user can change", async (context) => {
  const { expect, configure, path, loaded, tested } = serverOf(context, "unit");
  chmodSync(path("conf"), 0o666);
  await expect("ready", /^degraded: .*chmod go-w/, { CRM_meta_proposed: "true" });
  await expect("ready", /^invalidParameter/, { CRM_meta_proposed: "true", unit: "none" });
  await expect("start", /^ok$/);
  await expect("monitor", /^ok$/);
  configure("hostile");
  for (let run = 0; run < 2; run++) await expect("monitor", /^degraded: .*another user can edit /);
  assert.deepEqual(loaded, ["good"]);
  assert.deepEqual(tested, []);
});

test("a configuration that another user can change is not loaded if its unit is missing", async (context) => {
  const { expect, unit, path, loaded, tested } = serverOf(context, "unit");
  const summary = await unit.summary();
  unit.summary = async () => ({ ...summary, load: "not-found" });
  chmodSync(path("conf"), 0o666);
  for (const action of ["ready", "start"]) await expect(action, /^error: another user can change .*no unit runs/);
  assert.deepEqual([loaded, tested], [[], []]);
  await expect("start", /^ok$/, { unit: "none" });
});

test("a masked unit keeps the server off the node, unless unit=none is set or it is a second instance", async (context) => {
  const { expect, unit, findSkipCause, loaded, tested } = serverOf(context, "unit");
  await expect("start", /^ok$/);
  const summary = unit.summary.bind(unit);
  unit.summary = async () => ({ ...(await summary()), load: "masked" });
  await expect("monitor", /^ok$/);
  await expect("ready", /^degraded: the next start would fail.* is masked/, { CRM_meta_only_certificates: "true" });
  await expect("stop", /^ok$/);
  await expect("monitor", /^notRunning/);
  for (const action of ["ready", "start"]) await expect(action, /^notInstalled: web.service is masked: .*unit=none/);
  assert.equal(await findSkipCause(), "no-sandbox");
  assert.deepEqual([loaded, tested], [["good"], []]);
  await expect("start", /^ok$/, { unit: "none" });

  const second = serverOf(context, "unit");
  second.unit.summary = async () => ({ ...(await summary()), load: "masked" });
  await second.expect("start", /^ok$/);
});

test("a configuration is not validated if another user can redirect what it writes", async (context) => {
  const { expect, configure, tested } = serverOf(context, "unit");
  configure("backing-file /tmp/ring");
  await expect("ready", /^degraded: .*gives root access to .* \/tmp;/);
  assert.deepEqual(tested, []);
});

test("a server without a unit is audited before a validation too, and can still be started and reloaded", async (context) => {
  const { expect, configure, path, tested } = serverOf(context);
  configure("backing-file /tmp/ring");
  await expect("validate-all", /^error: not validated, because another user can change \/tmp/);
  await expect("ready", /^degraded: .*gives root access to .* \/tmp;/);
  await expect("ready", /^ok$/, { CRM_meta_candidate: "true" });
  configure("good");
  chmodSync(path("conf"), 0o666);
  await expect("validate-all", /^error: not validated/);
  assert.deepEqual(tested, []);
  await expect("start", /^ok$/);
  configure("invalid");
  await expect("reload", /^degraded: .*syntax error/);
});

test("the socket of a server's unit stops and starts with it", async (context) => {
  const { expect, unit } = serverOf(context, "unit");
  unit.socket = "inactive";
  await expect("start", /^ok$/);
  assert.equal(unit.socket, "active");
  await expect("stop", /^ok$/);
  assert.equal(unit.socket, "inactive");
});

test("a unit that is about to start the server does not count as stopped, unless the server is cloned", async (context) => {
  const { expect, unit } = serverOf(context, "unit");
  const probe = { CRM_meta_interval: "0" };
  const clone = { CRM_meta_clone_max: "2" };
  const restarting = { active: "activating", sub: "auto-restart" };
  const summary = { ...(await unit.summary()), ...restarting };
  let state = { ...(await unit.state()), ...restarting };
  context.mock.method(unit, "summary", async () => summary);
  context.mock.method(unit, "state", async () => state);
  context.mock.method(unit, "stop", async () => ({ state, finished: false, result: undefined }));
  await expect("monitor", /^error: web.service is activating/, probe);
  await expect("monitor", /^notRunning/, { ...probe, ...clone });
  await expect("stop", /^error: web.service has not stopped/);
  await expect("stop", /^ok$/, clone);
  state = { ...state, active: "deactivating", sub: "stop-post" };
  await expect("stop", /^ok$/);
});

test("root does not validate what a unit loads as another user", async (context) => {
  const { expect, unit, tested } = serverOf(context, "unit");
  await expect("ready", /^ok$/);
  assert.deepEqual(tested.splice(0), ["good"]);
  const properties = await unit.serviceProperties();
  unit.serviceProperties = async () => ({ ...properties, User: "web" });
  await expect("ready", /^ok$/);
  assert.deepEqual(tested, []);
});

test("a rollout learns why a validation was skipped", async (context) => {
  const { findSkipCause, configure, unit } = serverOf(context, "unit");
  assert.equal(await findSkipCause(), undefined);
  configure("backing-file /tmp/ring");
  assert.equal(await findSkipCause(), "exposed-path");
  configure("lua-load /etc/script.lua");
  assert.equal(await findSkipCause(), "unknown-code");
  configure("good");
  const properties = await unit.serviceProperties();
  unit.serviceProperties = async () => ({ ...properties, User: "web" });
  assert.equal(await findSkipCause(), "unit-user");
  unit.serviceProperties = async () => ({ ...properties, RootDirectory: "/srv/root" });
  assert.equal(await findSkipCause(), "hidden-files");
});

test("a server is reloaded by signal if its unit cannot send one", async (context) => {
  const { expect, unit, path } = serverOf(context, "unit");
  await expect("start", /^ok$/);
  const properties = await unit.serviceProperties();
  unit.reload = () => assert.fail("the unit cannot reload");
  for (const ExecReload of [[], [[path("kill"), []]]] as const) {
    unit.serviceProperties = async () => ({ ...properties, Type: "simple", ExecReload });
    await expect("reload", /^ok$/);
  }
});

test("only the unit runs the scripts of a configuration, and one that another user can change is reported", async (context) => {
  const { expect, configure, path, tested } = serverOf(context, "unit");
  writeFileSync(path("lua"), "");
  configure(`lua-load ${path("lua")}`);
  await expect("ready", /^ok$/);
  chmodSync(path("lua"), 0o666);
  await expect("ready", /^degraded: .*chmod go-w .*lua/);
  assert.deepEqual(tested, []);
});

test("a resource with another configuration is a second instance, which leaves the unit alone", async (context) => {
  const { expect, unit, path } = serverOf(context, "unit");
  await unit.run();
  const second = { conf: path("program"), pidfile: path("second-pid") };
  await expect("monitor", /^notRunning/, second);
  await expect("start", /^notInstalled: parameter unit: web.service does not read/, { ...second, unit: "web" });
  await expect("stop", /^ok$/, { ...second, unit: "web" });
  await expect("monitor", /^ok$/);
});

test("another program in the pid file is not the server", async (context) => {
  const { expect, path } = serverOf(context);
  writeFileSync(path("pid"), `${process.pid}\n`);
  await expect("monitor", /^notRunning/).finally(() => rmSync(path("pid")));
});

test("a start falls back on the configuration that has served, but a proposal or rollout may not", async (context) => {
  const { expect, configure, loaded } = serverOf(context);
  await expect("start", /^ok$/);
  await expect("stop", /^ok$/);
  configure("invalid");
  await expect("ready", /^degraded: .*only the last good configuration works/);
  await expect("ready", /^error: .*syntax error/, { CRM_meta_proposed: "true" });
  await expect("ready", /^error: .*syntax error/, { CRM_meta_candidate: "true" });
  await expect("start", /^ok$/);
  assert.deepEqual(loaded, ["good", "invalid", "good"]);
  await expect("monitor", /^degraded: .*using the last good/);
});

test("a server needs its program and a valid configuration", async (context) => {
  const { expect, configure, path } = serverOf(context);
  await expect("start", /^notInstalled: .*install the package/, { binary: path("none") });
  await expect("start", /^notInstalled: parameter conf/, { conf: path("none") });
  await expect("ready", /^degraded: .*no TCP listener/, {
    CRM_meta_proposed: "true",
    CRM_meta_addresses: "198.18.0.100",
  });
  configure("invalid");
  for (const action of ["validate-all", "ready", "start"]) await expect(action, /^error: .*syntax error/);
});

function processOf(context: TestContext) {
  return resourceOf(context, PROCESS_AGENT, (directory) => ({ command: "sh program . pid", directory, grace: "0" }));
}

test("a process starts once, is checked, and gets its stop signal even while it is suspended", async (context) => {
  const { expect, read, signal } = processOf(context);
  await expect("start", /^ok$/);
  await eventually("the program has written its pid", () => assert.notEqual(read("pid"), ""));
  const pid = read("pid");
  await expect("start", /^ok$/);
  assert.equal(read("watch"), pid);
  await expect("monitor", /^ok$/, { check: "test -f program" });
  await expect("monitor", /^error: .*exit code 3: last$/, { check: "echo first; echo last >&2; exit 3" });
  await signal("SIGSTOP");
  await expect("monitor", /^error: .*suspended/);
  await expect("stop", /^ok$/, { stop_signal: "SIGUSR1", stop_timeout: "60" });
  assert.equal(read("signal"), "USR1");
  await expect("monitor", /^notRunning/);
});

test("a process is not stopped while a child survives, and SIGKILL follows an ignored signal", async (context) => {
  const { expect, read, signal, isAlive } = processOf(context);
  await expect("start", /^ok$/);
  await eventually("the program has written its pid", () => assert.notEqual(read("pid"), ""));
  await signal("SIGKILL");
  await expect("monitor", /^error: .*children are still running/);
  await expect("stop", /^ok$/, { stop_signal: "WINCH", stop_timeout: "0" });
  assert.ok(!isAlive("child"));
});

test("a process that cannot run is reported with the cause", async (context) => {
  const { expect, path } = processOf(context);
  await expect("start", /^error: .*with exit code 1/, { command: "false", grace: "60" });
  await expect("start", /^notConfigured: parameter command/, { command: "" });
  await expect("start", /^notConfigured: parameter stop_signal/, { stop_signal: "RTMAX+1" });
  await expect("start", /^notConfigured: parameter grace/, { grace: "soon" });
  await expect("stop", /^ok$/, { grace: "soon" });
  for (const name of ["command", "directory", "envfile", "user", "logfile"])
    await expect("ready", new RegExp(`^notInstalled: parameter ${name}`), { [name]: path("no/such") });
});
