/**
 * A disk shared by all lab machines: a loop device backed by a file.
 *
 * Loop devices are not namespaced. The device is therefore detached while this process holds it open, so the kernel
 * removes it when the lab exits, even after a crash.
 */
import { closeSync, mkdirSync, openSync, truncateSync, writeFileSync } from "node:fs";
import { runOrFail } from "../common/command.js";

export class SharedDisk {
  private constructor(
    /** The device path, which is the same on every machine. */
    readonly device: string,
    /** Contains only a copy of the device file, for machines that have a /dev of their own. */
    readonly directory: string,
    private readonly fd: number,
  ) {}

  /** Rejects if loop devices cannot be created, for example without root. */
  static async create(file: string, bytes: number): Promise<SharedDisk> {
    writeFileSync(file, "");
    truncateSync(file, bytes);
    const device = (await runOrFail(["losetup", "--find", "--show", file])).trim();
    const disk = new SharedDisk(device, `${file}.dev`, openSync(device, "r"));
    await runOrFail(["losetup", "--detach", device]);
    mkdirSync(disk.directory);
    await runOrFail(["cp", "--archive", device, disk.directory]);
    return disk;
  }

  close(): void {
    closeSync(this.fd);
  }
}
