/**
 * Wires the daemon together: store, links, executor, IPC, and the loop that connects them to the node.
 *
 * Components start in dependency order: the state lock and store (which make this daemon exclusive and assign its
 * incarnation), the links, IPC, and finally the node. They close in reverse order. Inputs that arrive during startup
 * are queued in the loop.
 */

import { randomBytes } from "node:crypto";
import { dirname, resolve } from "node:path";
import type { AddressRepair } from "../core/cib/membership/address-repair.js";
import { inputWithSecrets } from "../core/client/scheduler-input.js";
import { memberNames } from "../core/cluster/membership/view.js";
import type { NodeName } from "../core/model/names.js";
import type { Request } from "../core/protocol/client-api.js";
import type { NodeFileReport, NodeSettings } from "../core/protocol/host-io.js";
import type { PeerMessage } from "../core/protocol/peer-messages.js";
import { DEFAULT_PATHS, type QuorateConfig } from "../formats/node-config/quorate-config.js";
import { KeyFile, type LinkKeys, toLinkKeys } from "./config/cluster-key.js";
import { COROSYNC_DIRECTORY, CorosyncConfFile, replacesPacemaker } from "./config/corosync-conf-file.js";
import { NodeFile, type StartupFile } from "./config/node-file.js";
import { waitForOwnAddress } from "./config/own-address.js";
import { saveRestartCopies } from "./config/previous-settings.js";
import { EtcdProxy } from "./etcd/etcd-proxy.js";
import { readActiveResources } from "./executor/active-resources.js";
import { ExecutorProxy } from "./executor/executor-proxy.js";
import type { ExecutorEvents } from "./executor/executor-worker.js";
import { keepOldMasks } from "./executor/masked-proxies.js";
import { AddressLifetimes } from "./gate/address-lifetimes.js";
import { LeaseGate } from "./gate/lease-gate.js";
import { IpcProxy, type IpcProxyHost } from "./ipc/ipc-proxy.js";
import { socketPath } from "./ipc/ipc-sockets.js";
import { CarrierWatch } from "./links/carrier-watch.js";
import type { DeliverHint } from "./links/heartbeat-hints.js";
import { HeartbeatLinks, type HeartbeatLinksSettings } from "./links/heartbeat-links.js";
import { JoinServer, newToken } from "./links/join-server.js";
import { mayBeBehindFirewall, mayBeUp } from "./links/machine-probe.js";
import { PeerLinks } from "./links/peer-links.js";
import { runPreflight } from "./links/preflight.js";
import type { ListenerHost } from "./links/psk-listener.js";
import type { Logger } from "./log.js";
import { clock, type EffectHandlers, Loop } from "./loop.js";
import { type RehearsalHost, SchedulerRehearsal } from "./scheduler/rehearsal.js";
import { readAddressRepair } from "./store/address-repair-file.js";
import { StoreProxy } from "./store/store-proxy.js";
import { readBootId } from "./system/boot-id.js";
import { SbdFinder, watchMachine } from "./system/machine-watch.js";
import { optimizeIfBusy } from "./system/optimizer.js";
import { ensurePrivateDirectory } from "./system/private-directory.js";
import { rebootMachine, resetMachine } from "./system/reboot.js";
import { hasPredecessorCrashed, setRunMarker } from "./system/run-marker.js";
import { ServiceNotifier } from "./system/service-notifier.js";
import { WatchdogDevice } from "./system/watchdog-device.js";
import { VerdictProxy } from "./verdict/verdict-proxy.js";
import { WitnessClient } from "./witness/client.js";
import { witnessKey } from "./witness/tls.js";
import { shareStructure } from "./workers/delta.js";
import { prestartWorker, watchWorkerFailures } from "./workers/worker-process.js";

export interface DaemonSettings {
  /** The settings in `file`, except where the state directory takes precedence (config/local-node.ts). */
  readonly config: QuorateConfig;
  readonly file: StartupFile;
  readonly self: NodeName;
  readonly clusterKey: Buffer;
  /** The software version. */
  readonly version: string;
}

