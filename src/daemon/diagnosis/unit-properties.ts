/** Reads the settings of a unit (systemd.exec(5)), and finds those that name something that does not exist. */
import { errorSummary } from "../../core/model/invariant.js";
import { readOutput } from "./quoting.js";

const MAX_PATHS = 8;
const NAMES = [
  "ActiveState",
  "FreezerState",
  "LoadState",
  "UnitFileState",
  "MainPID",
  "Requires",
  "Requisite",
  "BindsTo",
  "Wants",
  "EnvironmentFiles",
  "WorkingDirectory",
  "RootDirectory",
  "RootImage",
  "User",
  "Group",
  "DynamicUser",
] as const;

/** Returns the values of these properties, one for each line of `systemctl show`. An empty value is left out. */
type UnitProperties = (...names: (typeof NAMES)[number][]) => string[];

/** Returns a lookup of the unit's properties. No property has a value if systemd does not answer. */
export async function readUnitProperties(unit: string): Promise<UnitProperties> {
  const output = await readOutput("systemctl", ["show", `--property=${NAMES.join(",")}`, "--", unit]).catch(() => "");
  return parseUnitProperties(output);
}

export function parseUnitProperties(output: string): UnitProperties {
  const lines = output.split("\n");
  const valuesOf = (name: string) =>
    lines.filter((line) => line.startsWith(`${name}=`)).flatMap((line) => line.slice(name.length + 1) || []);
  return (...names) => names.flatMap(valuesOf);
}

/** Returns one line for each missing file, directory or account. systemd logs these errors without the name. */
export async function findMissingPrerequisites(properties: UnitProperties): Promise<string[]> {
  const files = properties("EnvironmentFiles").flatMap((each) => /^(.+) \(ignore_errors=no\)$/.exec(each)?.[1] ?? []);
  const hasOwnRoot = properties("RootDirectory", "RootImage").length > 0;
  const directories = hasOwnRoot ? [] : properties("WorkingDirectory").filter((path) => path.startsWith("/"));
  const accounts = (name: "User" | "Group") =>
    properties("DynamicUser").includes("yes") ? [] : properties(name).filter((each) => !/^\d+$/.test(each));
  const problems = await Promise.all([
    ...files.slice(0, MAX_PATHS).map((path) => checkPath("EnvironmentFile", path, true)),
    ...directories.map((path) => checkPath("WorkingDirectory", path, false)),
    ...accounts("User").map((name) => checkAccount("User", "passwd", name)),
    ...accounts("Group").map((name) => checkAccount("Group", "group", name)),
  ]);
  return problems.flat();
}

/**
 * Returns a message if the path in a unit's setting cannot be accessed. A separate process looks at the path, because
 * its file system may not answer. If the path `isPattern`, one match suffices.
 */
function checkPath(setting: string, path: string, isPattern: boolean): Promise<string[]> {
  // With an empty IFS, the shell expands the wildcards in its argument, and interprets nothing else.
  const script = `IFS=; ${isPattern ? "set -- $1; " : ""}exec stat -L -- "$1"`;
  return readOutput("sh", ["-c", script, "sh", path]).then(
    () => [],
    (error) => [`${setting}=${path}: ${errorSummary(error).split(": ").at(-1)}`],
  );
}

function checkAccount(setting: string, database: string, name: string): Promise<string[]> {
  return readOutput("getent", ["--", database, name]).then(
    () => [],
    () => [`${setting}=${name}: the account cannot be found`],
  );
}
