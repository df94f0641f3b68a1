/**
 * Keeps the nodes and quorum options in this node's quorate.yaml in step with the cluster.
 *
 * A node that has lost its state directory knows only that file. If the file still listed just the founding node, that
 * node would be quorate alone and start every resource a second time.
 *
 * A file that already differs from the cluster when the daemon starts is never overwritten, because an administrator
 * has edited it. Only a warning is logged.
 */
import { chmod, readFile, realpath, stat } from "node:fs/promises";
import { describeMembershipChanges } from "../../core/cib/membership-changes.js";
import type { MembershipConfig } from "../../core/cib/membership-config.js";
import { withMembership } from "../../formats/node-config/quorate-yaml-printer.js";
import type { Logger } from "../log.js";
import { replaceFile } from "../store/durable-file.js";

export class MembershipFileSync {
  private readonly mayOverwrite: boolean;
  private writing: Promise<void> = Promise.resolve();

  /** `written` is the configuration that the file contains now; `committed` is the cluster's. */
  constructor(
    private readonly path: string,
    private written: MembershipConfig,
    committed: MembershipConfig,
    private readonly logger: Logger,
  ) {
    const differences = describeMembershipChanges(written, committed);
    this.mayOverwrite = differences.length === 0;
    if (this.mayOverwrite) return;
    const text = `${path} differs from the cluster's membership configuration, which takes precedence: ${differences.join("; ")}`;
    logger.warn({ differences }, text);
  }

  update(membership: MembershipConfig): void {
    if (!this.mayOverwrite || describeMembershipChanges(this.written, membership).length === 0) return;
    this.written = membership;
    this.writing = this.writing.then(() => this.write(membership));
  }

  /** Resolves when pending writes have finished. */
  close(): Promise<void> {
    return this.writing;
  }

  private async write(membership: MembershipConfig): Promise<void> {
    try {
      const path = await realpath(this.path);
      const [{ mode }, text] = await Promise.all([stat(path), readFile(path, "utf8")]);
      await replaceFile(path, withMembership(text, membership));
      await chmod(path, mode & 0o777);
    } catch (error) {
      const reason = (error as Error).message;
      this.logger.warn({ reason }, `cannot write the current node list to ${this.path}: ${reason}`);
    }
  }
}
