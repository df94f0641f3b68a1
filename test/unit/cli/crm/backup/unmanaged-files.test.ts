import assert from "node:assert/strict";
import { test } from "node:test";
import { commandFailed } from "../../../../../src/cli/common/command-error.js";
import { reportUnmanagedFiles } from "../../../../../src/cli/crm/backup/unmanaged-files.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import type { RequestOf } from "../../../../../src/core/protocol/client-api.js";
import { CONFIGURATION, FENCE } from "../../../status/cluster-states.js";
import { SITE_PEM, stateWithFile } from "../../../status/file-states.js";

test("a backup names the unmanaged files of every node, and the nodes that did not answer", async () => {
  const warnings: string[] = [];
  const session = {
    warn: (line: string) => warnings.push(line),
    async requestLive({ node }: RequestOf<"inspect-host">) {
      if (node === "lb3") throw commandFailed("timed out");
      const files = [SITE_PEM.path, "/usr/share/page", `/etc/${node}.map`].map((path) => ({ path, realPath: path }));
      return JSON.stringify({ files, isComplete: true });
    },
  } as unknown as Session;
  const proxy = { ...FENCE, id: "haproxy", agent: { class: "ocf", provider: "quorate", type: "haproxy" } as const };
  const state = stateWithFile();
  const revision = { ...state.revision, configuration: { ...CONFIGURATION, resources: [proxy] } };
  await reportUnmanagedFiles(session, { ...state, revision });
  assert.match(warnings.pop() ?? "", /may lack .* on lb1: it has not joined/);
  const members = ["lb1", "lb2", "lb3"].map((node) => ({ node, incarnation: 1 }));
  const view = { id: { epoch: 1, node: "lb1", incarnation: 1 }, members };
  assert.deepEqual(await reportUnmanagedFiles(session, { ...state, revision, view }), ["/etc/lb1.map", "/etc/lb2.map"]);
  assert.match(
    warnings.join("\n"),
    /lacks .*lb1.map, \/etc\/lb2.map; .*crm file add --resource haproxy\n.* on lb3: timed out$/,
  );
});
