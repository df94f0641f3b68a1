import { setTimeout as delay } from "node:timers/promises";
import { PREVIOUS_ADDRESSES } from "../../../core/cib/addresses/address-operations.js";
import { OcfRc } from "../../../core/model/ocf.js";
import { AF_INET, familyOf, isInNetwork } from "../../../linux/inet.js";
import { readSetting } from "../../../linux/sysctl.js";
import { awaitLease } from "../../lease-deadline.js";
import { type AgentCall, AgentFailure, type BuiltInAgent } from "../agent.js";
import {
  addAddresses,
  assign,
  INITIAL_LIFETIME_S,
  keepOutOfArpRequests,
  keepSecondaries,
  linkProblem,
  readWatchedAddresses,
  removeAddresses,
  requireNoConflict,
  requireUsable,
  watchLines,
} from "./addresses.js";
import { Announcer } from "./announcer.js";
import { tickleUnforwardedClients } from "./handover/local-clients.js";
import { acceptAddresses, releaseAddresses, silenceLoopback } from "./handover/moves.js";
import { type NodeDrains, nodeDrains } from "./handover/node-drains.js";
import { RECORDER, resetRecordedClients } from "./handover/recorded-connections.js";
import { abortLocalClients } from "./handover/sockets.js";
import { type Assignment, Network, type PresentAddress, readNetwork } from "./network.js";
import { checkReadiness } from "./readiness.js";
import { parseAddresses, readSettings, type VipSettings } from "./settings.js";

/** The addresses that a start keeps and those that it must add. */
interface StartPlan {
  readonly kept: readonly Assignment[];
  readonly missing: readonly Assignment[];
}

export class VipAgent implements BuiltInAgent {
  private readonly announcer = new Announcer();
  private drains: NodeDrains | undefined;

  async run(call: AgentCall): Promise<void> {
    const settings = readSettings(call);
    this.drains = nodeDrains(call);
    switch (call.action) {
      case "start":
        return withHandoverLock(call, () => this.start(call, settings));
      case "stop":
        return this.stop(call, settings);
      case "monitor":
        return this.monitor(call, settings);
      case "migrate_to":
        return withHandoverLock(call, () => this.migrateTo(call, settings));
      case "migrate_from":
        return withHandoverLock(call, () => this.migrateFrom(call, settings));
      case "announce":
        return this.announce(call, settings, (await readNetwork()).ownCopies(settings.addresses, settings));
      case "ready":
        // No monitor runs on the old holder, so only this action tells its drain of a new `drain_timeout`.
        if (!call.proposal.isStrict) nodeDrains(call).resume(call);
        return checkReadiness(call, settings);
      // The other reloadable parameters are read each time they are used.
      case "reload":
        return this.announcer.refresh(settings);
      case "reload-agent":
        if (!call.parameter(PREVIOUS_ADDRESSES)) return this.announcer.refresh(settings);
        return withHandoverLock(call, () => this.changeAddresses(call, settings));
      case "validate-all":
        return;
      default:
        throw new AgentFailure(OcfRc.unimplemented);
    }
  }

  close(): void {
    this.announcer.cancel();
    RECORDER.forget(this);
    this.drains?.close();
  }

  private async start(call: AgentCall, settings: VipSettings): Promise<void> {
    const plan = await planStart(call, settings);
    await requireNoConflict(plan.missing, settings.conflictWaitMs, call.signal);
    await this.activate(call, settings, plan);
    resetRecordedClients(call);
  }

  /** Removes and adds only the addresses that differ from the previous value of `ip`. */
  private async changeAddresses(call: AgentCall, settings: VipSettings): Promise<void> {
    const dropped = parseAddresses(call.parameter(PREVIOUS_ADDRESSES)).filter(
      (each) => !settings.addresses.includes(each),
    );
    const network = await readNetwork();
    silenceLoopback(call, dropped, network);
    remove(call, network.ownCopies(dropped, settings));
    const plan = await planStart(call, settings);
    // A renewal of the lease adds every address that the file lists, and the activation may end without writing it.
    call.writeWatchFile(watchLines(plan.kept));
    await requireNoConflict(plan.missing, settings.conflictWaitMs, call.signal);
    await this.activate(call, settings, plan);
  }

