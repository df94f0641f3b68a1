/** The statement and the cure of each kind of fault. The status, `crm why`, changes and the canary test all use these words. */

import { allResources, type Configuration } from "../../cib/configuration.js";
import { CLIENT_PORTS } from "../../cib/health/client-ports.js";
import type { Difference } from "../../cib/health/comparisons.js";
import type { ProbeDoubt, ProbeFailure } from "../../cib/health/probe-results.js";
import { describeOwner } from "../../cib/health/provider-reports.js";
import { WHOLE_NODE } from "../../cib/health/readiness.js";
import { cleanupCommand, nameInCommand, whyCommand } from "../../cib/setups/resource-names.js";
import { setupOf } from "../../cib/setups/setups.js";
import { at } from "../../model/collections.js";
import { type NodeName, type ResourceId, sortedNames } from "../../model/names.js";
import { shellQuote } from "../../model/shell.js";
import { describeSubject } from "../../model/subject.js";
import { adviseExpectation } from "./backend-advice.js";
import { backendCommand } from "./backend-command.js";
import { adviseRenewal, describeExpiry } from "./certificates.js";
import { type Fault, listNames } from "./faults.js";

/** `names` are the resources, backends or servers. `where` is ` on NODES`, or empty. */
interface FaultText<F> {
  statement(names: string, where: string, fault: F): string;
  /** An imperative clause. Absent if the cure depends on the placement, which `crm why` explains. */
  cure?(where: string, fault: F, configuration: Configuration): string;
}

const NOT_RUNNING = { statement: (names: string, where: string) => `${names} not running${where}` };
const repairServers = (where: string) =>
  `repair or enable the servers${where && ", or the network between the nodes and them"}`;

/** `cure` is what to do if the holder is at fault. */
const PROBE_DOUBT_TEXTS = {
  "holder-answers": {
    evidence: (holder) => `${holder} still answers connections`,
    advice: (cure) =>
      `try the address from a client; if that works, check the firewall of the other node; if not, ${cure}`,
  },
  "both-isolated": {
    evidence: () => "neither node reaches any host in that network",
    advice: () => "try the address from a client, and check the switch ports and the VLANs of both nodes",
  },
} satisfies Record<ProbeDoubt, { evidence(holder: NodeName): string; advice(cure: string): string }>;

export const FAULT_TEXTS = {
  failed: NOT_RUNNING,
  stopped: NOT_RUNNING,
  migrating: { statement: (names) => `the migration of ${names} has not finished` },
  unobserved: { statement: (names) => `${names} was left running on a node whose daemon has stopped` },
  unprobed: { statement: (names) => `${names} cannot be probed on a node that has not been unfenced` },
  unpromoted: { statement: (names, where) => `${names} has no promoted instance${where}` },
  starting: { statement: (names, where) => `${names} has not passed its check${where} yet` },
  restarting: {
    statement: (names, where) => `${names} has failed, and has not passed its check since it was restarted${where}`,
  },
  check: {
    statement: (names, where) => `check ${names} fails${where}`,
    cure: (where, { resource }) => `repair what ${resource} tests${where}`,
  },
  "empty-backend": {
    statement: (names, where) => `no server is up in backend ${names}${where}`,
    cure: repairServers,
  },
  "backup-only": {
    statement: (names, where) => `only backup servers are up in backend ${names}${where}`,
    cure: repairServers,
  },
  "server-down": {
    statement: (names, where, { isUnresolved }) =>
      `server ${names} ${isUnresolved ? "has no address in DNS" : "is down"} for the proxy${where}`,
    cure: repairServers,
  },
  readiness: {
    statement: (names, where, { resource, effect }) =>
      resource === WHOLE_NODE
        ? `the machine has a problem${where}`
        : `${names} ${effect === "warning" ? "has a warning" : "cannot start"}${where}`,
    cure: (where) => `correct the problem${where}`,
  },
  "slow-holder": {
    statement: (_names, where) => `addresses have been silent because their leases were renewed too late${where}`,
    cure: (where) =>
      `reduce the load or the packet loss${where}, or raise the token timeout with \`crm cluster timing\``,
  },
  difference: {
    statement: (_names, where, { difference }) =>
      `a failover would lose ${describeSubject(difference.subject)}${where}`,
    cure: (_where, { difference, node }, configuration) => adviseOnDifference(configuration, difference, node),
  },
  undelivered: {
    statement: (names, _where, { node, owner, failure }) => {
      if (owner?.kind === "outside") return `the provider delivers ${names} to ${describeOwner(owner)}`;
      const isOwn = owner?.kind === "node" && owner.node === node;
      const present =
        owner && !isOwn
          ? `, which still delivers ${names} to ${describeOwner(owner)}`
          : ` to deliver ${names} to ${node}`;
      return `waiting for the provider${present}${failure === undefined ? "" : `; the calls of ${node} fail: ${failure}`}`;
    },
    cure: (_where, fault, configuration) => adviseOnDelivery(configuration, fault),
  },
  "no-provider": {
    statement: (_names, where, { isRefused }) => `the provider's calls ${isRefused ? "are refused" : "fail"}${where}`,
    cure: (_where, { isRefused }) =>
      isRefused
        ? "correct the token, the address or the driver; until then the address cannot move"
        : "check the provider's status page, and the network; until the calls work, the address cannot move",
  },
  contested: {
    statement: (names, where) => `${names} has been taken back three times in ten minutes${where}`,
    cure: () => "stop whatever else assigns the address, such as a notify script; repairs are two minutes apart now",
  },
  "expired-certificate": {
    statement: (_names, _where, { certificate }) => describeExpiry(certificate, true),
    cure: (_where, { certificate }) => adviseRenewal(certificate),
  },
  "address-probe": {
    statement: (_names, where) => `the address probe fails${where}`,
    cure: (_where, fault, configuration) => {
      const cure = adviseOnProbe(configuration, fault, fault.node);
      return fault.doubt ? PROBE_DOUBT_TEXTS[fault.doubt].advice(cure) : cure;
    },
  },
} satisfies { readonly [Kind in Fault["kind"]]: FaultText<Fault & { readonly kind: Kind }> };

