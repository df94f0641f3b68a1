/**
 * Compares each standby with the holder of each service. See docs/internals/service-health.md.
 *
 * Never: a result stops anything, or delays a recovery.
 */

import type { Subsystem } from "../context/subsystem.js";
import { removeDrillRemains } from "./drill-remains.js";
import { handleFirewallResults, handleSurvey } from "./rounds.js";
import { advanceComparisons, comparisonDeadline } from "./schedule.js";
import { INITIAL_STANDBYS_DC_STATE, type NodeState } from "./state.js";

export const STANDBYS = {
  name: "standbys",

  initialDcState: () => INITIAL_STANDBYS_DC_STATE,
  inputs: {
    "node-surveyed": (context, { origin, survey }) =>
      context.send([origin.view.node], { kind: "node-surveyed", ...origin, ...(survey && { survey }) }),
    "firewalls-tested": (context, { origin, results }) =>
      context.send([origin.view.node], { kind: "firewalls-tested", ...origin, results }),
  },
  messagesFromDc: {
    "survey-node": (context, { view, round, request }) =>
      context.emit({ kind: "survey-node", origin: { view, round }, request }),
    "test-firewalls": (context, { view, round, tests }) =>
      context.emit({ kind: "test-firewalls", origin: { view, round }, tests }),
  },
  messagesToDc: {
    "node-surveyed": (context, message, from) => handleSurvey(context, from.node, message),
    "firewalls-tested": (context, message, from) => handleFirewallResults(context, from.node, message),
  },
  reconcile(context) {
    advanceComparisons(context);
    removeDrillRemains(context);
  },
  deadline: comparisonDeadline,
} as const satisfies Subsystem<NodeState>;
