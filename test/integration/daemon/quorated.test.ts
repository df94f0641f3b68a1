/** Runs quorated as a process: configuration errors, startup, persistence, requests and shutdown. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { chmodSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { ClusterClient } from "../../../src/client/cluster-client.js";
import { EMPTY_CONFIGURATION } from "../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import type { ClusterState, Request } from "../../../src/core/protocol/client-api.js";
import { findLockHolder } from "../../../src/daemon/store/state-lock.js";
import { processStartTime } from "../../../src/linux/process-start-time.js";
import { assertSecretHidden } from "../../lab/support/safety-assertions.js";
import { listChildProcesses } from "../../unit/daemon/child-processes.js";
import { freePort } from "../../unit/daemon/loopback.js";
import { type NodeSetup, PROGRAM, quorated, setUpNode } from "../../unit/daemon/quorated-process.js";

/** Starts a daemon and waits for its startup log line, after which its sockets exist. */
async function startDaemon(context: TestContext, setup: NodeSetup, logLine = "starting quorated") {
  const daemon = quorated(context, ["--config", setup.config], setup.env);
  await new Promise<void>((resolve, reject) => {
    let log = "";
    daemon.child.stderr?.on("data", (chunk) => {
      log += chunk;
      if (log.includes(logLine)) resolve();
    });
    daemon.child.once("exit", (code) => reject(new Error(`quorated exited with ${code}: ${log}`)));
  });
  return daemon;
}

async function waitForState(client: ClusterClient, matches: (state: ClusterState) => boolean): Promise<ClusterState> {
  for await (const state of client.watch()) if (matches(state)) return state;
  throw new Error("the daemon ended the watch");
}

test("--check confirms a valid configuration and names the local node", async (context) => {
  const setup = await setUpNode(context);
  const { code, output } = await quorated(context, ["--config", setup.config, "--check"]).exited;
  assert.deepEqual({ code, output }, { code: 0, output: `${setup.config}: valid; this machine is lb1\n` });
  assert.equal(existsSync(join(setup.directory, "state")), false);
});

test("configuration errors are reported with their position", async (context) => {
  const cases: readonly [(yaml: string) => string, RegExp][] = [
    [(yaml) => yaml.replace("token:", "tokn:"), /quorate.yaml:4:1: unknown key "tokn" .*did you mean "token"/],
    [(yaml) => yaml.replace("node: lb1", "node: lb7"), /quorate.yaml:2:7: /],
    [(yaml) => yaml.replace("nodes:", "nodes: ["), /quorate.yaml:\d+:\d+: /],
    [
      (yaml) => yaml.replace(/key: .*/, "key: /nowhere/key"),
      /the key file \/nowhere\/key does not exist; copy it from another node/,
    ],
    [
      (yaml) => yaml.replace("node: lb1\n", "").replace("127.0.0.1", "198.18.0.9"),
      /no configured node matches this machine/,
    ],
  ];
  for (const [change, expected] of cases) {
    const setup = await setUpNode(context, change);
    const { code, output } = await quorated(context, ["--config", setup.config]).exited;
    assert.match(output, expected);
    assert.equal(code, 78, output);
  }
});

test("a malformed or world-readable key is refused", async (context) => {
  const key = randomBytes(32).toString("hex");
  const cases: readonly [string, number, RegExp][] = [
    [key, 0o644, /is accessible to other users \(mode 0644\); run: chmod 600/],
    [key.slice(1), 0o600, /has 63 hexadecimal digits instead of 64/],
    [`${key.slice(1)}x`, 0o600, /characters other than hexadecimal digits/],
    ["", 0o600, /has 0 hexadecimal digits/],
  ];
  for (const [text, mode, expected] of cases) {
    const setup = await setUpNode(context);
    writeFileSync(join(setup.directory, "key"), text);
    chmodSync(join(setup.directory, "key"), mode);
    const { code, output } = await quorated(context, ["--config", setup.config, "--check"]).exited;
    assert.match(output, expected);
    assert.equal(code, 78);
  }
});

test("a usage error and a missing file have distinct exit codes", async (context) => {
  const wrong = await quorated(context, ["--confg", "x"]).exited;
  assert.equal(wrong.code, 64);
  assert.match(wrong.output, /Usage: quorated/);
  const missing = await quorated(context, ["--config", "/nowhere/quorate.yaml"]).exited;
  assert.equal(missing.code, 66);
  assert.match(missing.output, /cannot read \/nowhere\/quorate.yaml: no such file; .*crm cluster init/);
});