/** Returns the fault's row of the table. Its functions accept only faults of that kind. */
export function textOf({ kind }: Fault): FaultText<Fault> {
  return FAULT_TEXTS[kind] as FaultText<Fault>;
}

/** Returns the server, the backend or the resource that has the fault. `label` names a resource. */
export function subjectOf(fault: Fault, label = (id: ResourceId) => id): string {
  if ("server" in fault) return `${fault.backend}/${fault.server}`;
  return "backend" in fault ? fault.backend : label(fault.resource);
}

/** Returns one clause for the faults that resemble the first one. `label` names a primitive. Empty without faults. */
export function describeFaults(faults: readonly Fault[], label?: (id: ResourceId) => string): string {
  const [first] = faults;
  if (!first) return "";
  // This reason is a whole clause, which names the address.
  if (first.kind === "address-probe") {
    const evidence = first.doubt && PROBE_DOUBT_TEXTS[first.doubt].evidence(first.node);
    return evidence ? `${first.reason}; but ${evidence}, and no third node can confirm an outage` : first.reason;
  }
  const text = textOf(first);
  const alike = faults.filter(
    (each) => textOf(each) === text && (each.kind !== "check" || each.resource === first.resource),
  );
  const nodes = alike.flatMap(({ node }) => node ?? []);
  const where = nodes.length === alike.length ? ` on ${listNames(sortedNames(nodes))}` : "";
  const statement = text.statement(listNames(alike.map((each) => subjectOf(each, label))), where, first);
  if ("reason" in first) return `${statement} (${first.reason})`;
  const check = text === NOT_RUNNING ? describeFaults(faults.filter(({ kind }) => kind === "check")) : "";
  return check ? `${statement}, because ${check}` : statement;
}

/** Returns the cure of the first fault, the command that shows more, and the setting that ends a false alarm. */
export function adviseOnFaults(configuration: Configuration, faults: readonly Fault[]): string {
  const first = at(faults, 0);
  const why = `\`${whyCommand(configuration, first.resource)}\``;
  const cure = textOf(first).cure?.("", first, configuration);
  if (cure === undefined) return `${why} says what to do`;
  if (first.kind === "address-probe" || first.kind === "expired-certificate") return cure;
  const ofBackends = faults.filter((fault) => "backend" in fault);
  return `${cure}; see ${why}${"backend" in first ? `; ${adviseExpectation(configuration, ofBackends)}` : ""}`;
}

