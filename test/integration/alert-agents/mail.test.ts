/** Runs the mail alert agent against a minimal SMTP server. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { type Mail, receiveMail } from "../../../lab/services/mail-server.js";
import { runAgent } from "../../../src/agents/agent-process.js";
import { alertVariables } from "../../../src/core/alerts/alert-runs.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";

const AGENT = join(fileURLToPath(new URL("../../../../", import.meta.url)), "alert-agents", "mail");

const mails: Mail[] = [];
const server = createServer((socket) => receiveMail(socket, (mail) => mails.push(mail)));

before(async () => {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
});
after(() => server.close());

/** Runs the agent and returns "RECIPIENTS: SUBJECT" for each mail that it sent. */
async function sendAlert(event: Values, attributes: Values = {}): Promise<readonly string[]> {
  const smtp_server = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const environment = {
    ...{ PATH: "/usr/bin:/bin", smtp_server, ...attributes },
    ...alertVariables({ recipient: "ops@example.com", ...event }),
  };
  const result = await runAgent({ path: AGENT, args: [], environment, input: "", timeoutMs: 20_000 });
  assert.deepEqual(result, { kind: "exited", rc: 0, stdout: "", stderr: "" });
  return mails.splice(0).map(({ to, text }) => `${to.join(" ")}: ${/^Subject: (.*)$/m.exec(text)?.[1]}`);
}

const START = { kind: "resource", node: "lb1", rsc: "vip", task: "start", rc: "0", target_rc: "0", desc: "ok" };

test("mails each event to all recipients", { skip: missing("curl") }, async () => {
  assert.deepEqual(await sendAlert(START), ["<ops@example.com>: start of vip on lb1: ok"]);
  const lost = { kind: "node", node: "lb1", desc: "lost", recipient: "a@example.com b@example.com" };
  assert.deepEqual(await sendAlert(lost), ["<a@example.com> <b@example.com>: node lb1 is now lost"]);
});

test("reports the service as MASTER, BACKUP or FAULT, and ignores other resources", {
  skip: missing("curl"),
}, async () => {
  const service = { service: "vip" };
  const subject = async (event: Values, attributes: Values = {}) => {
    const [mail] = await sendAlert({ ...START, ...event }, { ...service, ...attributes });
    return mail?.replace("<ops@example.com>: vip: ", "");
  };
  assert.equal(await subject({}), "lb1 changed to be MASTER");
  assert.equal(await subject({ task: "stop" }), "lb1 changed to be BACKUP");
  assert.equal(await subject({ task: "migrate_from" }), "lb1 changed to be MASTER");
  assert.equal(await subject({ task: "migrate_to" }), undefined);
  assert.equal(await subject({ task: "monitor", rc: "7", desc: "not running" }), "lb1 changed to be FAULT");
  assert.equal(await subject({}, { promotable: "yes" }), "lb1 changed to be BACKUP");
  assert.equal(await subject({ task: "promote" }, { promotable: "yes" }), "lb1 changed to be MASTER");
  assert.equal(await subject({ rsc: "web" }), undefined);
  // The verdict reports that.
  assert.equal(await subject({ task: "address-probe", rc: "1", desc: "failing" }), undefined);
});

test("names the cluster, and the service as its alert does", { skip: missing("curl") }, async () => {
  const attributes = { service: "lb", QUORATE_ALERT_RESOURCE: "vip", QUORATE_ALERT_CLUSTER: "web" };
  assert.deepEqual(await sendAlert(START, attributes), ["<ops@example.com>: [web] lb: lb1 changed to be MASTER"]);
});

test("sends the subject of a verdict as one line of ASCII", { skip: missing("curl") }, async () => {
  const verdict = { kind: "verdict", desc: "[web] CRITICAL: lb is down: ö\nBcc: x" };
  assert.deepEqual(await sendAlert(verdict), ["<ops@example.com>: [web] CRITICAL: lb is down: ? Bcc: x"]);
});

test("sends no password to a server that offers no TLS", { skip: missing("curl") }, async () => {
  await assert.rejects(sendAlert(START, { smtp_user: "ops", password: "secret" }), /STARTTLS not supported/);
});

test("sends nothing without a recipient, or if another node sends the alert", { skip: missing("curl") }, async () => {
  assert.deepEqual(await sendAlert({ ...START, recipient: "" }), []);
  assert.deepEqual(await sendAlert(START, { QUORATE_ALERT_ONCE: "no" }), []);
});
