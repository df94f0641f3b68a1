/** The files that root runs or reads on an administrator's behalf, where another user can change them. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  chmodSync,
  closeSync,
  existsSync,
  lchownSync,
  linkSync,
  mkdirSync,
  openSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { CHECK_AGENT } from "../../../src/agents/builtin/checks/check-agent.js";
import { findUnprotected } from "../../../src/agents/builtin/checks/local-checkers.js";
import { readPidFile } from "../../../src/agents/builtin/processes.js";
import { readConfiguration } from "../../../src/agents/builtin/servers/configuration.js";
import { findMain, saveMain, startDaemon } from "../../../src/agents/builtin/servers/control.js";
import { Haproxy } from "../../../src/agents/builtin/servers/haproxy/haproxy.js";
import { HTTPD } from "../../../src/agents/builtin/servers/httpd/httpd.js";
import { NGINX } from "../../../src/agents/builtin/servers/nginx/nginx.js";
import { listWrittenPaths } from "../../../src/agents/builtin/servers/nginx/paths.js";
import { describeServer, type ServerUnit } from "../../../src/agents/builtin/servers/server.js";
import { ServerAgent } from "../../../src/agents/builtin/servers/server-agent.js";
import { describeExposures, findRedirection } from "../../../src/agents/path-audit.js";
import { readContent } from "../../../src/cli/crm/file/sources.js";
import { readInput } from "../../../src/cli/operations/configuration-text.js";
import { listPrivilegedPaths } from "../../../src/core/cib/privileged-paths.js";
import { programsOf } from "../../../src/core/model/shell-programs.js";
import { parseCrmText } from "../../../src/formats/crm/parser.js";
import { eventually } from "../../lab/support/eventually.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";
import { agentCall, outcomeOf } from "./builtin/agent-call.js";

const UNIT: ServerUnit = {
  name: "web.service",
  command: [],
  files: [],
  environment: {},
  environmentFiles: [],
  directory: "/",
  isRoot: true,
  filesVisible: "always",
};

/** Two directories, each with a `file`. Everyone can write to `open`. */
function makeDirectories(context: TestContext) {
  const safe = temporaryDirectory(context);
  const open = join(safe, "open");
  mkdirSync(open);
  chmodSync(open, 0o777);
  for (const directory of [safe, open]) writeFileSync(join(directory, "file"), directory, { mode: 0o700 });
  return { safe, open };
}

test("a command's programs and scripts are told from its data", () => {
  const cases = {
    "/a /data >/log 2>&1 </input": ["/a"],
    "test -f /flag && /a; /b|/c": ["/a", "/b", "/c"],
    "A=/data /bin/env B=1 timeout -s KILL 2s '/a b'": ["/bin/env", "/a b"],
    "bash -e /a /data": ["/a"],
    "sh -ec 'if ! /a; then . /b; fi'": ["/a", "/b"],
    "cd /app && venv/python3 -u main.py": ["/app/venv/python3", "/app/main.py"],
    "echo 'x; /text' $(/a)": ["/a"],
    "perl -ne '/pattern/'": [],
    "runuser -u app /a; $HOME/b": [],
  };
  for (const [command, paths] of Object.entries(cases)) assert.deepEqual(programsOf(command), paths, command);
});

test("a path is listed with its account, unless that is known to have the rights of root", () => {
  const text = `primitive a ocf:quorate:check params target=command:/a user=root
primitive shared ocf:quorate:check params command=/shared
primitive b ocf:quorate:check params command=/b user="app other:staff"
primitive c ocf:quorate:process params command=./run check=/c directory=/app
primitive d ocf:quorate:process params command=/own user=app meta check=command:/d check-user="absent root" op monitor interval=5s
primitive e ocf:quorate:nginx params binary=/e pidfile=/pid
primitive g ocf:quorate:check params command=/g user=hacluster
primitive h ocf:quorate:process params command=/h user=nobody:haclient
alert f /f`;
  const parsed = parseCrmText(text, "test", { nodeIds: {} });
  assert.equal(parsed.kind, "ok");
  assert.deepEqual(
    listPrivilegedPaths(parsed.configuration).map(({ owner, path, user }) => [owner, path, user].join(" ").trim()),
    [
      "a /a",
      "shared /shared quorate-check",
      "b /b app",
      "b /b other",
      "d /d",
      "g /g",
      "c /app/run",
      "c /c",
      "d /own app",
      "e /etc/nginx/nginx.conf",
      "e /e",
      "e /pid",
      "h /h",
      "f /f quorate-alert",
    ],
  );
});

