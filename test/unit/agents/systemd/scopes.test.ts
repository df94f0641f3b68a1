// Tags: isolated
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { mock, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { runAgent } from "../../../../src/agents/agent-process.js";
import { startDetached } from "../../../../src/agents/builtin/programs.js";
import { type Scope, SystemdScopes, scopePrefix, setScopeMover } from "../../../../src/agents/systemd/scopes.js";
import { BusFailure, type Method, SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import { ChildCgroup } from "../../../../src/linux/child-cgroup.js";

mock.method(ChildCgroup, "create", () => Promise.reject(new Error("no cgroups in a unit test")));

const SHOP: Scope = { kind: "resource", owner: "shop" };

/** Installs a slow mover. Returns the list of the moved processes, as they were at the end of each move. */
function recordMoves() {
  const moves: { pid: number; command: string }[] = [];
  setScopeMover({
    async move(pid) {
      await delay(30);
      moves.push({ pid, command: readFileSync(`/proc/${pid}/cmdline`, "latin1") });
    },
  });
  return moves;
}

async function printPid(variable: "$$" | "$PPID", scope?: Scope): Promise<number> {
  const args = ["-c", `echo ${variable}`];
  const result = await runAgent({ path: "/bin/sh", args, environment: {}, input: "", timeoutMs: 20_000, scope });
  assert.ok(result.kind === "exited");
  return Number(result.stdout);
}

test("a program that may start a service runs only after it has been moved", async () => {
  const moves = recordMoves();
  assert.equal(await printPid("$$", SHOP), moves[0]?.pid);
  assert.match(moves[0]?.command ?? "", /agent-launcher/);
  const { pid } = await startDetached({ environment: {}, remainingMs: 20_000 }, ["true"], {});
  assert.equal(pid, moves[1]?.pid);
});

test("the monitors of each resource have their own launcher, which is moved once", async () => {
  const moves = recordMoves();
  assert.equal(await printPid("$PPID", { kind: "monitor", owner: "shop" }), moves[0]?.pid);
  assert.equal(await printPid("$PPID", { kind: "monitor", owner: "db" }), moves[1]?.pid);
  assert.equal(await printPid("$PPID", { kind: "monitor", owner: "shop" }), moves[0]?.pid);
  const main = await printPid("$PPID");
  assert.equal(moves.length, 2);
  assert.ok(moves.every(({ pid }) => pid !== main));
});

test("a silent systemd causes only a warning", async (context) => {
  context.mock.method(SystemdBus.prototype, "call", () => new Promise(() => undefined));
  const warnings: string[] = [];
  await new SystemdScopes((message) => warnings.push(message)).move(process.pid, SHOP, 10);
  assert.match(warnings.join(), /^shop: .*no reply from systemd/);
});

test("a systemd that refuses a property is asked once more, without OOMPolicy", async (context) => {
  const setsOomPolicy: boolean[] = [];
  context.mock.method(SystemdBus.prototype, "call", async ({ body }: Method) => {
    if (body) setsOomPolicy.push(JSON.stringify(body).includes("OOMPolicy"));
    throw new BusFailure("refused", "unknown property", "org.freedesktop.DBus.Error.PropertyReadOnly");
  });
  await new SystemdScopes(() => undefined).move(process.pid, SHOP, 20_000);
  assert.deepEqual(setsOomPolicy, [true, false]);
});

test("a scope is named after the primitive, with systemd's escapes", () => {
  assert.equal(scopePrefix({ kind: "resource", owner: "web-é:1" }), "quorate-resource-web\\x2d\\xc3\\xa9-");
});
