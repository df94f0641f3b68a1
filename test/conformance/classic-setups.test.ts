/**
 * Imports published keepalived configurations and simulates failovers. Each test lists the node that holds the address
 * at the start and after each step. The expected nodes are those that keepalived 2.2.7 chose with the same priorities,
 * weights and states.
 */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Configuration } from "../../src/core/cib/configuration.js";
import {
  type ClassicSetup,
  haproxyWithoutFailback,
  mysqlProxy,
  nginxWithWeights,
  severalInstances,
  skipWithoutArticles,
} from "../unit/formats/keepalived/classic-setups.js";
import { simulateHolders } from "../unit/formats/keepalived/holders.js";
import { runImport } from "../unit/formats/keepalived/run-import.js";

function importSetup({ files, scripts }: ClassicSetup): Configuration {
  return runImport(files, { scripts }).configuration;
}

describe("imported keepalived setups fail over as keepalived does", { skip: skipWithoutArticles }, () => {
  const failAndRecover = (check: string) => [`health ${check} fails lb1`, `health ${check} passes lb1`];

  test("haproxy without failback: a proxy that the script cannot restart moves the address for good", () => {
    const configuration = importSetup(haproxyWithoutFailback());
    const holdersAfter = (...steps: string[]) => simulateHolders(configuration, "haproxy_ha", ...steps);
    assert.equal(holdersAfter(...failAndRecover("haproxy-runs")), "lb1 lb2 lb2");
    assert.equal(holdersAfter("crash lb1", "boot lb1", "crash lb2", "boot lb2"), "lb1 lb2 lb2 lb1 lb1");
  });

  test("MySQL proxy: the notify scripts control haproxy, and the address does not fail back when a node returns", () => {
    const configuration = importSetup(mysqlProxy());
    // Only notify_master starts haproxy, so the check fails on a node that has just booted.
    const boot = (node: string) => `health chk_haproxy fails ${node}\nboot ${node}`;
    assert.equal(
      simulateHolders(configuration, "VI_1", "crash lb2", boot("lb2"), "crash lb1", boot("lb1")),
      "lb2 lb1 lb1 lb2 lb2",
    );
    const ids = configuration.resources.map(({ id }) => id);
    assert.deepEqual([ids.includes("VI_1-notify-clone"), ids.includes("haproxy-clone")], [true, false]);
  });

  test("nginx: the address fails back; one failed check has too little weight to move it, but two have enough", () => {
    const configuration = importSetup(nginxWithWeights());
    const holdersAfter = (...steps: string[]) => simulateHolders(configuration, "myr", ...steps);
    assert.equal(holdersAfter("crash lb1", "boot lb1"), "lb1 lb2 lb1");
    const [down = "", up = ""] = failAndRecover("chk_down");
    const [killNginx = "", startNginx = ""] = failAndRecover("chk_nginx");
    assert.equal(holdersAfter(down, killNginx, up, startNginx), "lb1 lb1 lb2 lb2 lb1");
  });

  test("haproxy with several VRRP instances: each address moves to a healthy proxy, and fails back", () => {
    const { files, scripts, second } = severalInstances();
    const asBackup = second.replace("MASTER", "BACKUP").replace("priority 101", "priority 100");
    const both = files.map((file) => ({ ...file, text: `${file.text}\n${file.node === "lb2" ? second : asBackup}` }));
    const configuration = importSetup({ files: both, scripts });
    const steps = [...failAndRecover("chk_haproxy"), "crash lb1", "boot lb1"];
    assert.equal(simulateHolders(configuration, "VI_1", ...steps), "lb1 lb2 lb1 lb2 lb1");
    assert.equal(simulateHolders(configuration, "VI_2", "crash lb2", "boot lb2"), "lb2 lb1 lb2");
  });
});
