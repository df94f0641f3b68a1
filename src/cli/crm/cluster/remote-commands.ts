/** `crm cluster run | copy | diff`: runs a command, copies a file or compares a file on several nodes over SSH. */
import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { allResources } from "../../../core/cib/configuration.js";
import type { NodeName } from "../../../core/model/names.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import type { Call, Commands } from "../command.js";
import { askAgent } from "../ra.js";
import { type Elsewhere, linesOf, meantNodes, onEach, quoted, type Ran, run, runOn } from "./ssh.js";

export const EVERYWHERE: Commands = {
  run: {
    arguments: "<command> [nodes...]",
    summary: "Run a shell command on the given nodes (default: all) over SSH.",
    run: runLineOn,
  },
  copy: {
    arguments: "<file> [nodes...]",
    summary: "Copy a local file to the same path on the given nodes (default: all) over SSH.",
    run: copy,
  },
  diff: {
    arguments: "<file> [nodes...]",
    summary: "Compare a local file with the same file on the given nodes (default: all) over SSH.",
    options: [{ flags: "--checksum", summary: "Report only whether the files differ." }],
    run: diff,
  },
};

async function runLineOn({ words, session }: Call): Promise<number> {
  const [line = "", ...named] = words;
  const { self, here, others } = await meantNodes(session, named);
  const all = [
    ...(here ? [{ node: self, ran: run("/bin/sh", ["-c", line]) }] : []),
    ...others.map((other) => ({ node: other.node, ran: runOn(other, line) })),
  ];
  let exitCode: number = ExitCode.ok;
  for (const { node, ran } of all) {
    const { code, stdout, stderr } = await ran;
    session.info(`[${node}]${code === 0 ? "" : `: exit code ${code}`}`);
    session.print(linesOf(stdout.toString()));
    for (const said of linesOf(stderr)) session.terminal.complain(said);
    if (code !== 0) exitCode = ExitCode.error;
  }
  return exitCode;
}

/** Copies the file atomically and keeps its mode. A file that fails its resource agent's validation is not copied. */
async function copy({ words, session }: Call): Promise<number> {
  const [name = "", ...named] = words;
  const file = resolve(name);
  const content = read(file);
  if (!session.options.force) await askItsAgents(file, session);
  const mode = (statSync(file).mode & 0o7777).toString(8);
  // Staged in a new private directory, where no other user can plant a link.
  const install = `cat >new && chmod ${mode} new && mv -fT new ${quoted(file)}`;
  const line = `d=$(mktemp -d ${quoted(`${file}.XXXXXX`)}) && trap 'rm -rf "$d"' EXIT && cd "$d" && ${install}`;
  const { others } = await meantNodes(session, named);
  return onEach(session, others, async (other) => {
    const ran = await runOn(other, line, content);
    if (ran.code !== 0) throw failed(other, ran);
    session.info(`copied ${file} to ${other.node}`);
    return true;
  });
}

/** Runs validate-all for every OCF resource that has `file` as a parameter value. */
async function askItsAgents(file: string, session: Session): Promise<void> {
  const state = await session.liveState().catch(() => undefined);
  for (const resource of state ? allResources(state.revision.configuration) : []) {
    if (resource.kind !== "primitive" || resource.agent.class !== "ocf") continue;
    if (!Object.values(resource.params).includes(file)) continue;
    await askAgent(resource.agent, resource.params, session).catch((error: Error) => {
      throw new CommandError(ExitCode.invalidConfiguration, `${file} was not copied: ${resource.id}: ${error.message}`);
    });
  }
}

async function diff({ words, session, options }: Call): Promise<number> {
  const [name = "", ...named] = words;
  const file = resolve(name);
  const content = read(file);
  const { self, others } = await meantNodes(session, named);
  return onEach(session, others, async (other) => {
    const ran = await runOn(other, `cat ${quoted(file)}`);
    if (ran.code !== 0) throw failed(other, ran);
    const same = ran.stdout.equals(content);
    if (same || options.checksum === true) session.print([`${other.node}: ${same ? "identical" : "DIFFERENT"}`]);
    else session.print(await differences(file, [self, other.node], ran.stdout));
    return same;
  });
}

async function differences(file: string, nodes: readonly NodeName[], there: Buffer): Promise<readonly string[]> {
  const labels = nodes.flatMap((name) => ["--label", `${name}:${file}`]);
  return linesOf((await run("diff", ["-u", ...labels, file, "-"], there)).stdout.toString());
}

function failed({ node, address }: Elsewhere, { code, stderr }: Ran): CommandError {
  return new CommandError(ExitCode.error, `${node}: ${stderr.trim() || `exit code ${code}`} (ssh ${address})`);
}

function read(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new CommandError(ExitCode.noInput, `cannot read ${file}: ${(error as Error).message}`);
  }
}