test("one node forms a cluster, keeps its configuration across a crash, and stops on SIGTERM", async (context) => {
  const setup = await setUpNode(context);
  const first = await startDaemon(context, setup);
  const client = await ClusterClient.open({ socket: setup.socket });
  await waitForState(client, (state) => state.quorate);
  const configuration = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "stonith-enabled": "false" }) };
  const answer = await client.request({ kind: "replace-configuration", configuration, comment: "no devices" });
  assert.equal(answer.kind, "done", JSON.stringify(answer));
  first.child.kill("SIGKILL");
  await first.exited;
  const second = await startDaemon(context, setup);
  const again = await ClusterClient.open({ socket: setup.socket });
  const state = await waitForState(again, (each) => each.quorate);
  assert.equal(state.revision.comment, "no devices");
  assert.deepEqual(state.revision.configuration, configuration);
  second.child.kill("SIGTERM");
  second.child.kill("SIGTERM");
  const { code, output } = await second.exited;
  assert.equal(code, 0, output);
  assert.match(output, /quorated exiting: shutdown requested/);
  assert.equal(findLockHolder(join(setup.directory, "state")), undefined);
});

test("a second daemon for the same node exits and names the first", async (context) => {
  const setup = await setUpNode(context);
  const first = await startDaemon(context, setup);
  const { code, output } = await quorated(context, ["--config", setup.config]).exited;
  assert.equal(code, 100);
  assert.match(output, new RegExp(`state is in use by process ${first.child.pid}: another quorated`));
  const client = await ClusterClient.open({ socket: setup.socket });
  await waitForState(client, (state) => state.quorate);
  client.close();
});

test("startup fails and releases the lock if the address is in use", async (context) => {
  const setup = await setUpNode(context);
  await startDaemon(context, setup);
  const other = await setUpNode(context, (yaml) =>
    yaml.replace(/port: .*/, readFileSync(setup.config, "utf8").match(/port: .*/)?.[0] ?? ""),
  );
  const taken = await quorated(context, ["--config", other.config]).exited;
  assert.equal(taken.code, 71);
  assert.match(taken.output, /does another program use port \d+\?/);
  assert.equal(findLockHolder(join(other.directory, "state")), undefined);
});

test("without its address, --check fails and the daemon waits until it is stopped", async (context) => {
  const setup = await setUpNode(context, (yaml) => yaml.replace("127.0.0.1", "198.18.0.9"));
  const check = await quorated(context, ["--config", setup.config, "--check"]).exited;
  assert.equal(check.code, 78);
  assert.match(check.output, /198.18.0.9, the address of lb1 in .*quorate.yaml, is not on this machine/);
  const daemon = await startDaemon(context, setup, "waiting for the address 198.18.0.9");
  daemon.child.kill("SIGTERM");
  assert.equal((await daemon.exited).code, 0);
  assert.equal(findLockHolder(join(setup.directory, "state")), undefined);
  writeFileSync(setup.config, readFileSync(setup.config, "utf8").replace("node: lb1\n", ""));
  await startDaemon(context, setup, "waiting for the address of this node");
});

test("commands see that a daemon waits for its address, until it is killed or stopped", async (context) => {
  const setup = await setUpNode(context, (yaml) => yaml.replace("127.0.0.1", "198.18.0.9"));
  const named = readFileSync(setup.config, "utf8");
  for (const [yaml, ending] of [
    [named, "--crash"],
    [named.replace("node: lb1\n", ""), "--stop"],
  ] as const) {
    writeFileSync(setup.config, yaml);
    await startDaemon(context, setup, "waiting for the address");
    await assert.rejects(ClusterClient.open(setup), /is waiting for the address .*198.18.0.9.*--repair-addresses/);
    assert.equal((await quorated(context, ["--config", setup.config, ending]).exited).code, 0);
    await assert.rejects(ClusterClient.open(setup), /start it with `crm cluster start`/);
  }
});

test("a daemon that waits for its address tells systemd, whose start timeout would restart it", async (context) => {
  const setup = await setUpNode(context, (yaml) => yaml.replace("127.0.0.1", "198.18.0.9"));
  // Node.js cannot receive Unix datagrams.
  const receiver = `socket S, AF_UNIX, SOCK_DGRAM, 0; bind S, pack_sockaddr_un $ARGV[0] or die; $| = 1; print "bound";
    recv S, $_, 1000, 0; print`;
  const named = readFileSync(setup.config, "utf8");
  for (const [index, yaml] of [named, named.replace("node: lb1\n", "")].entries()) {
    writeFileSync(setup.config, yaml);
    const env = { ...process.env, NOTIFY_SOCKET: join(setup.directory, `notify${index}`) };
    const systemd = spawn("perl", ["-MSocket", "-e", receiver, env.NOTIFY_SOCKET]);
    context.after(() => systemd.kill("SIGKILL"));
    await once(systemd.stdout, "data");
    const child = spawn(process.execPath, [PROGRAM, "--config", setup.config], { stdio: "ignore", env });
    context.after(() => child.kill("SIGKILL"));
    const [notification] = await once(systemd.stdout, "data");
    assert.equal(String(notification), "READY=1\nSTATUS=Waiting for the address of this node\n");
    child.kill("SIGTERM");
    await once(child, "exit");
  }
});

