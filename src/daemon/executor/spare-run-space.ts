/**
 * Keeps the agents' runtime directories writable when /run is full or read-only.
 *
 * Agents cannot do without these files: a server without a pid file cannot be managed, and an address that is missing
 * from its watch file loses its lease. So the directories move to a tmpfs of their own. They keep their paths and
 * contents, which makes the move invisible to agents. It lasts until the next boot.
 */
import { execFileSync } from "node:child_process";
import { accessSync, constants, mkdirSync, statfsSync } from "node:fs";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { errorSummary } from "../../core/model/invariant.js";

/** Enough for several copies of a large proxy configuration. */
const MIN_FREE_BYTES = 2 ** 20;
const MIN_FREE_INODES = 100;
const RETRY_INTERVAL_MS = 60_000;

/** Each directory is filled before it is mounted, so that an agent that is running never finds it empty. */
const MOVE_SCRIPT = `
set -e
mountpoint -q "$0" || mount -n -t tmpfs -o size=128m,mode=700,nosuid,nodev quorate "$0"
for directory; do
  ! mountpoint -q "$directory" || continue
  cp -aT "$directory/." "$0/\${directory##*/}"
  mount -n --bind "$0/\${directory##*/}" "$directory"
done
`;

export class SpareRunSpace {
  private nextAttemptAt = 0;

  /** `mountPoint` and `directories` are on one file system. The directories must have different base names. */
  constructor(
    private readonly mountPoint: string,
    private readonly directories: readonly string[],
    private readonly warn: (message: string) => void,
  ) {}

  /** Moves the directories if one of them is short of space. Throws if that fails. */
  ensureWritable(): void {
    // Create the mount point while that is still possible.
    mkdirSync(this.mountPoint, { recursive: true, mode: 0o700 });
    const problem = this.directories.map(findProblem).find((each) => each !== undefined);
    if (problem === undefined || performance.now() < this.nextAttemptAt) return;
    this.nextAttemptAt = performance.now() + RETRY_INTERVAL_MS;
    this.warn(`${problem}: moving the agents' runtime files to a separate tmpfs`);
    execFileSync("/bin/sh", ["-c", MOVE_SCRIPT, this.mountPoint, ...this.directories], {
      env: { PATH: SEARCH_PATH },
      stdio: ["ignore", "ignore", "pipe"],
      timeout: 5000,
    });
  }
}

function findProblem(directory: string): string | undefined {
  try {
    accessSync(directory, constants.W_OK);
    const { blocks, bavail, bsize, files, ffree } = statfsSync(directory);
    // A total of 0 means unlimited.
    const isFull = (blocks > 0 && bavail * bsize < MIN_FREE_BYTES) || (files > 0 && ffree < MIN_FREE_INODES);
    return isFull ? `the file system of ${directory} is full` : undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EROFS" ? errorSummary(error) : undefined;
  }
}
