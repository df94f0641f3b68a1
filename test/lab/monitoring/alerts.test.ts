/** Runs Pacemaker's sample alert agent, from Debian's package, and a mail alert on a cluster that loses a node. */
import assert from "node:assert/strict";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { stringify } from "yaml";
import { Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { MailServer } from "../../../lab/services/mail-server.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const AGENT = "/usr/share/pacemaker/alerts/alert_file.sh.sample";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const skip = existsSync(AGENT) ? false : "the package pacemaker-common is not installed";

  test("Pacemaker's sample agent logs node, fencing and resource events, and a mail reports the failover", {
    skip,
  }, async (context) => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-alerts-"));
    context.after(() => rmSync(directory, { recursive: true, force: true }));
    chmodSync(directory, 0o755);
    const log = join(directory, "log");
    writeFileSync(log, "");
    chmodSync(log, 0o666);

    const cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
    const names = cluster.nodes.map((node) => node.name);
    await cluster.waitFor("both are members", (model) => names.every((name) => isMember(model, name)));
    await cluster.load(configuration(lab().powerDirectory, names, log));
    const victim = await cluster.waitUntilActive("web");
    const other = names.find((name) => name !== victim) ?? "";
    await waitForAlert(`Resource operation 'start' for 'web' on '${victim}': ok`);
    const receiver = await lab().startClient("mail");
    const mail = await MailServer.start(receiver, 25);
    await cluster.crm("alert", "mail", "ops@example.com", "--smtp-server", receiver.address);
    await cluster.node(victim).machine.cutPower();
    await waitForAlert(`Node '${victim}' is now 'lost'`);
    await waitForAlert(`Fencing Operation reboot of ${victim} by ${other} for quorated@${other}: OK`);
    await waitForAlert(`Resource operation 'start' for 'web' on '${other}': ok`);
    const failover = `web has failed over from ${victim} to ${other}: ${victim} lost`;
    await eventually("the failover is mailed", () => assert.ok(mail.mails.some(({ text }) => text.includes(failover))));
    assert.doesNotMatch(readFileSync(log, "utf8"), /failed over|Unhandled/);

    function waitForAlert(message: string): Promise<void> {
      const matches = (line: string) => line.endsWith(`: ${message}`) && /^\d\d:\d\d:\d\d\.\d{6}: /.test(line);
      return eventually(message, () => assert.ok(readFileSync(log, "utf8").split("\n").some(matches)));
    }
  });
});

function configuration(powerDirectory: string, names: readonly string[], log: string) {
  return stringify({
    alerts: { log: { path: AGENT, recipients: [log] } },
    resources: {
      power: { agent: "stonith:fence_lab", params: { switch: powerDirectory, pcmk_host_list: names.join(" ") } },
      web: { agent: "ocf:quorate:Dummy" },
    },
  });
}
