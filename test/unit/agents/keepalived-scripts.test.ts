import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { examineScript } from "../../../src/agents/keepalived-scripts.js";

test("a script is examined without being run", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "keepalived-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const plain = join(folder, "plain");
  const crlf = join(folder, "crlf");
  writeFileSync(plain, "#!/bin/sh\n", { mode: 0o644 });
  writeFileSync(crlf, "#!/bin/sh\r\n", { mode: 0o755 });
  const faultOf = async (command: string, user = "root") =>
    (await examineScript({ command, user, isSecure: false })).fault;
  assert.deepEqual(await examineScript({ command: plain }), { text: "#!/bin/sh\n" });
  assert.deepEqual(await faultOf(`'${plain}' now`), { kind: "not-executable", name: plain });
  assert.deepEqual(await faultOf(crlf), { kind: "no-interpreter", name: crlf });
  assert.deepEqual(await faultOf("exit 0"), { kind: "missing", name: "exit" });
  assert.deepEqual(await faultOf("true", "no-such-user"), { kind: "no-user", name: "no-such-user" });
  assert.equal(await faultOf("true"), undefined);
});