test("an open directory is reported once, with its cure", async (context) => {
  const { safe, open } = makeDirectories(context);
  const paths = [`${safe}/file`, `${safe}/absent`, `${open}/file`, `${open}/absent`];
  const messages = await describeExposures(paths.map((path) => ({ owner: "web", path })));
  assert.equal(messages.length, 1);
  assert.ok(messages[0]?.endsWith(`chmod go-w ${open}`));
});

test("a secure command is refused wherever it names an untrusted program", async (context) => {
  const { safe, open } = makeDirectories(context);
  const find = (command: string) => findUnprotected({ environment: {}, remainingMs: 60_000 }, command);
  for (const prefix of ["A=1", "timeout 2", "sh -e", `${safe}/file &&`])
    assert.equal(await find(`${prefix} ${open}/file`), `${open}/file`);
  assert.equal(await find(`${safe}/file ${open}/file || ${safe}/absent`), undefined);
});

test("Apache's default directory is not asked of a program that another user can change", async (context) => {
  const { safe, open } = makeDirectories(context);
  writeFileSync(`${safe}/file`, "IncludeOptional sites/*.conf");
  for (const directory of [open, safe]) {
    const binary = `${directory}/httpd`;
    writeFileSync(binary, `#!/bin/sh\ntouch ${safe}/ran`, { mode: 0o755 });
    await readConfiguration(await describeServer(HTTPD, agentCall("ready", { binary, conf: `${safe}/file` })));
    assert.equal(existsSync(`${safe}/ran`), directory === safe);
  }
});

test("the author of a configuration cannot keep the agent busy", async (context) => {
  const { safe, open } = makeDirectories(context);
  const read = async (conf: string, text: string) => {
    writeFileSync(conf, text);
    return (await readConfiguration(await describeServer(NGINX, agentCall("ready", { conf })))).text;
  };
  // A pattern that backtracks would need days for these lines.
  const spaces = " ".repeat(400_000);
  assert.ok(await read(`${open}/file`, `include${spaces}\npid${spaces}\n`));
  const large = "#".repeat(2 ** 21);
  assert.equal(await read(`${open}/file`, large), undefined);
  assert.ok(await read(`${safe}/file`, large));
  assert.equal(await read(`${open}/file`, "include a;\n".repeat(10_001)), undefined);
});

test("the source of a managed file cannot be redirected to a file of root", async (context) => {
  const { open } = makeDirectories(context);
  symlinkSync("../file", `${open}/outward`);
  symlinkSync("file", `${open}/inward`);
  await assert.rejects(readContent("/etc/site.pem", [`${open}/outward`]), /which another user can change/);
  assert.equal(String(await readContent("/etc/site.pem", [`${open}/inward`])), open);
});

test("root is warned of an input file that another user can change", {
  skip: process.geteuid?.() !== 0,
}, async (context) => {
  const { safe, open } = makeDirectories(context);
  const warn = context.mock.fn();
  await readInput({ warn }, `${safe}/file`);
  assert.equal(warn.mock.callCount(), 0);
  await readInput({ warn }, `${open}/file`);
  assert.equal(warn.mock.callCount(), 1);
});

test("the trial of root's check does not run a script that another user can change", async (context) => {
  const { safe, open } = makeDirectories(context);
  writeFileSync(`${open}/file`, `touch ${safe}/ran`);
  const call = agentCall("validate-all", { command: `sh ${open}/file`, user: "root", CRM_meta_proposed: "true" });
  assert.match(await outcomeOf(CHECK_AGENT.run(call)), /^invalidParameter: .*chmod go-w/);
  assert.ok(!existsSync(`${safe}/ran`));
});

