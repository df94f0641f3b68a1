/** Compares the listener on a checked local port with the node's record, and keeps that record. */
import { setTimeout as delay } from "node:timers/promises";
import {
  type Candidate,
  isInstalledByRoot,
  isKnown,
  type Listener,
  type ListenerHints,
  type ListenerRecord,
  mayAnswer,
  type Occasion,
  withPeers,
} from "../../../core/cib/health/check-listeners.js";
import type { CheckPort } from "../../../core/cib/health/check-settings.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import type { Name, NodeName } from "../../../core/model/names.js";
import { type PublicText, publicText } from "../../../core/model/public-text.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { TcpSocket } from "../../../linux/netlink/tcp-sockets.js";
import { readSetting } from "../../../linux/sysctl.js";
import type { AgentCall, Environment } from "../agent.js";
import { listRecordedPorts, readRecord, recordFile, writeRecord } from "./listener-files.js";
import { identifyListener } from "./listener-identity.js";
import { findLocalListeners, receiversAmong } from "./listeners.js";

/** The time that the other nodes get to report their listeners when a check is set up. */
const PEER_WAIT_MS: Millis = 700;
/** Other users decide what it costs to identify a listener, so the result for a uid is reused. */
const IDENTITY_AGE_MS: Millis = 5000;

export interface TrustSettings {
  /** Only root can write to it. */
  readonly directory: string;
  readonly node: NodeName;
  readonly environment: Environment;
  /** The occasion of the first look at a port that has no record. */
  readonly occasion: Occasion;
  readonly hasPassword: boolean;
  /** A trial, such as that of a preview, records nothing. */
  readonly isTrial?: boolean;
  readonly warn: (message: string) => void;
}

export class ListenerTrust {
  hints: ListenerHints = {};
  readonly file: string;
  private trial: ListenerRecord | undefined;
  private firstLook: Promise<void> | undefined;
  private identified: { readonly uid: number; readonly until: Millis; readonly value: Promise<Candidate> } | undefined;

  constructor(
    private readonly port: CheckPort,
    private readonly settings: TrustSettings,
  ) {
    this.file = recordFile(settings.directory, port);
  }

  /** No stranger can bind a privileged port. */
  get isNeeded(): boolean {
    return this.port.port >= (readSetting("net/ipv4/ip_unprivileged_port_start") ?? 1024);
  }

  get own(): Listener | undefined {
    return this.stored?.own;
  }

  /** Records who listens now, if the port has no record. Returns undefined if there is nothing to wait for. */
  begin(): Promise<void> | undefined {
    if (this.stored || !this.isNeeded) return undefined;
    this.firstLook ??= this.recordFirstListener().catch((error) => {
      this.firstLook = undefined;
      throw error;
    });
    return this.firstLook;
  }

  /** Resolves with the reason why the owner of the socket may not answer, or else records that owner. */
  async judge(socket: TcpSocket): Promise<PublicText | undefined> {
    if (this.own && [0, this.own.uid].includes(socket.uid)) return undefined;
    const candidate = await this.identify(socket);
    const record = this.refresh();
    if (!mayAnswer(candidate, record, this.hints, { ...this.settings, occasion: "later" }))
      return this.describeRefusal(candidate, record);
    this.adopt(candidate);
    return undefined;
  }

  /** Records an owner who has been proven in another way: by the parameter `user`, or by a certificate. */
  async accept(socket: TcpSocket): Promise<void> {
    if (this.isNeeded && this.own?.uid !== socket.uid) this.adopt(await this.identify(socket));
  }

  /** Records a service that has no listener, because a NAT rule forwards its port. Only root can add such a rule. */
  acceptForwarding(): void {
    if (!this.own) this.save({ own: { port: this.port.port, uid: 0, user: "root" }, peers: [] });
  }

  /** Resolves with whether some service is recorded, and the socket is not that service's. */
  async contradicts(socket: TcpSocket): Promise<boolean> {
    const record = this.refresh();
    if (socket.uid === 0 || !(record.own || record.peers.length > 0)) return false;
    return !isKnown(await this.identify(socket), record);
  }

  /** Stores the peers' listeners, because those nodes may be down when the service first listens here. */
  refresh(): ListenerRecord {
    const { stored } = this;
    const record = withPeers(stored ?? { peers: [] }, this.port.port, this.hints);
    if (stored && record !== stored) this.save(record);
    return record;
  }