test("a resource receives its secret parameters, and is stopped before the daemon exits", async (context) => {
  const setup = await setUpNode(context);
  const daemon = await startDaemon(context, setup);
  const client = await ClusterClient.open({ socket: setup.socket });
  await waitForState(client, (state) => state.quorate);
  const agent = { class: "ocf" as const, provider: "quorate", type: "process" };
  const web = {
    kind: "primitive" as const,
    id: "web",
    agent,
    params: optionsOf({ command: "sleep 1000" }),
    meta: [],
    operations: [],
  };
  const configuration = {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf({ "stonith-enabled": "false" }),
    resources: [web],
  };
  const answer = await client.request({ kind: "replace-configuration", configuration, comment: "" });
  assert.equal(answer.kind, "done", JSON.stringify(answer));
  const startRecord = ({ status }: ClusterState) => status.nodes.lb1?.operations.web_start_0;
  const before = startRecord(await waitForState(client, (state) => startRecord(state)?.outcome === "complete"));
  const watchFile = join(setup.directory, "run", "watch", "web");
  const first = Number(readFileSync(watchFile, "utf8"));
  assert.notEqual(processStartTime(first), undefined);

  // The secret reaches the agent without appearing in the configuration.
  const secret = { resource: "web", name: "command", change: "set", value: "sleep 2000" } as const;
  assert.equal((await client.request({ kind: "change-secret", ...secret, comment: "" })).kind, "done");
  const { revision } = await waitForState(client, (state) => {
    const start = startRecord(state);
    return start?.outcome === "complete" && start.callId !== before?.callId;
  });
  assertSecretHidden("the configuration", JSON.stringify(revision.configuration), "2000");
  const pid = Number(readFileSync(watchFile, "utf8"));
  assert.match(readFileSync(`/proc/${pid}/cmdline`, "utf8"), /2000/);
  assertSafety("only its owner can read the history", () =>
    assert.equal(statSync(join(setup.directory, "state", "history")).mode & 0o777, 0o600),
  );
  daemon.child.kill("SIGTERM");
  assert.equal((await daemon.exited).code, 0);
  assert.equal(processStartTime(pid), undefined);
  assert.equal(existsSync(watchFile), false);
});

test("three daemons form a cluster; one crashes and rejoins, and one leaves cleanly", async (context) => {
  const port = await freePort();
  const nodes = [1, 2, 3].map((id) => `  - { name: lb${id}, id: ${id}, address: 127.0.0.${id} }`).join("\n");
  const key = randomBytes(32).toString("hex");
  const setups = await Promise.all(
    [1, 2, 3].map(async (id) => {
      const adapt = (yaml: string) =>
        yaml
          .replace("node: lb1", `node: lb${id}`)
          .replace(/port: .*/, `port: ${port}`)
          .replace("token: 1s", `token: ${LONG_TOKEN}`)
          .replace(/ {2}- .*/, nodes);
      const setup = await setUpNode(context, adapt);
      writeFileSync(join(setup.directory, "key"), key);
      return setup;
    }),
  );
  const [one, two, three] = setups as [NodeSetup, NodeSetup, NodeSetup];
  const daemons = await Promise.all(setups.map((setup) => startDaemon(context, setup)));
  const client = await ClusterClient.open({ socket: two.socket });
  const members = (names: string) => (state: ClusterState) =>
    state.view?.members.map((member) => member.node).join(" ") === names;
  await waitForState(client, members("lb1 lb2 lb3"));
  daemons[2]?.child.kill("SIGKILL");
  await waitForState(client, members("lb1 lb2"));
  await startDaemon(context, three);
  await waitForState(client, members("lb1 lb2 lb3"));
  daemons[0]?.child.kill("SIGTERM");
  const left = await waitForState(client, members("lb2 lb3"));
  assert.equal(left.status.nodes.lb1?.state, "left");
  assert.equal((await daemons[0]?.exited)?.code, 0);
  assert.equal(findLockHolder(join(one.directory, "state")), undefined);
  client.close();
});

