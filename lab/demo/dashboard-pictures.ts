/**
 * `node dist/lab/demo/dashboard-pictures.js [DIRECTORY]`: takes screenshots of the dashboard of a real cluster while it
 * is healthy, failing and disconnected. Writes docs/images/dashboard-*.png, or with DIRECTORY every state in both themes.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";
import { PROJECT } from "../common/project.js";
import { insideLab, runIsolated } from "../namespaces/isolation.js";
import { DASHBOARD_URL, launchBrowser, serveDashboard } from "./browser.js";
import { DemoEnvironment } from "./environment.js";

const DESKTOP = { width: 1360, height: 860 };
const PHONE = { width: 390, height: 844 };

const CERTIFICATE = "/etc/haproxy/site.pem";
const CREATE_CERTIFICATE = `openssl req -x509 -newkey ed25519 -nodes -subj /CN=example.org -days 61 -keyout - >${CERTIFICATE}`;

const [reviewDirectory] = process.argv.slice(2);

/** Redraws the chart by changing its width. Otherwise it would keep the previous theme's colours until its next update. */
async function redrawChart(page: Page): Promise<void> {
  const size = page.viewportSize();
  if (!size) return;
  for (const width of [Math.round(size.width / 2), size.width]) {
    await page.setViewportSize({ ...size, width });
    await page.evaluate("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))");
  }
}

async function capture(page: Page, state: string, publishedThemes: readonly ("light" | "dark")[]): Promise<void> {
  const directory = reviewDirectory ?? join(PROJECT, "docs/images");
  mkdirSync(directory, { recursive: true });
  for (const colorScheme of reviewDirectory ? (["light", "dark"] as const) : publishedThemes) {
    await page.emulateMedia({ colorScheme });
    await redrawChart(page);
    const fullPage = (await page.getByRole("dialog").count()) === 0;
    await page.screenshot({ path: join(directory, `dashboard-${state}-${colorScheme}.png`), fullPage });
  }
}

async function captureDialog(page: Page, button: string, state: string, theme?: "light"): Promise<void> {
  await page.getByRole("button", { name: button, exact: true }).first().click();
  await page.getByRole("region", { name: "Commands" }).waitFor();
  await capture(page, state, theme ? [theme] : []);
  await page.keyboard.press("Escape");
  await page.getByRole("heading", { level: 1 }).click();
}

async function takePictures(demo: DemoEnvironment): Promise<void> {
  const { cluster } = demo;
  await demo.configure();
  const [observer, , victim] = cluster.nodes;
  if (!observer || !victim) return;
  await demo.activeNode();
  await observer.machine.runOrFail(["sh", "-c", CREATE_CERTIFICATE]);
  await cluster.crm("file", "add", CERTIFICATE, "--resource", "proxy");
  if ((await demo.activeNode()) !== victim.name) await cluster.crm("--wait", "resource", "move", "vip", victim.name);
  const killServer = await serveDashboard(observer);
  const browser = await launchBrowser(observer);
  const page = await browser.newPage({ viewport: DESKTOP, locale: "en-GB" });
  page.setDefaultTimeout(60_000);
  await page.goto(DASHBOARD_URL);
  await page.getByText("2/2 up").first().waitFor();
  await capture(page, "healthy", ["light"]);
  await captureDialog(page, "vip", "explanation", "light");
  await captureDialog(page, `What if ${victim.name} fails?`, "simulation");

  await demo.useFenceDevice();
  await cluster.crm("--wait", "configure", "property", "stonith-action=off");
  await victim.machine.cutPower();
  await page.getByText(/Recovered.*fenced/).waitFor();
  await capture(page, "failover", ["dark"]);
  await cluster.crm("--wait", "backend", "drain", "servers/web2");
  demo.killProxy(await demo.activeNode());
  await page.getByText(/Last failure at/).waitFor();
  await page
    .getByText(/Recovered.*proxy started/)
    .first()
    .waitFor();
  await capture(page, "failing", ["light"]);
  await page.setViewportSize(PHONE);
  await capture(page, "phone", []);
  await page.setViewportSize(DESKTOP);

  await killServer();
  await page.getByText("does not answer").waitFor();
  await capture(page, "disconnected", ["light"]);
  await browser.close();
}

if (insideLab()) {
  const directory = mkdtempSync(join(tmpdir(), "quorate-pictures-"));
  const demo = await DemoEnvironment.build(directory);
  try {
    await takePictures(demo);
  } finally {
    await demo.lab.close();
    rmSync(directory, { recursive: true, force: true });
  }
  process.exit(0);
} else {
  process.exitCode = await runIsolated(fileURLToPath(import.meta.url), process.argv.slice(2), { graceMs: 0 });
}
