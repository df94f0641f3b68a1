/** The result of a push warns of the gaps that the edit touches, and has the others in one line. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { printCoverage } from "../../../../../src/cli/crm/file/coverage.js";
import { touchesInText } from "../../../../../src/cli/crm/file/touches/touches.js";
import type { PortCoverage } from "../../../../../src/core/cib/files/canary-report.js";
import type { PortCheck } from "../../../../../src/core/health/canary/plan.js";
import { CONFIGURATION } from "../../../status/cluster-states.js";

const PORT = { address: "198.18.0.100", isBoundToAddress: false, handshakes: 0, checks: ["api"] };
const PORTS: PortCoverage[] = [
  { ...PORT, port: 80, protocol: "http", roots: 1, gaps: [{ kind: "paths", examples: [{ path: "/old" }], count: 9 }] },
  { ...PORT, port: 5432, protocol: "tcp", roots: 0, checks: [], gaps: [{ kind: "replies", examples: [], count: 0 }] },
];

const FILES = {
  haproxy: `defaults
  timeout client 1s
frontend web
  bind :80
  acl is_api path_beg /api/
  use_backend api if is_api
  default_backend app
backend app
  server a app:80
backend api
  server a api:80
listen database
  bind :5432
  server a db:5432
`,
  nginx: `http {
  keepalive_timeout 1s;
  upstream api { server api:80; }
  server { listen 80; location / { proxy_pass http://app:80; } location /api/ { proxy_pass http://api; } }
}
stream { server { listen 5432; proxy_pass db:5432; } }
`,
};

function print(product: string, before: string, after: string, checks: PortCheck[] = []): string[] {
  const lines: string[] = [];
  const session = { info: (line: string) => lines.push(line), warn: (line: string) => lines.push(`WARNING: ${line}`) };
  const coverage = { services: [], ports: PORTS, commandChecks: [], untriedUpstreams: [] };
  printCoverage(session, CONFIGURATION, coverage, { touches: touchesInText(product, before, after), checks }, "result");
  return lines;
}

function warnings(lines: readonly string[]): string[] {
  return lines.flatMap((line) => /^WARNING: not tested on (.*?);/.exec(line)?.[1] ?? []);
}

for (const [product, text] of Object.entries(FILES))
  test(`an edit of ${product} is warned of the gaps that it touches`, () => {
    const edit = (from: string, to: string, checks?: PortCheck[]) =>
      print(product, text, text.replace(from, to), checks);
    assert.deepEqual(edit("app:80", "app:81"), [
      "tested on port 80: the status of GET /, the check api; on port 5432: only that the port is open; not tested: other paths; the replies on port 5432",
    ]);
    assert.deepEqual(warnings(edit("\n", "\n# A comment\n")), []);
    assert.match(
      edit("api:80", "api:81").join("\n"),
      /^WARNING: not tested on port 80: the path \/api\/; .*\ntested on /s,
    );
    assert.deepEqual(warnings(edit("api:80", "api:81", [{ id: "api", port: 80, isUdp: false, path: "/api/up" }])), []);
    assert.deepEqual(warnings(edit("db:5432", "db:5433")), ["port 5432: the replies"]);
    assert.match(warnings(edit("1s", "2s")).join(), /^port 80: the paths? .*,port 5432: the replies$/);
  });

test("an edit of a map touches its keys, and one of an unknown file everything", () => {
  assert.deepEqual(warnings(print("haproxy", "/a api\n", "/a api\n/b api\n")), ["port 80: the path /b"]);
  assert.equal(warnings(print("haproxy", "<p>a</p>", "<p>b</p>")).length, 2);
  assert.equal(warnings(print("httpd", "a", "b")).length, 2);
});
