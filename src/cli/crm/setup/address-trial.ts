/** Repeats the local checks of a set-up through its addresses. A local check passes despite a firewall or a wrong `bind`. */

import type { Values } from "../../../core/cib/configuration.js";
import { type CheckTarget, checkedPort, parseCheck, passwordOrigin } from "../../../core/cib/health/check-settings.js";
import { type ConfiguredCheck, findCheck } from "../../../core/cib/health/checks.js";
import { addressesOf } from "../../../core/cib/setups/setups.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { OcfRc } from "../../../core/model/ocf.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { SetupPlan } from "../../../formats/setups/configuration.js";
import { RequestError } from "../../common/command-error.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import type { Session } from "../../operations/session.js";

const TIMEOUT_MS = 15_000;
const LOOPBACK = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;

export interface Trial {
  readonly id: string;
  readonly port: number;
  /** The parameters of ocf:quorate:check. */
  readonly params: Values;
}

/** Warns about each check that passes on the holder, but fails from another node through the first address of a family. */
export async function tryThroughAddresses(session: Session, state: ClusterState, plan: SetupPlan): Promise<void> {
  const trials = [...plan.checks, ...(plan.server ? [plan.server] : [])]
    .flatMap(({ id }) => findCheck(plan.configuration, id) ?? [])
    .flatMap((check) => trialOf(check) ?? []);
  for (const vip of plan.vips) {
    const [address] = addressesOf(vip);
    const [holder] = findActiveNodes(vip.id, state, Date.now());
    if (!address || !holder) continue;
    const client = chooseClient(state, holder);
    for (const trial of trials) {
      if ((await runTrial(session, holder, trial))?.rc !== OcfRc.ok) continue;
      const result = await runTrial(session, client, withAddress(trial, address));
      if (result?.rc !== OcfRc.degraded) continue;
      session.warn(
        `the check passes locally on ${holder}, but not from ${client} through ${address} (${result.reason}); ` +
          `if clients use port ${trial.port}, make the service listen on that address, and open the firewall`,
      );
    }
  }
}

/** Another member, if there is one. */
export function chooseClient({ status: { nodes } }: ClusterState, holder: NodeName): NodeName {
  return sortedKeys(nodes).find((node) => node !== holder && nodes[node]?.state === "member") ?? holder;
}

/** Undefined unless the check asks a local port. A primary check asks the database's manager, which clients do not use. */
export function trialOf({ id, owner, params, passesOn }: ConfiguredCheck): Trial | undefined {
  const parsed = parseCheck(owner, id, params);
  if (!parsed.ok || passesOn === "one") return undefined;
  const { target } = parsed.settings;
  const local = checkedPort(target);
  if (!local || !LOOPBACK.test(local.host)) return undefined;
  return { id, port: local.port, params: remoteParameters(params, target, local.port) };
}

/** Another node cannot tell which user listens, so it must not send a password, and only connects. */
function remoteParameters(params: Values, target: CheckTarget, port: number): Values {
  if (target.kind !== "http") return { ...params, user: "" };
  const { host, hostname } = new URL(target.url);
  if (passwordOrigin(params)) return { target: `tcp://${hostname}:${port}` };
  return { ...params, user: "", host: target.host ?? host };
}

export function withAddress(trial: Trial, address: string): Trial {
  const url = new URL(trial.params.target ?? "");
  url.hostname = address.includes(":") ? `[${address}]` : address;
  return { ...trial, params: { ...trial.params, target: url.href } };
}

/** Undefined if the node cannot be asked, which must not fail the command. */
export async function runTrial(session: Session, node: NodeName, { id, params }: Trial) {
  const operation = {
    resource: id,
    agent: { class: "ocf", provider: "quorate", type: "check" },
    operation: "ready",
    interval: 0,
    timeoutMs: TIMEOUT_MS,
    params: { ...params, CRM_meta_proposed: "true", CRM_meta_timeout: String(TIMEOUT_MS) },
  } as const;
  try {
    return await session.runForcedOperation({ kind: "check-resource", node, operation });
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return undefined;
  }
}
