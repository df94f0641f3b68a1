/** The protection of a resource on all nodes, in one line. */
import { mayBeTranslated } from "../../cib/addresses/provider-addresses.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";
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
  const describe = (protection: Protection) => {
    if (protection.kind === "lease" && mayBeTranslated(scope.input.configuration, resource.id))
      return publicText`lease, but nothing if the provider translates the address (not tested)`;
    return describeProtection(
      protection.kind === "fence-device" ? { ...protection, devices: [...devices] } : protection,
    );
  };
  const groups = [...Map.groupBy(answers, ({ protection }) => describe(protection))];
  const parts = groups.map(([text, group]) => {
    const nodes = group.map(({ name }) => name);
    return groups.length === 1 ? text : publicText`${text} on ${joinPublic(nodes, " ")}`;
  });
  return {
    text: joinPublic(parts, "; "),
    hasGap: answers.some(({ protection: { kind } }) => kind === "nothing"),
  };
}
