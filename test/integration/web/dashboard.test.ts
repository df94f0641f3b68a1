/** The dashboard in Chromium, served by `quorate-web` from the states of a fake daemon. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { type Browser, chromium, type Locator, type Page } from "playwright-core";
import { chromiumMissing } from "../../../lab/demo/browser.js";
import type { JournalEntry } from "../../../src/core/journal/entry.js";
import type { ServingPeriod } from "../../../src/core/journal/event.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { cannedDaemon } from "../../cli/support/canned-daemon.js";
import { id } from "../../cli/support/failover-journal.js";
import { startWeb } from "../../cli/support/web-server.js";
import { checkedServices, isolated } from "../../unit/status/checked-services.js";
import { FAILING_CLUSTER } from "../../unit/status/cluster-states.js";

const skip = chromiumMissing();
const NAMES = ["api", "dns", "mail", "shop"];

let browser: Promise<Browser> | undefined;
after(async () => (await browser)?.close());

interface Options {
  readonly journal?: readonly JournalEntry[];
  readonly token?: string;
}

async function serve(context: TestContext, state: ClusterState, { journal = [], token }: Options = {}) {
  const daemon = await cannedDaemon(state, () => ({ kind: "journal", entries: journal }));
  context.after(() => daemon.close());
  const tokenFile = join(dirname(daemon.socket), "token");
  if (token) writeFileSync(tokenFile, token, { mode: 0o600 });
  const web = await startWeb(
    context,
    daemon.socket,
    "--stale-after",
    "600",
    ...(token ? ["--token-file", tokenFile] : []),
  );
  const executablePath = execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim();
  browser ??= chromium.launch({ executablePath, args: ["--disable-gpu"] });
  const profile = await (await browser).newContext({ viewport: { width: 1280, height: 800 } });
  context.after(() => profile.close());
  profile.setDefaultTimeout(60_000);
  const url = `http://127.0.0.1:${web.port}/`;
  const page = await profile.newPage();
  if (!token) await page.goto(url);
  return { daemon, web, profile, page, url, tokenFile };
}

function section(page: Page, name: string): Locator {
  return page.getByRole("region", { name, exact: true });
}

/** Opens a dialog, and returns it when it has the server's answer. */
async function open(page: Page, name: string): Promise<Locator> {
  await page.getByRole("button", { name, exact: true }).first().click();
  await section(page, "Commands").waitFor();
  return page.getByRole("dialog");
}

/** Returns a journal in which each service was served for a minute. The first `downCount` then failed, 12 s ago. */
function journalOf(names: readonly string[], downCount: number): JournalEntry[] {
  const time = Date.now() - 12_000;
  const periods = names.map((name, index): ServingPeriod => {
    const period = { service: `${name}-vip`, since: time - 60_000, isLeased: true, wasFound: false };
    return index < downCount ? { ...period, end: { time, reason: "failed", resource: period.service } } : period;
  });
  return [{ id: id("1@lb1", 1), time, node: "lb1", event: { kind: "serving", periods } }];
}

test("dialogs follow the cluster, offer what works, and close with Back", { skip }, async (context) => {
  const { page, daemon, url } = await serve(context, checkedServices(NAMES));
  const dialog = await open(page, "What if lb1 fails?");
  assert.match(await dialog.innerText(), /interrupted until the takeover/);
  assert.doesNotMatch(await dialog.innerText(), /No service|crm node fence/);
  await page.goBack();
  await dialog.waitFor({ state: "detached" });
  assert.equal(page.url(), url);

  await open(page, "api");
  assert.match(await dialog.innerText(), /passing on lb3.*crm resource move api lb3/s);
  daemon.publish(checkedServices(NAMES, { lb3: ["api"] }));
  await dialog.getByText("passing on lb3").waitFor({ state: "detached" });
  assert.match(await dialog.innerText(), /crm resource move api lb2/);
  assert.doesNotMatch(await dialog.innerText(), /crm resource move api lb3/);

  daemon.publish(isolated(checkedServices(NAMES)));
  await dialog.getByText("The state of api is unknown").waitFor();
  assert.doesNotMatch(await dialog.innerText(), /not running/);
  await page.keyboard.press("Escape");
  await dialog.waitFor({ state: "detached" });
});

test("a filter keeps each part under its service, and failing checks are problems", { skip }, async (context) => {
  const { page } = await serve(context, checkedServices(NAMES, { lb3: ["dns", "shop"] }));
  const rows = section(page, "Resources").locator("tbody th button");
  await page.getByLabel("Filter resources").fill("lb2");
  await section(page, "Resources").getByText("8 of 12").waitFor();
  assert.deepEqual(
    await rows.allInnerTexts(),
    NAMES.flatMap((name) => [name, `${name}-check`]),
  );
  await page.getByLabel("Filter resources").fill("");
  await page.getByLabel("Problems only").check();
  await rows.getByText("api-check").waitFor({ state: "detached" });
  const names = (await rows.allInnerTexts()).filter((name) => !name.endsWith("-vip"));
  assert.deepEqual(names, ["dns", "dns-check", "shop", "shop-check"]);
  assert.equal(await section(page, "Resources").getByText("failing on lb3").count(), 2);
});