export interface DaemonCallbacks {
  /**
   * Called once all components are closed, and the process may exit. `final` means that it must not be restarted, and
   * `isRequested` that an administrator has stopped it through the cluster.
   */
  readonly onExit: (reason: string, final: boolean, isRequested: boolean) => void;
  /** Called after an internal error. The process must exit immediately. */
  readonly onFatal: (error: unknown) => void;
  /** Ends a startup that is waiting for the node's address. `start` then rejects with an AbortError. */
  readonly interrupted?: AbortSignal;
}

interface Components {
  readonly store: StoreProxy;
  readonly messages: PeerLinks;
  readonly heartbeats: HeartbeatLinks;
  readonly carriers: CarrierWatch;
  readonly executor: ExecutorProxy;
  readonly lifetimes: AddressLifetimes;
  readonly gate: LeaseGate;
  readonly ipc: IpcProxy;
  readonly witness: WitnessClient;
  readonly watchdog: WatchdogDevice | undefined;
}

export class Daemon {
  private loop: Loop | undefined;
  private joinServer: JoinServer | undefined;
  private readonly sbd = new SbdFinder();
  private readonly closers: (() => void | Promise<void>)[] = [];

  private constructor(
    private readonly settings: DaemonSettings,
    private readonly logger: Logger,
    private readonly callbacks: DaemonCallbacks,
  ) {}

  /** Rejects if a component cannot start, for example because its address is in use. Nothing is then left open. */
  static async start(settings: DaemonSettings, logger: Logger, callbacks: DaemonCallbacks): Promise<Daemon> {
    const daemon = new Daemon(settings, logger, callbacks);
    try {
      await daemon.open();
      return daemon;
    } catch (error) {
      await daemon.close();
      throw error;
    }
  }

  /** Begins a clean shutdown. Idempotent. */
  shutDown(): void {
    this.loop?.input({ kind: "shutdown" });
  }

  /** Begins an announced restart, which ends in `onExit`. Idempotent. */
  restart(): void {
    this.loop?.input({ kind: "restart" });
  }

