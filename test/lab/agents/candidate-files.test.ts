/** Validation of managed files by the real servers, and installation on a full disk. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Executor } from "../../../src/daemon/executor/executor.js";
import { installFiles } from "../../../src/daemon/files/install.js";
import { chunkOf } from "../../../src/formats/managed-files/content.js";
import { NO_CALLBACKS, testPaths } from "../../unit/daemon/executor/executor-fixture.js";
import { makeCertificate } from "../../unit/daemon/files/certificate.js";
import { localFile, managedFile } from "../../unit/daemon/files/local-file.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { inLab } from "../support/in-lab.js";
import { withSmallFileSystem } from "../support/small-file-system.js";

const MODULES = "/usr/lib/apache2/modules";
/** By agent: the program, and a configuration that needs the certificate and the file `included` in `directory`. */
const SERVERS: Readonly<Record<string, readonly [string, (directory: string) => string]>> = {
  haproxy: [
    "haproxy",
    (directory) => `frontend site
  mode http
  timeout client 1s
  bind :8443 ssl crt ${directory}/tls/site.pem
  http-request deny if { src -f ${directory}/included }
`,
  ],
  nginx: [
    "nginx",
    (directory) => `error_log stderr;
events {}
include included;
http {
  access_log off;
  server { listen 8443 ssl; ssl_certificate ${directory}/tls/site.pem; ssl_certificate_key ${directory}/tls/site.pem; }
}
`,
  ],
  httpd: [
    "apache2",
    (directory) => `LoadModule mpm_event_module ${MODULES}/mod_mpm_event.so
LoadModule ssl_module ${MODULES}/mod_ssl.so
ErrorLog /dev/null
Listen 8443
Include ${directory}/included
SSLCertificateFile ${directory}/tls/site.pem
`,
  ],
};

await inLab(import.meta.url, () => {
  for (const [type, [program, configuration]] of Object.entries(SERVERS)) {
    test(`${type} validates all candidates together, and the live files stay`, {
      skip: missing(program),
    }, async (context) => {
      const directory = temporaryDirectory(context);
      const own = temporaryDirectory(context);
      const executor = new Executor(testPaths(own), NO_CALLBACKS);
      context.after(() => executor.close());
      const conf = join(directory, "server.conf");
      writeFileSync(conf, "the live file is not valid\n");
      writeFileSync(join(directory, "included"), "# Not managed.\n");
      // A last good configuration must not excuse a bad candidate.
      mkdirSync(join(own, "state/agents"), { recursive: true });
      writeFileSync(join(own, `state/agents/${type}-web.conf`), configuration(directory));
      const agent = { class: "ocf", provider: "quorate", type } as const;
      const operation = {
        resource: "web",
        agent,
        operation: "ready",
        interval: 0,
        timeoutMs: 60_000,
        params: { conf },
      };
      const validate = async (...files: ReturnType<typeof managedFile>[]) => {
        const chunks = files.map((file) => chunkOf(Buffer.from(file.text), { ...file, offset: 0 }));
        await executor.runFileTask({ kind: "store-chunks", chunks });
        return (await executor.runFileTask({ kind: "validate", files, operations: [operation] })).error;
      };
      const { certificate, key } = makeCertificate("site", 1);
      const pem = { ...managedFile(join(directory, "tls/site.pem"), certificate + key), secret: true };
      const good = managedFile(conf, configuration(directory));

      assert.equal(await validate(good, pem), undefined);
      assert.match((await validate(good)) ?? "", /^web: .*site\.pem/);
      const bad = managedFile(conf, `${configuration(directory)}nonsense 1;\n`);
      assert.match((await validate(bad, pem)) ?? "", /^web: .*nonsense/);
      const keyLine = key.split("\n")[1] ?? "";
      const quotation = await validate(managedFile(conf, `${configuration(directory)}${keyLine};\n`), pem);
      assert.match(quotation ?? "", /\*{6}/);
      assert.ok(!quotation?.includes(keyLine.slice(0, 12)));
      const included = managedFile(join(directory, "included"), "");
      assert.match((await validate(good, pem, { ...included, special: { kind: "deleted" } })) ?? "", /included/);
      const link = { ...included, special: { kind: "link", target: "target" } as const };
      const target = (text: string) => managedFile(join(directory, "target"), text);
      assert.equal(await validate(good, pem, link, target("# Empty.\n")), undefined);
      assert.match((await validate(good, pem, link, target("nonsense 1;\n"))) ?? "", /nonsense/);
      assert.deepEqual(readdirSync(directory).sort(), ["included", "server.conf"]);
      assert.equal(readFileSync(conf, "utf8"), "the live file is not valid\n");
      assert.deepEqual(readdirSync(join(own, "candidates")), []);
    });
  }

  test("a full disk leaves every file as it was", async (context) => {
    const roomy = temporaryDirectory(context);
    const full = temporaryDirectory(context);
    await withSmallFileSystem(full, async (disk) => {
      const paths = [roomy, full].map((directory) => join(directory, "file"));
      for (const path of paths) writeFileSync(path, "old");
      disk.fill();
      const files = paths.map((path) => localFile(path, "new"));
      await assert.rejects(installFiles(files, []), { message: `cannot write ${full}/file: no space left on device` });
      for (const path of paths) assert.equal(readFileSync(path, "utf8"), "old");
      assert.deepEqual([readdirSync(roomy), readdirSync(full).sort()], [["file"], ["file", "filler"]]);
    });
  });
});
