import assert from "node:assert/strict";
import { test } from "node:test";
import { findProblems } from "../../../../src/status/health/problems.js";
import { statusJson } from "../../../../src/status/json/json.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { fileProblems } from "../../../../src/status/resources/files.js";
import { SITE_PEM, stateWithFile } from "../file-states.js";

test("a certificate is a warning for 14 days, and critical once it has expired", () => {
  const problemsOn = (day: string) =>
    findProblems(buildStatusModel(stateWithFile(), Date.parse(day))).filter(({ text }) => text.includes("site.pem"));
  const advice = "renew it, and run `crm file push /etc/site.pem`";
  assert.deepEqual(problemsOn("2029-12-31"), []);
  assert.deepEqual(problemsOn("2030-01-02"), [
    { critical: false, text: "certificate /etc/site.pem expires on 2030-01-15", advice, topic: "files" },
  ]);
  assert.deepEqual(problemsOn("2030-01-16"), [
    { critical: true, text: "certificate /etc/site.pem expired on 2030-01-15", advice, topic: "files" },
  ]);
});

test("drift and a node that cannot catch up are reported, without the hash", () => {
  const state = stateWithFile({
    lb1: { drift: { [SITE_PEM.path]: "the content differs" } },
    lb2: { installed: {}, error: "no space left on device" },
  });
  assert.deepEqual(
    fileProblems(state, 0).map(({ text }) => text),
    [
      "/etc/site.pem has drifted on lb1: the content differs",
      "/etc/site.pem is outdated on lb2: no space left on device",
    ],
  );
  const json = statusJson(buildStatusModel(state, 0));
  assert.deepEqual(
    json.files?.managed[0]?.nodes.map((node) => node.state),
    ["drifted", "outdated", "current"],
  );
  assert.doesNotMatch(JSON.stringify(json), /c0ffee/);
});

test("a file whose resource was deleted is reported", () => {
  const state = stateWithFile();
  const configuration = { ...state.revision.configuration, resources: [] };
  assert.deepEqual(
    fileProblems({ ...state, revision: { ...state.revision, configuration } }, 0).map(({ text }) => text),
    ["/etc/site.pem is registered for haproxy, which no longer exists"],
  );
});
