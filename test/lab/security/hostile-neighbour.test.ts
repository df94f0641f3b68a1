// Tags: nightly
/**
 * A user without any rights fills the process and socket tables of a node, with names that imitate our programs or break
 * parsers. No operation may fail. The durations with and without that user are printed, and should differ by less than a
 * factor of two on a quiet machine. To see the medians of five rounds, run:
 *
 *     NEIGHBOUR_ROUNDS=5 node dist/test/lab/security/hostile-neighbour.test.js
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { Lab } from "../../../lab/lab.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { proxiedSite } from "../../../lab/services/proxied-site.js";
import type { StatusModel } from "../../../src/status/model.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const ROUNDS = Number(process.env.NEIGHBOUR_ROUNDS ?? 1);
const VIP = "198.18.0.100";

/**
 * 5,000 processes, of which 60 have 1,000 sockets each: listeners that share a port, listeners on many ports, and UDP
 * sockets. All exit when standard input closes, or after half an hour.
 */
const NEIGHBOUR = String.raw`
use Socket;
my @names = ("a\nb", "\n", "a\rb", ") Z 1 1 1", "x) S 1 1\n1 (y", "((", "", " ", "\xff\xfe", "\e[2J", "*", "-9", "'\"\\",
  "\nUid:\t0\t0\t0", "haproxy", "nginx", "nginx: master process", "keepalived", "sbd", "bird", "quorated", "sh", "x" x 4000);
pipe my $ready, my $busy or die $!;
for my $n (0 .. 4999) {
  next if fork // die "fork: $!";
  alarm 1800;
  $0 = $names[$n % @names];
  setpgrp if $n % 2;
  my @sockets = map {
    socket my $socket, PF_INET, $n < 55 ? SOCK_STREAM : SOCK_DGRAM, 0 or die "socket: $!";
    my $port = $n < 30 ? 20000 : 10000 + $n % 20 * 500 + $_ % 500;
    bind $socket, pack_sockaddr_in($port, pack "CCn", 127, $n + 1, $_) or die "bind: $!";
    $n >= 55 or listen $socket, 1 or die "listen: $!";
    $socket;
  } $n < 60 ? 1 .. 1000 : ();
  syswrite $busy, ".";
  close $busy;
  sysread STDIN, my $end, 1;
  kill KILL => $$;
}
close $busy;
syswrite STDOUT, length <$ready>;
1 while wait > 0;`;

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const hasOtherUsers = Number(readFileSync("/proc/self/uid_map", "utf8").trim().split(/\s+/)[2]) > 65534;
  const skip = missing("haproxy", "nginx") || (!hasOtherUsers && "needs root");

  test("another user's processes and sockets make no operation fail", { skip }, async (context) => {
    const cluster = await Cluster.start(lab());
    await cluster.load(configuration(lab()));
    await cluster.waitFor("everything runs", (model) => ["vip", "app", "web"].every((id) => activeNode(model, id)));
    await cluster.waitUntilSettled();

    const alone = await runRounds(cluster);
    await startNeighbour(cluster.node("lb1").machine);
    const crowded = await runRounds(cluster);

    for (const [name, durations] of alone) {
      const before = median(durations);
      const after = median(crowded.get(name) ?? []);
      context.diagnostic(
        `${name}: ${before} ms alone, ${after} ms with the neighbour (${(after / before).toFixed(2)}x)`,
      );
    }
    assertNoFencing(lab().powerSwitch.history.filter((action) => action !== "reboot lb2"));
    const operations = await finishedOperations(cluster);
    assert.ok(operations.some(({ operation }) => operation === "stop"));
    // Monitors report the processes that the test kills, and probes what they find.
    const failed = operations.filter(
      (each) => each.outcome !== "complete" || (each.operation !== "monitor" && each.rc),
    );
    assert.deepEqual(failed, []);
    assert.deepEqual(new Set(lab().powerSwitch.history), new Set(["reboot lb2"]));
    assert.deepEqual(cluster.unexpectedExits, []);
  });
});

/** The proxy and its address, and on lb1 a web server and a program whose child outlives it. */
function configuration(lab: Lab): string {
  const conf = join(lab.settings.directory, "nginx.conf");
  writeFileSync(conf, "pid /run/nginx.pid; error_log /run/nginx.log; events {}\n");
  const site = parse(proxiedSite(lab, ["lb1", "lb2", "lb3"], VIP));
  const op = { monitor: { interval: "1s", timeout: "20s" } };
  const command = `sh -c '(trap "sleep 0.1; exit" TERM; sleep 1000 & wait) & wait'`;
  site.resources.app = { agent: "ocf:quorate:process", params: { command }, op };
  site.resources.web = { agent: "ocf:quorate:nginx", params: { conf }, op };
  for (const id of ["app", "web"]) site.constraints[`${id}-on-lb1`] = { location: id, node: "lb1", score: "INFINITY" };
  site.constraints["vip-not-on-lb3"] = { location: "vip", node: "lb3", score: "-INFINITY" };
  return stringify(site);
}

