/**
 * `crm cluster join TOKEN`: makes this machine a node of the cluster that issued the token.
 *
 * The network is tested first (client/join-path-test.ts).
 * The node gets no key or settings until a member has accepted the request (client/join-client.ts). The member accepts
 * repeated requests until the node has joined, so an interrupted join can be run again. Once the daemon runs, the DC
 * completes or undoes the join by itself (core/node/config/admissions.ts), and this command only waits for the result.
 */
import {
  findSourceAddresses,
  type JoinToken,
  type JoinWelcome,
  MemberUnreachable,
  parseJoinToken,
  requestJoin,
} from "../../../client/join-client.js";
import { findBlockedPorts } from "../../../client/join-path-test.js";
import { usesWatchdogFencing } from "../../../core/cib/options/registry.js";
import { hasJoined } from "../../../core/client/join-progress.js";
import { type JoiningNode, NEW_TOKEN_HINT } from "../../../core/cluster/joining/admission.js";
import { memberNames } from "../../../core/cluster/membership/view.js";
import type { Millis } from "../../../core/model/duration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { RefusalCode } from "../../../core/model/refusal.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { isAvailabilityMode } from "../../../core/resources/fencing/availability-mode.js";
import {
  alreadyExists,
  CommandError,
  commandFailed,
  notSupported,
  RequestError,
  usageError,
} from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { waitForState } from "../../operations/changes/wait.js";
import { readSecretText } from "../../operations/configuration-text.js";
import { pairWarning } from "../../operations/pair-quorum.js";
import type { Session } from "../../operations/session.js";
import type { Command, Invocation } from "../command.js";
import { SETUP_HINT } from "../setup/hint.js";
import { STAGE_ADVICE } from "./init.js";
import { hasKeyOf, installNodeFiles } from "./leftovers.js";
import { chooseAddresses, machineName, refuseVirtualAddresses } from "./local-identity.js";
import { NODE_PATHS, readNodeConfig, refuseOtherWatchdog } from "./node-files.js";
import { isDaemonReachable, localService } from "./service.js";
import { runOverSsh } from "./ssh.js";
import { JOIN_TIMEOUT_MS, startStep } from "./startup.js";
import { type ProgressLog, runSteps } from "./steps.js";
import { installSteps } from "./system-install.js";

const RETRY_TIMEOUT_MS: Millis = 30_000;
/** Repeating a join is harmless, even if its outcome is unknown. */
const RETRYABLE_CODES: readonly RefusalCode[] = ["try-again", "not-connected", "outcome-unknown"];
const RETRY_INTERVAL_MS: Millis = 500;

export const JOIN: Command = {
  arguments: "[token]",
  summary:
    "Join this machine to a cluster, using a join token from `crm cluster init` or `crm cluster token`. Prompts for the join token if it is omitted; - reads it from standard input.",
  options: [
    {
      flags: "-i, --interface <if...>",
      summary: "Interface or address of a cluster link (default: the one that routes to the cluster).",
    },
    {
      flags: "-w, --watchdog <device>",
      summary: "Watchdog that reboots this node if it drops out of the cluster, such as /dev/watchdog.",
    },
    { flags: "-q, --quiet", summary: "Print only errors." },
    { flags: "--token-file <file>", summary: "Read the join token from this file." },
    { flags: "-c, --cluster-node <host>", summary: "Fetch a join token from this cluster node over SSH." },
  ],
  run: join,
};

