// Tags: fast
import assert from "node:assert/strict";
import { chmodSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import type { MembershipConfig } from "../../../src/core/cib/membership/membership-config.js";
import { NO_REVISION } from "../../../src/core/cib/revisions/history.js";
import type { NodeFileReport } from "../../../src/core/protocol/host-io.js";
import { NodeFile } from "../../../src/daemon/config/node-file.js";
import { parseQuorateYaml } from "../../../src/formats/node-config/quorate-yaml.js";
import { printQuorateYaml } from "../../../src/formats/node-config/quorate-yaml-printer.js";
import { assertSecretHidden } from "../../lab/support/safety-assertions.js";
import { membershipConfig } from "../../unit/core/cluster/quorum/membership-configs.js";
import { logLines } from "../../unit/daemon/log-lines.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";

function print(membership: MembershipConfig): string {
  return printQuorateYaml({ cluster: "web", tokenMs: 1000, port: 5405, linkMode: "passive", membership });
}

/** Watches a file, through a symbolic link, in a cluster that has the file's nodes. */
function watch(context: TestContext, text: string, version = { epoch: 1, number: 1 }) {
  const directory = temporaryDirectory(context);
  const path = join(directory, "quorate.yaml");
  writeFileSync(join(directory, "real.yaml"), text, { mode: 0o640 });
  symlinkSync("real.yaml", path);
  const parsed = parseQuorateYaml(text, path);
  assert.ok(parsed.kind === "ok");
  const revision = { ...NO_REVISION, version };
  let cluster = { name: "web", membership: parsed.config.membership, revisions: [revision] };
  const reports: NodeFileReport[] = [];
  const host = { cluster: () => cluster, report: (report: NodeFileReport) => reports.push(report) };
  const file = new NodeFile({ path, text, config: parsed.config, port: 5405, isValid: true }, host, logLines().logger);
  context.after(() => file.close());
  const commit = (membership = cluster.membership) => {
    cluster = { ...cluster, membership, revisions: [revision] };
    file.onChange();
    return file.settled();
  };
  return { path, commit, reports, problems: () => reports.map(({ problem }) => problem) };
}

test("a file that matches the cluster is kept up to date, and is never reported", async (context) => {
  const { path, commit, problems } = watch(context, print(membershipConfig("lb1")));
  await commit(membershipConfig("lb1 lb2", { twoNode: true, waitForAll: true }));
  await commit(membershipConfig("lb1 lb2 lb3"));
  assert.equal(readFileSync(path, "utf8"), print(membershipConfig("lb1 lb2 lb3")));
  assert.equal(statSync(path).mode & 0o777, 0o640);
  assert.deepEqual(problems(), []);
});

test("an update keeps the resources", async (context) => {
  const setup = "setup:\n  - address: { vip: 198.18.0.100 }\n";
  const { path, commit } = watch(context, print(membershipConfig("lb1")) + setup);
  await commit(membershipConfig("lb1 lb2 lb3"));
  assert.equal(readFileSync(path, "utf8"), print(membershipConfig("lb1 lb2 lb3")) + setup);
});

test("a node list that was edited is left unchanged, and reported until the cluster has it", async (context) => {
  const { path, commit, problems } = watch(context, print(membershipConfig("lb1")));
  const edited = print(membershipConfig("lb1 lb2 lb3"));
  writeFileSync(path, edited);
  await commit(membershipConfig("lb1 lb2"));
  assert.equal(readFileSync(path, "utf8"), edited);
  assert.match(problems().at(-1) ?? "", /node lb3 added.*`crm cluster add lb3 \S+ 3`/);
  await commit(membershipConfig("lb1 lb2 lb3"));
  assert.equal(problems().at(-1), undefined);
});

test("an invalid file is reported by position, without its text", async (context) => {
  const text = print(membershipConfig("lb1"));
  const { path, commit, problems } = watch(context, text);
  await commit();
  writeFileSync(path, `token: hunter2\n${text}`);
  await commit();
  assert.match(problems().at(-1) ?? "", /invalid at \S+quorate.yaml:1:8/);
  assertSecretHidden("the report", problems().join(), "hunter2");
  assert.equal(readFileSync(`${path}.last-valid`, "utf8"), text);
});

test("a deleted file is reported as missing", async (context) => {
  const { path, commit, problems } = watch(context, print(membershipConfig("lb1")));
  await commit();
  rmSync(path);
  await commit();
  assert.match(problems().at(-1) ?? "", /is missing.*restore it from \S+quorate.yaml.last-valid/);
});

test("a file that others can write is reported, and neither copied nor rewritten", async (context) => {
  const text = print(membershipConfig("lb1"));
  const { path, commit, problems } = watch(context, text);
  await commit();
  chmodSync(path, 0o666);
  writeFileSync(path, `${text}log: debug\n`);
  await commit(membershipConfig("lb1 lb2 lb3"));
  assert.match(problems().at(-1) ?? "", /has no effect.*chmod go-w \S+real.yaml/);
  assert.equal(readFileSync(`${path}.last-valid`, "utf8"), text);
  assert.doesNotMatch(readFileSync(path, "utf8"), /lb2/);
});

test("a password is reported while others can read it", async (context) => {
  const setup = "setup:\n  - address: { vip: 198.18.0.100, check: 'http://me:hunter2@127.0.0.1/' }\n";
  const { path, commit, problems } = watch(context, print(membershipConfig("lb1")) + setup);
  chmodSync(dirname(path), 0o755);
  for (const mode of [0o644, 0o600]) {
    chmodSync(path, mode);
    await commit();
    assert.equal(problems().at(-1)?.includes("has a password"), mode === 0o644);
  }
});

test("the first configuration waits for its token file, which a configured cluster does not need", async (context) => {
  const tokenFile = join(temporaryDirectory(context), "token");
  const setup = `setup:\n  - address: { vip: 198.18.9.1, provider: hetzner, token-file: ${tokenFile} }\n`;
  const text = print(membershipConfig("lb1")) + setup;
  const configured = watch(context, text);
  await configured.commit();
  assert.doesNotMatch(configured.problems().join(), /token-file/);

  const { commit, reports, problems } = watch(context, text, NO_REVISION.version);
  await commit();
  assert.match(problems().at(-1) ?? "", /is not loaded, because its token-file in line \d+ is unusable/);
  writeFileSync(tokenFile, "hunter2\n", { mode: 0o600 });
  await commit();
  assert.equal(problems().at(-1), undefined);
  assert.deepEqual(reports.at(-1)?.content?.secrets, { "address-vip": { token: "hunter2" } });
});
