// Tags: nightly, timed
/** The dashboard in Chromium, through a real failover and the loss of its server and its daemon. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Locator, Page } from "playwright-core";
import { SOCKET } from "../../../lab/cluster/cluster-node.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { programArgv } from "../../../lab/common/project.js";
import { chromiumMissing, DASHBOARD_URL, launchBrowser, serveDashboard } from "../../../lab/demo/browser.js";
import { DemoEnvironment } from "../../../lab/demo/environment.js";
import { haproxyMissing } from "../../../lab/demo/proxy.js";
import { shellLine } from "../../../src/core/model/shell.js";
import { inLab } from "../support/in-lab.js";

const HTML = "<img src=x onerror=alert(1)>";
const FAILING_AGENT = `#!/bin/sh
case $1 in
start) echo 'ocf-exit-reason:${HTML}' >&2; exit 1 ;;
monitor) exit 7 ;;
meta-data) echo '<resource-agent name="html"><parameters/><actions/></resource-agent>' ;;
esac
`;

/** Installs ocf:test:html for the daemons and commands that start afterwards. */
function installFailingAgent(ocfRoot: string): void {
  process.env.OCF_ROOT = ocfRoot;
  mkdirSync(join(ocfRoot, "resource.d/test"), { recursive: true });
  writeFileSync(join(ocfRoot, "resource.d/test/html"), FAILING_AGENT, { mode: 0o755 });
}

function isFocused(page: Page, locator: Locator): Promise<boolean> {
  return locator.and(page.locator(":focus-visible")).isVisible();
}

async function tabTo(page: Page, locator: Locator): Promise<void> {
  await locator.waitFor();
  for (let presses = 0; presses < 60; presses++) {
    if (await isFocused(page, locator)) return;
    await page.keyboard.press("Tab");
  }
  assert.fail(`the keyboard does not reach ${locator}`);
}

/** Opens an object's dialog and copies a command with the keyboard, and then runs the command in a shell on `node`. */
async function copyAndRun(page: Page, node: LabNode, object: string, command: string): Promise<void> {
  const opener = page.getByRole("button", { name: object, exact: true }).first();
  await opener.focus();
  await page.keyboard.press("Enter");
  await tabTo(page, page.getByRole("region", { name: "Commands" }).getByRole("button", { name: `Copy ${command}` }));
  await page.keyboard.press("Enter");
  await page.getByText("Copied").waitFor();
  const line = await page.evaluate<string>("navigator.clipboard.readText()");
  const script = `crm() { ${shellLine(programArgv("crm"))} "$@"; }; ${line}`;
  await node.machine.runOrFail(["sh", "-c", script], { env: { QUORATE_SOCKET: SOCKET } });
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  assert.ok(await isFocused(page, opener), "the focus returns to the button that opened the dialog");
}

/** Collects console errors, exceptions, alerts, and requests that leave the server or could change something. */
function watchForProblems(page: Page): string[] {
  const problems: string[] = [];
  page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("dialog", (dialog) => problems.push(`alert: ${dialog.message()}`));
  page.on("request", (request) => {
    if (!request.url().startsWith(DASHBOARD_URL) || request.method() !== "GET") problems.push(request.url());
  });
  return problems;
}

