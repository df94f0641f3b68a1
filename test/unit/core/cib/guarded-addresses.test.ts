import assert from "node:assert/strict";
import { test } from "node:test";
import { findCheckedNameIssues } from "../../../../src/cli/operations/checked-names.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";

const ADDRESSES = `property stonith-enabled=false
primitive vip ocf:quorate:vip params ip=198.18.0.100
primitive vip6 ocf:quorate:vip params ip=2001:2:0::A
primitive other ocf:quorate:vip params ip=198.18.0.10
colocation together inf: vip6 vip`;
const UNIT = 'primitive app systemd:app op monitor interval=10s meta check="tcp://198.18.0.100:80"';

const parse = (text: string) => parseCrmText(`${ADDRESSES}\n${text}`, "", { nodeIds: { n1: 1 } });

const withCheck = (target: string) => `primitive ok ocf:quorate:check params target="${target}" op monitor interval=1s
clone checks ok
location needs-ok vip rule -inf: ok ne 1`;

function verdict(text: string): string {
  const result = parse(text);
  if (result.kind === "problems") return `refused: ${result.problems[0]?.message}`;
  return result.warnings.some(({ message }) => message.includes("guards")) ? "warned" : "accepted";
}

test("a check of the address that it guards is refused, with the right form", () => {
  for (const [target, form] of Object.entries({
    "tcp://198.18.0.100:80": "tcp://127.0.0.1:80,",
    "tcp://198.18.100:80": "tcp://127.0.0.1:80,",
    "https://me:secret@198.18.0.100:8443/up": "https://127.0.0.1:8443/up,",
    "http://[::ffff:198.18.0.100]/": "http://127.0.0.1/,",
    "http://[2001:0002::0:a]/health": "http://[::1]/health,",
    "dns://198.18.0.100/localhost": "dns://127.0.0.1/localhost,",
    "ping:2001:2::a%eth0": "ping a router",
  })) {
    const result = verdict(withCheck(target));
    assert.ok(result.startsWith("refused") && result.includes(form), `${target}: ${result}`);
  }
});

test("a command gets a warning, and the address of another service may be tested", () => {
  assert.equal(verdict(withCheck("command:curl http://198.18.0.100:80/")), "warned");
  assert.equal(verdict(withCheck("command:curl http://[2001:2::a]/")), "warned");
  assert.equal(verdict(withCheck("tcp://198.18.0.10:80")), "accepted");
});

test("a unit may test its address, unless it runs on every node", () => {
  assert.equal(verdict(`${UNIT}\ngroup service vip app`), "accepted");
  assert.match(verdict(`${UNIT}\nclone apps app\ncolocation with-app inf: vip apps`), /^refused: .*guards/);
});

test("a host name that resolves to the address is refused", async () => {
  const result = parse(withCheck("http://www.example.test/"));
  assert.ok(result.kind === "ok");
  const issuesFor = (address: string) =>
    findCheckedNameIssues(result.configuration, result.configuration, async () => [address]);
  assert.match((await issuesFor("198.18.0.100"))[0]?.message ?? "", /www.example.test \(198.18.0.100\)/);
  assert.equal((await issuesFor("198.18.0.100"))[0]?.severity, "error");
  assert.deepEqual(await issuesFor("198.18.0.10"), []);
});
