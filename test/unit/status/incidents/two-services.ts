/** A simulated cluster with the address `web` on gamma, and the group `db` of an address and a server on alpha. */
import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { parseScenario } from "../../../../sim/scenario/syntax.js";
import { runVerb } from "../../../../sim/scenario/verbs.js";
import type { JournalEntry } from "../../../../src/core/journal/entry.js";

const SET_UP = `
cluster alpha beta gamma token=1s boot=never
config
  primitive web ocf:quorate:vip params ip=198.18.0.100 meta allow-migrate=true
  primitive db-vip ocf:quorate:vip params ip=198.18.0.101 meta allow-migrate=true
  primitive server ocf:test:Dummy meta requires=nothing op monitor interval=2s
  group db db-vip server
  location web-home web 100: gamma
  location db-home db 100: alpha
run until=idle
run for=3s`;

/** Returns the journal of beta after these steps of a scenario. */
export function journalAfter(...steps: readonly string[]): readonly JournalEntry[] {
  return journalWithCore(productionCore, steps);
}

export function journalWithCore(core: typeof productionCore, steps: readonly string[]): readonly JournalEntry[] {
  const scenario = new Scenario(core, "events");
  for (const { verb, words, body } of parseScenario([SET_UP, ...steps, "run for=8s"].join("\n")))
    runVerb(scenario, verb, words, body, readConfiguration);
  return scenario.world.journalOf("beta");
}
