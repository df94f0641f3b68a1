/** The files that the nginx agent finds in a configuration, and its choice of a pid file. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { listInputs } from "../../../../../src/agents/builtin/servers/inputs/inputs.js";
import { NGINX } from "../../../../../src/agents/builtin/servers/nginx/nginx.js";
import { describeServer } from "../../../../../src/agents/builtin/servers/server.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { agentCall } from "../agent-call.js";

function setUp(context: TestContext, files: Readonly<Record<string, string>>) {
  const directory = temporaryDirectory(context);
  const at = (name: string) => join(directory, name);
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text);
  const build = `--prefix=${directory} --conf-path=main --pid-path=built-in.pid`;
  writeFileSync(at("nginx"), `#!/bin/sh\necho ${build} >&2\n`, { mode: 0o755 });
  const describe = (conf = "main") =>
    describeServer(NGINX, agentCall("start", { binary: at("nginx"), conf: at(conf) }, { HA_RSCTMP: directory }));
  return { at, describe };
}

test("a file is found however its directive is written", async (context) => {
  const main = `rewrite ^ /#top; ssl_certificate\n "a b#.crt";\n include # sites\n 'site'; add_header A "; include x;";`;
  const site = "content_by_lua_block { n = #t } ssl_certificate_key key;";
  const { at, describe } = setUp(context, { main, site, "a b#.crt": "", key: "", x: "" });
  const { files, isComplete } = await listInputs(await describe());
  assert.deepEqual(
    files.map(({ path }) => path),
    ["main", "site", "a b#.crt", "key"].map(at),
  );
  assert.ok(isComplete);
});

test("a pid directive counts in an included file of the main context, and over several lines", async (context) => {
  const { describe } = setUp(context, {
    main: "map $a $b {\n include keys;\n}\ninclude top;",
    keys: "pid /key;",
    top: "pid # here\n /run/a.pid;",
  });
  assert.equal((await describe()).settings.pidfile, "/run/a.pid");
});

test("without a pid directive, only the default instance gets the built-in pid file", async (context) => {
  const { at, describe } = setUp(context, { main: "events {}", second: "events {}" });
  const pidFileOf = async (conf: string) => (await describe(conf)).settings.pidfile;
  const { call } = await describe();
  const runMaster = async (pidFile: string, conf: string) => {
    const master = spawn("sh", ["-c", "echo; read line", `master process nginx -c ${at(conf)}`]);
    context.after(() => master.stdin.end());
    await once(master.stdout, "data");
    writeFileSync(pidFile, `${master.pid}\n`);
  };
  assert.equal(await pidFileOf("main"), at("built-in.pid"));
  assert.equal(await pidFileOf("second"), call.stateFile("pid"));

  await runMaster(at("built-in.pid"), "second");
  assert.equal(await pidFileOf("main"), call.stateFile("pid"), "another instance has the file");
  await runMaster(at("built-in.pid"), "main");
  assert.equal(await pidFileOf("main"), at("built-in.pid"));

  call.makeStateDirectory();
  await runMaster(call.stateFile("pid"), "main");
  assert.equal(await pidFileOf("main"), call.stateFile("pid"), "it already runs with the agent's file");
});
