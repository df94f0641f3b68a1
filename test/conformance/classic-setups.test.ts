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
  test("haproxy without failback: the first failure restarts the proxy, the second moves the address for good", () => {
    const configuration = importSetup(haproxyWithoutFailback());
    const holdersAfter = (...steps: string[]) => simulateHolders(configuration, "haproxy_ha", ...steps);
    assert.equal(holdersAfter("kill-resource haproxy on lb1", "kill-resource haproxy on lb1"), "lb1 lb1 lb2");
    const broken = "op-fail haproxy start rc=1 on lb1 times=1\nkill-resource haproxy on lb1";
    assert.equal(holdersAfter(broken, "crm resource cleanup haproxy"), "lb1 lb2 lb2");
    assert.equal(holdersAfter("crash lb1", "boot lb1", "crash lb2", "boot lb2"), "lb1 lb2 lb2 lb1 lb1");
  });

  test("MySQL proxy: haproxy follows the address, and neither fails back when a node returns", () => {
    const configuration = importSetup(mysqlProxy());
    assert.equal(
      simulateHolders(configuration, "VI_1-ip", "crash lb2", "boot lb2", "crash lb1", "boot lb1"),
      "lb2 lb1 lb1 lb2 lb2",
    );
    assert.equal(simulateHolders(configuration, "haproxy", "crash lb2", "boot lb2"), "lb2 lb1 lb1");
    const alone = ["crash lb2", "kill-resource haproxy on lb1"];
    assert.equal(simulateHolders(configuration, "VI_1-ip", ...alone), "lb2 lb1 lb1");
    // Unlike keepalived, the cluster retries a proxy that can run nowhere else (failure-retry-max-delay).
    assert.equal(simulateHolders(configuration, "haproxy", ...alone), "lb2 lb1 lb1");
  });

  test("nginx: the address fails back; one failed check has too little weight to move it, but two have enough", () => {
    const configuration = importSetup(nginxWithWeights());
    const allHealthy = "attribute lb1 chk_down 1\nattribute lb2 chk_down 1";
    const holdersAfter = (...steps: string[]) => simulateHolders(configuration, "myr", allHealthy, ...steps);
    assert.equal(holdersAfter("crash lb1", `boot lb1\nrun for=5s\n${allHealthy}`), "lb1 lb1 lb2 lb1");
    const [down, up] = ["attribute lb1 chk_down 0", "attribute lb1 chk_down 1"];
    const killNginx = "kill-resource nginx on lb1";
    assert.equal(holdersAfter(down, killNginx, up, "crm resource cleanup nginx"), "lb1 lb1 lb1 lb2 lb2 lb1");
  });

  test("haproxy with several VRRP instances: each address moves to a healthy proxy, and fails back", () => {
    const { files, scripts, second } = severalInstances();
    const asBackup = second.replace("MASTER", "BACKUP").replace("priority 101", "priority 100");
    const both = files.map((file) => ({ ...file, text: `${file.text}\n${file.node === "lb2" ? second : asBackup}` }));
    const configuration = importSetup({ files: both, scripts });
    const holdersAfter = (resource: string) =>
      simulateHolders(
        configuration,
        resource,
        "kill-resource haproxy on lb1",
        "crm resource cleanup haproxy",
        "crash lb1",
        "boot lb1",
      );
    assert.equal(holdersAfter("VI_1"), "lb1 lb2 lb1 lb2 lb1");
    assert.equal(simulateHolders(configuration, "VI_2", "crash lb2", "boot lb2"), "lb2 lb1 lb2");
  });
});
