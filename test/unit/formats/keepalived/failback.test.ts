// Tags: full
/** Failback of imported keepalived configurations, in the simulator. The expectations come from keepalived 2.2.7. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { listChecks } from "../../../../src/core/cib/health/checks.js";
import { simulateHolders } from "./holders.js";
import { runImport } from "./run-import.js";

describe("failback", () => {
  const instance = (lines: string, check = "") => `
    vrrp_script chk { script "killall -0 haproxy"
      ${check}
    }
    vrrp_instance VI {
      virtual_router_id 1
      interface eth0
      ${lines}
      virtual_ipaddress { 198.18.0.100 }
      track_script { chk }
    }`;
  const pair = (first: string, second: string, check = "") =>
    runImport([
      { node: "lb1", file: "1.conf", text: instance(first, check) },
      { node: "lb2", file: "2.conf", text: instance(second, check) },
    ]).configuration;

  test("preempt_delay postpones failback", () => {
    const delayed = pair("priority 100\npreempt_delay 60", "priority 90\npreempt_delay 60");
    const steps = ["crash lb1", "boot lb1", "run for=20s"];
    assert.equal(simulateHolders(delayed, "VI", ...steps), "lb1 lb2 lb2 lb1");
    assert.equal(simulateHolders(delayed, "VI", "run for=20s"), "lb1 lb1");
    const timers = listChecks(delayed).filter(({ isTimer }) => isTimer);
    assert.deepEqual(
      timers.map(({ id }) => id),
      ["back-for-60s"],
    );
  });

  test("the address leaves a crashed haproxy, which is restarted however often it crashes", () => {
    const configuration = pair("priority 100", "priority 90", "weight 20");
    const crashes = ["kill-resource haproxy on lb1", "kill-resource haproxy on lb2", "kill-resource haproxy on lb1"];
    assert.equal(simulateHolders(configuration, "VI", ...crashes), "lb1 lb2 lb1 lb1");
    const withoutPreemption = pair("priority 100\nnopreempt", "priority 90\nnopreempt");
    const later = "run for=60s";
    assert.equal(simulateHolders(withoutPreemption, "VI", "kill-resource haproxy on lb1", later), "lb1 lb2 lb2");
    assert.match(simulateHolders(configuration, "haproxy", ...crashes), /^(lb1\W+lb2 ?){4}$/);
  });

  test("each node has its own weights", () => {
    const weighted = (weight: number) => `track_interface {\neth1 weight ${weight}\n}`;
    const configuration = pair(`priority 100\n${weighted(-5)}`, `priority 103\n${weighted(-1)}`);
    assert.equal(simulateHolders(configuration, "VI", "health link-eth1 fails lb2"), "lb2 lb2");
  });

  test("with nopreempt on all nodes, only a check without a weight moves the address", () => {
    const killHaproxy = ["health chk fails lb1", "health chk passes lb1"];
    const withoutPreemption = (check: string) => pair("priority 100\nnopreempt", "priority 90\nnopreempt", check);
    assert.equal(simulateHolders(withoutPreemption("weight -20"), "VI", ...killHaproxy), "lb1 lb1 lb1");
    assert.equal(simulateHolders(withoutPreemption(""), "VI", ...killHaproxy), "lb1 lb2 lb2");
    const backupPreempts = pair("priority 100\nnopreempt", "priority 90", "weight -20");
    assert.equal(simulateHolders(backupPreempts, "VI", ...killHaproxy), "lb1 lb2 lb2");
  });
});
