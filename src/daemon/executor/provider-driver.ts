/**
 * Runs the driver of a provider, and interprets its reply. docs/reference/provider-drivers.md has the protocol.
 *
 * Never: the token is in a command line, in the driver's environment or in a result.
 * Never: a descendant of the driver outlives the call. It could reach the provider after a later call.
 */
import { constants } from "node:fs";
import { access, open, readdir, stat } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { PACKAGE_ROOT, SEARCH_PATH } from "../../agents/agent-files.js";
import { type AgentResult, runAgent } from "../../agents/agent-process.js";
import { asUser, ownAccountVariables, type Program, type User } from "../../agents/as-user.js";
import { findDefaultUser } from "../../agents/default-user.js";
import { describeUntrusted, examinePath } from "../../agents/trusted-path.js";
import {
  combineResults,
  DRIVER_TIMEOUTS_MS,
  type DriverCall,
  type DriverResult,
} from "../../core/addresses/providers/driver.js";
import { errorSummary } from "../../core/model/invariant.js";
import { parseIpAddress } from "../../core/model/ip-address.js";
import type { NodeName } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { ignoreCodes } from "../../linux/errors.js";
import { quoteLine } from "../diagnosis/quoting.js";
import { lookUpUser } from "../system/accounts.js";

/** Checks and alerts have other accounts, because programs that share one can read each other's memory. */
const DRIVER_USER = "quorate-driver";
const OWN_DRIVERS = join(PACKAGE_ROOT, "provider-drivers");
/** Of both streams together. All of it is kept, because the part of a token that a cut leaves could not be masked. */
const MAX_OUTPUT_BYTES = 64 * 1024;
const SERVER_ID = /^[A-Za-z0-9][\w.:/-]{0,127}$/;
/** The limits of "Interpreter scripts" in execve(2): the length of the line, and four scripts before the last interpreter. */
const MAX_INTERPRETER_LINE_BYTES = 256;
const MAX_INTERPRETERS = 5;
const EXIT_REFUSED = 2;
const EXIT_UNSUPPORTED = 3;
/** The exit codes of env(1) and of the shell for a program that cannot be executed, or is missing. */
const EXIT_NOT_RUN = [126, 127];

/**
 * Returns the combined result of the driver's runs for all addresses, within the operation's timeout. Never rejects.
 * `node` is the name of this node in the cluster.
 */
export async function runDriver(call: DriverCall, node: NodeName = hostname()): Promise<DriverResult> {
  try {
    const reason = findInvalidInput(call) ?? (await findUnusableDriver(call.provider));
    if (reason !== undefined) return { kind: "refused", reason: quoteLine(reason) };
    const user = await findDefaultUser(DRIVER_USER, lookUpUser);
    const results = await Promise.all(
      call.addresses.map(async (address) => interpret(await execute(call, address, node, user), call)),
    );
    return combineResults(call.addresses, results);
  } catch (error) {
    return { kind: "unknown", reason: quoteLine(`cannot run the driver: ${errorSummary(error)}`) };
  }
}

function findInvalidInput({ addresses, token, endpoint }: DriverCall): string | undefined {
  if (addresses.length === 0 || !addresses.every(parseIpAddress))
    return "parameter ip must list IP addresses without a prefix length";
  if (/\p{Cc}/u.test(token)) return "the token contains a line break or a control character: store it as one line";
  return /\p{Cc}/u.test(endpoint) ? "parameter endpoint contains a control character: set it to a URL" : undefined;
}

/** Returns why the driver cannot be run, with the cure, or undefined if it can. */
async function findUnusableDriver(provider: string): Promise<string | undefined> {
  if (!provider.startsWith("/")) {
    const names = await readdir(OWN_DRIVERS);
    if (names.includes(provider)) return undefined;
    return `there is no driver "${provider}": use ${names.join(", ")}, or the absolute path of your own driver`;
  }
  const { untrusted } = await examinePath(provider);
  if (untrusted) return describeUntrusted(untrusted);
  const stats = await stat(provider).catch(() => undefined);
  if (!stats?.isFile()) return `the driver ${provider} is not a file on this node: install it on every node`;
  return access(provider, constants.X_OK).then(
    () => findUntrustedInterpreter(provider),
    () => `the driver ${provider} is not executable: run 'chmod 755 ${shellQuote(provider)}'`,
  );
}

