/** Resolves the host names of health checks, which the validation in the core cannot do. */
import { lookup } from "node:dns/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { allResources, type Configuration } from "../../core/cib/configuration.js";
import { addressesOf } from "../../core/cib/setups/setups.js";
import {
  describeCheckOfAddress,
  guardedAddresses,
  listCheckedHosts,
} from "../../core/cib/validation/guarded-addresses.js";
import { type Issue, Issues } from "../../core/cib/validation/issue.js";
import type { Millis } from "../../core/model/duration.js";
import { canonicalAddress, parseIpAddress } from "../../core/model/ip-address.js";

const LOOKUP_TIMEOUT_MS: Millis = 2000;

/**
 * Returns an error for each check whose host name resolves to an address that it guards, if `changed` has the check or
 * the address. Only this node resolves the name.
 */
export async function findCheckedNameIssues(
  changed: Configuration,
  configuration: Configuration,
  resolve = resolveName,
): Promise<readonly Issue[]> {
  const issues = new Issues();
  const resources = allResources(changed);
  const named = listCheckedHosts(configuration).filter(({ host }) => !parseIpAddress(host));
  const lookups = named.map(async (checked) => {
    const guarded = guardedAddresses(configuration, checked.check);
    const isChanged = resources.some(
      (each) => each.id === checked.check.id || addressesOf(each).some((address) => guarded.includes(address)),
    );
    if (guarded.length === 0 || !isChanged) return;
    const address = (await resolve(checked.host)).find((each) => guarded.includes(each));
    if (address) issues.error(checked.path, describeCheckOfAddress(checked, address));
  });
  await Promise.all(lookups);
  return issues.list;
}

async function resolveName(name: string): Promise<string[]> {
  const answers = await Promise.race([
    lookup(name, { all: true }).catch(() => []),
    sleep(LOOKUP_TIMEOUT_MS, [], { ref: false }),
  ]);
  return answers.map(({ address }) => canonicalAddress(address));
}