test("the daemon survives losing its children, run directory and log while out of file descriptors", async (context) => {
  const setup = await setUpNode(context);
  const { child } = await startDaemon(context, setup);
  const setRole = async (role: string, operation: string) => {
    const client = await ClusterClient.open({ socket: setup.socket });
    await waitForState(client, ({ quorate }) => quorate);
    const agent = { class: "ocf", provider: "quorate", type: "Dummy" } as const;
    const web = {
      kind: "primitive",
      id: "web",
      agent,
      params: [],
      meta: optionsOf({ "target-role": role }),
      operations: [],
    } as const;
    const configuration = {
      ...EMPTY_CONFIGURATION,
      properties: optionsOf({ "stonith-enabled": "false" }),
      resources: [web],
    };
    assert.equal((await client.request({ kind: "replace-configuration", configuration, comment: "" })).kind, "done");
    await waitForState(client, ({ status }) => {
      const record = status.nodes.lb1?.operations[`web_${operation}_0`];
      return record?.outcome === "complete" && record.rc === 0;
    });
    client.close();
  };
  const limitFiles = (count: number) => execFileSync("prlimit", [`--pid=${child.pid}`, `--nofile=${count}:`]);
  await setRole("Started", "start");
  child.stderr?.destroy();
  limitFiles(3);
  const children = readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, "utf8").trim().split(" ");
  for (const pid of children) process.kill(Number(pid), "SIGKILL");
  // Longer than the intervals at which the daemon lists interfaces and restarts its children.
  await delay(2500);
  rmSync(join(setup.directory, "run"), { recursive: true });
  limitFiles(1024);
  const connect = () => ClusterClient.open({ socket: setup.socket }).then((client) => client.close());
  while (child.exitCode === null && (await connect().catch(() => "refused"))) await delay(50);
  assert.equal(child.exitCode, null);
  await setRole("Stopped", "stop");
});

test("only a daemon whose cluster uses etcd starts etcd-worker and loads the etcd client", async (context) => {
  const setup = await setUpNode(context);
  /** Runs the daemon until it has applied the request and its state is ready. */
  const inspect = async (request: Request, isReady: (state: ClusterState) => boolean) => {
    // Node.js then logs each file that the daemon or a worker loads, whether it is a bundle or a module.
    const env = { ...process.env, NODE_DEBUG: "module,esm" };
    const { child, exited } = await startDaemon(context, { ...setup, env });
    const client = await ClusterClient.open({ socket: setup.socket });
    await waitForState(client, ({ quorate }) => quorate);
    const answer = await client.request(request);
    assert.equal(answer.kind, "done", JSON.stringify(answer));
    await waitForState(client, isReady);
    const children = listChildProcesses(child.pid ?? 0);
    child.kill("SIGTERM");
    const { output } = await exited;
    const files = [...new Set(output.match(/(?<="|file:\/\/)\/[^"'\n]*?\.c?js\b/g))].filter(existsSync);
    return {
      startsWorker: children.some(({ commandLine }) => commandLine.endsWith(" etcd-worker")),
      loadsClient: files.some((file) => /\bEtcdClient\b/.test(readFileSync(file, "utf8"))),
    };
  };

  const configuration = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "stonith-enabled": "false" }) };
  const withoutEtcd = await inspect({ kind: "replace-configuration", configuration, comment: "" }, () => true);
  assert.deepEqual(withoutEtcd, { startsWorker: false, loadsClient: false });

  const options = { endpoints: [`http://127.0.0.1:${await freePort()}`], prefix: "/quorate/", clusterId: "id" };
  const withEtcd = await inspect(
    { kind: "change-membership", edits: [{ kind: "etcd", options }], force: true, comment: "" },
    ({ etcd }) => /cannot reach/.test(etcd?.problems[0]?.message ?? ""),
  );
  assert.deepEqual(withEtcd, { startsWorker: true, loadsClient: true });
});

test("files that others can write are refused, but a node that has crashed returns without them", async (context) => {
  const setup = await setUpNode(context);
  chmodSync(setup.config, 0o666);
  const refused = await quorated(context, ["--config", setup.config]).exited;
  assert.equal(refused.code, 78);
  assert.match(refused.output, /chmod go-w/);
  chmodSync(setup.config, 0o644);
  const first = await startDaemon(context, setup);
  while (!existsSync(`${setup.config}.last-valid`)) await delay(20);
  first.child.kill("SIGKILL");
  await first.exited;
  for (const file of [setup.config, join(setup.directory, "key")]) chmodSync(file, 0o666);
  await startDaemon(context, setup, "has no effect, because users other than root");
});
