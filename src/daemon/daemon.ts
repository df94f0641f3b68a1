/**
 * Wires the daemon together: store, links, executor, IPC, and the loop that connects them to the node.
 *
 * Components start in dependency order: the state lock and store (which make this daemon exclusive and assign its
 * incarnation), the links, IPC, and finally the node. They close in reverse order. Inputs that arrive during startup
 * are queued in the loop.
 */

import { dirname, resolve } from "node:path";
import { toLeaseDeadline } from "../agents/lease-deadline.js";
import type { AddressRepair } from "../core/cib/address-repair.js";
import { memberNames } from "../core/membership/view.js";
import type { NodeName } from "../core/model/names.js";
import type { TraceEvent } from "../core/model/trace.js";
import type { Request } from "../core/protocol/client-api.js";
import type { NodeFileReport, NodeSettings } from "../core/protocol/host-io.js";
import { DEFAULT_PATHS, type QuorateConfig } from "../formats/node-config/quorate-config.js";
import { KeyFile, type LinkKeys, toLinkKeys } from "./config/cluster-key.js";
import { COROSYNC_DIRECTORY, CorosyncConfFile } from "./config/corosync-conf-file.js";
import { NodeFile, type StartupFile } from "./config/node-file.js";
import { waitForOwnAddress } from "./config/own-address.js";
import { EtcdProxy } from "./etcd/etcd-proxy.js";
import { readActiveResources } from "./executor/active-resources.js";
import { ExecutorProxy } from "./executor/executor-proxy.js";
import type { ExecutorEvents } from "./executor/executor-worker.js";
import { AddressLifetimes } from "./gate/address-lifetimes.js";
import { LeaseGate } from "./gate/lease-gate.js";
import { IpcProxy, type IpcProxyHost } from "./ipc/ipc-proxy.js";
import { IpcServer } from "./ipc/ipc-server.js";
import { CarrierWatch } from "./links/carrier-watch.js";
import type { DeliverHint } from "./links/heartbeat-hints.js";
import { HeartbeatLinks } from "./links/heartbeat-links.js";
import { JoinServer, newToken } from "./links/join-server.js";
import { probeMachine } from "./links/machine-probe.js";
import { PeerLinks } from "./links/peer-links.js";
import { runPreflight } from "./links/preflight.js";
import type { ListenerHost } from "./links/psk-listener.js";
import type { Logger } from "./log.js";
import { clock, type EffectHost, Loop } from "./loop.js";
import { readAddressRepair } from "./store/address-repair-file.js";
import { StoreProxy } from "./store/store-proxy.js";
import { readBootId } from "./system/boot-id.js";
import { SbdFinder, watchMachine } from "./system/machine-watch.js";
import { ensurePrivateDirectory } from "./system/private-directory.js";
import { rebootMachine, resetMachine } from "./system/reboot.js";
import { ServiceNotifier } from "./system/service-notifier.js";
import { WatchdogDevice } from "./system/watchdog-device.js";
import { WitnessClient } from "./witness/client.js";
import { witnessKey } from "./witness/tls.js";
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
  /** All components are closed, and the process may exit. `final` means that it must not be restarted. */
  readonly onExit: (reason: string, final: boolean) => void;
  /** An internal error has occurred, and the process must exit immediately. */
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
  /** The leased addresses for which the executor has a deadline. */
  private readonly startingAddresses = new Set<string>();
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
    const notifier = new ServiceNotifier(this.logger);
    this.closers.unshift(() => notifier.close());
    // Peers wait only a few seconds for a restarted daemon, so its workers start in parallel.
    for (const program of ["ipc-worker", "executor-worker"]) prestartWorker(program);
    const owner = { cluster: config.cluster, node: self };
    const store = await this.register(
      StoreProxy.open({ stateDir: config.stateDir, owner }, this.logger, this.callbacks.onFatal),
    );
    await ensurePrivateDirectory(config.runDir, 0o755);
    const watchdog = config.watchdog && WatchdogDevice.prepare(config.watchdog, config.runDir, this.logger);
    const repair = await readAddressRepair(config.stateDir);
    const activeResources = readActiveResources(config.runDir, (message) => this.logger.warn(message));
    const loop = new Loop(this.nodeSettings(store, watchdog, repair), { ...store.disk, activeResources });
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
    const executor = this.startExecutor(loop, leases, async (set, remove) => {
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
    const ipc: IpcProxy = await this.register(IpcProxy.open(config.runDir, host, this.logger));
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
    this.closers.unshift(watchWorkerFailures((reason) => loop.input({ kind: "worker-failed", reason })));
    const onChange = () => {
      ipc.changed();
      file.onChange();
      notifier.reportSoon(() => loop.state());
    };
    loop.run(this.effectHost(loop, { store, ...links, executor, ...leases, ipc, witness, watchdog }, onChange));
    // Ready means that commands work. Waiting for quorum would hold up the boot of the first node.
    notifier.report(loop.state());
  }

  private watchFile(loop: Loop): NodeFile {
    const cluster = () => loop.cluster();
    const report = (file: NodeFileReport) => loop.input({ kind: "node-file", file });
    const file = new NodeFile(this.settings.file, { cluster, report }, this.logger);
    this.closers.unshift(() => file.close());
    return file;
  }

  /** Only the machine's own daemon maintains the file, not one that is run with another configuration. */
  private openCorosyncConf(loop: Loop): CorosyncConfFile | undefined {
    if (this.settings.file.path !== DEFAULT_PATHS.configFile) return undefined;
    const file = new CorosyncConfFile(COROSYNC_DIRECTORY, this.settings.config.cluster, this.logger);
    file.update(loop.state().membership);
    this.closers.unshift(() => file.close());
    return file;
  }

  private openLeases(loop: Loop): Pick<Components, "lifetimes" | "gate"> {
    const host = { now: () => clock.now(), warn: (message: string) => this.logger.warn(message) };
    const lifetimes = new AddressLifetimes(host);
    const gate = new LeaseGate({
      ...host,
      report: (problem) => loop.input({ kind: "lease-gate", ...(problem === undefined ? {} : { problem }) }),
    });
    this.closers.unshift(
      () => gate.close(),
      () => lifetimes.close(),
    );
    return { lifetimes, gate };
  }

  /** Agents run in a worker process. Lease renewals are as urgent as heartbeats, so they stay in the main process. */
  private startExecutor(
    loop: Loop,
    { lifetimes, gate }: Pick<Components, "lifetimes" | "gate">,
    writeAttributes: ExecutorEvents["writeAttributes"],
  ): ExecutorProxy {
    const events: ExecutorEvents = {
      writeAttributes,
      checkChanged: (resource, result) => loop.input({ kind: "check-changed", resource, result }),
      processGone: (resource) => loop.input({ kind: "process-exited", resource }),
      addressGone: (resource, description) => loop.input({ kind: "address-removed", resource, description }),
      carrierLost: (resource) => loop.input({ kind: "address-lost-carrier", resource }),
      handoverData: (resource, text) => loop.input({ kind: "handover-data", resource, text }),
      addressesChanged: (resource, addresses) => {
        gate.track(resource, addresses);
        return lifetimes.track(resource, addresses);
      },
    };
    const { runDir, stateDir, keyFile } = this.settings.config;
    const ownFiles = [resolve(this.settings.file.path), keyFile, dirname(DEFAULT_PATHS.configFile), COROSYNC_DIRECTORY];
    const paths = { runDirectory: runDir, stateDirectory: stateDir, socket: IpcServer.socketPath(runDir), ownFiles };
    const executor = new ExecutorProxy(paths, events, this.logger, this.callbacks.onFatal);
    this.closers.unshift(() => executor.close());
    return executor;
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
      bootId: readBootId(),
      ...(watchdog ? { watchdog: watchdog.settings } : {}),
      ...(addressRepair ? { addressRepair } : {}),
      ...(config.reboot ? { canReboot: true } : {}),
    };
  }

  /** The client connects on first use. */
  private openWitness({ clusterKey }: LinkKeys): WitnessClient {
    const { config, self } = this.settings;
    const identity = { cluster: config.cluster, node: self };
    const witness = new WitnessClient(identity, witnessKey(config.cluster, clusterKey), this.logger);
    this.closers.unshift(() => witness.close());
    return witness;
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
    const messages = await this.register(
      PeerLinks.open(
        { ...common, tokenMs, mode, joinServer },
        this.logger,
        (from, senderIncarnation, message) =>
          loop.input({ kind: "message", from, incarnation: senderIncarnation, message }),
        (peer, closedIncarnation) => loop.input({ kind: "connection-closed", peer, incarnation: closedIncarnation }),
      ),
    );
    const onHint: DeliverHint = (from, hint) => loop.input({ kind: "heartbeat-hint", from, hint });
    const heartbeats = await this.register(
      HeartbeatLinks.open({ ...common, onHint }, this.logger, (from, link, heartbeat) => {
        messages.onHeartbeat(from, heartbeat.incarnation);
        loop.input({ kind: "heartbeat", from, link, heartbeat, connection: messages.sample(from) });
      }),
    );
    const carriers = new CarrierWatch(self, nodes, {
      carriersChanged: (linksWithoutCarrier) => loop.input({ kind: "carrier", linksWithoutCarrier }),
      networkChanged: () => loop.input({ kind: "network-changed" }),
      warn: (message) => this.logger.warn(message),
    });
    this.closers.unshift(() => carriers.close());
    return { messages, heartbeats, carriers };
  }

  private effectHost(loop: Loop, components: Components, notifyChanged: () => void): EffectHost {
    const { store, messages, heartbeats, carriers, executor, ipc, witness, watchdog } = components;
    const { config, clusterKey, self } = this.settings;
    const keyFile = new KeyFile(config.keyFile, clusterKey, this.logger);
    keyFile.watch((key) => loop.input({ kind: "key-file", ...(key ? { key } : {}) }));
    this.closers.unshift(() => keyFile.close());
    const corosyncConf = this.openCorosyncConf(loop);
    const etcd = new EtcdProxy(this.logger);
    this.closers.unshift(() => etcd.close());
    return {
      sendHeartbeat: (to, heartbeat) => heartbeats.send(to, heartbeat),
      send: (to, message) => messages.send(to, message),
      persist: (record) => store.persist(record),
      runOperation: (operation) => components.gate.around(operation, () => executor.runOperation(operation)),
      runHostTask: (task) => executor.runHostTask(task),
      readTraffic: (resource, since) => executor.readTraffic(resource, since),
      checkReadiness: (operation) => executor.checkReadiness(operation),
      runFileTask: (task) => executor.runFileTask(task),
      probeNetwork: (probe) => executor.probeNetwork(probe),
      runFenceAgent: (run) => executor.runFenceAgent(run),
      runScheduler: (job) => store.runScheduler(job),
      reply: (id, response) => ipc.reply(id, response),
      askWitness: (options, query) => witness.query(options, query),
      updateWitnessKey: (update) => witness.updateKey(update),
      askEtcd: (options, request, timeoutMs) => etcd.request(options, request, timeoutMs),
      setKeyring: (keyring) => {
        const keys = toLinkKeys(keyring);
        heartbeats.setKeys(keys);
        messages.setKeys(keys);
        witness.setKey(witnessKey(config.cluster, keys.clusterKey));
        keyFile.update(keys.clusterKey);
      },
      setKeepaliveInterval: (intervalMs) => messages.setKeepaliveInterval(intervalMs),
      setMembership: (membership) => {
        const { nodes } = membership;
        corosyncConf?.update(membership);
        this.logger.info({ nodes }, "applied the membership configuration");
        heartbeats.setNodes(nodes);
        messages.setNodes(nodes);
        carriers.setNodes(nodes);
      },
      runPreflight: (preflight) => {
        const { cluster, port } = config;
        return runPreflight(
          { cluster, self, port, heartbeats, messages, etcd, ...toLinkKeys(loop.keyring()) },
          preflight,
        );
      },
      controlWatchdog: (action, empty) => {
        if (action === "reset" && this.sbd.mayResetMachine) resetMachine(this.logger);
        return watchdog?.control(action, empty);
      },
      reboot: () => {
        const { reboot } = this.settings.config;
        if (reboot) rebootMachine(reboot, this.logger);
      },
      setRoute: (peer, links) => messages.route(peer, links),
      probeMachine: (addresses, onResponse) => probeMachine(addresses, config.port, onResponse),
      announceAddresses: () => executor.notify("announceAddresses"),
      setLease: ({ resource, seconds, gateUntil, addUntil }) => {
        if (addUntil !== undefined) {
          this.startingAddresses.add(resource);
          executor.notify(
            "setLeaseDeadline",
            resource,
            toLeaseDeadline(addUntil, () => clock.now()),
          );
        } else if (this.startingAddresses.delete(resource)) executor.notify("setLeaseDeadline", resource, undefined);
        components.gate.setLease(resource, seconds, gateUntil);
        if (seconds !== undefined) components.lifetimes.set(resource, seconds);
      },
      useLeaseGate: (enabled) => components.gate.setEnabled(enabled),
      storeHandoverData: (resource, text) => executor.notify("storeHandoverData", resource, text),
      setCheck: ({ resource, run, resumes }) => executor.setCheck(resource, run, resumes),
      recordActive: (resource, spec) => executor.notify("recordActive", resource, spec),
      runAlert: (run) => executor.notify("alert", run),
      notifyChanged,
      trace: (event) => logTrace(this.logger, event),
      exit: (reason, final) => void this.close().then(() => this.callbacks.onExit(reason, final)),
      fatal: (error) => this.callbacks.onFatal(error),
    };
  }

  /** Registers a component to be closed at shutdown, in reverse order of opening. */
  private async register<T extends { close: () => void | Promise<void> }>(opening: Promise<T>): Promise<T> {
    const component = await opening;
    this.closers.unshift(() => component.close());
    return component;
  }

  private async close(): Promise<void> {
    this.loop?.stop();
    for (const close of this.closers.splice(0)) await close();
  }
}

function logTrace(logger: Logger, { level, name, text }: TraceEvent): void {
  logger[level]({ machine: name.slice(0, name.indexOf(".")), event: name }, text);
}
