import assert from "node:assert/strict";
import { test } from "node:test";
import { listOverridableChanges } from "../../../../../src/agents/builtin/servers/haproxy/state-file.js";

const OLD = "server s1 198.18.0.1:80 check port 90";

function changesTo(lines: string, source = "global"): string {
  const head = `defaults\nload-server-state-from-file ${source}\nbackend app\n`;
  return listOverridableChanges(head + OLD, head + lines)
    .map(({ setting, value }) => `${setting}=${value}`)
    .join();
}

const CASES = {
  [`${OLD} weight 5`]: "",
  [`default-server ssl\n${OLD}`]: "tls=ssl",
  "server s1 198.18.0.1:80 check": "checkPort=80",
  "server s1 [2001:2::1]:81 port 90": "port=81",
  "server s1 ipv6@2001:2::1:81 port 90": "port=81",
  "server s1 app.test:80 port 90": "address=app.test",
  "server-template s 1 app.test:81 port 90 resolvers dns": "port=81",
  "server-template s 1 _http._tcp.app.test resolvers dns": "",
  "server-template s 1 0.0.0.0:81 disabled": "",
  'server s1 "198.18.0.1:$PORT"': "",
  "server s1 198.18.0.1:+1": "",
  "server s1 198.18.0.1:-1": "",
  "server s1 /run/app.sock": "",
  [`.if 1\n${OLD}\n.else\nserver s1 198.18.0.1:81\n.endif`]: "",
  [`.if 0\ndefault-server ssl\n.endif\n${OLD}`]: "",
};

test("only the literal settings that have changed are compared with the running servers", () => {
  for (const [lines, expected] of Object.entries(CASES)) assert.equal(changesTo(lines), expected, lines);
});

test("nothing is compared without a state file", () => {
  assert.equal(changesTo("server s1 198.18.0.1:81", "none"), "");
});
