import assert from "node:assert/strict";
import { test } from "node:test";
import { publicAttributes } from "../../../../src/core/access/public-configuration.js";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { endRollout, unregisterFiles } from "../../../../src/core/cib/files/file-changes.js";
import {
  type ManagedFiles,
  NO_FILES,
  type Rollout,
  type RolloutResult,
} from "../../../../src/core/cib/files/managed-files.js";
import { describeUnmanaged, formatUnloaded } from "../../../../src/core/cib/files/unloaded-files.js";
import { statusJson } from "../../../../src/status/json/json.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { findProblems } from "../../../../src/status/problems/group.js";
import { fileProblems } from "../../../../src/status/resources/files.js";
import { HAPROXY, member, record } from "../cluster-states.js";
import { SITE_PEM, stateWithFile } from "../file-states.js";

test("a certificate is a warning for 14 days, and critical once it has expired", () => {
  const problemsOn = (day: string) =>
    findProblems(buildStatusModel(stateWithFile(), Date.parse(day)))
      .filter(({ text }) => text.includes("site.pem"))
      .map(({ problems, ...line }) => ({ ...line, resources: problems.flatMap(({ resources }) => resources) }));
  const advice = "renew it, and run `crm file push /etc/site.pem`";
  const common = { advice, topic: "files", subject: { kind: "resource", id: "g-web" }, resources: ["g-web"] };
  assert.deepEqual(problemsOn("2029-12-31"), []);
  assert.deepEqual(problemsOn("2030-01-02"), [
    { critical: false, text: "certificate /etc/site.pem expires on 2030-01-15", ...common },
  ]);
  assert.deepEqual(problemsOn("2030-01-16"), [
    { critical: true, text: "certificate /etc/site.pem expired on 2030-01-15", ...common },
  ]);
});

