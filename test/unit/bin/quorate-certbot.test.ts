/** The decisions of quorate-certbot, with stand-ins for certbot and the cluster. The example lets-encrypt has real ones. */
import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { run } from "../../../lab/common/command.js";
import { PROJECT } from "../../../lab/common/project.js";
import { CertificateAuthority } from "../../../lab/services/certificate-authority.js";

/** The cluster's version of a file is FILE.managed. */
const QUORATE = `#!/bin/sh
case "$1 $2" in
  "crm_node --name") echo lb1 ;;
  "crm_resource --locate") printf %b "\${HOLDERS-lb1}" ;;
  "file diff") [ -e "$3.managed" ] || exit 105; [ "$(cat "$3")" = "$(cat "$3.managed")" ] ;;
  *) echo "$2" $6 $7 >>calls; [ -z "$PUSH_FAILS" ] || exit 102; cp "$5" "$3"; cp "$5" "$3.managed" ;;
esac`;

const CERTBOT = `#!/bin/sh
echo certbot >>calls
[ -z "$CERTBOT_FAILS" ] || exit 1
eval "$MEANWHILE"
mkdir -p state/live/new
cp ../fresh.crt state/live/new/fullchain.pem
cp ../fresh.key state/live/new/privkey.pem`;

const NAMES = ["example.com", "www.example.com"];
const CERTIFICATES = {
  fresh: { names: NAMES, days: { from: 0, to: 90 } },
  "31 of 90 days": { names: NAMES, days: { from: -59, to: 31 } },
  "29 of 90 days": { names: NAMES, days: { from: -61, to: 29 } },
  "16 of 45 days": { names: NAMES, days: { from: -29, to: 16 } },
  "40 of 365 days": { names: NAMES, days: { from: -325, to: 40 } },
  "one name": { names: ["example.com"], days: { from: 0, to: 90 } },
};
type CertificateName = keyof typeof CERTIFICATES;

let root = "";
before(async () => {
  root = mkdtempSync(join(tmpdir(), "quorate-certbot-"));
  const authority = await CertificateAuthority.create(root);
  for (const [name, settings] of Object.entries(CERTIFICATES)) await authority.issue(name, settings);
  mkdirSync(join(root, "bin"));
  writeFileSync(join(root, "bin/quorate"), QUORATE, { mode: 0o755 });
  writeFileSync(join(root, "bin/certbot"), CERTBOT, { mode: 0o755 });
});
after(() => rmSync(root, { recursive: true }));

function pem(name: CertificateName): string {
  return ["crt", "key"].map((extension) => readFileSync(join(root, `${name}.${extension}`), "utf8")).join("");
}

function createNode(served?: CertificateName) {
  const directory = mkdtempSync(join(root, "node-"));
  const path = (name: string) => join(directory, name);
  const manage = (name: string, text: string) => {
    for (const each of [name, `${name}.managed`]) writeFileSync(path(each), text);
  };
  const configure = (name: string, domains = "WWW.example.com, example.com # in any order", file = `${name}.pem`) =>
    manage(`${name}.conf`, `service = lb\ncertificate = ${path(file)}\ndomains = ${domains}\nagree-tos = true\n`);
  configure("site");
  if (served) manage("site.pem", pem(served));

  /** Returns the exit code followed by the calls that request or change something, and the errors. */
  const renew = async (variables: Readonly<Record<string, string>> = {}, args = ["site.conf"]) => {
    writeFileSync(path("calls"), "");
    const env = {
      PATH: `${root}/bin:/usr/bin:/bin`,
      QUORATE_CERTBOT_STATE: path("state"),
      QUORATE_CERTBOT_PORT_START: path("port-start"),
      ...variables,
    };
    const script = join(PROJECT, "bin/quorate-certbot");
    const { code, stderr } = await run(["env", "--chdir", directory, script, ...args], { env });
    return { outcome: `${code} ${readFileSync(path("calls"), "utf8")}`.trim().replaceAll("\n", " "), stderr };
  };
  const expect = async (expected: string, ...call: Parameters<typeof renew>) => {
    const { outcome, stderr } = await renew(...call);
    assert.equal(outcome, expected, `${served}: ${outcome} instead of ${expected}\n${stderr}`);
    return stderr;
  };
  return { path, manage, configure, expect, served: () => readFileSync(path("site.pem"), "utf8") };
}

