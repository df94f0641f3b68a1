/** The `ready` action: could the addresses be added on this node? It changes nothing. */
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { OcfRc } from "../../../core/model/ocf.js";
import { shellQuote } from "../../../core/model/shell.js";
import { hasCapability } from "../../../linux/capabilities.js";
import { AF_INET, addressBytes, familyOf } from "../../../linux/inet.js";
import { readSetting } from "../../../linux/sysctl.js";
import { type AgentCall, AgentFailure } from "../agent.js";
import { assign, requireNoConflict } from "./addresses.js";
import { runNft } from "./handover/nft.js";
import { type Assignment, type Network, readNetwork } from "./network.js";
import { parseAddresses, type VipSettings } from "./settings.js";

/** Unlike a start, the check of a proposed address delays nobody. */
const PROPOSAL_WAIT_MS: Millis = 500;

export async function checkReadiness(call: AgentCall, settings: VipSettings): Promise<void> {
  const network = await readNetwork();
  requireAddable(assign(network, settings));
  if (call.proposal.isStrict) await checkProposal(call, settings, network);
  if (!hasCapability("CAP_NET_RAW"))
    throw new AgentFailure(OcfRc.degraded, `addresses cannot be announced ${without("CAP_NET_RAW")}`);
}

/** Throws unless this process could add the addresses, and their interfaces work. */
export function requireAddable(wanted: readonly Assignment[]): void {
  for (const each of wanted) checkInterface(each);
  if (!hasCapability("CAP_NET_ADMIN"))
    throw new AgentFailure(OcfRc.insufficientPrivileges, `addresses cannot be added ${without("CAP_NET_ADMIN")}`);
}

function without(capability: string): string {
  return `without the capability ${capability}: run quorated as root, and do not remove it from the bounding set`;
}

/** Throws if an address that is about to be configured is in use or unsuitable (docs/internals/service-health.md). */
async function checkProposal(call: AgentCall, settings: VipSettings, network: Network): Promise<void> {
  const proposed = parseAddresses(call.proposal.newAddresses.join(" "));
  const advice = "choose an unused address, or stop the program that added it, such as keepalived";
  const present = network.ownCopies(proposed, settings);
  failOnFirst(present.map(({ address, link }) => `${address} is already on ${link.name}: ${advice}`));
  const wanted = assign(network, settings, proposed);
  failOnFirst(wanted.map(reservedAddressProblem));
  await requireNoConflict(wanted, settings.conflictWaitMs > 0 ? PROPOSAL_WAIT_MS : 0, call.signal);
  for (const { address, link } of wanted) {
    const other = network.localNetwork(address, link) ? undefined : network.connectedLink(address);
    if (other)
      throw new AgentFailure(
        OcfRc.degraded,
        `${address} is in the network of ${other.name}, not of ${link.name}: check nic`,
      );
  }
  // For `list tables`, nft 1.0.6 reads every rule and set element of the host. Few hosts have a flowtable.
  await runNft("list flowtables", call.environment, call.signal).catch((error) => {
    throw new AgentFailure(OcfRc.degraded, `moves will close connections, because ${errorSummary(error)}`);
  });
}

function failOnFirst(problems: readonly (string | undefined)[]): void {
  const problem = problems.find((each) => each !== undefined);
  if (problem) throw new AgentFailure(OcfRc.error, problem);
}

function checkInterface(wanted: Assignment): void {
  const { name, state } = wanted.link;
  if (state === "down")
    throw new AgentFailure(OcfRc.error, `${name} is down: run 'ip link set dev ${shellQuote(name)} up'`, {
      lacksInterface: true,
    });
  failOnFirst([
    state === "no-carrier" ? `${name} has no carrier: check its cable and switch port` : ipv6Problem(wanted),
  ]);
}

/**
 * Returns why an IPv6 address cannot be used on its interface, or undefined if it can. The kernel removes the setting
 * altogether from an interface whose MTU is too small for IPv6 (RFC 8200, section 5).
 */
function ipv6Problem({ address, link: { name } }: Assignment): string | undefined {
  if (familyOf(address) === AF_INET) return undefined;
  const setting = `net/ipv6/conf/${name}/disable_ipv6`;
  const disabled = readSetting(setting);
  if (disabled === undefined)
    return `${name} has no IPv6: check that its MTU is at least 1280, and that the kernel has IPv6 enabled`;
  return disabled === 0 ? undefined : `IPv6 is disabled on ${name}: run 'sysctl ${shellQuote(setting)}=0'`;
}

/**
 * Returns a message if the address is reserved. The first and last address of an IPv4 network are reserved, except in a
 * /31 (RFC 3021).
 */
function reservedAddressProblem({ address, prefix, link }: Assignment): string | undefined {
  if (familyOf(address) !== AF_INET || prefix > 30) return undefined;
  const size = 2 ** (32 - prefix);
  const host = addressBytes(address).readUInt32BE() % size;
  if (host !== 0 && host !== size - 1) return undefined;
  return `${address} is the network or broadcast address of the /${prefix} on ${link.name}: choose an unused host address`;
}
