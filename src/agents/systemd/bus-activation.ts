/** Finds D-Bus activation, with which any local user can start a unit. systemd does not list it among the triggers. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";

/** The directories of `<standard_system_servicedirs/>` (dbus-daemon(1)). */
const DIRECTORIES = ["/etc", "/run", "/usr/local/share", "/usr/share", "/lib"].map((prefix) =>
  join(prefix, "dbus-1/system-services"),
);

/** Returns the first activation file that names one of `units`. Skips the files that cannot be read. */
export async function findBusActivation(
  units: readonly string[],
  directories = DIRECTORIES,
): Promise<string | undefined> {
  for (const directory of directories) {
    const names = await readdir(directory).catch(() => []);
    for (const name of names.filter((each) => each.endsWith(".service"))) {
      const file = join(directory, name);
      const text = await readFile(file, "utf8").catch(() => "");
      const unit = /^SystemdService *= *(\S+)/m.exec(text)?.[1];
      if (unit && units.includes(unit)) return file;
    }
  }
  return undefined;
}
