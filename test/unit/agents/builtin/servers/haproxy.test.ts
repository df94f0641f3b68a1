// Tags: computation
/** What the haproxy agent reads from a configuration and from HAProxy's replies. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  configuredSettings,
  listPaths,
  listServers,
  withOverrides,
} from "../../../../../src/agents/builtin/servers/haproxy/configuration.js";
import {
  countSessions,
  isBackendKnownUp,
  isUp,
  parseServerTable,
  parseStatistics,
} from "../../../../../src/agents/builtin/servers/haproxy/replies.js";
import { classifyServers } from "../../../../../src/agents/builtin/servers/haproxy/servers.js";
import {
  countAttributes,
  resourceOf,
  stateAttributes,
} from "../../../../../src/agents/builtin/servers/server-attributes.js";
import type { ServerOverrides } from "../../../../../src/core/cib/health/server-states.js";
import { backendCommand } from "../../../../../src/core/health/forecast/backend-command.js";
import { agentCall } from "../agent-call.js";

const OVERRIDES: ServerOverrides = new Map([
  ["app/a", { state: "drain", weight: 9 }],
  ["app/b", { weight: 7 }],
  ["app/t2", { state: "maint" }],
]);

/** A server's row in the reply to `show stat`, with one queued request and two sessions. */
function statisticsRow(server: string, status: string, check = "L7OK"): string {
  return `app,${server},1,2,${status},${Number(server === "backup")},2,${check}\n`;
}

function serversOf(rows: string) {
  return parseStatistics(`# pxname,svname,qcur,scur,status,bck,type,check_status\n${rows}`)?.servers ?? [];
}

function tableOf(rows: string) {
  const header =
    "be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight " +
    "srv_time_since_last_change srv_check_status srv_check_result srv_check_health srv_check_state srv_agent_state " +
    "bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord";
  return parseServerTable(`1\n# ${header}\n${rows}`) ?? [];
}

/** A row in the reply to `show servers state`. */
function stateRow(server: string, operational: number, adminFlags: number, checkFlags: number): string {
  return `3 app 1 ${server} 198.18.0.21 ${operational} ${adminFlags} 10 1 60 6 3 4 ${checkFlags} 0\n`;
}

test("a backend is dropped if its name would be code in an advised command", () => {
  assert.deepEqual(serversOf(statisticsRow("s", "UP").replace("app", "a$(id)")), []);
});

test("a backend whose name begins with a hyphen is reported, and is no option in an advised command", () => {
  assert.equal(serversOf(statisticsRow("s", "UP").replace("app", "--force"))[0]?.backend, "--force");
  assert.equal(tableOf(stateRow("s", 2, 0, 6).replace("app", "--force"))[0]?.backend, "--force");
  assert.equal(backendCommand("expect", ["--force", "one"], "lb"), "crm backend expect --resource lb -- --force one");
});

test("a server inherits from its defaults, and its last option wins", () => {
  const servers = listServers(`defaults base
      default-server weight 5 disabled
    defaults
      default-server weight 2
    peers mesh
      server peer host:1
    backend app
      server a host:80 # weight 8
      default-server weight 3
      server b host:80
      server-template t 2-3 host:80 weight 0
    listen old from base
      server c host:80
      server-template u 1 host:80 enabled
    backend last
      server d host:80 disabled`);
  assert.deepEqual(Object.fromEntries([...servers].map(([name, server]) => [name, configuredSettings(server)])), {
    "app/a": { state: "ready", weight: 2 },
    "app/b": { state: "ready", weight: 3 },
    "app/t2": { state: "ready", weight: 0 },
    "app/t3": { state: "ready", weight: 0 },
    "old/c": { state: "maint", weight: 5 },
    "old/u1": { state: "ready", weight: 5 },
    "last/d": { state: "maint", weight: 2 },
  });
});

