/**
 * Shadow CIBs: copies of the configuration in files, which `crm -c NAME` reads and changes instead of the live one. The
 * status is the live cluster's, unless a snapshot was saved in `status.NAME`.
 *
 * As in crm_shadow(8), the file is `shadow.NAME` in $CIB_shadow_dir or ~/.cib. The CIB keeps the version from which it
 * was copied, so a commit cannot overwrite later changes. It contains passwords, so only its owner can read it.
 */
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { SavedStatus } from "../../client/saved-json.js";
import type { Configuration } from "../../core/cib/configuration.js";
import { applyEdit } from "../../core/cib/editing/edits.js";
import { restoreIds } from "../../core/cib/editing/restore-ids.js";
import { nodeIdsByName } from "../../core/cib/membership-config.js";
import type { RevisionVersion } from "../../core/cib/revision.js";
import { nearestName } from "../../core/model/nearest-name.js";
import type { ClusterState, Request } from "../../core/protocol/client-api.js";
import { formatProblem } from "../../formats/common/problem.js";
import { CommandError, noSuchObject, usageError } from "../common/command-error.js";
import { ExitCode, refusalExitCode } from "../common/exit-codes.js";

const SHADOW_PREFIX = "shadow.";
const STATUS_PREFIX = "status.";

export class ShadowCib {
  constructor(readonly name: string) {
    if (!/^[\w.-]+$/.test(name))
      throw usageError(`invalid shadow CIB name '${name}': use letters, digits, '.', '-' and '_'`);
  }

  get path(): string {
    return join(shadowDirectory(), `${SHADOW_PREFIX}${this.name}`);
  }

  private get statusPath(): string {
    return join(shadowDirectory(), `${STATUS_PREFIX}${this.name}`);
  }

  /** Returns `live` with this shadow's configuration and, if one was saved, its status. */
  async overlay(live: ClusterState): Promise<ClusterState> {
    const { readCib } = await import("../../formats/cib-xml/reader.js");
    const { configuration: parsed, attributes, problems } = readCib(await this.text(), this.path, { notes: false });
    if (problems.length > 0) throw new CommandError(ExitCode.data, problems.map(formatProblem).join("\n"));
    const { xmlNotes } = live.revision.configuration;
    const restored = restoreIds(withoutEmptyNodes(parsed), live.revision.configuration);
    const configuration = { ...restored, ...(xmlNotes ? { xmlNotes } : {}) };
    const version = { epoch: Number(attributes.epoch ?? 0), number: Number(attributes.num_updates ?? 0) };
    return { ...live, ...(await this.readSavedStatus()), revision: { ...live.revision, configuration, version } };
  }

  private async readSavedStatus(): Promise<Partial<SavedStatus>> {
    const text = await readFile(this.statusPath, "utf8").catch(() => undefined);
    if (text === undefined) return {};
    const { parseSavedStatus } = await import("../../client/saved-json.js");
    try {
      return parseSavedStatus(text);
    } catch (error) {
      const advice = `to recreate it, run: crm cib new ${this.name} withstatus force`;
      throw new CommandError(ExitCode.data, `${this.statusPath} is damaged (${(error as Error).message}): ${advice}`);
    }
  }

  /** Creates or overwrites the shadow CIB. With `withStatus`, also saves the current status. */
  async create(configuration: Configuration, live: ClusterState, withStatus = false): Promise<void> {
    await this.write(configuration, live.revision.version, live);
    const { status: clusterStatus, quorate, quorumNote, view, dc } = live;
    const savedStatus = { status: clusterStatus, quorate, quorumNote, view, dc };
    if (withStatus) await writePrivate(this.statusPath, JSON.stringify(savedStatus));
    else await rm(this.statusPath, { force: true });
  }

  /** The content of the file. Throws CommandError (exit code 105) if the shadow CIB does not exist. */
  async text(): Promise<string> {
    return readFile(this.path, "utf8").catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT")
        throw new CommandError(ExitCode.noInput, `cannot read ${this.path}: ${error.message}`);
      const nearest = nearestName(this.name, await shadowNames());
      const hint =
        nearest === undefined ? `; to create it, run: crm cib new ${this.name}` : ` (did you mean "${nearest}"?)`;
      throw noSuchObject(`shadow CIB ${this.name} does not exist${hint}`);
    });
  }

  /** `baseVersion` is the version of the live configuration from which the shadow was copied. */
  async write(configuration: Configuration, baseVersion: RevisionVersion, { layout }: ClusterState): Promise<void> {
    const { printCib } = await import("../../formats/cib-xml/printer.js");
    const text = printCib(configuration, { nodeIds: nodeIdsByName(layout), version: baseVersion });
    try {
      await mkdir(shadowDirectory(), { recursive: true, mode: 0o700 });
      await writePrivate(this.path, text);
    } catch (error) {
      throw new CommandError(ExitCode.cannotCreate, `cannot write ${this.path}: ${(error as Error).message}`);
    }
  }

  async delete(): Promise<void> {
    await this.text();
    await rm(this.path);
    await rm(this.statusPath, { force: true });
  }

  /** Applies a configuration request to the shadow CIB. Throws a usage error for any other request. */
  async apply(request: Request, live: ClusterState): Promise<void> {
    if (request.kind === "confirm-configuration") return;
    const state = await this.overlay(live);
    const { version, configuration } = state.revision;
    if (request.kind === "replace-configuration") return this.write(request.configuration, version, live);
    if (request.kind !== "edit")
      throw usageError(
        `this command needs the live cluster, but the shadow CIB ${this.name} is active: omit --cib, or unset CIB_shadow`,
      );
    const edited = applyEdit(configuration, request.edit, Object.keys(live.layout.nodes));
    if (edited.kind === "refused") throw new CommandError(refusalExitCode(edited.code), edited.message);
    return this.write(edited.configuration, version, live);
  }
}

/** Removes nodes without settings. A CIB lists every node, but a Configuration does not. */
function withoutEmptyNodes(configuration: Configuration): Configuration {
  const nodes = Object.entries(configuration.nodes).filter(([, node]) => !isDeepStrictEqual(node, { attributes: {} }));
  return { ...configuration, nodes: Object.fromEntries(nodes) };
}

/** CIB_shadow_dir may be shared, so this never writes into an existing file or through a link. */
async function writePrivate(path: string, text: string): Promise<void> {
  const temporary = join(shadowDirectory(), `.${crypto.randomUUID()}`);
  try {
    await writeFile(temporary, text, { mode: 0o600, flag: "wx" });
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
}

function shadowDirectory(): string {
  return process.env.CIB_shadow_dir || join(homedir(), ".cib");
}

export async function shadowNames(): Promise<readonly string[]> {
  const files = await readdir(shadowDirectory()).catch(() => []);
  return files.flatMap((file) => (file.startsWith(SHADOW_PREFIX) ? [file.slice(SHADOW_PREFIX.length)] : [])).sort();
}
