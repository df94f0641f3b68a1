// Tags: computation, long
/**
 * The output and the requests of commands, for one fixed cluster state. They run in this process, without a daemon and
 * without the review of changes, so each takes milliseconds. The format is that of test/cli/support/transcript.ts.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { formatOutput } from "../../../../src/cli/common/output.js";
import type { Terminal } from "../../../../src/cli/common/terminal.js";
import { runCrmLine } from "../../../../src/cli/crm/main.js";
import { crmResource } from "../../../../src/cli/crm-resource/main.js";
import { Session } from "../../../../src/cli/operations/session.js";
import { NO_OPTIONS } from "../../../../src/cli/operations/session-services.js";
import type { Caller } from "../../../../src/cli/operations/tool.js";
import { readAdminOptions } from "../../../../src/cli/stonith-admin/options.js";
import { runTask } from "../../../../src/cli/stonith-admin/tasks.js";
import { attrdUpdater } from "../../../../src/cli/tools/attrd-updater.js";
import { corosyncCfgtool } from "../../../../src/cli/tools/corosync-cfgtool.js";
import { corosyncCmapctl } from "../../../../src/cli/tools/corosync-cmapctl.js";
import { crmAttribute, crmMaster } from "../../../../src/cli/tools/crm-attribute.js";
import { crmError } from "../../../../src/cli/tools/crm-error.js";
import { crmFailcount } from "../../../../src/cli/tools/crm-failcount.js";
import { crmNode } from "../../../../src/cli/tools/crm-node.js";
import { crmStandby } from "../../../../src/cli/tools/crm-standby.js";
import { crmTicket } from "../../../../src/cli/tools/crm-ticket.js";
import { crmadmin } from "../../../../src/cli/tools/crmadmin.js";
import { diffConfigurations } from "../../../../src/core/cib/editing/diff.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { privateAttributeName } from "../../../../src/core/cib/private-attributes.js";
import type { Request } from "../../../../src/core/protocol/client-api.js";
import { BASE_CONFIGURATION, BASE_STATE } from "../../../cli/support/base-configuration.js";
import { JOURNAL } from "../../../cli/support/failover-journal.js";
import { API, clusterState, member, primitive, running } from "../../status/cluster-states.js";

const FOLDER = "test/unit/cli/transcripts";

const PROGRAMS: Readonly<Record<string, (argv: readonly string[], caller: Caller) => Promise<number>>> = {
  attrd_updater: attrdUpdater,
  crm: (argv, { terminal, environment }) => runCrmLine(argv, new Session(terminal, NO_OPTIONS, environment)),
  crm_attribute: crmAttribute,
  crm_failcount: crmFailcount,
  crm_master: crmMaster,
  crm_node: crmNode,
  crm_resource: crmResource,
  crm_standby: crmStandby,
  crm_ticket: crmTicket,
  crmadmin,
  "corosync-cfgtool": corosyncCfgtool,
  "corosync-cmapctl": corosyncCmapctl,
  crm_error: crmError,
  stonith_admin: (argv, { terminal, environment }) =>
    runTask(new Session(terminal, NO_OPTIONS, environment), readAdminOptions(argv)),
};

const STATE = clusterState({
  configuration: {
    ...BASE_CONFIGURATION,
    nodes: {
      ...BASE_CONFIGURATION.nodes,
      lb3: { attributes: optionsOf({ standby: "off" }), utilization: optionsOf({ cpu: "4" }) },
    },
    resources: [
      ...BASE_CONFIGURATION.resources,
      { kind: "group", id: "abc", members: ["a", "b", "c"].map((id) => primitive(id, "ocf:quorate:Dummy")), meta: [] },
    ],
  },
  nodes: {
    lb1: member(Object.values(BASE_STATE.status.nodes.lb1?.operations ?? {}), {
      attributes: { "servers.haproxy.app": "app one,ready,up,1 two,ready,down,5 two=refused" },
    }),
    lb2: member(running(API), {
      attributes: {
        pingd: "100",
        [privateAttributeName("lsn")]: "7",
        "fail-count-api#monitor_10000": "2",
        "fail-count-api#start_0": "1",
      },
    }),
    lb3: member([], { attributes: { pingd: "0", standby: "on" } }),
  },
});

function formatRequest(request: Request): readonly string[] {
  if (request.kind === "replace-configuration")
    return diffConfigurations(STATE.revision.configuration, request.configuration);
  return request.kind === "confirm-configuration"
    ? []
    : [JSON.stringify(request.kind === "edit" ? request.edit : request)];
}

for (const file of readdirSync(FOLDER).filter((name) => name.endsWith(".txt"))) {
  test(`the transcript ${file}`, async ({ mock }) => {
    const lines: string[] = [];
    const terminal: Terminal = {
      isTty: false,
      print: (output) => lines.push(formatOutput(output).trimEnd()),
      printError: (line) => lines.push(`! ${line}`),
      prompt: async () => undefined,
    };
    const recordRequest = async (request: Request) => {
      lines.push(...formatRequest(request).map((line) => `> ${line}`));
      return "(reply)";
    };
    mock.method(Session.prototype, "state", async () => STATE);
    mock.method(Session.prototype, "liveState", async () => STATE);
    mock.method(Session.prototype, "journal", async () => JOURNAL);
    mock.method(Session.prototype, "revisions", async () => [STATE.revision]);
    mock.method(Session.prototype, "approve", async () => undefined);
    mock.method(Session.prototype, "request", recordRequest);
    mock.method(Session.prototype, "requestLive", recordRequest);
    const expected = readFileSync(join(FOLDER, file), "utf8").trimEnd();
    for (const command of expected.match(/^\$ .*/gm) ?? []) {
      const [, name = "", ...argv] = command.split(" ");
      lines.push(command);
      const exitCode = await PROGRAMS[name]?.(argv, { terminal, environment: {} });
      if (exitCode !== 0) lines.push(`exit ${exitCode}`);
    }
    assert.equal(lines.join("\n"), expected);
  });
}
