import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { PUBLIC_PROJECTION, projectResponse } from "../../../../src/core/access/projection.js";
import type { FileUpdate } from "../../../../src/core/cib/managed-files.js";
import type { Request } from "../../../../src/core/protocol/client-api.js";
import { AccessControl } from "../../../../src/daemon/ipc/access-control.js";
import { toFileData } from "../../../../src/formats/managed-files/content.js";
import { fileRows } from "../../../../src/status/files.js";
import { SITE_PEM, stateWithFile } from "../../status/file-states.js";

const state = stateWithFile({ lb2: { installed: {}, error: "quoted line" } });
const access = new AccessControl(() => state);
const root = { name: "root" };
const others = [{ name: "hacluster" }, { name: "alice" }];

function authorize(request: Request, caller = root): string {
  const decision = access.authorize(caller, request);
  return decision.kind === "allowed" ? "allowed" : decision.message;
}

const push = (file: FileUpdate): Request => ({ kind: "roll-out-files", id: "a", files: [file], comment: "" });

test("only root may read or change managed files, even without ACLs", () => {
  const { path } = SITE_PEM;
  const requests: Request[] = [
    push({ path }),
    { kind: "unregister-files", paths: [path], comment: "" },
    { kind: "get-file", path },
    { kind: "read-node-file", node: "lb1", path },
  ];
  for (const request of requests) {
    assert.equal(authorize(request), "allowed");
    for (const caller of others) assert.match(authorize(request, caller), /^only root may/);
  }
});

test("a private key is accepted only in a secret file, and content only with its hash", () => {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const encodings = [
    Buffer.from(`# comment\n${privateKey.export({ type: "sec1", format: "pem" })}`),
    privateKey.export({ type: "pkcs8", format: "der" }),
  ];
  for (const data of encodings.map(toFileData)) {
    assert.equal(authorize(push({ path: SITE_PEM.path, data })), "allowed");
    const settings = { ...SITE_PEM, secret: false };
    assert.match(authorize(push({ path: SITE_PEM.path, data, settings })), /must be registered as secret/);
    assert.match(authorize(push({ path: SITE_PEM.path, data: { ...data, hash: "0" } })), /does not match its hash/);
  }
});

test("other users get no hashes, and the public view has the states but no validator output", () => {
  const responses = [
    { kind: "state", state },
    { kind: "history", revisions: [state.revision] },
  ] as const;
  for (const response of responses) {
    assert.match(JSON.stringify(access.filterResponse(root, response)), /c0ffee/);
    for (const caller of others) assert.doesNotMatch(JSON.stringify(access.filterResponse(caller, response)), /c0ffee/);
    assert.doesNotMatch(JSON.stringify(projectResponse(response, PUBLIC_PROJECTION)), /c0ffee|quoted line/);
  }
  const view = projectResponse(responses[0], PUBLIC_PROJECTION);
  assert.ok(view.kind === "state");
  assert.deepEqual(
    fileRows(view.state)[0]?.nodes.map((node) => node.state),
    ["current", "outdated", "current"],
  );
});