test("the first run registers the certificate, keeps no copy of its key, and the next run requests nothing", async () => {
  const node = createNode();
  await node.expect("0 certbot add --resource lb");
  assert.equal(node.served(), pem("fresh"));
  assert.equal(readFileSync(node.path("state/certbot.ini"), "utf8"), "agree-tos = true\n");
  assert.equal(statSync(node.path("state")).mode & 0o777, 0o700);
  assert.doesNotMatch(readdirSync(node.path("state"), { recursive: true }).join(), /\.pem/);
  await node.expect("0");
  await node.expect("0 certbot push", {}, ["--force", "site.conf"]);
});

test("the cluster's certificate decides whether a renewal is due", async () => {
  for (const name of ["31 of 90 days", "16 of 45 days", "40 of 365 days"] as const) await createNode(name).expect("0");
  for (const name of ["29 of 90 days", "one name"] as const) await createNode(name).expect("0 certbot push");
});

test("only the one holder runs certbot", async () => {
  const node = createNode("29 of 90 days");
  await node.expect("0", { HOLDERS: "lb2" });
  assert.match(await node.expect("75", { HOLDERS: "lb2" }, ["--force", "site.conf"]), /only lb2 can renew/);
  assert.match(await node.expect("75", { HOLDERS: "" }), /no node has the address/);
  assert.match(await node.expect("78", { HOLDERS: "lb1\\nlb2" }), /several nodes/);
});

test("a push that has failed is repeated without a new certificate", async () => {
  const node = createNode("29 of 90 days");
  await node.expect("102 certbot push", { PUSH_FAILS: "yes" });
  await node.expect("102 push", { PUSH_FAILS: "yes" });
  const option = ["--accept-loss", "certificate:old.example.com"];
  await node.expect(`0 push ${option.join(" ")}`, {}, [...option, "site.conf"]);
  assert.equal(node.served(), pem("fresh"));
});

test("a certificate that has waited does not replace one that was rolled out since", async () => {
  const node = createNode("29 of 90 days");
  await node.expect("102 certbot push", { PUSH_FAILS: "yes" });
  node.manage("site.pem", pem("31 of 90 days"));
  await node.expect("0");
  assert.equal(existsSync(node.path("state/pending/site.conf")), false);

  await createNode("29 of 90 days").expect("75 certbot", { MEANWHILE: "echo | tee -a site.pem site.pem.managed" });
});

test("a certificate that fails does not stop the others", async () => {
  const node = createNode("29 of 90 days");
  await node.expect("69 certbot", { CERTBOT_FAILS: "yes" });
  node.configure("other", "*.example.com");
  assert.match(await node.expect("78 certbot push", {}, ["other.conf", "site.conf"]), /wildcard/);
});

test("nothing is requested for files that the other nodes do not share", async () => {
  for (const file of ["site.pem", "site.conf"]) {
    const node = createNode("29 of 90 days");
    writeFileSync(node.path(`${file}.managed`), "another version");
    assert.match(await node.expect("75"), /differs from the cluster's version/);
    rmSync(node.path(`${file}.managed`));
    assert.match(await node.expect("78"), /run: crm file add /);
  }
});

test("settings that would make every run request a certificate are refused", async () => {
  const node = createNode();
  node.configure("site", "example.com.");
  assert.match(await node.expect("78"), /without a final dot/);
  node.configure("site", "");
  assert.match(await node.expect("78"), /exactly one line such as: domains =/);
  node.configure("site");
  node.configure("copy", "example.org", "site.pem");
  assert.match(await node.expect("78"), /both name/);
});

test("nothing runs, not even on a standby, where any user may bind the port of the challenge", async () => {
  const node = createNode();
  writeFileSync(node.path("port-start"), "402\n");
  assert.match(await node.expect("78", { HOLDERS: "lb2" }), /ip_unprivileged_port_start is 402; set it to 403/);
  writeFileSync(node.path("port-start"), "403\n");
  await node.expect("0 certbot add --resource lb");
});
