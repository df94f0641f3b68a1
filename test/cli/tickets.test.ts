// Tags: full
/** `crm_ticket`, `crm site ticket` and the display of tickets, on a simulated cluster and on a CIB file. */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { before, test } from "node:test";
import { additionalAccess } from "../../src/core/access/required-access.js";
import { REVOKED_TICKET, type TicketArbitration, type TicketChange } from "../../src/core/cib/tickets.js";
import { activeNodeNames } from "../../src/core/resources/scheduler/current.js";
import { statusJson } from "../../src/status/json/json.js";
import { buildStatusModel } from "../../src/status/model.js";
import { buildOverview } from "../../src/status/overview/overview.js";
import { checkHealth } from "../../src/status/problems/summary.js";
import { ticketItems } from "../../src/status/text/status-text.js";
import { renderMetrics } from "../../src/web/metrics.js";
import { openFixture } from "./support/cluster-fixture.js";
import { runTool } from "./support/run-tool.js";

const CONFIGURATION = `primitive db ocf:test:Dummy
primitive web ocf:test:Dummy
order web-after-db Mandatory: db web
property stonith-enabled=false`;

const { cluster, run } = await openFixture(CONFIGURATION);

before(async () => {
  await run("crm --yes configure rsc_ticket db-at-site east: db loss-policy=stop");
});

const model = () => buildStatusModel(cluster.state, Date.now());
const activeCount = () => model().view.resources.flatMap(activeNodeNames).length;

test("a passive site is healthy, and says why its resources are stopped", async () => {
  assert.equal(activeCount(), 0);
  assert.match(await run("crm status"), /Tickets:\n {2}\* east: revoked/);
  assert.match(await run("crm resource why db"), /needs ticket east \(constraint db-at-site\), which is not granted/);
  assert.doesNotMatch(checkHealth(model()).text, /CRIT|stopped resource/);
  const { verdict, resources } = buildOverview(model());
  assert.equal(verdict.service.text, "Passive for ticket east");
  assert.deepEqual(
    resources.map(({ state }) => state.text),
    ["Stopped (no ticket)", "Stopped (no ticket)"],
  );
});

test("a passive site reports a resource that could not start even with the ticket", async () => {
  await run("crm configure location nowhere web rule -inf: defined #uname");
  assert.match(checkHealth(model()).text, /CRIT: stopped resource: web/);
  await run("crm configure delete nowhere");
});

test("an automatic ticket shows its holder, and is critical without one", () => {
  const withArbitration = (arbitration: TicketArbitration) => {
    const tickets = { east: { ...REVOKED_TICKET, arbitration } };
    return buildStatusModel({ ...cluster.state, status: { ...cluster.state.status, tickets } }, 1000);
  };
  const held = withArbitration({ phase: "idle", holder: "paris" });
  assert.equal(buildOverview(held).verdict.service.text, "Passive for ticket east (held by paris)");
  assert.doesNotMatch(checkHealth(held).text, /CRIT/);
  const vacant = withArbitration({ phase: "waiting", until: 12_500, problem: "etcd is unreachable" });
  assert.match(
    checkHealth(vacant).text,
    /CRIT: no site is known to hold ticket east.*ticket east: etcd is unreachable/,
  );
  assert.match(JSON.stringify(ticketItems(vacant)), /automatic: waiting, 12s left.*etcd is unreachable/);
});

test("a grant must be confirmed, starts the resources, and appears in every output", async () => {
  assert.match(await run("crm_ticket -t east -g", 4), /--force/);
  await run("crm_ticket -t east -S granted -v yes", 4);
  await run("crm site ticket grant east", 107);
  assert.equal(activeCount(), 0);
  await run("crm_ticket -t east -g -S owner -v ops --force");
  assert.equal(activeCount(), 2);
  assert.match(
    await run("crm_ticket -L"),
    /^east\tgranted +\(granted=true, standby=false, last-granted='.*', owner=ops\)\n$/,
  );
  assert.equal(await run("crm_ticket -t east -G owner"), "ops\n");
  assert.match(await run("crm_ticket -t east -c"), /<rsc_ticket id="db-at-site"/);
  assert.match(
    await run("cibadmin -Q"),
    /<ticket_state id="east" granted="true" standby="false" last-granted="\d+" owner="ops"/,
  );
  assert.match(
    await run("crm_mon -1 --output-as=xml"),
    /<ticket id="east" status="granted" standby="false" last-granted=/,
  );
  assert.match(await run("crm site ticket time east"), /^ticket east last time granted on /);
  assert.match(await run("crm history log"), /change-ticket east owner granted=true/);
  assert.equal(statusJson(model()).tickets?.[0]?.granted, true);
  assert.match(await renderMetrics(model()), /^quorate_ticket_granted\{ticket="east"\} 1$/m);
});

test("standby and revocation stop the resources", async () => {
  await run("crm site ticket standby east");
  assert.equal(activeCount(), 0);
  assert.equal(await run("crm site ticket show east"), "ticket east is granted [standby]\n");
  await run("crm_ticket -t east -a");
  assert.equal(activeCount(), 2);
  await run("crm_ticket -t east -C", 4);
  await run("crm_ticket -t east -D granted", 4);
  await run("crm --yes site ticket revoke east");
  assert.equal(activeCount(), 0);
  await run("crm site ticket delete east");
  await run("crm_ticket -t east -G granted", 105);
  assert.equal(cluster.state.status.tickets, undefined);
});

test("invalid input is refused and changes nothing", async () => {
  for (const change of [
    "-t a/b -s",
    "-t constructor -s",
    "-t east -S standby -v maybe",
    "-t east -S id -v x",
    "-t east -S a<b -v x",
  ])
    await run(`crm_ticket ${change}`, 78);
  for (const line of ["-s", "-t east", "-t east -g -r -f", "-t east -l -s", "-t east -S a", "-t east -C -s"])
    await run(`crm_ticket ${line}`, 64);
  await run("crm site ticket standby eats", 105);
  assert.match(await run("crm configure rsc_ticket bad a/b: db", 78), /not a valid ticket name/);
  assert.equal(cluster.state.status.tickets, undefined);
});

test("a grant or revocation needs write access to the whole CIB", () => {
  const request = { kind: "change-ticket", ticket: "east", set: {}, remove: [] } as const;
  const changes: Partial<TicketChange>[] = [
    { set: { granted: "true" } },
    { remove: ["granted"] },
    { cleanup: true },
    { set: { standby: "true" } },
  ];
  assert.deepEqual(
    changes.map((change) => additionalAccess({ ...request, ...change })),
    ["cib", "cib", "cib", "read"],
  );
});

test("crm_ticket changes a CIB file", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-tickets-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "cib.xml");
  writeFileSync(file, await run("cibadmin -Q"));
  const onFile = async (line: string) =>
    (await runTool("crm_ticket", line.split(" "), cluster.socket, "", directory, { CIB_file: file })).stdout;
  await onFile("-t east -g -f");
  assert.match(readFileSync(file, "utf8"), /<ticket_state id="east" granted="true" standby="false" last-granted="\d+"/);
  assert.equal(await onFile("-t east -G granted"), "true\n");
  assert.equal(cluster.state.status.tickets, undefined);
  await onFile("-t east -C -f");
  assert.doesNotMatch(readFileSync(file, "utf8"), /ticket_state/);
});