  private async open(): Promise<void> {
    const { config, version, self } = this.settings;
    const notifier = this.register(new ServiceNotifier(this.logger));
    // Peers wait only a few seconds for a restarted daemon, so its workers start in parallel.
    for (const program of ["ipc-worker", "executor-worker"]) prestartWorker(program);
    const owner = { cluster: config.cluster, node: self };
    const store = this.register(
      await StoreProxy.open({ stateDir: config.stateDir, owner }, this.logger, this.callbacks.onFatal),
    );
    await ensurePrivateDirectory(config.runDir, 0o755);
    await saveRestartCopies(this.settings.file, this.settings.clusterKey).catch(({ message }: Error) =>
      this.logger.warn(`cannot keep a copy of the settings for a restart: ${message}`),
    );
    const watchdog = config.watchdog && WatchdogDevice.prepare(config.watchdog, config.runDir, this.logger);
    const repair = await readAddressRepair(config.stateDir);
    const activeResources = readActiveResources(config.runDir, (message) => this.logger.warn(message));
    keepOldMasks(store.disk.revisions.at(-1)?.configuration, config, (message) => this.logger.warn(message));
    const disk = { ...store.disk, activeResources, hasCrashed: hasPredecessorCrashed(config.runDir) };
    const loop = new Loop(this.nodeSettings(store, watchdog, repair), disk);
    this.loop = loop;
    await waitForOwnAddress(this.settings, loop.state().membership, this.logger, {
      signal: this.callbacks.interrupted,
      onWaiting: () => notifier.reportWaitingForAddress(),
    });
    const closing = new AbortController();
    this.closers.unshift(() => closing.abort());
    watchMachine(this.sbd, (facts) => loop.input({ kind: "machine-facts", facts }), closing.signal).catch(
      this.callbacks.onFatal,
    );
    const links = await this.openLinks(loop, store.incarnation);
    const leases = this.openLeases(loop);
    const executor = this.startExecutor(loop, notifier, leases, async (set, remove) => {
      const response = await ipc.request("quorated", { kind: "set-status-attributes", node: self, set, remove });
      return response.kind === "done";
    });
    store.openArchive(config.stateDir, config.runDir);
    const host: IpcProxyHost = {
      request: (id, author, request) => loop.input({ kind: "request", id, author, request }),
      refused: (author, request, message) => loop.input({ kind: "refused", author, request, message }),
      state: () => loop.state(),
      history: () => loop.history(),
      journal: () => loop.journal(),
      invite: () => newToken({ ...config, self }, loop.state().membership),
    };
    const ipc: IpcProxy = this.register(await IpcProxy.open(config.runDir, host, this.logger));
    await executor.open();
    const joinHost = {
      membership: () => loop.state().membership,
      onlinePeers: () => memberNames(loop.state().view).filter((node) => node !== self),
      credentials: () => loop.credentials(),
      keyring: () => loop.keyring(),
      heartbeats: links.heartbeats,
      request: (author: string, request: Request) => ipc.request(author, request),
    };
    this.joinServer = new JoinServer({ ...config, self }, joinHost, this.logger);
    const witness = this.openWitness(toLinkKeys(loop.keyring()));
    const { epoch, revisions } = store.disk;
    const fields = { incarnation: store.incarnation, epoch, revisions: revisions.length };
    this.logger.info(fields, `starting quorated ${version}`);
    const file = this.watchFile(loop);
    // The first heartbeats of a new node must describe its file, or the peers would report it as different.
    if (revisions.length === 0) await file.settled();
    this.closers.unshift(
      watchWorkerFailures((worker, reason) => loop.input({ kind: "worker-failed", worker, reason })),
    );
    const rehearsal = this.openRehearsal(loop, store);
    const verdict = this.register(new VerdictProxy(loop, this.logger));
    const onChange = () => {
      const { revisions, membership } = loop.cluster();
      const newest = revisions.at(-1);
      const tokenMs = newest?.timing?.tokenMs ?? config.tokenMs;
      if (newest) optimizeIfBusy(newest.configuration, Object.keys(membership.nodes).length, tokenMs);
      if (newest) rehearsal.update(newest.configuration);
      ipc.changed();
      verdict.changed();
      file.onChange();
      notifier.reportSoon(() => loop.state());
    };
    const components = { store, ...links, executor, ...leases, ipc, witness, watchdog };
    setRunMarker(config.runDir, true);
    loop.run({ effects: this.effectHandlers(loop, components, onChange), fatal: this.callbacks.onFatal });
    // Ready means that commands work. Waiting for quorum would hold up the boot of the first node.
    notifier.report(loop.state());
  }

  private openRehearsal(loop: Loop, store: StoreProxy): SchedulerRehearsal {
    const host: RehearsalHost = {
      input() {
        const state = loop.state();
        return state.dc === state.self ? undefined : inputWithSecrets(state, Date.now());
      },
      run: (input) => void store.runScheduler({ kind: "decide", input }),
    };
    return this.register(new SchedulerRehearsal(host));
  }

  private watchFile(loop: Loop): NodeFile {
    const cluster = () => loop.cluster();
    const report = (file: NodeFileReport) => loop.input({ kind: "node-file", file });
    return this.register(new NodeFile(this.settings.file, { cluster, report }, this.logger));
  }

  /**
   * Returns the writer of the generated corosync.conf, or undefined if none is needed. Only the machine's own daemon
   * maintains the file, not one that is run with another configuration.
   */
  private openCorosyncConf(loop: Loop): CorosyncConfFile | undefined {
    if (this.settings.file.path !== DEFAULT_PATHS.configFile || !replacesPacemaker()) return undefined;
    const file = new CorosyncConfFile(COROSYNC_DIRECTORY, this.settings.config.cluster, this.logger);
    file.update(loop.state().membership);
    return this.register(file);
  }