  private async migrateFrom(call: AgentCall, settings: VipSettings): Promise<void> {
    const plan = await planStart(call, settings);
    // New connections are waiting, so the probe runs while the forwarding rules are loaded.
    const probe = requireNoConflict(plan.missing, settings.conflictWaitMs, call.signal);
    const [accepted, probed] = await Promise.allSettled([
      acceptAddresses(call, settings, [...plan.kept, ...plan.missing]),
      probe,
    ]);
    if (probed.status === "rejected") throw probed.reason;
    if (accepted.status === "rejected") throw accepted.reason;
    await this.activate(call, settings, plan, accepted.value?.busyPorts);
    if (accepted.value) tickleUnforwardedClients(accepted.value.forwards);
    else resetRecordedClients(call);
  }

  private async activate(call: AgentCall, settings: VipSettings, plan: StartPlan, ports?: readonly number[]) {
    call.signal.throwIfAborted();
    if (settings.isLeased && !(await awaitLease(call))) {
      // The result is that of a lease that ends just after the start. A failure would ban this node.
      call.setExitReason("the lease ended during the start, so the addresses were not added");
      return;
    }
    for (const { address, prefix, link } of plan.missing) call.trace(`adding ${address}/${prefix} to ${link.name}`);
    await addAddresses(plan.missing, settings);
    const present = [...plan.kept, ...plan.missing];
    const [problem] = present.flatMap((each) => linkProblem(each) ?? []);
    if (problem) throw new AgentFailure(OcfRc.error, problem);
    // Announce first, because clients are waiting.
    this.announce(call, settings, present, ports);
    call.writeWatchFile(watchLines(present));
    if (call.parameter("CRM_meta_availability") !== "true") return;
    const network = await readNetwork();
    for (const each of present) keepOutOfArpRequests(network, each);
  }

  private announce(call: AgentCall, settings: VipSettings, present: readonly Assignment[], ports?: readonly number[]) {
    const problem = this.announcer.begin(present, settings, ports);
    if (problem) call.setExitReason(`cannot announce, so neighbours may use the old node for minutes: ${problem}`);
  }

  private async stop(call: AgentCall, settings: VipSettings): Promise<void> {
    this.announcer.cancel();
    RECORDER.forget(this);
    // After a partition both nodes may hold the address. The one that keeps it needs this time to announce it.
    const delayMs = Number(call.parameter("CRM_meta_stop_delay"));
    if (delayMs > 0) await delay(delayMs, undefined, { signal: call.signal });
    const network = await readNetwork();
    silenceLoopback(call, settings.addresses, network);
    const present = network.ownCopies(settings.addresses, settings);
    remove(call, present);
    // After a migration the addresses have gone already, and their connections continue.
    if (present.length > 0) {
      await RECORDER.recordAll(call, settings.addresses);
      // The next holder waits for the result of this stop.
      void abortLocalClients(present.map(({ address }) => address)).catch(() => undefined);
    }
    nodeDrains(call).resume(call);
  }

  private async migrateTo(call: AgentCall, settings: VipSettings): Promise<void> {
    this.announcer.cancel();
    RECORDER.forget(this);
    if (await releaseAddresses(call, settings)) return;
    await call.endWatch();
    await this.stop(call, settings);
    // A release that failed halfway may have removed the addresses before the stop.
    await RECORDER.recordAll(call, settings.addresses);
  }