test("overrides change only the lines of their servers, and expand a template", () => {
  const text =
    "backend app\n  server a h:80# old\n  server b h:80\n  server c h:80 # kept\n  server-template t 2 h:80 check";
  assert.deepEqual(withOverrides(text, OVERRIDES).split("\n"), [
    "backend app",
    "  server a h:80 weight 0",
    "  server b h:80 weight 7",
    "  server c h:80 # kept",
    "  server t1 h:80 check",
    "  server t2 h:80 check disabled",
  ]);
});

test("only absolute paths without variables are listed", () => {
  const text = `stats socket unix@/run/a mode 600
    .if defined(B)
    stats socket /run/b
    .endif
    stats socket "/run/c"
    # stats socket /run/d
    stats socket "/run/$NAME"
    stats socket 127.0.0.1:9
    stats uri /stats`;
  assert.deepEqual(listPaths(text, "stats socket"), ["/run/a", "/run/b", "/run/c"]);
  assert.deepEqual(listPaths(text, "stats socket", false), ["/run/a", "/run/c"]);
});

test("the flags of a server give its state and health", () => {
  const cases = [
    [2, 0, 6, "ready up"],
    [0, 0, 6, "ready down"],
    [2, 0, 2, "ready unchecked"],
    [2, 0x04, 6, "ready up"],
    [2, 0x08, 6, "drain up"],
    [0, 0x10, 6, "drain down"],
    [0, 0x09, 6, "maint unchecked"],
    [0, 0x02, 6, "maint unchecked"],
    [0, 0x20, 6, "ready unresolved"],
    [2, 0x40, 6, "ready up"],
  ] as const;
  for (const [operational, adminFlags, checkFlags, expected] of cases) {
    const row = stateRow("a", operational, adminFlags, checkFlags);
    assert.deepEqual(
      tableOf(row).map(({ admin, health }) => `${admin} ${health}`),
      [expected],
      row,
    );
  }
});

test("a backend is known to be up after a passed check, or if it has no checks", () => {
  const cases = [
    [statisticsRow("a", "UP 1/3") + statisticsRow("b", "DOWN"), true],
    [statisticsRow("a", "no check", ""), true],
    [statisticsRow("a", "UP", "* INI"), false],
    [statisticsRow("a", "DOWN", "L4CON") + statisticsRow("b", "no check", ""), false],
  ] as const;
  for (const [reply, expected] of cases) assert.equal(isBackendKnownUp(serversOf(reply)), expected, reply);
});

test("the attributes count servers, and the sessions of a draining one in all workers", () => {
  const statistics = serversOf(statisticsRow("a", "DRAIN") + statisticsRow("b", "UP") + statisticsRow("c", "no check"));
  const resource = resourceOf(agentCall("monitor", {}, { OCF_RESOURCE_INSTANCE: "proxy:1" }));
  assert.deepEqual(
    countAttributes(resource, statistics, (each) => (isUp(each) ? "up" : "down"), new Map()),
    {
      "servers-up.proxy.app": "2",
      "servers-down.proxy.app": "1",
    },
  );
  const table = tableOf(stateRow("a", 2, 8, 6) + stateRow("b", 2, 0, 6));
  const sessions = countSessions(OVERRIDES, [...statistics, ...statistics]);
  assert.deepEqual(stateAttributes(resource, table, sessions), {
    "servers.proxy.app": "app a,drain,up,10,6 b,ready,up,10",
  });
});