  private openLeases(loop: Loop): Pick<Components, "lifetimes" | "gate"> {
    const host = { now: () => clock.now(), warn: (message: string) => this.logger.warn(message) };
    const lifetimes = this.register(new AddressLifetimes(host));
    const report = (problem: string | undefined) => loop.input({ kind: "lease-gate", problem });
    const gate = new LeaseGate({
      tokenMs: () => loop.tokenMs(),
      ...host,
      report,
      reportLateRenewals: (closedSince) => loop.input({ kind: "late-renewals", closedSince }),
    });
    return { lifetimes, gate: this.register(gate) };
  }

  /**
   * Starts the executor, and returns its proxy. Agents run in a worker process. Lease renewals are as urgent as
   * heartbeats, so they stay in the main process.
   */
  private startExecutor(
    loop: Loop,
    notifier: ServiceNotifier,
    { lifetimes, gate }: Pick<Components, "lifetimes" | "gate">,
    writeAttributes: ExecutorEvents["writeAttributes"],
  ): ExecutorProxy {
    const events: ExecutorEvents = {
      writeAttributes,
      checkChanged: (resource, result) => loop.input({ kind: "check-changed", resource, result }),
      alertFinished: (result) => loop.input({ kind: "alert-finished", result }),
      fenceAgentsDescribed: (agents, reports) => loop.input({ kind: "fence-agents-described", agents, reports }),
      checkRestarted: (resource) => loop.input({ kind: "check-restarted", resource }),
      shortageSeen: (shortage) => loop.input({ kind: "shortage-tested", shortage }),
      operationExtended: (resource) => {
        notifier.extendStopTimeout();
        loop.input({ kind: "operation-extended", resource });
      },
      processGone: (resource, mayBeRestart) => loop.input({ kind: "process-exited", resource, mayBeRestart }),
      addressGone: (resource, description) => loop.input({ kind: "address-removed", resource, description }),
      carrierLost: (resource) => loop.input({ kind: "address-lost-carrier", resource }),
      handoverData: (resource, text, isUrgent) => loop.input({ kind: "handover-data", resource, text, isUrgent }),
      addressesChanged: (resource, addresses) => {
        gate.track(resource, addresses);
        return lifetimes.track(resource, addresses);
      },
    };
    const { runDir, stateDir, keyFile } = this.settings.config;
    const ownFiles = [resolve(this.settings.file.path), keyFile, dirname(DEFAULT_PATHS.configFile), COROSYNC_DIRECTORY];
    const paths = {
      runDirectory: runDir,
      stateDirectory: stateDir,
      socket: socketPath(runDir),
      ownFiles,
      node: this.settings.self,
    };
    const onSilence = (isSilent: boolean) => loop.input({ kind: "executor-silence", isSilent });
    return this.register(new ExecutorProxy(paths, events, onSilence, this.logger, this.callbacks.onFatal));
  }

  private nodeSettings(
    { incarnation }: StoreProxy,
    watchdog: WatchdogDevice | undefined,
    addressRepair: AddressRepair | undefined,
  ): NodeSettings {
    const { config, self, version } = this.settings;
    const { cluster, tokenMs, membership } = config;
    return {
      ...{ cluster, self, version, membership, incarnation, tokenMs },
      clusterKey: this.settings.clusterKey.toString("hex"),
      port: config.port,
      bootId: readBootId(),
      ...(watchdog ? { watchdog: watchdog.settings } : {}),
      ...(addressRepair ? { addressRepair } : {}),
      ...(config.reboot ? { canReboot: true } : {}),
    };
  }

  /** Returns a client for the witness, which connects on first use. */
  private openWitness({ clusterKey }: LinkKeys): WitnessClient {
    const { config, self } = this.settings;
    const identity = { cluster: config.cluster, node: self };
    return this.register(new WitnessClient(identity, witnessKey(config.cluster, clusterKey), this.logger));
  }

