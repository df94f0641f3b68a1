/** Surveys this node for the comparison of standbys (core/health/survey/node-survey.ts). */

import { setTimeout as delay } from "node:timers/promises";
import { readProcess } from "../../agents/builtin/processes.js";
import { listWorkers } from "../../agents/builtin/servers/control.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import type { NodeSurvey, NodeSurveyRequest, ServiceGroup } from "../../core/health/survey/node-survey.js";
import { EMPTY_SURVEY, type Offer } from "../../core/health/survey/survey.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";
import { pick } from "../../core/model/records.js";
import { CheckedPrograms } from "./checked-programs.js";
import { findCloud } from "./cloud.js";
import { IdlePorts } from "./idle-ports.js";
import { surveyInterfaces } from "./interfaces.js";
import { type Snapshot, takeSnapshot } from "./listeners.js";
import { listNginxBackends, type NginxBackend, rateNginxBackends } from "./nginx.js";
import { isNginx, listServingBlocks } from "./nginx-configuration.js";
import type { ServerHost } from "./server-sockets.js";
import type { LoadedServer, SiteContext } from "./site-configuration.js";
import { visitSites } from "./sites.js";
import { observeServers } from "./survey.js";

/** The groups begin one after another, so that an operation of this worker need not wait for all of them. */
const STAGGER_MS: Millis = 20;

/** The state that the groups of one survey share. */
interface Round extends Pick<NodeSurveyRequest, "isThorough"> {
  readonly snapshot: Snapshot;
  readonly host: ServerHost;
  readonly isOwnAddress: (address: string) => boolean;
}

/** While a proxy is not among `reporting`, the sites are not compared. */
const UNKNOWN_SITES = { visited: EMPTY_SURVEY, silent: [] };

/** The configuration that a group's proxies have loaded. It holds for as long as `basis` stays the same. */
interface Loaded {
  readonly basis: unknown;
  readonly sites: ReturnType<typeof visitSites>;
  readonly nginxBackends: Promise<(readonly [ResourceId, readonly NginxBackend[]])[]>;
}

export class NodeSurveyor {
  private readonly idlePorts = new IdlePorts();
  private readonly checkedPrograms = new CheckedPrograms();
  /** By `keyOf` the group. */
  private readonly loaded = new Map<string, Loaded>();
  private machine: Pick<NodeSurvey, "cloud"> | undefined;

  /** Resolves with the survey within a few seconds. Rejects if the kernel cannot be asked. */
  async survey({ groups, addresses, isThorough, watched }: NodeSurveyRequest, host: ServerHost): Promise<NodeSurvey> {
    const snapshot = takeSnapshot(groups);
    const interfaces = surveyInterfaces(addresses, snapshot.network);
    const isOwnAddress = (address: string) =>
      snapshot.network.holders([address]).length > 0 && !addresses.some((each) => each.address === address);
    const keys = new Set(groups.map(keyOf));
    for (const key of this.loaded.keys()) if (!keys.has(key)) this.loaded.delete(key);
    const surveyGroup = async (group: ServiceGroup, index: number) => {
      await delay(index * STAGGER_MS);
      const offer = await this.findOffer(group, { snapshot, host, isThorough, isOwnAddress }).catch(() => {
        this.loaded.delete(keyOf(group));
      });
      return offer ? [{ services: group.services, offer }] : [];
    };
    const [surveyed, activity] = await Promise.all([
      Promise.all(groups.map(surveyGroup)),
      this.idlePorts.find(watched),
    ]);
    this.machine ??= pick({ cloud: findCloud() }, "cloud");
    return { groups: surveyed.flat(), interfaces, ...activity, ...this.machine };
  }

  /** Resolves with undefined if it is unknown what a server does. An empty offer would claim that it serves nothing. */
  private async findOffer(group: ServiceGroup, round: Round): Promise<Offer | undefined> {
    const { state, context } = await observeServers(group, round.snapshot, round.host);
    const proxies = context.servers.filter(
      (each) => (isHaproxy(each) || isNginx(each)) && round.host.watchedProcesses(each.resource)?.length !== 0,
    );
    if (!context.listeners.isComplete || proxies.some(({ configuration }) => configuration === "")) return undefined;
    const { listeners, udpListeners, reporting, backends } = state;
    // Without its frontends, it is unknown on which ports HAProxy speaks HTTP.
    const isSilent = proxies.some((each) => isHaproxy(each) && !reporting.includes(each.resource));
    const loaded = this.recall(keyOf(group), { ...context, servers: proxies }, round, isSilent);
    const [{ silent, visited }, rated] = await Promise.all([
      loaded.sites,
      loaded.nginxBackends.then((lists) => Promise.all(lists.map((each) => rateNginxBackends(...each)))),
    ]);
    if (silent.length > 0) this.loaded.delete(keyOf(group));
    return {
      listeners: [...listeners, ...(await this.checkedPrograms.findOtherListeners(group.addresses, round.snapshot))],
      udpListeners,
      reporting: [
        ...reporting.filter((each) => !silent.includes(each)),
        ...proxies.filter(isNginx).map(({ resource }) => resource),
      ],
      backends: [...backends, ...rated.flat()],
      ...pick(visited, "hosts", "replies", "certificates"),
    };
  }

  /** Returns what is remembered about the proxies, or else begins to find it out. The routes tell who holds an address. */
  private recall(key: string, context: SiteContext, round: Round, isSilent: boolean): Loaded {
    const basis = {
      proxies: context.servers.map((proxy) => [identifyLoad(proxy, round.host), proxy.configuration]),
      addresses: context.addresses,
      listeners: context.listeners,
    };
    const known = this.loaded.get(key);
    if (known && deepEqual(known.basis, basis) && (isSilent || !round.isThorough)) return known;
    const listBackends = async ({ resource, configuration }: LoadedServer) => {
      const blocks = listServingBlocks(configuration, context.addresses);
      return [resource, await listNginxBackends(blocks, round.isOwnAddress)] as const;
    };
    const loaded = {
      basis,
      sites: isSilent ? Promise.resolve(UNKNOWN_SITES) : visitSites(context, round.host.directory, "loaded"),
      nginxBackends: Promise.all(context.servers.filter(isNginx).map(listBackends)),
    };
    if (!isSilent) this.loaded.set(key, loaded);
    return loaded;
  }
}

function keyOf({ services }: ServiceGroup): string {
  return services.join();
}

/** Returns a text that changes whenever the proxy starts or reloads, because both start new workers. */
function identifyLoad({ resource }: LoadedServer, host: ServerHost): string {
  const mains = host.watchedProcesses(resource)?.flatMap((pid) => readProcess(pid) ?? []) ?? [];
  const newest = mains.map((main) => listWorkers(main).at(-1) ?? main);
  return newest.map(({ pid, startTicks }) => `${pid} ${startTicks}`).join();
}
