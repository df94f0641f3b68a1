import assert from "node:assert/strict";
import { test } from "node:test";
import type { DeclaredFile } from "../../../../../src/core/cib/applied-file/declarations.js";
import { ageOfFile, identifyFile, NODE_FILE, recordFile } from "../../../../../src/core/cib/applied-file/record.js";
import { parseFileConfiguration } from "../../../../../src/formats/node-config/file-configuration.js";
import { FROZEN_CLUSTER, openFrozenState, readFrozen } from "../../../../compatibility/frozen-cluster.js";
import { RELEASES } from "../../../../compatibility/releases.js";

function parse(text: string): DeclaredFile {
  const result = parseFileConfiguration(text, NODE_FILE, { nodeIds: FROZEN_CLUSTER.nodeIds });
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return result.declared;
}

// This also fails if a set-up expands to other objects than in a release, which changes the digest of its file.
for (const release of RELEASES) {
  test(`the versions of the quorate.yaml that ${release.commit} has applied are recognized`, async (context) => {
    const revision = (await openFrozenState(context, release, "lb1")).disk.revisions.at(-1) ?? assert.fail();
    const text = readFrozen(release, "lb1/etc/quorate/quorate.yaml");
    const applied = parse(text);
    const replaced = parse(readFrozen(release, `lb1/etc/quorate/${FROZEN_CLUSTER.replacedNodeFile}`));
    const edited = parse(text.replace("61s", "62s"));
    const identity = identifyFile(revision.applied, { name: "/root/copy.yaml" }, applied);
    const { own = assert.fail("no record") } = identity;
    assert.equal(identity.name, NODE_FILE);
    assert.equal(ageOfFile(own, applied, own.time - 1), "same");
    assert.equal(ageOfFile(own, replaced, own.time + 1), "older");
    assert.equal(ageOfFile(own, edited, own.time + 1), "newer");
    assert.equal(recordFile(revision, identity, applied, own.time + 1), revision.applied);
    assert.equal(ageOfFile(recordFile(revision, identity, edited, own.time + 1), applied, own.time + 2), "older");
  });
}