  private async openLinks(
    loop: Loop,
    incarnation: number,
  ): Promise<Pick<Components, "messages" | "heartbeats" | "carriers">> {
    const { config, self } = this.settings;
    const { cluster, port, tokenMs, linkMode: mode } = config;
    // Use the committed membership configuration, because quorate.yaml may be out of date.
    const nodes = loop.state().membership.nodes;
    const common = { cluster, ...toLinkKeys(loop.keyring()), self, incarnation, port, nodes };
    const joinServer: ListenerHost = {
      keyFor: (identity) => this.joinServer?.keyFor(identity),
      accept: (socket, identity) => void this.joinServer?.accept(socket, identity),
    };
    const messages = this.register(
      await PeerLinks.open(
        { ...common, tokenMs, mode, joinServer },
        this.logger,
        (from, senderIncarnation, message) =>
          loop.input({
            kind: "message",
            from,
            incarnation: senderIncarnation,
            message: withSharedConfiguration(message, loop),
          }),
        (peer, closedIncarnation) => loop.input({ kind: "connection-closed", peer, incarnation: closedIncarnation }),
      ),
    );
    const onHint: DeliverHint = (from, hint) => loop.input({ kind: "heartbeat-hint", from, hint });
    const announcements: HeartbeatLinksSettings["announcements"] = {
      retiredKeys: () => loop.credentials().keys?.retired ?? [],
      deliver: (sealed, link, address) => loop.input({ kind: "announcement", link, address, ...sealed }),
    };
    const heartbeats = this.register(
      await HeartbeatLinks.open({ ...common, onHint, announcements }, this.logger, (from, link, heartbeat) => {
        messages.onHeartbeat(from, heartbeat.incarnation);
        loop.input({ kind: "heartbeat", from, link, heartbeat, connection: messages.sample(from) });
      }),
    );
    const carriers = new CarrierWatch(self, nodes, {
      carriersChanged: (linksWithoutCarrier) => loop.input({ kind: "carrier", linksWithoutCarrier }),
      networkChanged: (hasSameNetworks) => loop.input({ kind: "network-changed", hasSameNetworks }),
      warn: (message) => this.logger.warn(message),
    });
    return { messages, heartbeats, carriers: this.register(carriers) };
  }

