/** Runs the mail alert agent against aiosmtpd. Python's own parser reads the headers. */
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { CertificateAuthority } from "../../../lab/services/certificate-authority.js";
import { runAgent } from "../../../src/agents/agent-process.js";
import { alertVariables } from "../../../src/core/alerts/alert-runs.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";

const AGENT = fileURLToPath(new URL("../../../../alert-agents/mail", import.meta.url));
const PYTHON = "/usr/bin/python3";
const skip =
  missing("curl", "openssl") || (spawnSync(PYTHON, ["-c", "import aiosmtpd"]).status !== 0 && "needs python3-aiosmtpd");

/** Prints its port, and then one line for each mail. A subject that is a reply of SMTP becomes the reply. */
const SERVER = `
import asyncio, email, email.header, email.utils, json, ssl, sys
from aiosmtpd.smtp import SMTP, AuthResult

class Handler:
    async def handle_DATA(self, server, session, envelope):
        mail = email.message_from_bytes(envelope.content)
        if mail["Subject"][0].isdigit(): return mail["Subject"]
        name, address = email.utils.parseaddr(mail["From"])
        name = str(email.header.make_header(email.header.decode_header(name)))
        print(json.dumps(dict(isTls=bool(session.ssl), isLoggedIn=bool(session.authenticated), greeting=session.host_name,
            sender=[name, address, envelope.mail_from], headers=mail.keys())), flush=True)
        return "250 ok"

async def main(mode, certificate, key):
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    if mode != "broken-tls": tls.load_cert_chain(certificate, key)
    login = lambda *args: AuthResult(success=args[-1].password == b"secret", handled=False)
    options = dict(hostname="mail.test", tls_context=None if mode == "plain" else tls, authenticator=login, auth_require_tls=False)
    server = await asyncio.get_running_loop().create_server(lambda: SMTP(Handler(), **options), "127.0.0.1", 0)
    print(server.sockets[0].getsockname()[1], flush=True)
    await server.serve_forever()

asyncio.run(main(*sys.argv[1:]))`;

async function startServer(context: TestContext, mode: "tls" | "broken-tls" | "plain") {
  const directory = temporaryDirectory(context);
  const authority = await CertificateAuthority.create(join(directory, "ca"));
  const { certFile, keyFile } = await authority.issue("mail", { addresses: ["127.0.0.1"] });
  const child = spawn(PYTHON, ["-c", SERVER, mode, certFile, keyFile], { stdio: ["ignore", "pipe", "ignore"] });
  context.after(() => child.kill());
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const server = `127.0.0.1:${(await lines.next()).value}`;
  /** Returns what the server has received, or the agent's exit code and error. */
  const send = async (attributes: Values = {}, desc = "test") => {
    const event = alertVariables({ kind: "verdict", recipient: "ops@example.com", desc });
    const environment = { PATH: `${directory}:/usr/bin:/bin`, smtp_server: server, ...event, ...attributes };
    const result = await runAgent({ path: AGENT, args: [], environment, input: "", timeoutMs: 20_000 });
    assert.ok(result.kind === "exited");
    return result.rc === 0 ? JSON.parse((await lines.next()).value ?? "") : `${result.rc} ${result.stderr.trim()}`;
  };
  const replaceProgram = (name: string, script: string) => {
    writeFileSync(join(directory, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(directory, name), 0o755);
  };
  return { send, server, replaceProgram, trust: { CURL_CA_BUNDLE: authority.caFile } };
}

const LOGIN = { smtp_user: "ops", password: "secret" };

test("uses STARTTLS, and verifies the certificate only for a login", { skip }, async (context) => {
  const { send, server, trust } = await startServer(context, "tls");
  assert.partialDeepStrictEqual(await send(), { isTls: true, isLoggedIn: false });
  assert.partialDeepStrictEqual(await send({ ...LOGIN, ...trust }), { isTls: true, isLoggedIn: true });
  assert.match(await send(LOGIN), /^60 curl: .*certificate/);
  assert.match(await send({ smtp_server: `ops:secret@${server}` }), /^60 /);
  assert.match(await send({ ...LOGIN, ...trust, password: "wrong" }), /^110 the mail server refused .*: 535 [^\n]*$/);
});

for (const mode of ["plain", "broken-tls"] as const)
  test(`sends a mail in the clear, but no password: ${mode}`, { skip }, async (context) => {
    const { send, server, trust } = await startServer(context, mode);
    assert.partialDeepStrictEqual(await send(), { isTls: false });
    assert.match(await send({ ...LOGIN, ...trust }), /^(35|64) curl: /);
    assert.match(await send({ smtp_server: `ops:secret@${server}` }), /^(35|64) curl: /);
  });

test("tells a permanent refusal from a temporary one", { skip }, async (context) => {
  const { send, replaceProgram } = await startServer(context, "plain");
  assert.equal(await send({}, "554 5.7.1 spam"), "110 the mail server refused the message: 554 5.7.1 spam");
  assert.match(await send({}, "451 later"), /^(?!110)\d+ the mail server answered: 451 later$/);
  replaceProgram("sendmail", 'cat >/dev/null; echo "$*" >&2; exit "$code"');
  const local = { smtp_server: "", email_sender: "Web <web@example.com>" };
  assert.equal(await send({ ...local, code: "67" }), "110 -i -t -f web@example.com");
  assert.match(await send({ ...local, code: "75" }), /^75 /);
});

test("greets with the full host name, or else with an address", { skip }, async (context) => {
  const { send, replaceProgram } = await startServer(context, "plain");
  replaceProgram("uname", "echo lb1");
  replaceProgram("hostname", 'case $1 in --fqdn) echo "$name" ;; *) echo "$addresses" ;; esac');
  const greeting = async (name: string, addresses: string) => (await send({ name, addresses })).greeting;
  assert.equal(await greeting("lb1.example.com", "198.18.0.1"), "lb1.example.com");
  assert.equal(await greeting("lb1", "198.18.0.1 2001:2::1 "), "[198.18.0.1]");
  assert.equal(await greeting("localhost.localdomain", "2001:2::1 "), "[IPv6:2001:2::1]");
  assert.equal(await greeting("", ""), "lb1");
});

test("the sender can have any name, which adds no header", { skip }, async (context) => {
  const { send } = await startServer(context, "plain");
  const address = "web@example.com";
  const { headers } = await send();
  const long = `Zürich, ${"集群".repeat(20)}`;
  for (const [written, name] of [
    ["", ""],
    ["Web cluster", "Web cluster"],
    ["Ops, Inc. (web)", "Ops, Inc. (web)"],
    ['"Ops \\"A\\" <x>"', 'Ops "A" <x>'],
    ['"Jürgen"', "Jürgen"],
    ["=?UTF-8?Q?J=C3=BCrgen?=", "Jürgen"],
    [long, long],
    ["Web\r\nBcc: x@example.com", "Web  Bcc: x@example.com"],
  ]) {
    const mail = await send({ email_sender: `${written} <${address}>` });
    assert.deepEqual([mail.sender, mail.headers], [[name, address, address], headers]);
  }
  for (const email_sender of [`${address}\nBcc: x@example.com`, `Web <${address}`, "Web <>"])
    assert.match(await send({ email_sender }), /^1 the sender must look like/);
});
