// Tags: nightly
/** Every resource agent passes `ocf-tester` of Debian's resource-agents, with real programs. */
import assert from "node:assert/strict";
import { chmodSync, cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { run } from "../../../lab/common/command.js";
import { AGENTS, AgentUnderTest, missing, type Params } from "../../unit/resource-agents/agent-under-test.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { SERVERS, ServerUnderTest, singleUserSkipReason } from "./server-fixtures.js";

/** The agents, and what the launchers of the built-in ones load. */
const PACKAGE_FILES = [
  "resource-agents",
  "bin",
  "package.json",
  "dist/src",
  "node_modules/@noble",
  "node_modules/re2js",
  "node_modules/koffi",
  "node_modules/@koromix",
];

/** When run as root, ocf-tester briefly switches to the user `nobody`. */
const missingTools = missing("ocf-tester", "xmllint");
const skip =
  missingTools || (singleUserSkipReason() && "ocf-tester needs the user nobody, which this user namespace lacks");

/** ocf-tester starts Node.js dozens of times, which takes more than a minute beside other labs. */
const TIMEOUT_MS = 300_000;
const options = (directory: string) => ({ env: { HA_RSCTMP: directory }, timeoutMs: TIMEOUT_MS });

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const packageCopy = mkdtempSync(join(tmpdir(), "quorate-agents-"));

  before(() => {
    chmodSync(packageCopy, 0o755);
    for (const path of PACKAGE_FILES)
      cpSync(join(AGENTS, "..", path), join(packageCopy, path), { recursive: true, dereference: true });
  });
  after(() => rmSync(packageCopy, { recursive: true }));

  function command(agent: string, params: Params): string[] {
    const parameters = Object.entries(params).flatMap(([name, value]) => ["-o", `${name}=${value}`]);
    return ["ocf-tester", "-n", "tested", ...parameters, join(packageCopy, "resource-agents", agent)];
  }

  function assertPassed({ code, stdout, stderr }: { code: number; stdout: string; stderr: string }): void {
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /passed all tests/);
  }

  for (const [agent, params] of [
    ["Dummy", {}],
    ["Stateful", {}],
    ["ping", { host_list: "127.0.0.1 ::1" }],
    ["process", { command: "sleep 1000" }],
  ] as const) {
    test(`${agent} passes ocf-tester`, { skip }, async () => {
      const subject = new AgentUnderTest(agent, params);
      assertPassed(await run(command(agent, params), options(subject.directory)));
      await subject.dispose();
    });
  }

  for (const kind of SERVERS) {
    test(`${kind.agent} passes ocf-tester`, { skip: skip || kind.skipReason }, async () => {
      const subject = new ServerUnderTest(kind);
      assertPassed(await run(command(kind.agent, { conf: subject.conf }), options(subject.directory)));
      await subject.dispose();
    });
  }

  test("vip passes ocf-tester", { skip }, async () => {
    const machine = lab().addMachine("node", "node");
    await machine.powerOn();
    await machine.runOrFail(["ip", "addr", "add", "fd00:18::11/64", "dev", "eth0", "nodad"]);
    for (const ip of ["198.18.0.100", "fd00:18::100", "198.18.0.101 fd00:18::101"])
      assertPassed(await machine.run(command("vip", { ip }), { timeoutMs: TIMEOUT_MS }));
  });
});
