/** The monitor's part in handling a server's configuration. resource-agents/lib/configuration.sh describes the copies. */
import { existsSync, type Stats, statSync } from "node:fs";
import { mkdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorSummary } from "../../../core/model/invariant.js";
import { type AgentCall, isShortage } from "../agent.js";
import type { Settings } from "./settings.js";

export class ServerConfiguration {
  private active: { readonly stamp: string; readonly text: string; isSaved: boolean } | undefined;
  /** The files and directories that make up the configuration, as they were when the script last found no change. */
  private unchanged: { readonly sources: readonly string[]; readonly stamp: string } | undefined;
  private savedStamp = "";

  /** The text that the server has loaded. There is no active copy if it could not be written. */
  async activeText(call: AgentCall): Promise<string> {
    const stamp = stampOfRunFile(call.stateFile("active"));
    if (this.active?.stamp === stamp && stamp) return this.active.text;
    const text = await readOrEmpty(call, stamp ? call.stateFile("active") : lastGoodFile(call));
    this.active = { stamp, text, isSaved: !stamp || !text };
    return text;
  }

  /** Whether the active copy differs from the last good one. Call after `activeText`. */
  async isUnsaved(call: AgentCall): Promise<boolean> {
    const { active } = this;
    if (!active?.stamp || !active.text) return false;
    const stamp = await stampOf(call, [lastGoodFile(call)]);
    if (!active.isSaved || stamp !== this.savedStamp)
      active.isSaved = active.text === (await readOrEmpty(call, lastGoodFile(call)));
    this.savedStamp = stamp;
    return !active.isSaved;
  }

  /** Call only when the server has been seen to serve. The old copy survives a full disk and a power failure. */
  async saveLastGood(call: AgentCall): Promise<void> {
    const [file, text] = [lastGoodFile(call), await this.activeText(call)];
    const save = async () => {
      try {
        await mkdir(dirname(file), { recursive: true, mode: 0o755 });
        // A configuration may contain passwords.
        await writeFile(`${file}.new`, text, { encoding: "latin1", mode: 0o600, flush: true });
        call.signal.throwIfAborted();
        await rename(`${file}.new`, file);
      } catch (error) {
        call.log(`cannot save the last good configuration as ${file}: ${errorSummary(error)}`);
        await rm(`${file}.new`, { force: true }).catch(() => undefined);
      }
    };
    await untilAborted(call, save());
  }

  /** Has the script compare and reload the configuration, if any file may have changed. Resolves with its warning. */
  async watch(call: AgentCall, { conf, watch_conf: isWatched }: Settings): Promise<string | undefined> {
    const stampWith = async (sources: readonly string[]) => {
      const copies = ["active", "fallback"].map((key) => stampOfRunFile(call.stateFile(key)));
      return [conf, isWatched, call.environment.QUORATE_MANAGED_FILES, ...copies, await stampOf(call, sources)].join();
    };
    const hasChange = () => ["active.pending", "active.rejected"].some((key) => existsSync(call.stateFile(key)));
    if (this.unchanged && this.unchanged.stamp === (await stampWith(this.unchanged.sources))) return undefined;
    this.unchanged = undefined;
    const listing = await call.runScript("list-sources");
    const sources = [...new Set(listing.stdout.split("\n").filter(Boolean))];
    // Taken before the comparison, so that the next monitor sees an edit that is made during it.
    const stamp = await stampWith(sources);
    const { warning } = await call.runScript("watch-configuration");
    if (!listing.warning && !warning && (sources.length === 0 || !hasChange())) this.unchanged = { sources, stamp };
    return warning;
  }
}

/** Changes whenever a file in memory does. Empty if the file is missing. */
function stampOfRunFile(file: string): string {
  return formatStamp(statSync(file, { throwIfNoEntry: false }));
}

/** A disk or a network file system can block, so these files are left to the thread pool. */
async function stampOf(call: AgentCall, files: readonly string[]): Promise<string> {
  const stamps = files.map((file) => stat(file).then(formatStamp, () => ""));
  return (await untilAborted(call, Promise.all(stamps))).join();
}

function formatStamp(stats: Stats | undefined): string {
  return stats ? `${stats.dev} ${stats.ino} ${stats.size} ${stats.ctimeMs}` : "";
}

/** Reads bytes as Latin-1, so that writing them back changes nothing. */
export function readOrEmpty(call: AgentCall, file: string): Promise<string> {
  const text = readFile(file, "latin1").catch((error) => (isShortage(error) ? Promise.reject(error) : ""));
  return untilAborted(call, text);
}

function lastGoodFile({ environment, stateDirectory, type, instance }: AgentCall): string {
  return join(environment.QUORATE_KEEP || stateDirectory, `${type}-${instance}.conf`);
}

/** A file operation cannot be cancelled, but the action need not wait for it. */
function untilAborted<T>({ signal }: AgentCall, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort);
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}
