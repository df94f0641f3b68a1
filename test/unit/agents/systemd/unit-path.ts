/** For the replacements of `SystemdBus.call`, which get a unit's object path. */

/** Returns the name of the unit, like sd_bus_path_decode(3). */
export function unitOfPath(path = ""): string {
  return decodeURIComponent(path.replace(/.*\//, "").replaceAll("_", "%"));
}
