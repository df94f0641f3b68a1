/**
 * What is done on other nodes, over the administrator's own SSH: Quorate itself needs none, and gives nobody a shell.
 *
 * SSH knows a node by its name, for its settings and its host key, and reaches it by the address that the cluster uses. Nobody is asked for a
 * password: who has no key there is told so.
 */
import { spawn } from "node:child_process";
import type { NodeName } from "../../../core/model/names.js";
import { CommandError, noSuchObject } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import { readNodeConfig } from "./node-files.js";
import { machineName } from "./this-machine.js";

export interface Elsewhere {
  readonly node: NodeName;
  readonly address: string;
}

/** The nodes that a command is about. */
export interface Meant {
  readonly self: NodeName;
  /** This node, too. */
  readonly here: boolean;
  readonly others: readonly Elsewhere[];
}

export interface Ran {
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: string;
}

const OPTIONS = ["-o", "BatchMode=yes", "-o", "ConnectTimeout=5"];
/** Of ssh itself; any other exit code is that of the line. */
const NOT_CONNECTED = 255;
/** What ssh would have asked a person. */
const ADVICE: readonly (readonly [said: string, advice: string])[] = [
  ["Host key verification failed", "to look at its host key, and accept it: ssh"],
  ["Permission denied", "to be let in without a password: ssh-copy-id"],
];

/** `named`: none for all. */
export async function meantNodes(session: Session, named: readonly string[]): Promise<Meant> {
  const { self, addresses } = await nodeList(session);
  const unknown = named.find((node) => !addresses.has(node));
  if (unknown !== undefined)
    throw noSuchObject(`there is no node '${unknown}': there are ${[...addresses.keys()].join(" ")}`);
  const wanted = [...addresses].filter(([node]) => named.length === 0 || named.includes(node));
  const others = wanted.filter(([node]) => node !== self).map(([node, address]) => ({ node, address }));
  return { self, here: others.length < wanted.length, others };
}

/** Of the cluster; where no daemon runs here, of this node's quorate.yaml. */
async function nodeList(session: Session) {
  const known = (await session.liveState().catch(() => undefined)) ?? localConfig();
  const listed = Object.entries(known.layout.nodes).map(
    ([node, { addresses }]) => [node, addresses[0] ?? node] as const,
  );
  return { self: known.self, addresses: new Map(listed) };
}

function localConfig() {
  const config = readNodeConfig();
  if (config) return { self: config.node ?? machineName(), layout: config.layout };
  throw new CommandError(ExitCode.noInput, "this machine is no node of a cluster: type it on one that is");
}

/** A line for the shell of that node. */
export function runOn({ node, address }: Elsewhere, line: string, input?: Buffer): Promise<Ran> {
  return overSsh(["-o", `HostName=${address}`, "-o", `HostKeyAlias=${node}`, node], line, input);
}

/** `place`: what ssh is told of where to go; a host will do. */
export async function overSsh(place: readonly string[], line: string, input?: Buffer): Promise<Ran> {
  const ran = await run("ssh", [...OPTIONS, ...place, line], input);
  const [, advice] = (ran.code === NOT_CONNECTED && ADVICE.find(([said]) => ran.stderr.includes(said))) || [];
  return advice === undefined ? ran : { ...ran, stderr: `${ran.stderr.trimEnd()}\n${advice} ${place.join(" ")}\n` };
}

/** Here. */
export function run(program: string, args: readonly string[], input?: Buffer): Promise<Ran> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ["pipe", "pipe", "pipe"] });
    const out: Buffer[] = [];
    const errors: Buffer[] = [];
    child.stdout.on("data", (part: Buffer) => out.push(part));
    child.stderr.on("data", (part: Buffer) => errors.push(part));
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
    child.once("error", (error: NodeJS.ErrnoException) => {
      const how =
        error.code === "ENOENT"
          ? `: apt-get install ${program === "ssh" ? "openssh-client" : program}`
          : `: ${error.message}`;
      reject(new CommandError(ExitCode.noInput, `cannot run ${program}${how}`));
    });
    child.once("close", (code, signal) => {
      resolve({ code: code ?? (signal ? 1 : 0), stdout: Buffer.concat(out), stderr: Buffer.concat(errors).toString() });
    });
  });
}

/** What fails on one node is said, and the others have their turn. */
export async function onEach(
  session: Session,
  others: readonly Elsewhere[],
  act: (other: Elsewhere) => Promise<boolean>,
): Promise<number> {
  let fine = true;
  for (const other of others) {
    fine =
      (await act(other).catch((error: unknown) => {
        if (!(error instanceof CommandError)) throw error;
        session.terminal.complain(`ERROR: ${error.message}`);
        return false;
      })) && fine;
  }
  return fine ? ExitCode.ok : ExitCode.error;
}

/** A word that the shell there takes as it is. */
export function quoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

export function linesOf(text: string): readonly string[] {
  return text === "" ? [] : text.replace(/\n$/, "").split("\n");
}