/** Returns the cure for a failure of the address probe, and the setting that ends a false alarm. */
export function adviseOnProbe(
  configuration: Configuration,
  { cause, resource, port, protocol, backendName }: ProbeFailure,
  holder: NodeName,
): string {
  const command = (ports: string) => `\`${portCommand(configuration, resource, ports)}\``;
  switch (cause) {
    case "duplicate":
      return `remove the address from that host; if it is a router with proxy ARP, run \`crm resource param ${shellQuote(resource)} set conflict_wait 0\``;
    case "limit":
      return `raise maxconn, or find the clients that hold the connections with \`ss -tn\` on ${holder}`;
    case "not-accepting":
      return `the server on ${holder} hangs, or has reached its connection limit: restart it, or raise the limit`;
    case "server-errors":
      return `repair its servers, which still pass their checks, with the help of their logs; if the errors are intended, run \`${backendCommand("expect", [backendName ?? "BACKEND", "optional"], nameInCommand(configuration, resource, "server"))}\``;
    case "no-listener":
      return `start the server on ${holder} if it is stopped, or make it listen on that address; if clients use other ports, run ${command("PORT")}${protocol ? "" : `; for UDP, write ${port}/udp`}`;
    case "blocked":
      return `open ${port === undefined ? "the port" : `port ${port}`} in the firewall of ${holder}, and check its routes; if the firewall is meant to admit only clients, turn the probe off with ${command("none")}`;
    case "check":
      return `make the server on ${holder} answer on that address, and open its port in the firewall; if it is meant to answer only clients, turn the probe off with ${command("none")}`;
  }
}

function adviseOnDelivery(
  configuration: Configuration,
  { resource, node, owner, failure, isBlind }: Extract<Fault, { readonly kind: "undelivered" }>,
): string {
  if (owner?.kind === "outside") {
    const name = nameInCommand(configuration, resource, "serving");
    return `the cluster leaves it there; to take it back, run \`crm resource move ${shellQuote(name)} ${shellQuote(node)}\``;
  }
  const manual = `assign the address to ${node} by hand at the provider`;
  const other = owner?.kind === "node" && owner.node !== node ? `, or let ${owner.node} run the service again` : "";
  if (failure !== undefined) return `the cluster keeps trying; to end the outage sooner, ${manual}${other}`;
  return `the cluster keeps asking, except in maintenance; if this lasts, ${manual}${isBlind ? ", and check that node's firewall" : ""}`;
}

/** Returns a phrase such as `port 443: blocked by its firewall`. */
export function describeDifference({ subject, reason }: Difference): string {
  return `${describeSubject(subject)}: ${reason}`;
}

/** Returns the cure for a difference between the standby `node` and the holder. */
export function adviseOnDifference(
  configuration: Configuration,
  { kind, resource, subject }: Difference,
  node: NodeName,
): string {
  const unused = `if clients do not use it, name their ports with \`${portCommand(configuration, resource, "PORT")}\``;
  switch (kind) {
    case "network":
      return `check the switch port and the VLAN of ${node}`;
    case "listeners":
      return `make the server on ${node} listen on ${describeSubject(subject)} of the virtual address, or of all addresses; ${unused}`;
    case "firewall":
      return `open ${describeSubject(subject)} in the firewall of ${node}, and save the rule; ${unused}`;
    case "route":
      return `add a default route on ${node}`;
    case "backends":
      return `check that the firewall and the routes of ${node} let it reach the servers, and that its proxy has loaded the holder's configuration`;
    case "sites":
      return `give the proxy on ${node} the holder's configuration and files, for example with \`crm file push\`, and reload it`;
    case "certificates":
      return `install the current certificate on ${node} and reload its proxy, for example with \`crm file push\``;
    case "experience":
      return `check that the server on ${node} listens on the address, and that node's firewall, routes and switch port; then run \`${cleanupCommand(configuration, resource, node)}\` and \`crm cluster drill\``;
  }
}

/** Returns the command that states the ports of an address resource. */
export function portCommand(configuration: Configuration, resource: ResourceId, ports: string): string {
  const setup = findOwner(configuration, resource);
  return setup
    ? `crm setup ${shellQuote(setup.kind)} --name ${shellQuote(setup.name)} --port ${shellQuote(ports)}`
    : `crm resource meta ${shellQuote(resource)} set ${shellQuote(CLIENT_PORTS)} ${shellQuote(ports)}`;
}

function findOwner(configuration: Configuration, id: ResourceId) {
  const resource = allResources(configuration).find((each) => each.id === id);
  return resource && setupOf(resource);
}
