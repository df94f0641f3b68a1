/**
 * The files of the start guards. A drop-in asserts that a permit exists (systemd.unit(5), "Conditions and Asserts").
 * The drop-in outlasts a reboot and the permit does not, so a node boots with all its guarded units refused.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { mkdir, rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { localUnitDirectory } from "../../agents/systemd/unit-name.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { replaceFile, syncDirectory } from "../store/durable-file.js";

/** An empty assertion resets all earlier ones, so the name sorts after the override.conf of `systemctl edit`. */
export const GUARD_DROP_IN = "zz-quorate-guard.conf";

/** systemd/quorate-guard-generator gives a guarded unit such a drop-in for each unit that it has taken out of the boot. */
const WITHHELD_DROP_IN = /^quorate-withholds-(.+)\.conf$/;

/** Returns a unit that the boot leaves out because it needs the guarded unit that has these drop-ins. */
export function findWithheldUnit(dropIns: readonly string[]): string | undefined {
  return dropIns.flatMap((name) => WITHHELD_DROP_IN.exec(name)?.[1] ?? [])[0];
}

/** The *owners* of a guarded unit are the main units of the resources whose permits let it start. */
export type OwnersByUnit = ReadonlyMap<string, readonly string[]>;

/** The result of a start without a permit: an error, or success without any effect. */
export type Refusal = "fail" | "skip";

/** All methods throw file system errors. */
export class GuardFiles {
  private readonly permitDirectory: string;
  /** The beginning of a permit's path in a unit file, where `%` begins a specifier. */
  private readonly permitPrefix: string;

  constructor(runDirectory: string) {
    this.permitDirectory = join(runDirectory, "may-start");
    this.permitPrefix = `${this.permitDirectory.replaceAll("%", "%%")}/`;
  }

  /** Returns the units that have a permit. */
  listPermits(): string[] {
    return listDirectory(this.permitDirectory);
  }

  /** The file is empty, so it needs no free space. */
  grant(unit: string): void {
    mkdirSync(this.permitDirectory, { recursive: true, mode: 0o755 });
    writeFileSync(join(this.permitDirectory, unit), "", { mode: 0o644 });
  }

  revoke(unit: string): void {
    rmSync(join(this.permitDirectory, unit), { force: true });
  }

  /** Returns the installed guards, without those of a daemon that has another run directory. */
  readDropIns(): OwnersByUnit {
    const guards = new Map<string, readonly string[]>();
    for (const entry of listDirectory(localUnitDirectory()).filter((name) => name.endsWith(".d"))) {
      const unit = entry.slice(0, -".d".length);
      const owners = [...readDropIn(unit).matchAll(/^AssertPathExists=\|?(.*)$/gm)].flatMap(([, path = ""]) =>
        path.startsWith(this.permitPrefix) ? path.slice(this.permitPrefix.length) : [],
      );
      if (owners.length > 0) guards.set(unit, owners);
    }
    return guards;
  }

  refusalOf(unit: string): Refusal {
    return /^ConditionPathExists=/m.test(readDropIn(unit)) ? "skip" : "fail";
  }

  /** Writes the drop-in durably, because fencing cuts the power. */
  async writeDropIn(unit: string, owners: readonly string[], refusal: Refusal = "fail"): Promise<void> {
    // Of the assertions that begin with a pipe, one suffices.
    const operator = owners.length > 1 ? "|" : "";
    const tests = owners.map((owner) => `PathExists=${operator}${this.permitPrefix}${owner}`);
    const lines = [
      "# This unit starts only on the node where the cluster runs it (quorated).",
      "# To start it without the cluster, make sure that no other node runs it, and create the file below:",
      "#   install -D /dev/null FILE",
      "[Unit]",
      // systemd tests the conditions first.
      ...(refusal === "skip" ? tests.map((test) => `Condition${test}`) : []),
      ...tests.map((test) => `Assert${test}`),
    ];
    const file = dropInPath(unit);
    // A recursive mkdir would report a read-only file system as ENOENT.
    if (!existsSync(dirname(file))) await mkdir(dirname(file), { mode: 0o755 });
    await replaceFile(file, `${lines.join("\n")}\n`, 0o644);
    await syncDirectory(localUnitDirectory());
  }

  async removeDropIn(unit: string): Promise<void> {
    await rm(dropInPath(unit), { force: true });
    // The directory may contain other drop-ins.
    await rmdir(dirname(dropInPath(unit))).catch(() => undefined);
  }
}

function dropInPath(unit: string): string {
  return join(localUnitDirectory(), `${unit}.d`, GUARD_DROP_IN);
}

function readDropIn(unit: string): string {
  return unlessThrown(() => readFileSync(dropInPath(unit), "utf8")) ?? "";
}

function listDirectory(path: string): string[] {
  return existsSync(path) ? readdirSync(path) : [];
}
