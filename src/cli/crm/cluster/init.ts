/**
 * `crm cluster init`: sets up the first node of a cluster and prints a join token for the others.
 *
 * The options are crmsh's. Options that need SSH access to other machines are rejected, because each machine joins by
 * itself.
 */

import { readFileSync } from "node:fs";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../../core/cib/membership/membership-config.js";
import { effectiveValues, optionsOf } from "../../../core/cib/options/attribute-sets.js";
import { clusterProperty } from "../../../core/cib/options/registry.js";
import { initialConfiguration } from "../../../core/cluster/joining/initial-configuration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { isHostAddress, parseIpAddress } from "../../../core/model/ip-address.js";
import { shellQuote } from "../../../core/model/shell.js";
import { DEFAULT_PORT, DEFAULT_TOKEN_MS, type QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { printQuorateYaml } from "../../../formats/node-config/quorate-yaml-printer.js";
import { alreadyExists, notSupported, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { reportDeclined, type Session } from "../../operations/session.js";
import { requireTiming, setTiming } from "../../operations/timing.js";
import type { Command, CommandOption, Invocation } from "../command.js";
import { SETUP_HINT } from "../setup/hint.js";
import { chooseAddresses, machineName } from "./local-identity.js";
import {
  configStep,
  generateKey,
  keyStep,
  readNodeConfig,
  refuseOtherCluster,
  refuseOtherWatchdog,
  refuseWithoutKey,
} from "./node-files.js";
import { parseClusterName } from "./rename.js";
import { isDaemonReachable } from "./service.js";
import { startStep, waitUntilMember } from "./startup.js";
import { type ProgressLog, runSteps, type SetupStep } from "./steps.js";
import { installSteps } from "./system-install.js";
import { createToken } from "./token.js";
import { addWitness } from "./witness.js";

/** The first token admits enough machines for a three-node cluster. */
const TOKEN_USES = 2;
/** Corosync uses one port per link, from 5405 to 5412. */
const SPARE_PORT = 5415;
const DEFAULT_NAME = "hacluster";
export const STAGE_ADVICE = "run the command without a stage: it performs all steps and resumes after an interruption";
const ADD_WITNESS_COMMAND = "crm cluster init qdevice --qnetd-hostname HOST";
const JOIN_ADVICE = "run `crm cluster join TOKEN` on each of the other machines";

/** Options of crmsh that are not supported, each with an alternative. */
const UNSUPPORTED_OPTIONS: Readonly<Record<string, readonly [flags: string, alternative: string]>> = {
  nodes: ["-N, --nodes <node...>", JOIN_ADVICE],
  multicast: ["-U, --multicast", "Quorate always uses unicast"],
  multiHeartbeats: ["-M, --multi-heartbeats", "specify one interface per link: -i eth0 -i eth1"],
  ipv6: ["-I, --ipv6", "specify the address instead: -i fd00::1"],
  sbdDevice: ["-s, --sbd-device <device...>", "set up SBD after the nodes have joined; the error lists the steps"],
  enableSbd: ["-S, --enable-sbd", "specify the watchdog instead: -w /dev/watchdog"],
  qdeviceTls: ["--qdevice-tls <mode>", "witness traffic is always encrypted"],
  qdeviceHeuristics: [
    "--qdevice-heuristics <command>",
    "use the ping agent with a location rule to move resources off a node without connectivity",
  ],
  ocfs2Device: ["-o, --ocfs2-device <device>", "add a Filesystem resource with `crm configure primitive`"],
  clusterLvm2: ["-C, --cluster-lvm2", "add an LVM-activate resource with `crm configure primitive`"],
  mountPoint: ["-m, --mount-point <directory>", "add a Filesystem resource with `crm configure primitive`"],
};

/** The options that `newConfig` reads, apart from the name. */
export const FIRST_NODE_OPTIONS: readonly CommandOption[] = [
  { flags: "-i, --interface <if...>", summary: "Interface or address of a cluster link." },
  {
    flags: "-w, --watchdog <device>",
    summary: "Watchdog that reboots this node if it drops out of the cluster, such as /dev/watchdog.",
  },
];

export const INIT: Command = {
  arguments: "[stage]",
  summary: "Create a cluster on this machine and print a join token for the other nodes. If interrupted, run it again.",
  options: [
    { flags: "-n, --name <name>", summary: `Cluster name (default: ${DEFAULT_NAME}).` },
    ...FIRST_NODE_OPTIONS,
    { flags: "-A, --admin-ip <address>", summary: "Create a virtual IP resource with this address." },
    {
      flags: "--port <port>",
      summary: `UDP and TCP port of all nodes (default: ${DEFAULT_PORT}, or ${SPARE_PORT} if corosync has that).`,
    },
    { flags: "--timing <profile>", summary: "Failure detection: fast, default, relaxed, or a duration." },
    { flags: "-u, --unicast", summary: "Ignored: unicast is always used.", isInapplicable: true },
    { flags: "-q, --quiet", summary: "Print only the join command." },
    { flags: "--qnetd-hostname <host>", summary: "Stage qdevice: host of the witness." },
    { flags: "--etcd", summary: "Stage qdevice: use the cluster's etcd instead of a witness host." },
    { flags: "--qdevice-port <port>", summary: "Stage qdevice: port of the witness (default: 5403)." },
    { flags: "--qdevice-algo <name>", summary: "Stage qdevice: ffsplit (default) or lms." },
    { flags: "--qdevice-tie-breaker <node>", summary: "Stage qdevice: lowest (default), highest or a node." },
    ...Object.values(UNSUPPORTED_OPTIONS).map(([flags, alternative]) => ({
      flags: flags.replace("...", ""),
      summary: `Not supported: ${alternative}.`,
      isInapplicable: true,
    })),
  ],
  run: init,
};

async function init(call: Invocation): Promise<number> {
  const { args, options, session, line } = call;
  refuseUnsupportedOptions(options);
  const [stage] = args;
  if (stage === "qdevice") return addWitness(call);
  if (stage !== undefined) throw notSupported(`the stage ${stage}`, STAGE_ADVICE);
  if (options.qnetdHostname !== undefined || options.etcd !== undefined)
    throw usageError(`add the witness after all nodes have joined: ${ADD_WITNESS_COMMAND}`);
  const timing = options.timing === undefined ? undefined : String(options.timing);
  if (timing !== undefined) requireTiming(timing);
  const existingConfig = readNodeConfig();
  refuseOtherCluster(existingConfig, options.name === undefined ? undefined : String(options.name));
  refuseOtherWatchdog(existingConfig, options.watchdog);
  if (existingConfig) refuseWithoutKey(existingConfig);
  const config = existingConfig ?? (await newConfig(options));
  if (options.port !== undefined && choosePort(options.port) !== config.port)
    throw alreadyExists(`the cluster already uses port ${config.port}; to change it, set \`port\` in quorate.yaml`);
  const [node, member] = Object.entries(config.membership.nodes)[0] ?? [];
  const question = `Do you want to create the cluster ${config.cluster} with this machine as node ${node} (${member?.addresses.join(", ")})`;
  if (!existingConfig && !(await session.confirm(question))) return reportDeclined(session);
  const adminIp = options.adminIp === undefined ? undefined : parseHostAddress(String(options.adminIp));
  const steps = [
    ...(await installSteps()),
    keyStep(generateKey),
    configStep(() => printQuorateYaml(config)),
    startStep(),
    configurationStep(session, config.cluster, adminIp, line),
    ...(timing === undefined ? [] : [timingStep(call, timing)]),
  ];
  const log: ProgressLog = options.quiet === true ? () => undefined : (text) => session.info(text);
  await runSteps(session, log, steps);
  if (config.port !== DEFAULT_PORT) log(`the cluster uses UDP and TCP port ${config.port}; allow it in the firewalls`);
  log(
    `this join token admits ${TOKEN_USES} machines and expires in one hour; to create another, run: crm cluster token`,
  );
  log(
    "to keep the join token out of the process list, run `crm cluster join` without arguments and paste it at the prompt",
  );
  log(`when all machines have joined, ${SETUP_HINT}`);
  await createToken(session, TOKEN_USES);
  return ExitCode.ok;
}

function refuseUnsupportedOptions(options: Readonly<Record<string, unknown>>): void {
  if (options.sbdDevice !== undefined)
    throw notSupported("-s/--sbd-device", describeSbdSetup(String(options.sbdDevice)));
  for (const [name, [flags, alternative]] of Object.entries(UNSUPPORTED_OPTIONS))
    if (options[name] !== undefined) throw notSupported(flags.replace(/ <.*/, "").replace(", ", "/"), alternative);
}

/** Returns the steps of docs/how-to/fencing.md, for the given disk. */
function describeSbdSetup(device: string): string {
  return [
    "run the command without it, let the other nodes join, and then set up SBD:",
    "1. on every node, install sbd and the agent fence_sbd, and do not set `watchdog` in quorate.yaml",
    `2. on one node, overwrite the start of the disk: sbd -d ${shellQuote(device)} -1 10 -4 20 create`,
    `3. on every node, set SBD_DEVICE=${device} in /etc/default/sbd (on RHEL, /etc/sysconfig/sbd)`,
    "4. on one node at a time: crm cluster restart",
    `5. crm fence add fence_sbd devices=${shellQuote(device)}`,
    "6. crm configure property stonith-timeout=60s",
    "7. crm fence test NODE",
  ].join("\n");
}

/** Returns the settings of a cluster that consists of this machine. */
export async function newConfig(
  options: Readonly<Record<string, unknown>>,
): Promise<Pick<QuorateConfig, InitialConfigKey>> {
  const cluster = parseClusterName(String(options.name ?? DEFAULT_NAME));
  const addresses = await chooseAddresses((options.interface as string[] | undefined) ?? []);
  const membership: MembershipConfig = {
    nodes: { [machineName()]: { id: 1, addresses, votes: 1 } },
    quorum: DEFAULT_QUORUM,
  };
  const watchdog = options.watchdog === undefined ? {} : { watchdog: { device: String(options.watchdog) } };
  return {
    cluster,
    tokenMs: DEFAULT_TOKEN_MS,
    port: choosePort(options.port),
    linkMode: "passive",
    membership,
    ...watchdog,
  };
}

function choosePort(option: unknown): number {
  if (option === undefined) return isBoundByRoot(DEFAULT_PORT) ? SPARE_PORT : DEFAULT_PORT;
  if (/^[1-9]\d*$/.test(String(option)) && Number(option) <= 65535) return Number(option);
  throw usageError(`'${option}' is not a valid port; specify a number from 1 to 65535`);
}

/** Looks at the UDP sockets in proc_net(5). Other users do not count, because the daemon takes its port from them. */
function isBoundByRoot(port: number): boolean {
  const tables = ["udp", "udp6"].map((name) => unlessThrown(() => readFileSync(`/proc/net/${name}`, "utf8")) ?? "");
  const hexPort = port.toString(16).toUpperCase().padStart(4, "0");
  return new RegExp(`^ *\\d+: \\w+:${hexPort}(?: +\\S+){5} +0 `, "m").test(tables.join(""));
}

type InitialConfigKey = "cluster" | "tokenMs" | "port" | "linkMode" | "membership" | "watchdog";

function parseHostAddress(text: string): string {
  const address = parseIpAddress(text);
  if (address && isHostAddress(address)) return text;
  throw usageError(`'${text}' is not a valid host address; specify a unicast IP address such as 192.0.2.1`);
}

function timingStep(call: Invocation, timing: string): SetupStep {
  return {
    description: `set the timing to ${timing}`,
    isDone: async () => {
      if (!(await isDaemonReachable())) return false;
      const { revision } = await call.session.liveState();
      return clusterProperty(revision.configuration, "timing") === requireTiming(timing);
    },
    run: () => setTiming(call, timing),
  };
}

/** Writes the initial configuration, unless the cluster already has one. */
function configurationStep(session: Session, name: string, adminIp: string | undefined, comment: string): SetupStep {
  const initial = initialConfiguration(adminIp);
  const configuration = {
    ...initial,
    properties: optionsOf({ "cluster-name": name, ...effectiveValues(initial.properties) }),
  };
  const [properties, defaults] = [configuration.properties, configuration.rscDefaults].map((options) =>
    Object.entries(effectiveValues(options))
      .map(([key, value]) => `${key}=${value}`)
      .join(" "),
  );
  const virtualIp = adminIp === undefined ? "" : `, and the virtual IP ${adminIp}`;
  return {
    description: `write the initial configuration: ${properties}, rsc_defaults ${defaults}${virtualIp}`,
    isDone: async () => {
      if (!(await isDaemonReachable()) || (await waitUntilMember(session)).revision.time === 0) return false;
      if (adminIp === undefined) return true;
      const command = `crm configure primitive admin-ip ocf:quorate:vip params ip=${shellQuote(adminIp)}`;
      throw alreadyExists(`the cluster is already configured; to add the address, run: ${command}`);
    },
    run: async () => {
      const { revision } = await waitUntilMember(session);
      await session.request({ kind: "replace-configuration", configuration, base: revision.version, comment });
    },
  };
}