  private get stored(): ListenerRecord | undefined {
    return this.trial ?? readRecord(this.file);
  }

  private async recordFirstListener(): Promise<void> {
    const record = this.refresh();
    const sockets = await findLocalListeners(this.port);
    if (!sockets) return;
    const [socket] = receiversAmong(sockets).toSorted((a, b) => a.uid - b.uid);
    const candidate = socket && (await this.identify(socket));
    const isAccepted =
      candidate &&
      mayAnswer(candidate, record, this.hints, this.settings) &&
      !(await this.isOutranked(candidate, record));
    if (this.own) return;
    if (isAccepted) this.adopt(candidate);
    else this.save(this.refresh());
  }

  /** Resolves with whether a doubtful first listener differs from a service that root has installed on another node. */
  private async isOutranked(candidate: Candidate, record: ListenerRecord): Promise<boolean> {
    const isDoubtful = !isInstalledByRoot(candidate) && !candidate.isSystemAccount && !isKnown(candidate, record);
    if (!isDoubtful || this.settings.occasion !== "set-up" || !this.hints.peers || this.hints.resource) return false;
    await delay(PEER_WAIT_MS);
    const latest = this.refresh();
    return latest.peers.some(isInstalledByRoot) && !isKnown(candidate, latest);
  }

  private identify(socket: TcpSocket): Promise<Candidate> {
    const { uid } = socket;
    if (this.identified?.uid !== uid || performance.now() >= this.identified.until) {
      const value = identifyListener(socket, this.settings.environment, this.hints.resource?.unit);
      this.identified = { uid, until: performance.now() + IDENTITY_AGE_MS, value };
    }
    return this.identified.value;
  }

  private adopt({ isSystemAccount: _, ...own }: Candidate): void {
    this.save({ own, peers: [] });
  }

  private save(record: ListenerRecord): void {
    const warn = (error: unknown) => this.settings.warn(`could not write ${this.file}: ${errorSummary(error)}`);
    if (this.settings.isTrial) this.trial = record;
    else writeRecord(this.file, record).catch(warn);
  }

  private describeRefusal(candidate: Listener, { own, peers: [peer] }: ListenerRecord): PublicText {
    const { port, uid } = candidate;
    const history = own
      ? publicText`${describe(own)} did before`
      : peer
        ? publicText`${describe(peer)} does on another node`
        : publicText`is not known as the service`;
    const command = publicText`crm node accept-listener ${shellQuote(this.settings.node)} ${shellQuote(port)} ${shellQuote(uid)}`;
    return publicText`${describe(candidate)} listens on the port, but ${history}; if that is the service, run \`${command}\``;
  }
}

function describe({ uid, user, origin }: Listener): PublicText {
  const account = user === undefined ? publicText`uid ${uid}` : publicText`${user}`;
  return origin === undefined ? account : publicText`${account} (${origin})`;
}

/** Returns the trust for an agent's own request. Outside quorated, its record lasts until the next boot. */
export function trustOfCall(
  call: AgentCall,
  port: CheckPort,
  settings: Pick<TrustSettings, "occasion" | "hasPassword" | "isTrial">,
): ListenerTrust {
  const { environment } = call;
  const node: Name = call.parameter("CRM_meta_on_node") || "NODE";
  const directory = environment.QUORATE_KEEP || call.stateDirectory;
  return new ListenerTrust(port, { ...settings, directory, node, environment, warn: (text) => call.log(text) });
}

/** Implements `crm node accept-listener`. Throws unless the port is checked, and that uid listens on it now. */
export async function acceptListener(directory: string, port: number, uid: number): Promise<void> {
  const checked = listRecordedPorts(directory).filter((each) => each.port === port);
  if (checked.length === 0) throw new Error(`no check has a record for port ${port}`);
  let isFound = false;
  for (const each of checked) {
    const socket = (await findLocalListeners(each))?.find((one) => one.uid === uid);
    if (!socket) continue;
    const { isSystemAccount: _, ...own } = await identifyListener(socket, process.env);
    await writeRecord(recordFile(directory, each), { own, peers: [] });
    isFound = true;
  }
  if (!isFound) throw new Error(`uid ${uid} does not listen on port ${port}: start the service first`);
}