test("the advice for a certificate names quorate-certbot if the cluster has settings for it", () => {
  const state = stateWithFile();
  const adviceWith = (path: string) => {
    const files = { ...NO_FILES, current: [{ ...SITE_PEM, path }, SITE_PEM] };
    const model = buildStatusModel({ ...state, revision: { ...state.revision, files } }, Date.parse("2030-01-02"));
    return findProblems(model).find(({ text }) => text.includes(`${SITE_PEM.path} expires`))?.advice ?? "";
  };
  assert.match(adviceWith("/etc/quorate-certbot/site.conf"), /^if certbot renews it, run `quorate-certbot` on /);
  assert.match(adviceWith("/etc/quorate-certbot/site.conf.off"), /^renew it/);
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

function problemsWithUnloaded(report: string, drift = {}, state = stateWithFile({ lb1: { drift } })) {
  const result = report.startsWith("invalid") ? { rc: 190, exitReason: "line 3" } : {};
  const { operations } = member([record(HAPROXY, "monitor", { interval: 10_000, ...result })]);
  const lb1 = {
    ...member([]),
    ...state.status.nodes.lb1,
    operations,
    attributes: { "unloaded-files.haproxy": report },
  };
  const status = { ...state.status, nodes: { ...state.status.nodes, lb1 } };
  return findProblems(buildStatusModel({ ...state, status }, 0))
    .filter(({ topic, text }) => topic === "files" || text.includes("degraded"))
    .map(({ text, advice }) => `${text}: ${advice}`);
}

test("a file that is not loaded is one problem, with its validity and the command that loads it", () => {
  assert.deepEqual(problemsWithUnloaded("not-validated /etc/my%20map"), [
    "/etc/my map has changed on lb1 and is not loaded (could not be validated): load the change with `crm file add '/etc/my map' --resource haproxy` on lb1, which tests it on a standby and copies it to all nodes, or only there with `crm resource reload haproxy lb1`",
  ]);
  assert.deepEqual(problemsWithUnloaded("invalid /etc/site.pem", { [SITE_PEM.path]: "the content differs" }), [
    "/etc/site.pem has changed on lb1 and is not loaded (invalid): line 3; correct the change, and load it with `crm file push /etc/site.pem` on lb1, or undo it with `crm file restore /etc/site.pem`",
  ]);
  assert.match(
    problemsWithUnloaded("valid /etc/letsencrypt/live/a/cert.pem").join(),
    /change with `crm resource reload/,
  );
  assert.deepEqual(problemsWithUnloaded("valid %"), []);
});

test("the advice for an unmanaged file that has been deleted is not to add it", () => {
  const report = formatUnloaded({ validity: "valid", paths: ["/etc/a", "/etc/b"], deleted: ["/etc/b"] });
  assert.deepEqual(problemsWithUnloaded(report), [
    "/etc/a, /etc/b have changed on lb1 and are not loaded (valid): load the change with `crm resource reload haproxy lb1`, or put the deleted /etc/b back",
  ]);
  assert.doesNotMatch(
    describeUnmanaged({ resource: "haproxy" }, [{ path: "/etc/b", kind: "removed", type: "data" }]),
    /file add/,
  );
});

test("the advice for an edit that was rolled back is to correct it", () => {
  const state = stateWithFile({ lb1: { drift: { [SITE_PEM.path]: "the content differs" } } });
  const result = { id: "r", paths: [SITE_PEM.path], outcome: "rolled-back", reason: "", time: 0 } as const;
  const files = { ...NO_FILES, current: [SITE_PEM], results: [result] };
  assert.match(
    problemsWithUnloaded("valid /etc/site.pem", {}, { ...state, revision: { ...state.revision, files } }).join(),
    /\(valid\): its last push was rolled back, see `crm file history \/etc\/site.pem`; correct the change/,
  );
});

test("a refused renewal is a warning until that file is rolled out or removed", () => {
  const state = stateWithFile();
  const renewal = { paths: [SITE_PEM.path], node: "lb2", command: "crm file push /etc/site.pem --from /root/new.pem" };
  const end = (files: ManagedFiles, rollout: Omit<Rollout, "id">, outcome: RolloutResult["outcome"]) =>
    endRollout({ ...files, rollout: { id: "r", ...rollout } }, { id: "r", paths: [], outcome, reason: "", time: 0 });
  let files = end({ ...NO_FILES, current: [SITE_PEM] }, { files: [SITE_PEM], renewal }, "rolled-back");
  for (let run = 0; run < 12; run++) files = end(files, { files: [{ ...SITE_PEM, path: "/etc/other" }] }, "committed");
  const problems = fileProblems({ ...state, revision: { ...state.revision, files } }, 0);
  assert.match(problems.find(({ kind }) => kind === "refused-renewal")?.remedy ?? "", /--from \/root\/new.pem` on lb2/);
  for (const settled of [end(files, { files: [SITE_PEM] }, "committed"), unregisterFiles(files, renewal.paths)])
    assert.ok("current" in settled && !settled.refusedRenewals);
});

test("the public view shows an unloaded change without its path", () => {
  const [report = ""] = Object.values(
    publicAttributes(EMPTY_CONFIGURATION)({ "unloaded-files.haproxy": "valid /etc/private" }),
  );
  assert.equal(report, "valid");
  assert.match(
    problemsWithUnloaded(report).join(),
    /a file of haproxy has changed on lb\d and is not loaded \(valid\)/,
  );
});

test("a copy is exposed if the directories of another node keep its readers out", () => {
  const exposures = (reports: Parameters<typeof stateWithFile>[0]) => {
    const state = stateWithFile(reports);
    const files = { ...NO_FILES, current: [{ ...SITE_PEM, mode: 0o644 }] };
    return fileProblems({ ...state, revision: { ...state.revision, files } }, 0).map(
      ({ text, remedy }) => `${text}; ${remedy}`,
    );
  };
  const shielded = [{ path: SITE_PEM.path, mode: 0o600 }];
  assert.match(
    exposures({ lb1: { shielded }, lb2: { shielded: [] } }).join("\n"),
    /^\/etc\/site.pem is exposed on lb2: .* `crm file add \/etc\/site.pem` on lb1, .*$/,
  );
  assert.deepEqual(exposures({ lb1: { shielded }, lb2: { shielded } }), []);
  assert.deepEqual(
    exposures({ lb1: { shielded } }),
    [],
    "a node of an earlier release does not report its directories",
  );
});
