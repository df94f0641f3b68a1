/** The parameters of the addresses that a provider moves. See docs/internals/providers.md. */
import type { ResourceId } from "../../model/names.js";
import { isProviderAddress } from "../agent-traits.js";
import { type Configuration, type Primitive, primitivesOf } from "../configuration.js";

/** The drivers that `provider` can name without a path. Each needs a token. */
export const SHIPPED_DRIVERS: readonly string[] = ["hetzner"];

export function providerAddresses({ resources }: Configuration): Primitive[] {
  return resources.flatMap(primitivesOf).filter(({ agent }) => isProviderAddress(agent));
}

/**
 * Returns whether the packets for the resource's address may arrive with another destination, and so bypass the lease's gate.
 * The cluster cannot see that, but the provider of a shipped driver is known not to translate.
 */
export function mayBeTranslated(configuration: Configuration, resource: ResourceId): boolean {
  const address = providerAddresses(configuration).find(({ id }) => id === resource);
  return address?.params.some(({ values: { provider } }) => provider && !SHIPPED_DRIVERS.includes(provider)) ?? false;
}

/** Returns the rest of a sentence about the parameter `provider`, or undefined if the value is valid. */
export function providerProblem(value: string): string | undefined {
  if (SHIPPED_DRIVERS.includes(value) || /^\/\S*[^\s/]$/.test(value)) return undefined;
  return `must be ${SHIPPED_DRIVERS.join(", ")} or the absolute path of a driver, without spaces`;
}

/** Returns the rest of a sentence about the parameter `endpoint` or `metadata_url`, or undefined if it is valid. */
export function endpointProblem(value: string): string | undefined {
  if (/^https?:\/\/[^\s/@]+(\/\S*)?$/.test(value) && URL.canParse(value)) return undefined;
  return "must be an https:// or http:// URL without a user or a password";
}
