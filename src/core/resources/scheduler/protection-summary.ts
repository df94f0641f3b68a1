/** The protection of a resource on all nodes, in one line. */
import { mayBeTranslated } from "../../cib/addresses/provider-addresses.js";
import { mayBeUnit } from "../../cib/agent-traits.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { NodeName } from "../../model/names.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";
import { getOwn } from "../../model/records.js";
import { describeProtection, type Protection, type ProtectionScope, protectionOf } from "./protection.js";
import type { PrimitiveSettings } from "./resolve/settings.js";

export interface ProtectionSummary {
  /** Such as `lease`, or `fence device f1, f2 on lb1 lb2; nothing (...) on lb3`. */
  readonly text: PublicText;
  /** The loss of some node would leave the resource down, or could make it run twice against the administrator's choice. */
  readonly hasGap: boolean;
}

export function summarizeProtection(scope: ProtectionScope, resource: PrimitiveSettings): ProtectionSummary {
  const answers = scope.settings.nodes.map(({ name }) => ({ name, protection: protectionOf(scope, resource, name) }));
  const devices = new Set(
    answers.flatMap(({ protection: each }) => (each.kind === "fence-device" ? each.devices : [])),
  );
  const leaking = nodesWithLeftovers(scope, resource);
  const describe = (protection: Protection) => {
    const isFenced = protection.kind === "fence-device" || protection.kind === "watchdog";
    if (isFenced && leaking.length > 0)
      return publicText`nothing (a stop leaves processes running on ${joinPublic(leaking, " ")}: may run twice after a move)`;
    if (protection.kind === "lease" && mayBeTranslated(scope.input.configuration, resource.id))
      return publicText`lease, but nothing if the provider translates the address (not tested)`;
    const text = describeProtection(
      protection.kind === "fence-device" ? { ...protection, devices: [...devices] } : protection,
    );
    return isFenced && isUntestedUnit(scope, resource)
      ? publicText`${text}, but nothing if a stop leaves processes running (not tested now)`
      : text;
  };
  const groups = [...Map.groupBy(answers, ({ protection }) => describe(protection))];
  const parts = groups.map(([text, group]) => {
    const nodes = group.map(({ name }) => name);
    return groups.length === 1 ? text : publicText`${text} on ${joinPublic(nodes, " ")}`;
  });
  return {
    text: joinPublic(parts, "; "),
    hasGap: answers.some(({ protection: { kind } }) => kind === "nothing") || leaking.length > 0,
  };
}

/**
 * Returns the nodes on which a stop of the unit would leave processes running. `protectionOf` ignores this, because such a
 * unit must still be fenced and recovered like any other.
 */
function nodesWithLeftovers({ settings }: ProtectionScope, { id }: PrimitiveSettings): NodeName[] {
  return settings.nodes.flatMap(({ name, conditions }) =>
    getOwn(conditions.readiness, id)?.leavesProcesses ? name : [],
  );
}

/** Returns whether the resource is a unit without the readiness tests on which `nodesWithLeftovers` relies. */
function isUntestedUnit({ input }: ProtectionScope, { agent, managed, targetRole }: PrimitiveSettings): boolean {
  if (!mayBeUnit(agent) || input.status.imported) return false;
  return !managed || targetRole === "Stopped" || clusterProperty(input.configuration, "readiness-check-interval") === 0;
}