/** The status in `show stat`, and the columns of `show servers state` from srv_addr on, as HAProxy 2.6 writes them. */
const SERVERS = {
  up: ["UP", "198.18.0.21 2 0 1 1 1 6 3 4 6 0 0 0 - 80 -"],
  down: ["DOWN", "198.18.0.21 0 0 1 1 1 8 2 0 6 0 0 0 - 80 -"],
  backup: ["no check", "127.0.0.1 2 0 1 1 1 1 0 2 0 0 0 0 - 80 -"],
  tracking: ["UP", "198.18.0.21 2 0 1 1 1 1 0 2 0 0 0 0 - 80 -"],
  srv: ["UP", "198.18.0.21 2 64 1 1 1 6 3 4 6 0 0 0 a.test 80 _app._tcp.test"],
  srvSlot: ["MAINT (resolution)", "- 0 96 1 1 1 1 0 0 14 0 0 0 - 0 _app._tcp.test"],
  named: ["UP", "198.18.0.21 2 0 1 1 1 6 3 4 6 0 0 0 a.test 80 -"],
  unresolved: ["MAINT (resolution)", "- 0 32 1 1 1 1 0 0 14 0 0 0 a.test 80 -"],
  apiSlot: ["MAINT", "0.0.0.0 0 5 1 1 1 1 0 0 14 0 0 0 - 80 -"],
  disabled: ["MAINT", "198.18.0.21 0 5 1 1 1 1 0 0 14 0 0 0 - 80 -"],
  byHand: ["MAINT", "198.18.0.21 0 1 1 1 1 1 0 0 14 0 0 0 - 80 -"],
  t2: ["MAINT", "198.18.0.21 0 1 1 1 1 1 0 0 14 0 0 0 - 80 -"],
} as const;

for (const [title, names, categories, healths] of [
  ["a spare slot for SRV records is left out", ["srv", "srvSlot"], "up", "up"],
  ["a spare slot for A records is left out", ["named", "unresolved"], "up", "up"],
  ["a spare slot for the runtime API is left out", ["up", "apiSlot"], "up", "up"],
  ["a single server whose name does not resolve is down", ["up", "unresolved"], "up down", "up unresolved"],
  ["slots are down if DNS has no server", ["srvSlot", "backup"], "down backup", "unresolved unchecked"],
  ["slots are down if nobody has filled one", ["apiSlot"], "down", "unchecked"],
  ["a backup is counted apart", ["down", "backup"], "down backup", "down unchecked"],
  ["a backup that stands in for nothing is a regular server", ["backup"], "up", "unchecked"],
  ["a server that tracks another is checked", ["tracking"], "up", "up"],
  [
    "only the file and an override disable a server on purpose",
    ["disabled", "t2", "byHand"],
    "disabled disabled down",
    "unchecked unchecked unchecked",
  ],
] as const) {
  test(title, () => {
    const rows = names.map((name) => statisticsRow(name, SERVERS[name][0]));
    const table = names.map((name) => `3 app 1 ${name} ${SERVERS[name][1]}\n`);
    const { counted, listed } = classifyServers(serversOf(rows.join("")), tableOf(table.join("")), OVERRIDES);
    assert.equal(counted.map(({ category }) => category).join(" "), categories);
    assert.equal(listed.map(({ health }) => health).join(" "), healths);
  });
}

test("servers count as down if the row of their backend says that they get no clients", () => {
  const classify = (rows: string) => {
    const { servers = [] } = parseStatistics(`# pxname,svname,type,status,act,bck\n${rows}`) ?? {};
    const { counted, listed } = classifyServers(servers, tableOf(stateRow("a", 2, 0, 6)), new Map());
    return [...counted.map(({ category }) => category), listed[0]?.health, servers[0]?.failure];
  };
  const regular = "app,a,2,UP,1,0\napp,b,2,no check,1,0\n";
  assert.deepEqual(classify(`${regular}app,BACKEND,1,DOWN,0,0`), ["down", "down", "down", "no-weight"]);
  assert.deepEqual(classify(`${regular}app,BACKEND,1,UP,1,0`), ["up", "up", "up", undefined]);
  const withBackup = "app,a,2,UP,1,0\napp,c,2,UP,0,1\n";
  assert.deepEqual(classify(`${withBackup}app,BACKEND,1,UP,0,1`), ["down", "backup", "down", "no-weight"]);
  assert.deepEqual(classify(`${withBackup}app,BACKEND,1,DOWN,0,0`), ["down", "down", "down", "no-weight"]);
});
