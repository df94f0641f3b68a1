/** The recurring actions of the servers, as the executor runs them: within its process, with memory between runs. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { signalProcess } from "../../../lab/namespaces/processes.js";
import type { AgentHost } from "../../../src/agents/builtin/agent.js";
import { BuiltInAgents } from "../../../src/agents/builtin/built-in-agents.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import type { UnloadedReport } from "../../../src/core/cib/files/unloaded-files.js";
import { alive, listChildPids, type Params } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab } from "../support/in-lab.js";
import { httpGet } from "./http-client.js";
import { SERVERS, type ServerKind, ServerUnderTest } from "./server-fixtures.js";

interface Outcome {
  readonly rc: number;
  /** Whether any child process has run meanwhile. */
  readonly hasForked: boolean;
}

class MonitoredServer extends ServerUnderTest {
  private readonly agents = new BuiltInAgents();
  attributes: Values = {};
  unloaded: UnloadedReport | undefined;
  private log = "";

  monitor(params: Params = {}): Promise<Outcome> {
    return this.runInProcess("monitor", { CRM_meta_interval: "1000", ...params });
  }

  /** Runs the readiness test that a node repeats while the server runs well. */
  testReadiness(): Promise<Outcome> {
    return this.runInProcess("ready", { CRM_meta_only_certificates: "true" });
  }

  private async runInProcess(action: string, params: Params): Promise<Outcome> {
    // The launcher starts the programs, so only the trace shows them.
    const environment = { ...this.environment({ url: this.url, ...params }), OCF_TRACE_RA: "1" };
    const host: AgentHost = {
      publishUnloaded: (report) => {
        this.unloaded = report;
      },
      publishAttributes: (values) => {
        this.attributes = values;
      },
    };
    const before = childPageFaults();
    const result = await this.agents.run({ type: this.agent, action, environment, timeoutMs: 60_000, host });
    if (result.kind !== "exited") throw new Error(JSON.stringify(result));
    this.log = result.stderr;
    return { rc: result.rc, hasForked: childPageFaults() !== before || this.log.includes(": running ") };
  }

  async expectUnloaded(path: string): Promise<void> {
    await eventually("the monitor reports the edit", async () => {
      await this.monitor();
      assert.deepEqual(this.unloaded, { validity: "valid", paths: [path], deleted: [] });
    });
  }

  async settle(params: Params = {}): Promise<void> {
    await eventually("a monitor has nothing to do", async () => {
      assert.ok(!(await this.monitor(params)).hasForked);
      assert.ok(!this.log);
    });
  }
}

const QUIET = { rc: 0, hasForked: false };

await inLab(import.meta.url, () => {
  for (const kind of SERVERS) {
    serverTest(kind, "a recurring monitor starts no process, whether the server runs or has died", async (subject) => {
      assert.equal((await subject.run("start")).rc, 0);
      for (let run = 0; run < 3; run++) assert.deepEqual(await subject.monitor(), QUIET);
      const pids = [subject.watchedPid(), ...listChildPids(subject.watchedPid())];
      signalProcess(-subject.watchedPid(), "SIGKILL");
      for (const pid of pids) signalProcess(pid, "SIGKILL");
      await eventually("the server has exited", () => assert.ok(!pids.some(alive)));
      assert.deepEqual(await subject.monitor(), { rc: 7, hasForked: false });
    });

    // One program a minute would keep the launcher running on every idle node.
    serverTest(kind, "the readiness test of a running server starts no process", async (subject) => {
      assert.equal((await subject.run("start")).rc, 0);
      // The first test may ask the program for its defaults.
      await subject.testReadiness();
      assert.deepEqual(await subject.testReadiness(), QUIET);
    });

    serverTest(kind, "a quiet monitor notices an edit", async (subject) => {
      await subject.run("start");
      await subject.settle();
      subject.configure("other");
      await subject.expectUnloaded(subject.conf);
      assert.deepEqual(await subject.monitor(), QUIET);
      assert.equal(await httpGet(subject.url), "first");
    });
  }

  const [haproxy, nginx] = SERVERS;
  assert.ok(haproxy && nginx);

  serverTest(nginx, "a quiet monitor notices a new file that matches an include", async (subject) => {
    const sites = join(subject.directory, "sites");
    mkdirSync(join(sites, "one"), { recursive: true });
    const original = readFileSync(subject.conf, "utf8");
    writeFileSync(subject.conf, original.replace("return 200 first;", "include sites/*/*.part; $&"));
    await subject.run("start");
    await subject.settle();
    writeFileSync(join(sites, "one", "new.part"), "return 200 new;");
    await subject.expectUnloaded(join(sites, "one", "new.part"));
  });

  serverTest(haproxy, "servers are counted without a stats socket", async (subject) => {
    const withoutSocket = readFileSync(subject.conf, "utf8").replace(/.*stats socket.*\n/, "");
    writeFileSync(subject.conf, `${withoutSocket}backend app\n  server one 127.0.0.1:1 check inter 100ms\n`);
    await subject.run("start");
    await eventually("the server counts as down", async () => {
      await subject.monitor();
      assert.equal(subject.attributes["servers-down.web.app"], "1");
    });
  });

  serverTest(haproxy, "a quiet monitor restores a server state that was changed by hand", async (subject) => {
    appendFileSync(subject.conf, "backend app\n  server one 127.0.0.1:1\n  server two 127.0.0.1:2\n");
    const params = { server_states: "app/one=maint" };
    await subject.run("start", params);
    await subject.settle(params);
    const master = join(subject.directory, "state", "haproxy-web:0.sock");
    execFileSync("socat", ["-", `UNIX-CONNECT:"${master}"`], { input: "@1 set server app/one state ready\n" });
    assert.deepEqual(await subject.monitor(params), QUIET);
    assert.deepEqual(subject.attributes, {
      "servers-up.web.app": "1",
      "servers-down.web.app": "1",
      "servers-disabled.web.app": "1",
      "servers-unused.web.app": "1",
      "servers.web.app": "app one,maint,unchecked,1,0 two,ready,unchecked,1",
    });
  });
});

function serverTest(kind: ServerKind, title: string, body: (subject: MonitoredServer) => Promise<void>): void {
  test(`${kind.agent}: ${title}`, { skip: kind.skipReason }, async () => {
    const subject = new MonitoredServer(kind);
    await body(subject).finally(() => subject.dispose());
  });
}

/** The field cminflt of proc_pid_stat(5), which grows with every child that this process has waited for. */
function childPageFaults(): string | undefined {
  return readFileSync("/proc/self/stat", "utf8").split(") ")[1]?.split(" ")[8];
}
