/** The import reads a mistake as keepalived does, and warns about it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatImportNotes } from "../../../../src/formats/common/import-notes.js";
import { readSettings, type TrackedCheck } from "../../../../src/formats/keepalived/settings.js";
import { readStatements } from "../../../../src/formats/keepalived/statements.js";
import { describeReading, MISTAKES } from "./mistakes.js";
import { runImport } from "./run-import.js";

function describeTracked({ check: { name, probe, interval, fall }, weight }: TrackedCheck): string {
  return probe.kind === "command"
    ? `${name}=${weight},${interval}s,${fall},${probe.target}`
    : `${probe.target}=${weight}`;
}

function read(text: string) {
  const ignore = () => undefined;
  const statements = readStatements({ file: "k.conf", text }, { node: "lb1", include: () => [], reportError: ignore });
  return readSettings(statements, "lb1", ignore);
}

for (const { name, text, reading, warning } of MISTAKES) {
  test(name, () => {
    const { instances, groups } = read(text);
    const described = instances.map((instance) => ({
      ...instance,
      routerId: instance.routerId ?? "",
      nopreempt: instance.nopreempt !== undefined,
      preemptDelay: instance.preemptDelay?.seconds ?? 0,
      addresses: instance.addresses.map(({ ip, prefix }) => `${ip}/${prefix}`),
      tracked: instance.tracked.map(describeTracked),
      group: groups.find(({ members }) => members.includes(instance.name))?.name,
    }));
    assert.equal(describeReading(described), reading);

    const { notes, problems } = runImport([{ node: "lb1", file: "k.conf", text }], { proxy: "none" });
    assert.deepEqual(problems, []);
    const warnings = formatImportNotes(notes.filter(({ kind }) => kind === "unknown" || kind === "ineffective"));
    assert.match(warnings.map((each) => each.text).join("\n"), warning ?? /^$/);
  });
}

test("an address of a host with a comma is skipped, and recipients may share a line", () => {
  const { address, peers, mail } = read(`global_defs { notification_email { a@example.org b@example.org } }
    vrrp_instance A {\nunicast_src_ip 198.18.0.1,\nunicast_peer {\n198.18.0.2,\n198.18.0.3\n}\n}`);
  assert.equal(address, undefined);
  assert.deepEqual(
    [...peers, ...mail.to].map(({ keyword }) => keyword),
    ["198.18.0.3", "a@example.org", "b@example.org"],
  );
});
