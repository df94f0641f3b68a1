/**
 * Shadow CIBs: named CIB files, which `crm -c NAME` and CIB_shadow select. As in crm_shadow(8), the file is
 * `shadow.NAME` in $CIB_shadow_dir, or else in /var/lib/pacemaker/cib for root and in ~/.cib for other users. It
 * contains passwords, so only its owner can read it.
 *
 * A shadow differs from another CIB file in two ways. It keeps the version from which it was copied, so that a commit
 * cannot overwrite later changes. And unless it was saved with a status, it shows the status of the live cluster.
 */

import { lstatSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { removeFile, replaceFile } from "../../../agents/safe-path.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { hasNodeStates } from "../../../formats/cib-xml/status.js";
import { element, type XmlElement } from "../../../formats/xml/element.js";
import { printXml } from "../../../formats/xml/printer.js";
import { CommandError, ignoring, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { isRunAsQuorate } from "../../common/terminal.js";
import { rebasedConfiguration, stateElement } from "./conversion.js";
import { CibFile } from "./file.js";

const SHADOW_PREFIX = "shadow.";
const ROOT_DIRECTORY = "/var/lib/pacemaker/cib";

export class ShadowCib extends CibFile {
  /** `origin` is the CIB that the shadow is a copy of. */
  constructor(
    readonly name: string,
    private readonly origin: { liveState(): Promise<ClusterState> },
  ) {
    super(join(shadowDirectory(), `${SHADOW_PREFIX}${name}`));
    if (!/^[\w.-]+$/.test(name))
      throw usageError(`invalid shadow CIB name '${name}': use letters, digits, '.', '-' and '_'`);
  }

  override async state(): Promise<ClusterState> {
    const own = await super.state();
    if (hasStatus(own)) return own;
    const live = await this.origin.liveState().catch(ignoring(ExitCode.disconnected));
    return live ? this.overlay(live) : own;
  }

  override async request(request: Request): Promise<string> {
    if (request.kind === "set-status-attributes" && !hasStatus(await super.state())) throw this.unsupportedRequest();
    return super.request(request);
  }

  /** Returns `live` with this shadow's configuration and version. */
  async overlay(live: ClusterState): Promise<ClusterState> {
    const { version, configuration: parsed } = (await super.state()).revision;
    return { ...live, revision: { ...live.revision, version, configuration: rebasedConfiguration(parsed, live) } };
  }

  /** Creates or overwrites the shadow CIB. With `withStatus`, also saves the current status. */
  async create(configuration: Configuration, live: ClusterState, withStatus = false): Promise<void> {
    const cib = stateElement({ ...live, revision: { ...live.revision, configuration } });
    const children = cib.children.map((child) => (child.tag === "status" && !withStatus ? element("status") : child));
    await this.store(printXml({ ...cib, children }));
  }

  async delete(): Promise<void> {
    await this.text();
    removeFile(this.path);
  }

  protected override async notFound(): Promise<CommandError> {
    const hint = suggestName(
      this.name,
      await shadowNames(),
      `; to create it, run: crm cib new ${shellQuote(this.name)}`,
    );
    return noSuchObject(`shadow CIB ${this.name} does not exist${hint}`);
  }

  protected override unsupportedRequest(): CommandError {
    return usageError(
      `this command needs the live cluster, but the shadow CIB ${this.name} is active: omit --cib, or unset CIB_shadow`,
    );
  }

  protected override versioned(after: XmlElement, { attributes }: XmlElement): XmlElement {
    const { admin_epoch = "0", epoch = "0" } = attributes;
    return { ...after, attributes: { ...after.attributes, admin_epoch, epoch } };
  }

  /** Quorate has written the file, so a replacement character in it is a stored value. */
  protected override checkEncoding(): void {}

  /**
   * Replaces the shadow file, or returns false if its content is not `expected`. CIB_shadow_dir may be shared, so this
   * never writes into an existing file or through a link.
   */
  protected override async store(text: string, expected?: string): Promise<boolean> {
    try {
      if (expected !== undefined && (await this.text()) !== expected) return false;
      // Pacemaker's daemons must be able to enter /var/lib/pacemaker if they are installed later.
      replaceFile(this.path, text, { directoryMode: shadowDirectory() === ROOT_DIRECTORY ? 0o755 : 0o700 });
      return true;
    } catch (error) {
      throw new CommandError(ExitCode.cannotCreate, `cannot write ${this.path}: ${(error as Error).message}`);
    }
  }
}

function hasStatus({ status }: ClusterState): boolean {
  return status.imported !== undefined && hasNodeStates(status);
}

function shadowDirectory(): string {
  const isRoot = process.geteuid?.() === 0;
  if (process.env.CIB_shadow_dir) return process.env.CIB_shadow_dir;
  // Our crm_shadow is a link. Pacemaker's keeps the standard directories for its own shadows.
  if (isRunAsQuorate() && lstatSync("/usr/sbin/crm_shadow", { throwIfNoEntry: false })?.isFile())
    return isRoot ? "/var/lib/quorate/shadows" : join(homedir(), ".cib/quorate");
  return isRoot ? ROOT_DIRECTORY : join(homedir(), ".cib");
}

export async function shadowNames(): Promise<readonly string[]> {
  const files = await readdir(shadowDirectory()).catch(() => []);
  return files.flatMap((file) => (file.startsWith(SHADOW_PREFIX) ? [file.slice(SHADOW_PREFIX.length)] : [])).sort();
}
