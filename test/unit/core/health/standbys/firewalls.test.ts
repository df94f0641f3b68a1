/** Which ports of a holder's own address the rounds keep trying. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { NO_CONDITIONS } from "../../../../../src/core/cib/health/conditions.js";
import type { ProbeFailure } from "../../../../../src/core/cib/health/probe-results.js";
import { findClosedPorts, planFirewallTests } from "../../../../../src/core/health/standbys/firewalls.js";
import type { ClosedPort } from "../../../../../src/core/health/standbys/observations.js";
import { planComparisons } from "../../../../../src/core/health/standbys/plan.js";
import { EMPTY_SURVEY } from "../../../../../src/core/health/survey/survey.js";
import { publicText } from "../../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../../src/core/model/records.js";
import { converged } from "../../resources/scheduler/run-transitions.js";
import { cluster, toSnapshot } from "../../resources/scheduler/small-cluster.js";

const PORT = { address: "198.18.0.100", port: 80 };
const LINES = [
  "property stonith-enabled=false",
  `primitive vip ocf:quorate:vip params ip=${PORT.address} meta client-ports=80`,
  "location first vip 100: n1",
];
const PAIR = converged(cluster(["n1", "n2"], readConfiguration(LINES, { n1: 1, n2: 2 })));
const FAILURE: ProbeFailure = { ...PORT, cause: "blocked", resource: "vip", reason: publicText`no answer`, since: 0 };

/** The port of the holder's own address. `outage`: the address probe fails too. */
type PortState = "open" | "closed" | "outage";

/** Runs one round for each state, and returns whether each has tried the port. */
function triedInRounds(states: readonly PortState[]): boolean[] {
  const { services } = planComparisons(toSnapshot(PAIR));
  const surveys = mapValues(PAIR.status.nodes, (_, node) => ({
    groups: [{ services: ["vip"], offer: { ...EMPTY_SURVEY, listeners: [PORT] } }],
    interfaces: [{ addresses: [PORT.address], ownAddress: node, ownPorts: [80], hasDefaultRoute: true }],
    idle: [],
    answering: [],
  }));
  let closed: readonly ClosedPort[] = [];
  return states.map((state) => {
    const probes = { vip: { ports: [], answered: [], isProbed: true, failures: state === "outage" ? [FAILURE] : [] } };
    const nodes = mapValues(PAIR.status.nodes, (node, name) =>
      name === "n1" ? { ...node, conditions: { ...NO_CONDITIONS, probes } } : node,
    );
    const status = { ...PAIR.status, nodes };
    const seen = {
      configuration: PAIR.configuration,
      initialStatus: status,
      status,
      surveys,
      firewalls: {},
      closed,
      now: 0,
    };
    const ports =
      planFirewallTests(seen, services)
        .get("n2")
        ?.find(({ address }) => address === "n1")?.ports ?? [];
    const [accepted, unanswered] = state === "open" ? [ports, []] : [[], ports];
    const result = { address: "n1", isRouted: false, isIsolated: false, accepted, refused: [], unanswered };
    closed = findClosedPorts({ ...seen, firewalls: { n2: [result] } }, services);
    return ports.includes(PORT.port);
  });
}

test("a closed port is tried twice, and then left alone", () => {
  assert.deepEqual(triedInRounds(["closed", "closed", "closed", "closed"]), [true, true, false, false]);
});

test("only two rounds in a row confirm that a port is closed", () => {
  assert.deepEqual(triedInRounds(["closed", "open", "closed", "closed", "closed"]), [true, true, true, true, false]);
});

test("a closed port is tried again during an outage, and needs a new confirmation after it", () => {
  const tried = triedInRounds(["closed", "closed", "outage", "outage", "closed", "closed", "closed"]);
  assert.deepEqual(tried, [true, true, true, true, true, true, false]);
});