test("an include that another user can change refuses a new proxy, and only degrades an existing one", async (context) => {
  const { safe, open } = makeDirectories(context);
  writeFileSync(`${safe}/file`, `include ${open}/*;\n`);
  const check = (isAdded: boolean) => {
    const params = { binary: "true", conf: `${safe}/file`, CRM_meta_added: String(isAdded) };
    return outcomeOf(new ServerAgent(NGINX).run(agentCall("ready", params, { HA_RSCTMP: safe })));
  };
  assert.match(await check(true), /^invalidParameter: .*chmod go-w/);
  assert.match(await check(false), /^degraded: .*chmod go-w/);
});

test("a path that nginx writes is audited like an include", async (context) => {
  const { safe, open } = makeDirectories(context);
  const check = (directive: string, isAdded: boolean) => {
    writeFileSync(`${safe}/included`, `${directive} ${open}/new;\n`);
    writeFileSync(`${safe}/file`, "include included;\n");
    const params = { binary: "true", conf: `${safe}/file`, CRM_meta_added: String(isAdded) };
    return outcomeOf(new ServerAgent(NGINX).run(agentCall("ready", params, { HA_RSCTMP: safe })));
  };
  assert.match(await check("pid", true), /^invalidParameter: .*chmod go-w \S+open$/);
  assert.match(await check("proxy_temp_path", false), /^degraded: a recovery may load .*chmod go-w \S+open$/);
});

test("another user may own what root writes, but not the way to it", async (context) => {
  const { safe, open } = makeDirectories(context);
  symlinkSync("open/file", `${safe}/link`);
  assert.equal(await findRedirection(open), undefined);
  for (const path of [`${open}/new`, `${safe}/link`, `${safe}/link/`]) assert.equal(await findRedirection(path), open);
});

test("a link that another user has left in a repaired directory still redirects a path", {
  skip: process.geteuid?.() !== 0,
}, async (context) => {
  const { safe } = makeDirectories(context);
  const planted = `${safe}/planted`;
  symlinkSync("file", planted);
  symlinkSync("planted", `${safe}/own`);
  assert.equal(await findRedirection(`${safe}/own`), undefined);
  lchownSync(planted, 65534, 65534);
  for (const path of [planted, `${planted}/`, `${planted}/new`, `${safe}/own`])
    assert.equal(await findRedirection(path), planted, path);
  assert.match(String(await describeExposures([{ owner: "web", path: planted }])), /remove this symbolic link/);
});

test("nginx's written paths come from its configuration, command line and build", () => {
  const text = `error_log "/a b#c/log" warn; # pid /comment;
    http { access_log off; access_log /$host; access_log syslog:server=x; proxy_cache_path
      cache levels=1; server { listen 80; listen unix:/socket; } }`;
  const build = "--prefix=/prefix --conf-path=/conf --error-log-path=stderr --http-proxy-temp-path=/temp";
  const paths = listWrittenPaths(text, ["nginx", "-g", "pid /pid;"], build);
  assert.deepEqual(paths, ["/a b#c/log", "/prefix/cache", "/socket", "/pid", "/temp"]);
});

test("a written path is found however nginx's syntax allows it to be spelled", () => {
  const cases = {
    "error_log /$host.log; proxy_temp_path /$\u007bhost};": ["/$host.log", "/$\u007bhost}"],
    "add_header X $\u007bhost}#x; pid /a;": ["/a"],
    "add_header X a}#x; pid /a;": ["/a"],
    'add_header X "\\" #"; pid /a;': ["/a"],
    "add_header X a\\ #x; pid /a;": ["/a"],
    'pid "/a\\"b\\\\c\\d";': ['/a"b\\c\\d'],
    "pid /voil\xc3\xa0/a;": ["/voil\xe0/a"],
    "events {}# pid /a;\r pid /b;": [],
  };
  for (const [text, paths] of Object.entries(cases)) assert.deepEqual(listWrittenPaths(text, [], ""), paths, text);
});

test("a # within a word does not hide an include of nginx", async (context) => {
  const { safe, open } = makeDirectories(context);
  const read = async (text: string) => {
    writeFileSync(`${safe}/file`, text);
    const server = await describeServer(NGINX, agentCall("ready", { binary: "true", conf: `${safe}/file` }));
    return (await readConfiguration(server)).text ?? "";
  };
  assert.doesNotMatch(await read(`add_header X a#b; include ${open}/file;`), /include/);
  assert.match(await read(`add_header X a; #b; include ${open}/file;`), /include/);
});

