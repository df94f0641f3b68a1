/** A cgroup below that of this process (cgroups(7), version 2). It keeps track of a process and all its later descendants. */
import { mkdtemp, readFile, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";

const MOUNT_POINT = "/sys/fs/cgroup";

export class ChildCgroup {
  private constructor(private readonly directory: string) {}

  /** Returns a new cgroup that contains the process. Rejects if the unified hierarchy is missing or read-only. */
  static async create(prefix: string, pid: number): Promise<ChildCgroup> {
    const own = /^0::(.*)$/m.exec(await readFile("/proc/self/cgroup", "utf8"))?.[1];
    if (own === undefined) throw new Error("this host has no unified cgroup hierarchy");
    const cgroup = new ChildCgroup(await mkdtemp(join(MOUNT_POINT, own, prefix)));
    try {
      await writeFile(join(cgroup.directory, "cgroup.procs"), `${pid}\n`, { flag: "r+" });
    } catch (error) {
      await cgroup.remove();
      throw error;
    }
    return cgroup;
  }

  async listProcesses(): Promise<number[]> {
    const text = await readFile(join(this.directory, "cgroup.procs"), "utf8");
    return text.match(/\d+/g)?.map(Number) ?? [];
  }

  /** Rejects unless the cgroup is empty. */
  remove(): Promise<void> {
    return rmdir(this.directory);
  }
}