test("thirty services with long names can be read on a phone and on a laptop", { skip }, async (context) => {
  const names = Array.from({ length: 30 }, (_, index) => `customer-portal-production-frankfurt-${100 + index}`);
  const down = names.slice(0, 10);
  const state = checkedServices(names, { lb1: down, lb2: down, lb3: down });
  const { page } = await serve(context, state, { journal: journalOf(names, 10) });
  await section(page, "Verdict").getByText("10 of 30 services").waitFor();
  await section(page, "Services").locator("header").getByText("30").waitFor();
  await section(page, "Last hour").getByText("26 more").waitFor();
  await page.getByLabel("Problems only").check();
  await section(page, "Resources").getByText("30 of 90").waitFor();
  assert.equal(await section(page, "Resources").getByText("failing on").count(), 10);
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const overflows = await page
      .locator("html, .scroll, .findings")
      .evaluateAll((all) => all.map(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth));
    assert.equal(Math.max(...overflows), 0, `a column is out of sight at ${width} px`);
    const resources = section(page, "Resources");
    const left = async (name: string) => (await resources.getByRole("button", { name, exact: true }).boundingBox())?.x;
    assert.ok(Number(await left(`${names[0]}-vip`)) > Number(await left(`${names[0]}`)), "parts are indented");
    const dialog = await open(page, `${names[0]}`);
    const box = await dialog.locator("header .status span").boundingBox();
    assert.ok(Number(box?.height) < 30, "the state takes one line");
    await page.keyboard.press("Escape");
    await dialog.waitFor({ state: "detached" });
  }
});

test("an outage is measured by the server's clock, which stops with a silent server", { skip }, async (context) => {
  const { page, web } = await serve(context, checkedServices(NAMES), { journal: journalOf(NAMES, 1) });
  await page.clock.setFixedTime(Date.now() + 36_000_000);
  await page.reload();
  const outage = section(page, "Incidents").getByText("so far");
  assert.doesNotMatch(await outage.innerText(), /\d h/);
  await page.getByText("Live", { exact: true }).waitFor();
  web.child.kill("SIGSTOP");
  // The page needs 2.5 s. The rest is for a busy machine.
  await section(page, "Verdict").getByText("Disconnected").waitFor({ timeout: 8000 });
  const frozen = await outage.innerText();
  await delay(1500);
  assert.equal(await outage.innerText(), frozen);
  web.child.kill("SIGCONT");
  await page.getByText("Live", { exact: true }).waitFor();
});

test("seven tabs stay live, also when the one that reads the stream is closed", { skip }, async (context) => {
  const { page, profile, daemon, url } = await serve(context, checkedServices(NAMES));
  for (let count = 1; count < 7; count++) {
    const tab = await profile.newPage();
    await tab.goto(url);
    await section(tab, "Services").waitFor();
  }
  await open(page, "api");
  await profile.pages().at(-1)?.close();
  daemon.publish(checkedServices(NAMES, { lb3: ["dns"] }));
  for (const tab of profile.pages()) await tab.getByText("Started 3/3, failing on lb3").waitFor();
});

test("the page says how to see a hidden cause", { skip }, async (context) => {
  const { page } = await serve(context, FAILING_CLUSTER);
  await section(page, "Verdict").getByText("sudo crm why").waitFor();
});

test("the token is the password, and a changed one asks for a new sign-in", { skip }, async (context) => {
  let password = "the-first-access-token";
  const { page, profile, url, tokenFile } = await serve(context, checkedServices(NAMES), { token: password });
  // Answers the browser's password dialog, and counts how often it opens.
  let prompts = 0;
  const devTools = await profile.newCDPSession(page);
  devTools.on("Fetch.requestPaused", ({ requestId }) => {
    devTools.send("Fetch.continueRequest", { requestId }).catch(() => undefined);
  });
  devTools.on("Fetch.authRequired", ({ requestId }) => {
    prompts += 1;
    const authChallengeResponse = { response: "ProvideCredentials", username: "me", password } as const;
    void devTools.send("Fetch.continueWithAuth", { requestId, authChallengeResponse });
  });
  await devTools.send("Fetch.enable", { handleAuthRequests: true });
  await page.goto(url);
  await page.getByText("Live", { exact: true }).waitFor();

  password = "the-second-access-token";
  writeFileSync(tokenFile, password);
  await section(page, "Verdict").getByText("The access token has changed").waitFor();
  assert.equal(prompts, 1);
  await page.getByRole("button", { name: "Sign in again" }).click();
  await page.getByText("Live", { exact: true }).waitFor();
  assert.equal(prompts, 2);
});
