import assert from "node:assert/strict";
import { test } from "node:test";
import { PUBLIC_PROJECTION, projectResponse } from "../../../../src/core/access/projection.js";
import { type FileUpdate, NO_FILES } from "../../../../src/core/cib/files/managed-files.js";
import type { Request } from "../../../../src/core/protocol/client-api.js";
import { AccessControl } from "../../../../src/daemon/ipc/access-control.js";
import { fileRows } from "../../../../src/status/resources/files.js";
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
    { kind: "read-contents", chunks: [] },
    { kind: "store-contents", chunks: [] },
    { kind: "read-node-file", node: "lb1", path },
  ];
  for (const request of requests) {
    assert.equal(authorize(request), "allowed");
    for (const caller of others) assert.match(authorize(request, caller), /^only root may/);
  }
  assert.match(authorize({ kind: "read-node-file", node: "lb1", path }, others[0]), /change/, "the start of a push");
});

test("other users get no hashes or values, and the public view has the states but no validator output", () => {
  const current = [{ ...SITE_PEM, hash: "", template: { values: { password: "c0ffee" } } }];
  const responses = [
    { kind: "state", state },
    { kind: "history", revisions: [state.revision] },
    { kind: "history", revisions: [{ ...state.revision, files: { ...NO_FILES, current } }] },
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
