/** Looks at a service from the network. The monitors are local, so they notice neither a firewall nor a duplicate address. */

import { setTimeout as delay } from "node:timers/promises";
import type { Primitive } from "../../../core/cib/configuration.js";
import { findCheck } from "../../../core/cib/health/checks.js";
import { addressesOf } from "../../../core/cib/setups/setups.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import { OcfRc } from "../../../core/model/ocf.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { HOST_PROXIES, type HostReport } from "../../../core/protocol/host-tasks.js";
import type { Finding } from "../../../status/health/findings.js";
import { CommandError } from "../../common/command-error.js";
import { primitivesIn } from "../../operations/object-names.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import type { Session } from "../../operations/session.js";
import { chooseClient, runTrial, type Trial, trialOf, withAddress } from "../setup/address-trial.js";
import { query } from "../setup/hosts.js";

const MAX_ADDRESSES = 2;
const MAX_TRIALS = 4;
const TIMEOUT_MS: Millis = 10_000;
const HTTP_PORT = 80;

/** `suspect` is the primitive whose logs may explain the problem. */
export type Observation =
  | { readonly kind: "note"; readonly text: string }
  | { readonly kind: "problem"; readonly text: string; readonly suspect?: Pick<Finding, "resource" | "nodes"> };

interface Route {
  readonly client: NodeName;
  readonly holder: NodeName;
  readonly address: string;
}

/** `ids` are the primitives and checks of services that seem up. Only root may run these tests. */
export async function observeFromNetwork(
  session: Session,
  state: ClusterState,
  ids: readonly ResourceId[],
): Promise<Observation[]> {
  if (!session.isLive) return [];
  const parts = [...new Set(ids)].flatMap((id) => primitivesIn(state, id));
  const vips = parts.filter(({ agent }) => agent.provider === "quorate" && agent.type === "vip");
  const results = vips.slice(0, MAX_ADDRESSES).map((vip) => {
    const examination = examine(session, state, vip, parts).catch((error): Observation[] => {
      if (!(error instanceof CommandError)) throw error;
      return [{ kind: "note", text: `${vip.id} was not tried from the network: ${error.message}.` }];
    });
    const timeout: Observation = { kind: "problem", text: `the test of ${vip.id} has timed out` };
    return Promise.race([examination, delay(TIMEOUT_MS, [timeout], { ref: false })]);
  });
  return (await Promise.all(results)).flat();
}

async function examine(
  session: Session,
  state: ClusterState,
  vip: Primitive,
  parts: readonly Primitive[],
): Promise<Observation[]> {
  const addresses = addressesOf(vip);
  const [address] = addresses;
  const [holder] = findActiveNodes(vip.id, state, Date.now());
  if (!address || !holder) return [];
  const duplicates = await query<string[]>(session, holder, "find-duplicates", addresses.join(" "));
  if (duplicates.length > 0)
    return duplicates.map((each) => ({
      kind: "problem",
      text: `another host answers for ${each} besides ${holder}; unless it is a router with proxy ARP, remove the address there (\`arping -I INTERFACE ${each}\` on ${holder} shows its MAC address)`,
    }));
  const route = { client: chooseClient(state, holder), holder, address };
  const trials = parts
    .flatMap(({ id }) => findCheck(state.revision.configuration, id) ?? [])
    .flatMap((check) => trialOf(check) ?? []);
  const results = await Promise.all([
    ...trials.slice(0, MAX_TRIALS).map((trial) => tryPort(session, route, trial.id, trial)),
    tryProxy(session, route, parts),
  ]);
  const observations = results.flat();
  if (observations.length > 0) return observations;
  return [{ kind: "note", text: `${address} was not tried from the network: no check names a port for clients.` }];
}

async function tryPort(
  session: Session,
  { client, holder, address }: Route,
  resource: ResourceId,
  trial: Trial,
): Promise<Observation> {
  const result = await runTrial(session, client, withAddress(trial, address));
  const port = `port ${trial.port} of ${address}`;
  if (result?.rc === OcfRc.ok) return { kind: "note", text: `${client} reaches ${port}.` };
  if (result?.rc !== OcfRc.degraded) return { kind: "note", text: `${client} could not try ${port}.` };
  return {
    kind: "problem",
    text: `${client} is not served on ${port} (${result.reason}); if clients use that port, check the firewall of ${holder}, and that the service listens on that address`,
    suspect: { resource, nodes: [holder] },
  };
}

/** Tries each port on which a proxy among `parts` accepts clients of the address. */
async function tryProxy(session: Session, route: Route, parts: readonly Primitive[]): Promise<Observation[]> {
  const { holder, address } = route;
  const program = HOST_PROXIES.find((each) => parts.some(({ agent }) => agent.type === each));
  const proxy = parts.find(({ agent }) => agent.type === program);
  if (!program || !proxy) return [];
  const { programs } = await query<HostReport>(session, holder, "report", "");
  const { listeners } = programs[program];
  const hosts = [address, address.includes(":") ? "::" : "0.0.0.0"];
  const ports = listeners.flatMap((listener) => {
    const colon = listener.lastIndexOf(":");
    return hosts.includes(listener.slice(0, colon)) ? Number(listener.slice(colon + 1)) : [];
  });
  if (ports.length === 0 && listeners.length > 0)
    return [{ kind: "note", text: `On ${holder}, ${program} listens only on ${listeners.join(", ")}.` }];
  const lowest = [...new Set(ports)].sort((a, b) => a - b).slice(0, MAX_TRIALS);
  return Promise.all(lowest.map((port) => tryProxyPort(session, route, proxy.id, port)));
}

/** A proxy accepts connections even if it cannot serve them, so the HTTP port also gets a request. */
async function tryProxyPort(session: Session, route: Route, resource: ResourceId, port: number): Promise<Observation> {
  const { client, holder, address } = route;
  const trial = { id: `${resource}-${port}`, port, params: { target: `tcp://localhost:${port}` } };
  const connection = await tryPort(session, route, resource, trial);
  if (connection.kind === "problem" || port !== HTTP_PORT) return connection;
  const request = withAddress({ ...trial, params: { target: "http://localhost/", status: "200-499" } }, address);
  const result = await runTrial(session, client, request);
  if (result?.rc !== OcfRc.degraded) return connection;
  return {
    kind: "problem",
    text: `${client} connects, but its request for ${request.params.target} fails (${result.reason}); unless ${resource} serves only certain names or paths, check its servers, rules and connection limits`,
    suspect: { resource, nodes: [holder] },
  };
}
