/**
 * Maintains the directory that agents see as HA_SBIN_DIR.
 *
 * Debian's agents look there both for cluster tools and for system programs (clvmd, sm-notify), so it holds symbolic
 * links to both. Quorate's tools take precedence. The links are refreshed whenever /usr/sbin changes.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { AGENT_TOOLS } from "../../agents/agent-files.js";

const SYSTEM_SBIN = "/usr/sbin";

export class AgentSbin {
  private linkedAt: number | undefined;

  constructor(private readonly directory: string) {
    rmSync(directory, { recursive: true, force: true });
  }

  path(): string {
    try {
      const created = mkdirSync(this.directory, { recursive: true, mode: 0o755 }) !== undefined;
      const changedAt = statSync(SYSTEM_SBIN, { throwIfNoEntry: false })?.mtimeMs ?? 0;
      if (created || this.linkedAt !== changedAt) this.link();
      this.linkedAt = changedAt;
    } catch {
      // Few agents need the links, so this run goes ahead and the next one tries again.
      this.linkedAt = undefined;
    }
    return this.directory;
  }

  private link(): void {
    const targets = new Map([...listPrograms(SYSTEM_SBIN), ...listPrograms(AGENT_TOOLS)]);
    const present = new Set(readdirSync(this.directory));
    for (const name of present) if (!targets.has(name)) rmSync(join(this.directory, name));
    for (const [name, target] of targets) if (!present.has(name)) symlinkSync(target, join(this.directory, name));
  }
}

function listPrograms(directory: string): (readonly [string, string])[] {
  return existsSync(directory) ? readdirSync(directory).map((name) => [name, join(directory, name)]) : [];
}
