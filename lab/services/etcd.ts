/** A real etcd cluster with TLS, client certificates and authentication, on lab machines or on the loopback interface. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { DEFAULT_ETCD_PREFIX, type EtcdOptions } from "../../src/core/cib/membership/membership-config.js";
import { LabError, runOrFail } from "../common/command.js";
import type { Machine } from "../namespaces/machine.js";
import { CertificateAuthority, type CertificateFiles } from "./certificate-authority.js";

const USER = "quorate";
const PASSWORD = "lab-password";
const ROOT_LOGIN = "root:lab-root-password";
const READY_TIMEOUT_MS = 60_000;
/** Outgoing connections come from 127.0.0.1, and could take the ports of a stopped member there. */
const LOOPBACK_ADDRESS = "127.0.0.2";

/** Returns why etcd cannot run on this host, or undefined if it can. */
export function whyEtcdUnavailable(): string | undefined {
  const missing = ["etcd", "etcdctl", "openssl"].find((program) => spawnSync(program, ["--help"]).error !== undefined);
  return missing && `${missing} not found (on Debian, run as root: apt-get install etcd-server etcd-client openssl)`;
}

export interface EtcdSettings {
  /** For the data, logs and credentials. The clients' machines must be able to read it. */
  readonly directory: string;
  /** Running machines, each of which starts its member at every boot. Or the number of members on the loopback interface. */
  readonly members: readonly Machine[] | number;
  /** Further options of etcd(1). */
  readonly flags?: readonly string[];
}

export class EtcdMember {
  private child: ChildProcess | undefined;
  /** The command line. */
  argv: readonly string[] = [];

  constructor(
    readonly name: string,
    readonly clientUrl: string,
    readonly peerUrl: string,
    readonly dataDirectory: string,
    readonly machine: Machine | undefined,
  ) {}

  get isRunning(): boolean {
    return this.child?.exitCode === null && this.child.signalCode === null && this.machine?.alive !== false;
  }

  /** Returns the member's pid or, if it runs on a machine, that of its nsenter parent. */
  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** Starts the member, without waiting for it. Its log is next to its data directory. */
  start(): void {
    if (this.isRunning) return;
    const log = openSync(`${this.dataDirectory}.log`, "a");
    this.child = this.machine
      ? this.machine.spawn(this.argv, ["ignore", log, log])
      : spawn("setpriv", ["--pdeathsig", "KILL", ...this.argv], { stdio: ["ignore", log, log] });
    closeSync(log);
  }

  async kill(): Promise<void> {
    if (!this.child || !this.isRunning) return;
    const exited = once(this.child, "exit");
    this.signal("SIGKILL");
    // nsenter stops when its child does.
    this.child.kill("SIGCONT");
    await exited;
  }

  /** Signals the member. After SIGSTOP, it accepts connections but never responds. */
  signal(signal: NodeJS.Signals): void {
    if (this.machine) this.machine.signalByName("etcd", signal);
    else this.child?.kill(signal);
  }
}

export class Etcd {
  private constructor(
    readonly members: readonly EtcdMember[],
    /** Issues `client`, the certificate in `options`, and one with the name of each member. */
    readonly authority: CertificateAuthority,
    /** For a user that may read and write the default prefix. Only `clusterId` is missing. */
    readonly options: Required<Omit<EtcdOptions, "clusterId" | "replacesOwner">>,
    private readonly adminCertificate: CertificateFiles,
  ) {}

  /** Resolves when etcd is ready. Members on the loopback interface must be ended with `stop`. */
  static async start({ directory, members: places, flags = [] }: EtcdSettings): Promise<Etcd> {
    const authority = await CertificateAuthority.create(join(directory, "tls"));
    const { caFile } = authority;
    const members = await placeMembers(directory, places);
    for (const member of members) {
      const { name, clientUrl } = member;
      const { certFile, keyFile } = await authority.issue(name, { addresses: [new URL(clientUrl).hostname] });
      member.argv = [
        ...["etcd", ...clusterFlags(member, members), `--listen-peer-urls=${member.peerUrl}`],
        ...[`--listen-client-urls=${clientUrl}`, `--advertise-client-urls=${clientUrl}`],
        ...[`--cert-file=${certFile}`, `--key-file=${keyFile}`, `--trusted-ca-file=${caFile}`, "--client-cert-auth"],
        // With pre-votes, a member that returns from a partition does not depose the leader.
        ...["--pre-vote", "--bcrypt-cost=4", "--logger=zap", ...flags],
      ];
    }
    const passwordFile = join(directory, "password");
    writeFileSync(passwordFile, `${PASSWORD}\n`, { mode: 0o600 });
    const endpoints = members.map(({ clientUrl }) => clientUrl);
    const client = await authority.issue("client");
    const options = { endpoints, prefix: DEFAULT_ETCD_PREFIX, caFile, ...client, user: USER, passwordFile };
    const etcd = new Etcd(members, authority, options, await authority.issue("admin", { commonName: "root" }));
    for (const member of members) startAtBoot(member);
    try {
      await etcd.startAll();
      await etcd.enableAuthentication();
    } catch (error) {
      await etcd.stop();
      throw error;
    }
    return etcd;
  }

