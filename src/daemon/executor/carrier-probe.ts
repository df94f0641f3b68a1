/** Finds out which checks and backends depend on an interface that has lost its carrier. The core judges the findings. */

import { isIP } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { batched } from "../../agents/builtin/batch.js";
import { Network, readNetwork } from "../../agents/builtin/vip/network.js";
import { backendId } from "../../core/cib/health/backend-states.js";
import { type CheckTarget, checkedPort } from "../../core/cib/health/check-settings.js";
import type { ProbedServer } from "../../core/health/probe/tasks.js";
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";
import type { CarrierFindings, NetworkProbe, NetworkProbeResult } from "../../core/protocol/host-io.js";
import { listTcpSockets } from "../../linux/netlink/tcp-sockets.js";
import { holdsAnySocket } from "../../linux/socket-holders.js";
import { listServerAddresses } from "../survey/haproxy.js";
import type { HealthChecks } from "./health-checks.js";
import { findLink, probeAddresses } from "./network-probe.js";

/** When the attempts begin, in shares of the wait. One attempt could meet the only server that has been lost. */
const ATTEMPT_STARTS = [0, 0.25, 0.5];
/** The search for the server's connections begins at this share of the wait, because it takes time on a busy proxy. */
const SEARCH_START = 0.8;
const MAX_SOCKETS_PER_USER = 1000;

type CheckFinding = CarrierFindings["checks"][number];

export class CarrierProber {
  /** The addresses of one service ask together, and share the work. */
  private readonly batch = batched(() => ({
    checks: new Map<ResourceId, Promise<CheckFinding[]>>(),
    proxies: new Map<ResourceId, Promise<string[]>>(),
  }));

  /** `directory` has the state files of the proxies' agents. */
  constructor(
    private readonly checks: HealthChecks,
    private readonly directory: string,
  ) {}

  /** Resolves after `waitMs`, or at once if the address's own interface is down. Rejects if the kernel cannot be asked. */
  async probe(probe: Extract<NetworkProbe, { kind: "carrier" }>): Promise<NetworkProbeResult> {
    const { addresses, waitMs } = probe;
    const [network, batch] = await Promise.all([readNetwork(), this.batch(undefined)]);
    // The address's monitor reports that, and no peer would hear an offer.
    if (addresses.some((address) => findLink(address, probe, network)?.state !== "up")) return {};
    const [{ responded }, checks, backends] = await Promise.all([
      probeAddresses({ ...probe, waitMs: waitMs / 2 }, [], network),
      Promise.all(probe.checks.map((id) => batch.checks.getOrInsertComputed(id, () => this.tryCheck(id, waitMs)))),
      Promise.all(
        probe.proxies.map((proxy) =>
          batch.proxies.getOrInsertComputed(proxy.resource, () => this.findStrandedBackends(proxy, waitMs)),
        ),
      ),
    ]);
    return { responded: responded === true, findings: { checks: checks.flat(), backends: backends.flat() } };
  }

  /** Resolves with no finding unless the check passes on this node. */
  private async tryCheck(resource: ResourceId, waitMs: Millis): Promise<CheckFinding[]> {
    const check = this.checks.findPassing(resource);
    if (!check) return [];
    let hasPassed = false;
    const attemptAt = async (share: number) => {
      await delay(share * waitMs);
      if (!hasPassed && (await check.attempt()).hasPassed) hasPassed = true;
    };
    for (const share of ATTEMPT_STARTS) attemptAt(share).catch(() => undefined);
    const search = async () => {
      await delay(SEARCH_START * waitMs);
      return !hasPassed && needsLostLink(check.target, check.serverPids);
    };
    const [isNeeded] = await Promise.all([search(), delay(waitMs)]);
    return [{ resource, hasPassed, needsLostLink: isNeeded, usualMs: check.usualMs }];
  }

  private async findStrandedBackends(proxy: ProbedServer, waitMs: Millis): Promise<string[]> {
    // The routes are read last, so that a routing daemon has time to find another path.
    const [backends] = await Promise.all([listServerAddresses(proxy, this.directory), delay(waitMs)]);
    const network = new Network();
    return [...backends].flatMap(([backend, servers]) =>
      servers.every((address) => address !== undefined && network.isBehindLostLink(address))
        ? backendId({ resource: proxy.resource, backend })
        : [],
    );
  }
}

/** Returns whether the target lies behind an interface without carrier, or its local server waits for such a host. */
async function needsLostLink(target: CheckTarget, serverPids: readonly number[]): Promise<boolean> {
  const network = new Network();
  const hosts = target.kind === "ping" ? target.hosts : [checkedPort(target)?.host ?? ""];
  if (hosts.every((host) => isIP(host) !== 0 && network.isBehindLostLink(host))) return true;
  const connecting = listTcpSockets({ states: ["syn-sent"], maxPerUser: MAX_SOCKETS_PER_USER });
  return holdsAnySocket(
    serverPids,
    connecting.filter(({ peer }) => network.isBehindLostLink(peer.address)),
  );
}
