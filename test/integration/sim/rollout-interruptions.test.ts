// Tags: nightly
/** A rollout that is interrupted at any moment ends with one version on all nodes, which the journal names. */
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../sim/scenario/run.js";

/** The rollout takes about 200 ms, of which a reload takes 30. Each interruption starts at another offset. */
const DURATION_MS = 220;
const STEP_MS = 30;

const INTERRUPTIONS: Readonly<Record<string, string>> = {
  "the DC, which has the address, loses power": "crash alpha",
  "the first standby loses power": "crash beta",
  "all nodes lose power": "crash alpha beta gamma\nrun for=1s\nboot alpha beta gamma",
  "all daemons are killed, and the proxies keep running": "kill alpha beta gamma\nrestart alpha beta gamma",
  "the DC is partitioned": "partition alpha | beta gamma\nrun for=5s\nheal",
};

/** Returns the output of `files`, which includes everything that has not converged, and the address's holders. */
function interrupt(text: string, afterMs: number, interruption: string): readonly string[] {
  const scenario = `cluster alpha beta gamma token=1s
config
  primitive fence-all stonith:fence_sim
  primitive vip ocf:test:Dummy op monitor interval=5s
  primitive proxy ocf:test:Dummy op monitor interval=5s
  clone proxies proxy
  colocation vip-with-proxy inf: vip proxies
  location vip-on-alpha vip 100: alpha
run until=idle
crm file push old proxy /cert=old /key=old
run until=idle
crm file push new proxy /cert=${text} /key=${text}
run for=${afterMs}ms
${interruption}
run until=idle
files
holders vip`;
  const lines = runScenario(scenario, productionCore, readConfiguration).text.split("\n");
  return lines.slice(lines.indexOf("files")).flatMap((line) => (line.startsWith("| ") ? line.slice(2) : []));
}

describe("an interrupted rollout", () => {
  for (const [index, [name, interruption]] of Object.entries(INTERRUPTIONS).entries()) {
    for (const text of ["good", "unloadable", "unhealthy"]) {
      it(`of ${text} files converges when ${name}`, () => {
        const outcomes = new Set<string>();
        for (let afterMs = 1 + 6 * index; afterMs < (text === "good" ? DURATION_MS : 100); afterMs += STEP_MS) {
          const [result = "", ...lines] = interrupt(text, afterMs, interruption);
          const outcome = result.split(" ").slice(0, 2).join(" ");
          outcomes.add(outcome);
          const kept = outcome === "new outcome=committed" ? "good" : "old";
          const nodes = ["alpha", "beta", "gamma"].map((node) => `${node}: /cert=${kept} /key=${kept} current`);
          assert.deepEqual(lines, [...nodes, "vip: alpha"], `after ${afterMs} ms: ${result}\n${lines.join("\n")}`);
        }
        // The request itself can be lost.
        outcomes.delete("old outcome=committed");
        assert.deepEqual([...outcomes], [`new outcome=${text === "good" ? "committed" : "rolled-back"}`]);
      });
    }
  }
});