  private async monitor(call: AgentCall, settings: VipSettings): Promise<void> {
    const network = await readNetwork();
    const present = network.ownCopies(settings.addresses, settings);
    nodeDrains(call).resume(call);
    if (present.length === 0) throw new AgentFailure(OcfRc.notRunning);
    requireUsable(settings.addresses, present, settings.nic);
    call.writeWatchFile(watchLines(present));
    // After a restart of the daemon, no start has begun the announcements.
    this.announcer.refresh(settings);
    if (!call.isProbe) await yieldPrimaryAddresses(call, settings, present);
    RECORDER.watch(this, call, settings.addresses);
    checkConntrackTable();
  }
}

async function withHandoverLock(call: AgentCall, action: () => Promise<void>): Promise<void> {
  call.makeStateDirectory();
  await nodeDrains(call).whileLocked(call, action);
}

/**
 * Returns which addresses are already in place and which must be added. Without `nic`, it also removes them from
 * another interface that an earlier start has chosen.
 */
async function planStart(call: AgentCall, settings: VipSettings): Promise<StartPlan> {
  const network = await readNetwork();
  const wanted = assign(network, settings);
  const indexes = new Map(wanted.map(({ address, index }) => [address, index]));
  const present = network.ownCopies(settings.addresses, settings);
  const kept = present.filter(({ address, index }) => indexes.get(address) === index);
  remove(
    call,
    present.filter(({ address, index }) => indexes.get(address) !== index),
  );
  const keptAddresses = new Set(kept.map(({ address }) => address));
  return { kept, missing: wanted.filter(({ address }) => !keptAddresses.has(address)) };
}

function remove(call: AgentCall, present: readonly PresentAddress[]): void {
  for (const { address, link } of present) call.trace(`removing ${address} from ${link.name}`);
  removeAddresses(present, (warning) => call.log(warning));
}

/**
 * Makes the node's own address the primary one again. After a network restart, a virtual address may be restored before
 * the node's own. It is then the primary address of its network, and so the source of the node's outgoing connections.
 * Adding it again puts it behind the others.
 */
async function yieldPrimaryAddresses(
  call: AgentCall,
  settings: VipSettings,
  present: readonly PresentAddress[],
): Promise<void> {
  const primaries = present.filter(
    (each) => familyOf(each.address) === AF_INET && !each.isSecondary && each.prefix < 32,
  );
  const watched = primaries.length > 0 ? await readWatchedAddresses(call) : undefined;
  if (!watched) return;
  // The lease may have ended while the files were read, and an address that is gone must not be added again.
  const network = new Network();
  const current = network.ownCopies(settings.addresses, settings);
  for (const primary of primaries) {
    const inNetwork = ({ index, address, prefix }: PresentAddress) =>
      index === primary.index && prefix === primary.prefix && isInNetwork(address, primary.address, prefix);
    const own = network.addresses.findIndex((each) => inNetwork(each) && !watched?.has(each.address));
    if (own < 0 || !keepSecondaries(primary)) continue;
    // The kernel promotes the secondary addresses in the order of this list.
    const ahead = network.addresses.slice(0, own).filter((each) => inNetwork(each) && current.includes(each));
    // A monitor gets no deadline for adding an address, so the new lifetime must end within the one that the lease has set.
    if (ahead.some(({ lifetimeSeconds }) => lifetimeSeconds <= INITIAL_LIFETIME_S)) continue;
    call.log(`adding ${primary.address} again, so that it is not the primary address of ${primary.link.name}`);
    removeAddresses(ahead);
    await addAddresses(ahead, settings);
  }
}

/**
 * Throws if the conntrack table is nearly full. A full table drops new clients but not heartbeats, so nothing else
 * would reveal it. This is reported as degraded, because the load would follow a failover. A limit of 0 means
 * unlimited.
 */
function checkConntrackTable(): void {
  const count = readSetting("net/netfilter/nf_conntrack_count");
  const limit = count ? readSetting("net/netfilter/nf_conntrack_max") : undefined;
  if (!count || !limit || count < 0.95 * limit) return;
  throw new AgentFailure(
    OcfRc.degraded,
    `the conntrack table is nearly full (${count} of ${limit}), so new connections may be dropped: raise net.netfilter.nf_conntrack_max`,
  );
}
