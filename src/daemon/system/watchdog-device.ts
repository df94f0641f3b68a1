/**
 * The watchdog device, which resets the machine unless it is fed within its timeout.
 *
 * Linux arms the watchdog on open, feeds it on any write, and disarms it only if the last byte before close is `V`
 * ("magic close", Documentation/watchdog/watchdog-api.rst), so a crashed daemon leaves it running. Node.js has no
 * ioctl, so the timeout cannot be set. It is read from sysfs (Documentation/ABI/testing/sysfs-class-watchdog), or else
 * taken on trust from quorate.yaml. Writes are synchronous and come from the main loop, so a hung loop stops feeding.
 *
 * A marker file in the run directory tells the next daemon that an earlier one may have left resources running since
 * the last boot.
 */

import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { basename, join } from "node:path";
import { formatDuration, type Millis } from "../../core/model/duration.js";
import { unlessThrown } from "../../core/model/invariant.js";
import type { WatchdogAction, WatchdogSettings } from "../../core/protocol/host-io.js";
import type { WatchdogConfig } from "../../formats/node-config/quorate-config.js";
import type { Logger } from "../log.js";
import { resetMachine } from "./reboot.js";

const SYSFS = "/sys/class/watchdog";
const MARKER_FILE = "daemon-since-boot";
const FEED = "\n";
const MAGIC_CLOSE = "V";

export class WatchdogDevice {
  private fd: number | undefined;
  private readonly marker: string;

  private constructor(
    private readonly device: string,
    readonly settings: WatchdogSettings,
    runDir: string,
    private readonly logger: Logger,
  ) {
    this.marker = join(runDir, MARKER_FILE);
  }

  /** Throws if the timeout is unknown. Does not open the device. */
  static prepare({ device, timeoutMs: configured }: WatchdogConfig, runDir: string, logger: Logger): WatchdogDevice {
    const driverTimeoutMs = driverTimeout(device);
    const timeoutMs = driverTimeoutMs ?? configured;
    if (timeoutMs === undefined) {
      throw new Error(
        `cannot read the timeout of the watchdog ${device} from ${SYSFS}: set the watchdog's timeout in quorate.yaml`,
      );
    }
    if (driverTimeoutMs !== undefined && configured !== undefined && driverTimeoutMs !== configured) {
      const text = `the watchdog ${device} has a timeout of ${formatDuration(driverTimeoutMs)}; ignoring the value in quorate.yaml`;
      logger.warn({ configured }, text);
    }
    const emptyAtStart = !existsSync(join(runDir, MARKER_FILE));
    writeFileSync(join(runDir, MARKER_FILE), "", { mode: 0o600 });
    return new WatchdogDevice(device, { timeoutMs, emptyAtStart }, runDir, logger);
  }

  /** Returns an error message, or undefined on success. */
  control(action: WatchdogAction, noResourcesRunning: boolean): string | undefined {
    try {
      this.perform(action, noResourcesRunning);
      return undefined;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const hint = code === "EBUSY" ? "; another program, such as sbd or systemd, is using it" : "";
      const text = `cannot ${action} the watchdog ${this.device}: ${message}${hint}`;
      this.logger.error(text);
      return text;
    }
  }

  private perform(action: WatchdogAction, noResourcesRunning: boolean): void {
    switch (action) {
      case "open":
        this.fd = openSync(this.device, constants.O_WRONLY | constants.O_NONBLOCK);
        writeSync(this.fd, FEED);
        return;
      case "feed":
        if (this.fd !== undefined) writeSync(this.fd, FEED);
        return;
      case "disarm":
        if (noResourcesRunning) rmSync(this.marker, { force: true });
        this.disarm();
        return;
      case "reset":
        // Only a device that the kernel lists as a watchdog shows that this daemon is meant to reset this kernel.
        if (this.fd !== undefined && driverTimeout(this.device) !== undefined) resetMachine(this.logger);
    }
  }

  private disarm(): void {
    if (this.fd === undefined) return;
    writeSync(this.fd, MAGIC_CLOSE);
    closeSync(this.fd);
    this.fd = undefined;
  }
}

/** Reads the timeout from sysfs. `/dev/watchdog` is an alias of `/dev/watchdog0`. */
function driverTimeout(device: string): Millis | undefined {
  return unlessThrown(() => {
    const name = basename(realpathSync(device));
    const seconds = readFileSync(join(SYSFS, name === "watchdog" ? "watchdog0" : name, "timeout"), "utf8");
    return Number(seconds) > 0 ? Number(seconds) * 1000 : undefined;
  });
}