async function startNeighbour(machine: Machine): Promise<void> {
  const asNobody = ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups"];
  const neighbour = machine.spawn([...asNobody, "perl", "-e", NEIGHBOUR], ["pipe", "pipe", "inherit"]);
  const [count] = await Promise.race([once(neighbour.stdout as Readable, "data"), once(neighbour, "exit")]);
  assert.equal(String(count), "5000");
}

/** Each step acts on lb1. Returns the durations in milliseconds, by step. */
async function runRounds(cluster: Cluster): Promise<Map<string, number[]>> {
  const durations = new Map<string, number[]>();
  const record = (name: string, ms: number) => durations.set(name, [...(durations.get(name) ?? []), ms]);
  const earlierOperations = (await finishedOperations(cluster)).length;
  const lb1 = cluster.node("lb1").machine;
  const crm = (...args: string[]) => cluster.crm("--force", "--wait", "resource", ...args);
  const lastStart = (model: StatusModel, id: string) => {
    const [last] = Object.values(model.state.status.nodes.lb1?.operations ?? {})
      .filter(({ resource, operation }) => resource === id && ["start", "stop"].includes(operation))
      .sort((a, b) => b.callId - a.callId);
    return last?.operation === "start" && last.outcome === "complete" ? last.callId : undefined;
  };

  async function measure(name: string, act: () => Promise<unknown>, isDone?: (model: StatusModel) => boolean) {
    const startedAt = performance.now();
    await act();
    if (isDone) await cluster.waitFor(`the end of: ${name}`, isDone);
    record(name, Math.round(performance.now() - startedAt));
  }

  async function crash(id: string): Promise<void> {
    const before = lastStart(await cluster.waitUntilSettled(), id);
    const watched = readFileSync(lb1.pathInside(`/run/quorate/watch/${id}`), "utf8").trim();
    const kill = () => lb1.runOrFail(["sh", "-c", `kill -KILL ${watched}`]);
    await measure(`recover ${id}`, kill, (model) => ![before, undefined].includes(lastStart(model, id)));
    await cluster.waitUntilSettled();
    await crm("cleanup", id);
  }

  for (let round = 0; round < ROUNDS; round++) {
    await cluster.waitUntilSettled();
    for (const id of ["app", "web"]) {
      await measure(
        `stop ${id}`,
        () => crm("stop", id),
        (model) => !lastStart(model, id),
      );
      await measure(
        `start ${id}`,
        () => crm("start", id),
        (model) => activeNode(model, id) === "lb1",
      );
    }
    for (const id of ["proxy", "web"]) await measure(`reload ${id}`, () => crm("reload", id, "lb1"));
    for (const id of ["app", "web"]) await crash(id);
    const move = (name: string, node: string) =>
      measure(
        name,
        () => crm("move", "vip", node),
        (model) => activeNode(model, "vip") === node,
      );
    if (activeNode(await cluster.waitUntilSettled(), "vip") === "lb1") await move("move vip away", "lb2");
    await move("move vip back", "lb1");
    await move("move vip away", "lb2");
    await crash("proxy");
    await measure(
      "stop proxy",
      () => crm("ban", "proxies", "lb1"),
      (model) => !lastStart(model, "proxy"),
    );
    await measure(
      "start proxy",
      () => crm("clear", "proxies"),
      (model) => lastStart(model, "proxy") !== undefined,
    );
    await cluster.waitUntilSettled();
    await cluster.node("lb2").machine.cutPower();
    await measure(
      "fail over",
      async () => undefined,
      (model) => activeNode(model, "vip") === "lb1",
    );
  }
  await cluster.waitUntilSettled();
  // These figures leave out the start of `crm`, which would hide a slow agent.
  for (const { node, operation, resource, execMs } of (await finishedOperations(cluster)).slice(earlierOperations))
    if (node === "lb1" && operation !== "monitor") record(`${operation} ${resource} (agent only)`, execMs);
  return durations;
}

async function finishedOperations(cluster: Cluster) {
  const journal = await eventually("lb1 returns its journal", async () => {
    return (await cluster.node("lb1").journal()) ?? assert.fail("no response");
  });
  return journal.flatMap(({ event }) => (event.kind === "operation" ? [event] : []));
}

function median(durations: readonly number[]): number {
  return durations.toSorted((a, b) => a - b)[Math.floor(durations.length / 2)] ?? Number.NaN;
}
