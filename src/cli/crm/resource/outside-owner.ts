/** Lets `crm resource move` take a provider's address from a server outside the cluster, which the cluster never does by itself. */
import { isPartOf } from "../../../core/change/change.js";
import { providerAddresses } from "../../../core/cib/addresses/provider-addresses.js";
import { addressesOf, setupContaining } from "../../../core/cib/setups/setups.js";
import type { ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { describeActivityExceptDrains } from "../../operations/activity.js";
import { outsideOwner, takeRequest, waitUntilDelivered } from "../../operations/changes/switches.js";
import type { Confirmation } from "../../operations/pending-changes.js";
import type { Session } from "../../operations/session.js";

interface Claim {
  /** The question to ask before the move. */
  readonly confirmation: Confirmation;
  /** Has the new holder take the addresses, and waits for the provider. Throws CommandError. */
  finish(): Promise<void>;
}

/**
 * Returns the claim for the addresses that move with `resource`, or undefined if no other server has any of them.
 * Throws CommandError unless the user may take them.
 */
export async function planClaim(
  session: Session,
  state: ClusterState,
  resource: ResourceId,
): Promise<Claim | undefined> {
  const { configuration } = state.revision;
  const siblings = setupContaining(configuration, resource)?.vips ?? [];
  const foreign = providerAddresses(configuration)
    .filter((vip) => siblings.includes(vip) || isPartOf(state, vip.id, resource))
    .flatMap((vip) => {
      const server = outsideOwner(state, vip.id);
      return server === undefined
        ? []
        : { id: vip.id, text: `${addressesOf(vip).join(", ")} from the server ${server}` };
    });
  if (!session.isLive || foreign.length === 0) return undefined;
  const ids = foreign.map(({ id }) => id);
  for (const id of ids) await session.validate(takeRequest(id, state.self));
  const options = { ids, prefix: "the move was requested, but", takesFromOutside: true };
  return {
    confirmation: {
      question: `Do you want to take ${foreign.map(({ text }) => text).join(" and ")}, outside the cluster`,
    },
    finish: async () => {
      await waitUntilDelivered(session, describeActivityExceptDrains, options);
      session.info(`the provider delivers ${ids.join(", ")} to the cluster again`);
    },
  };
}
