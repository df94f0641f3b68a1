/**
 * The cluster's options as the scheduler uses them, each read once, under each of its names, with its default (Pacemaker
 * Explained, "Cluster Options"). A value that cannot be read counts as the default.
 */
import type { Configuration, Values } from "../../cib/configuration.js";
import { readOption } from "../../cib/option.js";
import { CLUSTER_PROPERTIES, type PropertyName } from "../../cib/option-tables.js";
import type { RuleFacts } from "../cluster/node.js";
import type { NoQuorumPolicy, Options } from "../cluster/options.js";
import { evaluateSets } from "./attribute-sets.js";

/** This set counts before all others, whatever their scores. */
const FOREMOST_SET = "cib-bootstrap-options";

/** All properties as text, rules evaluated. */
export function propertiesOf({ properties, propertySets }: Configuration, facts: RuleFacts): Values {
  const sets = propertySets?.map((set) =>
    set.id === FOREMOST_SET ? { ...set, score: Number.POSITIVE_INFINITY } : set,
  );
  return evaluateSets(properties, sets, facts);
}

/** `everQuorate`: no node is fenced for want of a quorum that this partition never had. */
export function readOptions(values: Values, everQuorate: boolean): Options {
  const read = <Name extends PropertyName>(name: Name) => readOption(CLUSTER_PROPERTIES, values, name);
  const fencingEnabled = read("stonith-enabled");
  return {
    values,
    fencingEnabled,
    fencingAction: read("stonith-action"),
    fencingTimeout: read("stonith-timeout"),
    watchdogTimeout: read("stonith-watchdog-timeout"),
    startupFencing: read("startup-fencing"),
    concurrentFencing: read("concurrent-fencing"),
    priorityFencingDelay: read("priority-fencing-delay"),
    nodePendingTimeout: read("node-pending-timeout"),
    noQuorumPolicy: noQuorumPolicy(read("no-quorum-policy"), fencingEnabled, everQuorate),
    symmetric: read("symmetric-cluster"),
    maintenance: read("maintenance-mode"),
    startFailureIsFatal: read("start-failure-is-fatal"),
    stopAll: read("stop-all-resources"),
    probes: read("enable-startup-probes"),
    stopOrphans: read("stop-orphan-resources"),
    stopOrphanActions: read("stop-orphan-actions"),
    removeAfterStop: read("remove-after-stop"),
    shutdownLock: read("shutdown-lock"),
    shutdownLockLimit: read("shutdown-lock-limit"),
    placement: read("placement-strategy"),
    health: read("node-health-strategy"),
    healthBase: read("node-health-base"),
    healthScores: {
      red: read("node-health-red"),
      yellow: read("node-health-yellow"),
      green: read("node-health-green"),
    },
    clusterDelay: read("cluster-delay"),
    batchLimit: read("batch-limit"),
    migrationLimit: read("migration-limit"),
  };
}

function noQuorumPolicy(text: string | undefined, fencingEnabled: boolean, everQuorate: boolean): NoQuorumPolicy {
  switch (text) {
    case "freeze":
    case "ignore":
    case "demote":
      return text;
    case "suicide":
    case "fence":
      return fencingEnabled && everQuorate ? "suicide" : "stop";
    default:
      return "stop";
  }
}