  /** Returns the arguments of `crm cluster etcd set`. */
  get setArguments(): readonly string[] {
    const { endpoints, caFile, certFile, keyFile, user, passwordFile } = this.options;
    return [
      ...["--endpoints", endpoints.join(","), "--cacert", caFile, "--cert", certFile, "--key", keyFile],
      ...["--user", user, "--password-file", passwordFile],
    ];
  }

  /** Runs etcdctl as root against one member, by default the first that is running. Rejects if it fails. */
  etcdctl(args: readonly string[], member = this.members.find(({ isRunning }) => isRunning)): Promise<string> {
    if (!member) return Promise.reject(new LabError("no etcd member is running"));
    const { certFile, keyFile } = this.adminCertificate;
    const tls = [`--cacert=${this.options.caFile}`, `--cert=${certFile}`, `--key=${keyFile}`];
    const argv = ["etcdctl", `--endpoints=${member.clientUrl}`, ...tls, ...args];
    return member.machine ? member.machine.runOrFail(argv) : runOrFail(argv);
  }

  /** Waits for a leader that can serve a linearizable read. */
  async leader(): Promise<EtcdMember> {
    for (const deadline = performance.now() + READY_TIMEOUT_MS; performance.now() < deadline; await delay(100)) {
      for (const member of this.members)
        if (member.isRunning && (await this.isLeader(member).catch(() => false))) return member;
    }
    throw new LabError(`etcd has no leader: see ${this.members[0]?.dataDirectory}.log`);
  }

  /** Starts the members that are not running, and waits for a leader. */
  async startAll(): Promise<void> {
    for (const member of this.members) if (member.machine?.alive !== false) member.start();
    await this.leader();
  }

  /** Kills all members. */
  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }

  async saveSnapshot(file: string): Promise<void> {
    await this.etcdctl(["snapshot", "save", file], await this.leader());
  }

  /** Restarts all members from a snapshot. The cluster keeps its id, unless it gets another `token`. */
  async restoreSnapshot(file: string, token = "etcd-cluster"): Promise<void> {
    await this.stop();
    for (const member of this.members) {
      rmSync(member.dataDirectory, { recursive: true, force: true });
      const flags = [...clusterFlags(member, this.members), `--initial-cluster-token=${token}`];
      await runOrFail(["etcdctl", "snapshot", "restore", file, ...flags]);
    }
    await this.startAll();
  }

  private async isLeader(member: EtcdMember): Promise<boolean> {
    const limits = ["--dial-timeout=1s", "--command-timeout=1s"];
    // The fifth column is "is leader".
    const columns = (await this.etcdctl(["endpoint", "status", ...limits], member)).split(", ");
    if (columns[4] !== "true") return false;
    await this.etcdctl(["get", "health", ...limits], member);
    return true;
  }

  private async enableAuthentication(): Promise<void> {
    const commands = [
      `user add ${ROOT_LOGIN}`,
      "role add root",
      "user grant-role root root",
      `user add ${USER}:${PASSWORD}`,
      `role add ${USER}`,
      `role grant-permission ${USER} --prefix readwrite ${DEFAULT_ETCD_PREFIX}`,
      `user grant-role ${USER} ${USER}`,
      "auth enable",
    ];
    const leader = await this.leader();
    for (const command of commands) await this.etcdctl(command.split(" "), leader);
  }
}

function clusterFlags({ name, dataDirectory, peerUrl }: EtcdMember, members: readonly EtcdMember[]): readonly string[] {
  const cluster = members.map((each) => `${each.name}=${each.peerUrl}`).join(",");
  return [
    `--name=${name}`,
    `--data-dir=${dataDirectory}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${cluster}`,
  ];
}

async function placeMembers(directory: string, places: EtcdSettings["members"]): Promise<readonly EtcdMember[]> {
  const place = (name: string, address: string, [client, peer]: readonly number[], machine?: Machine) =>
    new EtcdMember(name, `https://${address}:${client}`, `http://${address}:${peer}`, join(directory, name), machine);
  if (typeof places !== "number") return places.map((each) => place(each.name, each.address, [2379, 2380], each));
  const ports = await freePorts(2 * places);
  return Array.from({ length: places }, (_, index) =>
    place(`etcd${index + 1}`, LOOPBACK_ADDRESS, ports.slice(2 * index)),
  );
}

async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, LOOPBACK_ADDRESS));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

function startAtBoot(member: EtcdMember): void {
  const { machine } = member;
  if (!machine) return;
  const { boot } = machine;
  machine.boot = async () => {
    await boot();
    member.start();
  };
}