await inLab(import.meta.url, () => {
  test("the dashboard follows a failover", { skip: chromiumMissing() ?? haproxyMissing() }, async (context) => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-lab-test-"));
    installFailingAgent(join(directory, "ocf"));
    const demo = await DemoEnvironment.build(directory);
    const { cluster } = demo;
    const lb1 = cluster.node("lb1");
    const browser = await launchBrowser(lb1);
    context.after(async () => {
      await browser.close();
      await demo.lab.close();
      rmSync(directory, { recursive: true, force: true });
    });
    await demo.configure();
    await demo.useFenceDevice();
    await cluster.crm("--wait", "configure", "property", "stonith-action=off");
    const killServer = await serveDashboard(lb1);
    const page = await browser.newPage({ permissions: ["clipboard-read", "clipboard-write"] });
    page.setDefaultTimeout(60_000);
    const problems = watchForProblems(page);
    const section = (name: string) => page.getByRole("region", { name, exact: true });
    const verdict = (text: string) => section("Verdict").getByText(text).first().waitFor();
    const vip = section("Services").getByRole("button", { name: "vip", exact: true });
    await page.goto(DASHBOARD_URL);

    await context.test("the commands that it shows work", async () => {
      await verdict(`Up: ${demo.vip} on lb1`);
      await tabTo(page, vip);
      await copyAndRun(page, lb1, "vip", "crm resource move vip lb3");
      await verdict(`Up: ${demo.vip} on lb3`);
      await copyAndRun(page, lb1, "web2", "crm backend disable");
      await section("Backends").getByText("disabled").waitFor();
      const path = "/etc/haproxy/it's.map";
      await lb1.machine.runOrFail(["sh", "-c", 'echo one >"$0"', path]);
      await cluster.crm("file", "add", path, "--resource", "proxy");
      await lb1.machine.runOrFail(["sh", "-c", 'echo two >"$0"', path]);
      await copyAndRun(page, lb1, path, "crm file push");
      await section("Managed files").getByRole("cell", { name: "2", exact: true }).waitFor();
    });

    await context.test("it predicts and explains a failover, shows its timeline, and keeps the focus", async () => {
      await page.getByRole("button", { name: "What if lb3 fails?" }).click();
      await section("What if lb3 fails?")
        .getByText(/^move vip from lb3 to/)
        .waitFor();
      await page.keyboard.press("Escape");
      await tabTo(page, vip);
      await cluster.node("lb3").machine.cutPower();
      await section("Incidents")
        .getByText(/Recovered, no service for .* fenced; .*vip started/)
        .waitFor();
      const active = await demo.activeNode();
      await verdict(`Up: ${demo.vip} on ${active}`);
      const timeline = await page.getByRole("list", { name: "Timeline" }).first().textContent();
      for (const phase of ["Detect loss of lb3", "Fence lb3", `Start .*vip on ${active}`])
        assert.match(timeline ?? "", new RegExp(`${phase}\\s*[\\d.]+ m?s`));
      assert.ok(await isFocused(page, vip));
      await page.keyboard.press("Enter");
      await section("Why is it here?").getByText(`vip is running on ${active}`).waitFor();
      await page.keyboard.press("Escape");
    });

    await context.test("HTML in an exit reason is text, and the page fits a phone", async () => {
      await cluster.crm("configure", "primitive", "bad", "ocf:test:html");
      await section("Resources").getByText(HTML).waitFor();
      assert.equal(await page.locator("main img").count(), 0);
      await page.setViewportSize({ width: 360, height: 740 });
      assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 360);
      await cluster.crm("configure", "property", "maintenance-mode=true");
      await page.locator(".findings").getByText("maintenance mode").waitFor();
      const list = await page
        .locator(".findings")
        .evaluate(({ clientHeight, scrollHeight, clientWidth, scrollWidth }) => ({
          isLong: scrollHeight > 160,
          hidden: [scrollHeight - clientHeight, scrollWidth - clientWidth],
        }));
      assert.deepEqual(list, { isLong: true, hidden: [0, 0] }, "the list of problems is not cut off");
      await cluster.crm("configure", "property", "maintenance-mode=false");
      assert.deepEqual(problems, []);
    });

    await context.test("it marks its data as stale without the server or the daemon, and reconnects", async () => {
      const staleTag = section("Resources").getByText("stale", { exact: true });
      await killServer();
      await verdict("quorate-web on lb1 does not answer");
      assert.ok((await staleTag.isVisible()) && (await vip.isVisible()));
      await serveDashboard(lb1);
      await staleTag.waitFor({ state: "detached" });
      lb1.signalDaemon("SIGSTOP");
      await verdict("No status from quorated on lb1");
      assert.ok(await staleTag.isVisible());
      lb1.signalDaemon("SIGCONT");
      // Chromium itself logs the failed connections, and the 503 of a poll that precedes the stream's news of the outage.
      assert.deepEqual(
        problems.filter((problem) => !/^Failed to load resource: (net::ERR_|.* status of 503 )/.test(problem)),
        [],
      );
    });
  });
});