/** Apache's syntax for a variable. */
const variable = (name: string) => `$\u007b${name}}`;

test("Apache's written paths follow its variables, its ServerRoot and its piped logs", async (context) => {
  const { safe } = makeDirectories(context);
  writeFileSync(`${safe}/file`, "echo noise; SUFFIX=-a; export LOGS=/logs$SUFFIX");
  const server = await describeServer(HTTPD, agentCall("ready", { binary: "true", envfile: `${safe}/file` }));
  const text = `ServerRoot /root
    Define SITE ${variable("LOGS")}/site
    ErrorLog ${variable("LOGS")}/error
    ErrorLog syslog:local1
    # ErrorLog /comment
    customlog \\\n "${variable("SITE")}/a b" combined
    TransferLog logs/${variable("UNKNOWN")}
    GlobalLog "||/bin/rotatelogs -l /rotated/%Y 86400" combined
    CustomLog "|$/bin/logger -u /socket" combined
    ScriptSock /socket
    PidFile /pid`;
  const logs = ["/logs-a/error", "/logs-a/site/a b", `/root/logs/${variable("UNKNOWN")}`, "/rotated/%Y"];
  assert.deepEqual(await HTTPD.writtenPaths?.(server, text), logs);
  assert.deepEqual(await HTTPD.writtenPaths?.({ ...server, unit: UNIT }, text), [...logs, "/pid"]);
  assert.deepEqual(HTTPD.codeFiles?.(text), ["/bin/rotatelogs", "/bin/logger"]);
  const doubling = `Define A ${variable("A").repeat(2)}\n`.repeat(100);
  assert.deepEqual(await HTTPD.writtenPaths?.(server, doubling), []);
});

test("a new Apache is refused if another user can redirect its log", async (context) => {
  const { safe, open } = makeDirectories(context);
  const check = (log: string) => {
    writeFileSync(`${safe}/file`, `CustomLog ${log} combined\n`);
    const params = { binary: "true", conf: `${safe}/file`, envfile: `${safe}/absent`, CRM_meta_added: "true" };
    return outcomeOf(new ServerAgent(HTTPD).run(agentCall("ready", params, { HA_RSCTMP: safe })));
  };
  for (const log of [`${open}/log`, `|${open}/file`])
    assert.match(await check(log), /^invalidParameter: .*chmod go-w \S+open$/, log);
  assert.equal(await check(`${safe}/log`), "ok");
});

test("a log on standard output is not confused with the output of the agent", async (context) => {
  const { open } = makeDirectories(context);
  const descriptor = openSync(`${open}/file`, "r");
  context.after(() => closeSync(descriptor));
  assert.equal(await findRedirection(`/proc/self/fd/${descriptor}`), undefined);
});

test("HAProxy's written paths include the pid file that its unit uses, but no socket", async () => {
  const haproxy = new Haproxy();
  const server = await describeServer(haproxy, agentCall("ready"));
  const text = "pidfile /configured\nstats socket /run/haproxy/admin.sock";
  const inUnit = (...command: string[]) => haproxy.writtenPaths({ ...server, unit: { ...UNIT, command } }, text);
  assert.deepEqual(await inUnit("haproxy"), ["/configured"]);
  assert.deepEqual(await inUnit("haproxy", "-p", "/given"), ["/given"]);
  assert.deepEqual(await haproxy.writtenPaths(server, text), []);
});

test("the advised repair quotes a path", async (context) => {
  const path = join(temporaryDirectory(context), "a b$(id)");
  mkdirSync(path);
  chmodSync(path, 0o777);
  const [message = ""] = await describeExposures([{ owner: "web", path }]);
  assert.equal(message.split("run: ")[1], `chown root '${path}' && chmod go-w '${path}'`);
});