/** Returns why an interpreter of the script may not get the token, with the cure. An interpreter can be a script too. */
async function findUntrustedInterpreter(script: string, depth = 0): Promise<string | undefined> {
  const interpreter = await readInterpreter(script);
  if (interpreter === undefined) return undefined;
  if (!interpreter.startsWith("/")) return `the #! line of ${script} must name its interpreter by an absolute path`;
  if (depth === MAX_INTERPRETERS) return `the #! line of ${script} leads through too many interpreters: name a binary`;
  const { untrusted } = await examinePath(interpreter);
  return untrusted ? describeUntrusted(untrusted) : findUntrustedInterpreter(interpreter, depth + 1);
}

/** Returns the path in the file's `#!` line, or undefined if it has none, or is no file that this process can read. */
async function readInterpreter(path: string): Promise<string | undefined> {
  const stats = await stat(path).catch(() => undefined);
  await using file = stats?.isFile() ? await open(path).catch(ignoreCodes("EACCES")) : undefined;
  if (!file) return undefined;
  const { buffer, bytesRead } = await file.read(Buffer.alloc(MAX_INTERPRETER_LINE_BYTES));
  return /^#![ \t]*([^ \t\n\0]+)/.exec(buffer.toString("utf8", 0, bytesRead))?.[1];
}

function execute(call: DriverCall, address: string, node: NodeName, user: User | undefined): Promise<AgentResult> {
  const { provider, operation, endpoint, token, resource } = call;
  const isOwn = !provider.startsWith("/");
  const driver: Program = {
    command: [isOwn ? join(OWN_DRIVERS, provider) : provider, operation, address],
    environment: {
      // Our drivers are written for Node.js, which a checkout may have anywhere.
      PATH: isOwn ? `${SEARCH_PATH}:${dirname(process.execPath)}` : SEARCH_PATH,
      LC_ALL: "C",
      ...(user ? {} : ownAccountVariables()),
      QUORATE_NODE: node,
      QUORATE_ENDPOINT: endpoint,
      QUORATE_METADATA_URL: call.metadataUrl ?? "",
      ...(call.isRepeat && { QUORATE_REPEAT: "1" }),
    },
  };
  const { command, environment } = user ? asUser(user, driver) : driver;
  const [path = "", ...args] = command;
  return runAgent({
    ...{ path, args, environment },
    input: `${token}\n`,
    timeoutMs: DRIVER_TIMEOUTS_MS[operation],
    maxOutputBytes: MAX_OUTPUT_BYTES,
    killsDescendants: true,
    limitsLeftovers: true,
    scope: { kind: "monitor", owner: resource },
  });
}

function interpret(result: AgentResult, call: DriverCall): DriverResult {
  switch (result.kind) {
    case "not-run":
      return {
        kind: ["ENOENT", "EACCES"].includes(result.code) ? "refused" : "unknown",
        reason: quoteLine(`cannot run the driver: ${result.reason}`),
      };
    case "timed-out": {
      const seconds = DRIVER_TIMEOUTS_MS[call.operation] / 1000;
      return { kind: "unknown", reason: `the driver ${result.reason ?? `did not finish within ${seconds} s`}` };
    }
    case "signalled":
      return { kind: "unknown", reason: `the driver was killed by ${result.signal}` };
    case "exited":
      return result.rc === 0 ? parseReply(result.stdout, call) : interpretFailure(result.rc, result.stderr, call);
  }
}

function interpretFailure(rc: number, stderr: string, { operation, token }: DriverCall): DriverResult {
  if (rc === EXIT_UNSUPPORTED)
    return operation === "assign"
      ? { kind: "refused", reason: "the driver does not implement assign, which every driver needs" }
      : { kind: "unsupported" };
  const reason = quoteLine(stderr.trim().split("\n").at(-1) ?? "", [token]) || `the driver exited with code ${rc}`;
  if (EXIT_NOT_RUN.includes(rc))
    return { kind: "refused", reason: `${reason}: install the program, and let the user ${DRIVER_USER} run it` };
  return { kind: rc === EXIT_REFUSED ? "refused" : "unknown", reason };
}

function parseReply(stdout: string, { operation, token }: DriverCall): DriverResult {
  if (operation === "assign") return { kind: "accepted" };
  const reply = stdout.trim();
  if (operation === "owner" && (reply === "self" || reply === "nobody")) return { kind: reply };
  const server = operation === "ready" ? reply : (/^server (.*)$/.exec(reply)?.[1] ?? "");
  // An id is public.
  const isValid = SERVER_ID.test(server) && !(token !== "" && server.includes(token));
  if (isValid) return { kind: operation === "ready" ? "ready" : "server", server };
  const expected = operation === "ready" ? "the id of this server" : "self, nobody or server ID";
  const shown = quoteLine(reply, [token]).slice(0, 60);
  return { kind: "unknown", reason: `the driver printed "${shown}" for ${operation}, instead of ${expected}` };
}