  private effectHandlers(loop: Loop, components: Components, onChange: () => void): EffectHandlers {
    const { store, messages, heartbeats, carriers, executor, lifetimes, gate, ipc, witness, watchdog } = components;
    const { config, clusterKey, self } = this.settings;
    const keyFile = this.register(new KeyFile(config.keyFile, clusterKey, this.logger));
    keyFile.watch(
      (content) => loop.input({ kind: "key-file", path: config.keyFile, content }),
      (shortage) => loop.input({ kind: "shortage-tested", shortage }),
    );
    const corosyncConf = this.openCorosyncConf(loop);
    const etcd = this.register(new EtcdProxy(this.logger));
    return {
      ...executor.effects,
      heartbeat: ({ to, heartbeat }) => heartbeats.send(to, heartbeat),
      announce: (effect) => heartbeats.announce(effect.to, effect),
      send: ({ to, message }) => messages.send(to, message),
      reply: ({ id, response }) => ipc.reply(id, response),
      persist: ({ correlationId, record }) =>
        store.persist(record).then((failure) => ({ kind: "persisted", correlationId, ...failure })),
      "run-operation": ({ correlationId, operation }) =>
        gate
          .around(operation, () => executor.runOperation(correlationId, operation))
          .then((result) => ({ kind: "operation-finished", correlationId, result })),
      "run-scheduler": ({ correlationId, job }) =>
        store.runScheduler(job).then((result) => ({ kind: "scheduler-finished", correlationId, result })),
      "query-witness": ({ witness: options, request }) =>
        witness
          .query(options, request)
          .then((outcome) => ({ kind: "witness-query-finished", number: request.number, outcome })),
      "update-witness-key": ({ correlationId, update }) =>
        witness.updateKey(update).then((stored) => ({ kind: "witness-key-updated", correlationId, stored })),
      "etcd-request": ({ correlationId, etcd: options, request, timeoutMs }) =>
        etcd.request(options, request, timeoutMs).then((result) => ({ kind: "etcd-finished", correlationId, result })),
      "generate-key": () => loop.input({ kind: "key-generated", key: randomBytes(32).toString("hex") }),
      keyring: ({ keyring }) => {
        const keys = toLinkKeys(keyring);
        heartbeats.setKeys(keys);
        messages.setKeys(keys);
        witness.setKey(witnessKey(config.cluster, keys.clusterKey));
        keyFile.update(keys.clusterKey);
      },
      "keepalive-interval": ({ intervalMs }) => messages.setKeepaliveInterval(intervalMs),
      "membership-config": ({ membership }) => {
        const { nodes } = membership;
        corosyncConf?.update(membership);
        this.logger.info({ nodes }, "applied the membership configuration");
        heartbeats.setNodes(nodes);
        messages.setNodes(nodes);
        carriers.setNodes(nodes);
      },
      "run-preflight": async ({ correlationId, preflight }) => {
        const { cluster, port } = config;
        const host = { cluster, self, port, heartbeats, messages, etcd, ...toLinkKeys(loop.keyring()) };
        return { kind: "preflight-finished", correlationId, problem: await runPreflight(host, preflight) };
      },
      watchdog: ({ action, empty = false }) => {
        if (action === "reset" && this.sbd.mayResetMachine) resetMachine(this.logger);
        const error = watchdog?.control(action, empty);
        if (action === "open") loop.input({ kind: "watchdog-opened", error });
      },
      reboot: () => {
        if (config.reboot) rebootMachine(config.reboot, this.logger);
      },
      route: ({ peer, links }) => messages.route(peer, links),
      "probe-firewall": ({ peer, addresses }) => {
        const hint = { setting: "firewall", direction: "inbound" } as const;
        void mayBeBehindFirewall(addresses, config.port).then((isSuspected) => {
          if (isSuspected) loop.input({ kind: "heartbeat-hint", from: peer, hint });
        });
      },
      "probe-machine": ({ peer, addresses }) =>
        void mayBeUp(addresses).then((isUp) => isUp && loop.input({ kind: "machine-may-be-up", peer })),
      lease: ({ resource, seconds, gateUntil, addUntil }) => {
        executor.setLeaseDeadline(resource, addUntil);
        gate.setLease(resource, seconds, gateUntil);
        if (seconds !== undefined) lifetimes.set(resource, seconds, gateUntil !== undefined && gate.isConfirmed);
      },
      "use-lease-gate": ({ enabled }) => gate.setEnabled(enabled),
      changed: onChange,
      trace: ({ event: { level, name, text } }) =>
        this.logger[level]({ machine: name.slice(0, name.indexOf(".")), event: name }, text),
      exit: ({ reason, final = false, isRequested = false }) => {
        setRunMarker(this.settings.config.runDir, false);
        void this.close().then(() => this.callbacks.onExit(reason, final, isRequested));
      },
    };
  }

  /** Registers a component to be closed at shutdown, in reverse order of opening. */
  private register<T extends { close: () => void | Promise<void> }>(component: T): T {
    this.closers.unshift(() => component.close());
    return component;
  }

  private async close(): Promise<void> {
    this.loop?.stop();
    for (const close of this.closers.splice(0)) await close();
  }
}

/** Returns the message with the objects of the current configuration where they are equal, which keeps the core's caches. */
function withSharedConfiguration(message: PeerMessage, loop: Loop): PeerMessage {
  if (message.kind !== "write-revision") return message;
  const current = loop.cluster().revisions.at(-1)?.configuration;
  const configuration = shareStructure(current, message.revision.configuration);
  return { ...message, revision: { ...message.revision, configuration } };
}