async function join(call: Invocation): Promise<void> {
  const { options, session } = call;
  const token = parseToken(await readTokenText(call));
  const running = (await isDaemonReachable()) ? await session.liveState() : undefined;
  if (running && running.cluster !== token.cluster) throw belongsToOtherCluster(`the cluster ${running.cluster}`);
  const existingConfig = unlessThrown(readNodeConfig);
  if (existingConfig?.cluster === token.cluster) refuseOtherWatchdog(existingConfig, options.watchdog);
  const interfaces = options.interface as string[] | undefined;
  const addresses = interfaces
    ? await chooseAddresses(interfaces)
    : await findSourceAddresses(token).catch(rethrowAsCommandError);
  await refuseVirtualAddresses(addresses);
  const joiner = { node: machineName(), addresses };
  const log: ProgressLog = options.quiet === true ? () => undefined : (info) => session.info(info);

  let welcome: JoinWelcome | undefined;
  const receivedWelcome = () => welcome as JoinWelcome;
  const isMember = () => running !== undefined && isInViewOfIssuer(running, token);
  const requestAdmission = async () => {
    welcome = await requestWithRetry(token, joiner);
    session.noteCommitted();
  };
  const stopDaemon = async () => {
    if (!hasKeyOf(receivedWelcome(), existingConfig) && running?.quorate)
      throw belongsToOtherCluster(`another cluster that is also named ${token.cluster}`);
    await localService().stop();
  };
  const writeFiles = async () => {
    const watchdog = options.watchdog === undefined ? existingConfig?.watchdog : { device: String(options.watchdog) };
    const archive = installNodeFiles(receivedWelcome(), joiner.node, watchdog);
    if (archive) log(`the files of this machine's earlier membership are kept in ${archive}`);
  };
  const description = `ask ${token.addresses[0]} to add ${joiner.node} (${addresses.join(", ")}) to the cluster ${token.cluster}`;
  const testStep = {
    description: `test UDP and TCP port ${token.port} in both directions with every online node`,
    isDone: () => false,
    run: () => testNetwork(session, token, addresses),
  };
  const mustStop = running !== undefined && !isMember();
  if (mustStop && !session.options.dryRun) await session.approve([{ kind: "stop-nodes", nodes: [running.self] }]);
  await runSteps(session, log, [
    // A running daemon has the port.
    ...(running ? [] : [testStep]),
    ...(await installSteps()),
    { description, isDone: isMember, run: requestAdmission },
    ...(mustStop ? [{ description: "stop quorated, which is not a member", isDone: isMember, run: stopDaemon }] : []),
    { description: `write the cluster key and ${NODE_PATHS.configFile}`, isDone: isMember, run: writeFiles },
    startStep(),
  ]);
  const state = await waitUntilJoined(session, token);
  const { membership, revision } = state;
  const nodeNames = Object.keys(membership.nodes);
  if (membership.quorum.twoNode) log("enabled two_node: either node has quorum alone");
  if (nodeNames.length === 2 && !membership.quorum.witness && usesWatchdogFencing(revision.configuration))
    log("watchdog fencing needs a third node or a witness: until then, the loss of one node can reset the other");
  log(
    `${joiner.node} joined ${token.cluster}; the other nodes are ${nodeNames.filter((name) => name !== joiner.node).join(" ")}`,
  );
  if (revision.configuration.resources.length > 0 && isAvailabilityMode(revision.configuration, membership))
    session.warn("until a third node or a witness is added, both nodes may hold an address during a network split");
  const warning = pairWarning(state, state.revision.configuration);
  if (warning) session.warn(`until a third node joins, ${warning}`);
  if (state.revision.configuration.resources.length === 0) log(`when all machines have joined, ${SETUP_HINT}`);
}

async function testNetwork(session: Session, token: JoinToken, addresses: readonly string[]): Promise<void> {
  const blocked = (await findBlockedPorts(token, addresses).catch(rethrowAsCommandError)).join("; ");
  if (blocked === "") return;
  if (session.options.force) return session.warn(blocked);
  throw new CommandError(
    ExitCode.disconnected,
    `cannot join ${token.cluster}: ${blocked}. Nothing was changed; allow UDP and TCP port ${token.port} in the firewalls of all nodes, and run this command again`,
  );
}

function belongsToOtherCluster(cluster: string): CommandError {
  return alreadyExists(
    `this machine is a running node of ${cluster}; to leave it, run \`crm cluster stop\`, and join again`,
  );
}

/**
 * Returns the cluster's state once this node has joined. The earlier network test can be skipped, and omits offline
 * nodes, so a timeout names the nodes that do not answer.
 */
