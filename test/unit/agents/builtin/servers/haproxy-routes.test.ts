import assert from "node:assert/strict";
import { test } from "node:test";
import { findUnusedBackends } from "../../../../../src/agents/builtin/servers/haproxy/routes.js";

const BACKENDS = "\nbackend app\nbackend vote\n";

/** The lines before `BACKENDS`, and the unused backends. */
const CASES: Readonly<Record<string, object>> = {
  "frontend f; default_backend app; # use_backend vote": { vote: "idle" },
  'frontend f; use_backend "app" if { nbsrv(vote) ge 2 }': { vote: "helper" },
  "defaults; default_backend app; frontend f; acl a srv_is_up(vote/s)": { vote: "helper" },
  "frontend f; .if 0; use_backend app; .endif; log backend@vote local0": {},
  "listen a; bind :80; listen b; peers p; bind :81": { b: "idle", app: "idle", vote: "idle" },
  "frontend f; use_backend a%[path]": { vote: "idle" },
  "frontend f; use_backend %[path,map(/m)]": {},
  'frontend f; default_backend "$NAME"': {},
  "frontend f; filter spoe config /s": {},
  "global; lua-load-per-thread /l": {},
};

for (const [lines, unused] of Object.entries(CASES)) {
  test(`the unused backends with: ${lines}`, () => {
    assert.deepEqual(Object.fromEntries(findUnusedBackends(lines.replaceAll(";", "\n") + BACKENDS)), unused);
  });
}

test("no backend is unused if the unit runs a script", () => {
  assert.equal(findUnusedBackends(BACKENDS, { command: [] }).size, 0);
});
