import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readPacemakerSecret } from "../../../src/agents/pacemaker-secrets.js";

test("a secret is read only from its own small and protected file", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-secrets-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const read = (name: string) => readPacemakerSecret("db", name, directory);
  mkdirSync(join(directory, "db"), { mode: 0o700 });
  writeFileSync(join(directory, "db/password"), "sesame\n", { mode: 0o600 });
  writeFileSync(join(directory, "db/large"), "x".repeat(100_000), { mode: 0o600 });
  symlinkSync("password", join(directory, "db/link"));
  assert.equal(read("password"), "sesame");
  assert.throws(() => read("absent"), /cibsecret sync/);
  assert.throws(() => read("../db/password"), /no valid file name/);
  assert.throws(() => read("link"), /is a link/);
  assert.throws(() => read("large"), /at most/);
  chmodSync(join(directory, "db"), 0o770);
  assert.throws(() => read("password"), /another user can change it/);
});