async function waitUntilJoined(session: Session, { cluster, port }: JoinToken): Promise<ClusterState> {
  try {
    return await waitForState(session, JOIN_TIMEOUT_MS, `this node has not joined ${cluster}`, (state) =>
      hasJoined(state) ? state : undefined,
    );
  } catch (error) {
    if (!(error instanceof CommandError) || error.exitCode !== ExitCode.timeout) throw error;
    const silent = new Set((await session.liveState()).links.flatMap(({ peer, up }) => (up ? [] : peer)));
    const cause = silent.size > 0 ? `, and receives no heartbeats from ${[...silent].join(" ")}` : "";
    throw new CommandError(
      ExitCode.timeout,
      `${error.message}${cause}; check that every node allows UDP and TCP port ${port}, see ${localService().log}, and run this command again`,
    );
  }
}

/** Creates a token on `host`, which is an ssh destination such as `root@lb1`. */
async function fetchToken(host: string): Promise<string> {
  if (host.startsWith("-")) throw usageError(`'${host}' is not a valid host name; specify HOST or USER@HOST`);
  const { code, stdout, stderr } = await runOverSsh([host], "quorate cluster token");
  const token = code === 0 ? stdout.toString().trim().split(" ").at(-1) : undefined;
  if (token) return token;
  throw commandFailed(`cannot get a join token from ${host}: ${stderr.trim() || `exit code ${code}`}`);
}

async function readTokenText({
  args: [argument],
  options: { clusterNode, tokenFile },
  session,
}: Invocation): Promise<string> {
  if (clusterNode !== undefined && argument !== undefined) throw notSupported(`the stage ${argument}`, STAGE_ADVICE);
  if (tokenFile !== undefined) {
    if ((argument ?? clusterNode) !== undefined)
      throw usageError("--token-file cannot be combined with a join token or with -c");
    return readSecretText(String(tokenFile));
  }
  if (clusterNode !== undefined) return fetchToken(String(clusterNode));
  if (argument !== undefined && argument !== "-") return argument;
  if (session.terminal.isTty) return (await session.terminal.prompt("Join token: ")) ?? "";
  if (argument === "-") return readSecretText(argument);
  throw usageError(`specify a join token, - for standard input, or --token-file; ${NEW_TOKEN_HINT}`);
}

/** Accepts the token alone, or the whole line that `crm cluster token` prints. */
function parseToken(text: string): JoinToken {
  const encodedToken = text.trim().replace(/^(crm|quorate) cluster join\s+/, "");
  if (encodedToken === "") throw usageError(`no join token was given: ${NEW_TOKEN_HINT}`);
  const token = parseJoinToken(encodedToken);
  if (!token) throw usageError(`the join token is invalid or incomplete: copy all of it, or ${NEW_TOKEN_HINT}`);
  return token;
}

/**
 * Returns whether this node already shares a view with the node that issued the token. A member is never sent the key
 * again, so a join that was interrupted after the daemon's start skips the request.
 */
function isInViewOfIssuer({ view, membership }: ClusterState, token: JoinToken): boolean {
  const members = memberNames(view);
  const addresses = members.flatMap((node) => membership.nodes[node]?.addresses ?? []);
  return members.length > 1 && addresses.some((address) => token.addresses.includes(address));
}

/** Retries for up to `RETRY_TIMEOUT_MS`, because the cluster admits one machine at a time. */
async function requestWithRetry(token: JoinToken, joiner: JoiningNode): Promise<JoinWelcome> {
  let outcomeUnknown = false;
  for (const deadline = performance.now() + RETRY_TIMEOUT_MS; ;) {
    const response = await requestJoin(token, joiner).catch((error: Error) => {
      if (outcomeUnknown) throw new RequestError("outcome-unknown", error.message);
      return rethrowAsCommandError(error);
    });
    if (response.kind === "welcome") return response;
    outcomeUnknown ||= response.code === "outcome-unknown";
    if (!RETRYABLE_CODES.includes(response.code) || performance.now() > deadline)
      throw new RequestError(outcomeUnknown ? "outcome-unknown" : response.code, response.message);
    await new Promise((resolve) => setTimeout(resolve, RETRY_INTERVAL_MS));
  }
}

function rethrowAsCommandError(error: unknown): never {
  throw error instanceof MemberUnreachable ? new CommandError(ExitCode.disconnected, error.message) : error;
}