test("only a trusted pid file can replace a server that is still running", async (context) => {
  const { safe } = makeDirectories(context);
  const pidfile = `${safe}/file`;
  const start = () => {
    const child = spawn("sleep", ["600"]);
    context.after(() => child.kill());
    writeFileSync(pidfile, `${child.pid}\n`);
    return child.pid;
  };
  const server = await describeServer(NGINX, agentCall("stop", { binary: "sleep", pidfile }, { HA_RSCTMP: safe }));
  const first = start();
  await eventually("the first process runs", () => assert.notEqual(findMain(server), undefined));
  saveMain(server, findMain(server) ?? assert.fail());
  const second = start();
  await eventually("the second process counts", () => assert.equal(findMain(server)?.pid, second));
  chmodSync(safe, 0o777);
  assert.equal(findMain(server)?.pid, first);
});

test("a pid file in an open directory counts only for a process that was started with it", async (context) => {
  const { safe, open } = makeDirectories(context);
  const pidfile = `${open}/file`;
  const start = async (argument: string) => {
    const child = spawn("sh", ["-c", "echo; read line", argument]);
    context.after(() => child.kill());
    await once(child.stdout, "data");
    writeFileSync(pidfile, `${child.pid}\n`);
    return child.pid;
  };
  const server = await describeServer(NGINX, agentCall("stop", { binary: "sh", pidfile }, { HA_RSCTMP: safe }));
  await start(`pid ${pidfile}2;`);
  assert.equal(findMain(server), undefined);
  chmodSync(open, 0o1777);
  assert.equal(findMain(server), undefined, "in a sticky directory");
  const own = await start(`pid ${pidfile};`);
  assert.equal(findMain(server)?.pid, own);
});

test("a pid file that another user can have made names no process, and causes no error", (context) => {
  const { open } = makeDirectories(context);
  for (const name of ["own", "writable", "other"]) writeFileSync(`${open}/${name}`, "42\n", { mode: 0o644 });
  chmodSync(`${open}/writable`, 0o666);
  linkSync(`${open}/other`, `${open}/hard-link`);
  symlinkSync("x".repeat(300), `${open}/too-long`);
  symlinkSync("/proc/self/mem", `${open}/unreadable`);
  assert.equal(readPidFile(`${open}/own`), 42);
  for (const name of ["writable", "hard-link", "too-long", "unreadable"])
    assert.equal(readPidFile(`${open}/${name}`), undefined, name);
});

test("a server is found although another user has removed its pid file", async (context) => {
  const { safe, open } = makeDirectories(context);
  const pidfile = `${open}/absent`;
  const main = spawn("sh", ["-c", "(echo; read line); exit", pidfile], { detached: true });
  context.after(() => main.stdin.end());
  await once(main.stdout, "data");
  const server = await describeServer(NGINX, agentCall("stop", { binary: "sh", pidfile }, { HA_RSCTMP: safe }));
  assert.equal(findMain(server)?.pid, main.pid);
});

test("a server cannot add to its output once it has started", async (context) => {
  const { safe } = makeDirectories(context);
  const pidfile = `${safe}/pid`;
  const server = await describeServer(NGINX, agentCall("start", { binary: "sleep", pidfile }, { HA_RSCTMP: safe }));
  const script = 'echo ready >/dev/stderr; sleep 600 & echo $! >"$0"';
  const output = await startDaemon(server, ["sh", "-c", script, pidfile], pidfile);
  const { pid } = findMain(server) ?? assert.fail();
  context.after(() => process.kill(pid));
  assert.equal(output, "ready\n");
  assert.throws(() => appendFileSync(`/proc/${pid}/fd/2`, "more"), { code: "EPERM" });
});

test("a start fails if the server prevents the limit on its output", async (context) => {
  const { safe } = makeDirectories(context);
  const pidfile = `${safe}/pid`;
  const server = await describeServer(NGINX, agentCall("start", { binary: "sleep", pidfile }, { HA_RSCTMP: safe }));
  // F_ADD_SEALS with F_SEAL_SEAL forbids further seals.
  const script = `perl -e 'fcntl STDERR, 1033, 1'; sleep 600 & echo $! >"$0"`;
  const outcome = await startDaemon(server, ["sh", "-c", script, pidfile], pidfile).catch(String);
  const { pid } = findMain(server) ?? assert.fail();
  context.after(() => process.kill(pid));
  assert.match(outcome, /prevents the limit on its output/);
});
