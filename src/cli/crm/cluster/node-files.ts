/**
 * The two files that make a machine a node: quorate.yaml and the cluster key.
 *
 * Never: a file that exists is overwritten (except for an outdated key), or is seen half written. One that is there must fit what is wanted, or the command
 * ends before anything has changed.
 */
import { randomBytes } from "node:crypto";
import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { keyId, type Welcome } from "../../../client/joining.js";
import { formatProblem } from "../../../formats/common/problem.js";
import { type QuorateConfig, STANDARD_PLACES } from "../../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../../formats/node-config/quorate-yaml.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { answers } from "./service.js";
import type { Step } from "./steps.js";

const { configFile, keyFile, stateDir } = STANDARD_PLACES;

/** What this machine is set up as; undefined: nothing yet. */
export function readNodeConfig(): QuorateConfig | undefined {
  if (!existsSync(configFile)) return undefined;
  const parsed = parseQuorateYaml(readFileSync(configFile, "utf8"), configFile);
  if (parsed.kind === "ok") return parsed.config;
  throw new CommandError(ExitCode.invalidConfiguration, parsed.problems.map(formatProblem).join("\n"));
}

/** `wanted`: the cluster that it shall be a node of; undefined: any. */
export function refuseOtherCluster(found: QuorateConfig | undefined, wanted: string | undefined): void {
  if (found && wanted !== undefined && found.cluster !== wanted) {
    const way = `to leave it: crm cluster stop; then move /etc/quorate and ${found.stateDir} away`;
    throw new CommandError(
      ExitCode.alreadySo,
      `this machine is set up for the cluster ${found.cluster} already; ${way}`,
    );
  }
  if (found || !existsSync(stateDir) || readdirSync(stateDir).length === 0) return;
  const why = `${stateDir} is what a node has left behind that was set up here before`;
  throw new CommandError(ExitCode.alreadySo, `${why}: move it away first`);
}

/** A new key would lock it out of its own cluster. */
export function refuseWithoutKey({ keyFile: path, cluster }: QuorateConfig): void {
  if (existsSync(path)) return;
  const how = `copy it from another node of ${cluster}`;
  throw new CommandError(ExitCode.noInput, `this machine is a node already, but its key ${path} is gone: ${how}`);
}

/** What is wanted of a node that is set up already must be so, for its file is not written again. */
export function refuseOtherWatchdog(found: QuorateConfig | undefined, device: unknown): void {
  if (!found || device === undefined || found.watchdog?.device === device) return;
  const how = `write into it \`watchdog: { device: ${device} }\`, and then: crm cluster restart`;
  throw new CommandError(ExitCode.alreadySo, `${configFile} is there already; ${how}`);
}

/** `text` is asked for when it is written. */
export function configStep(text: () => string): Step {
  const what = `write ${configFile}: the nodes, and how they reach each other`;
  return { what, isDone: () => existsSync(configFile), run: async () => writeNew(configFile, text(), 0o644) };
}

export function keyStep(key: () => Uint8Array): Step {
  const run = async () => writeNew(keyFile, `${Buffer.from(key()).toString("hex")}\n`, 0o600);
  return { what: `write ${keyFile}: the key of the cluster, for root only`, isDone: () => existsSync(keyFile), run };
}

/** Of a machine that is no node yet: its configuration, and the key of the cluster that begins with it. */
export async function writeFirstFiles(text: string): Promise<void> {
  if (existsSync(configFile)) {
    throw new CommandError(ExitCode.alreadySo, `${configFile} is there already: it is not replaced`);
  }
  const key = keyStep(newKey);
  if (!key.isDone()) await key.run();
  await configStep(() => text).run();
}

export function newKey(): Uint8Array {
  return randomBytes(32);
}

/** Removes a key file that holds an earlier key of this cluster. Throws CommandError if it holds an unrelated key. */
export async function removeOutdatedKey({ key, knownKeyIds }: Welcome): Promise<void> {
  if (!existsSync(keyFile)) return;
  const found = Buffer.from(readFileSync(keyFile, "latin1").trim(), "hex");
  if (found.equals(key)) return;
  if (!knownKeyIds.includes(keyId(found))) {
    throw new CommandError(
      ExitCode.alreadySo,
      `${keyFile} is there already, and is the key of another cluster: move it away first`,
    );
  }
  if (await answers()) {
    throw new CommandError(
      ExitCode.error,
      "quorated is running with an outdated key: run `crm cluster stop`, then join again",
    );
  }
  rmSync(keyFile);
}

/** Complete under another name first. */
function writeNew(path: string, text: string, mode: number): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  const beside = `${path}.${process.pid}`;
  try {
    writeFileSync(beside, text, { mode, flag: "wx", flush: true });
    linkSync(beside, path);
  } finally {
    rmSync(beside, { force: true });
  }
}
