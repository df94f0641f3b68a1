/** Finds the accounts that a service uses for its data. Many units have no `User=`, because their program drops root itself. */

import { dirname } from "node:path";
import type { AccountFacts } from "../../core/storage/facts.js";
import { isSystemdRunning, unitName } from "../systemd/unit-name.js";
import { showUnits } from "./mount-tables.js";
import { describeFailure, runTool } from "./tools.js";

/** `paths` are the directories of the mounts, and files in them. They need not exist. */
export async function readAccounts(type: string | undefined, paths: readonly string[]): Promise<AccountFacts> {
  const unit = type !== undefined && isSystemdRunning() ? unitName(type) : undefined;
  const [shown = {}] = await showUnits(unit ? [unit] : [], ["User", "Group", "DynamicUser", "RequiresMountsFor"]);
  // The data may have been moved aside, but the directory above it, or that of the configuration, has the same owner.
  const directories = [...paths.flatMap(withParents), ...(shown.RequiresMountsFor?.match(/\/\S+/g) ?? [])];
  const { stdout } = await runTool(["stat", "--dereference", "--format=%U:%G", "--", "/", ...new Set(directories)]);
  const owners = stdout.split("\n").map((line) => line.split(":"));
  // systemd gives the state directory to a dynamic user at each start.
  const named = shown.DynamicUser === "yes" ? [] : [[shown.User, shown.Group]];
  const namesAt = (index: number) => {
    const names = [...named, ...owners].map((pair) => pair[index] ?? "");
    return [...new Set(names)].filter((name) => !/^(root|UNKNOWN|\d*)$/.test(name));
  };
  const usedUsers = namesAt(0);
  const usedGroups = namesAt(1);
  const [users, groups] = await Promise.all([listEntries("passwd", usedUsers), listEntries("group", usedGroups)]);
  return {
    usedUsers,
    usedGroups,
    users: Object.fromEntries(users.map(([name, , uid, gid]) => [name, { uid: Number(uid), gid: Number(gid) }])),
    groups: Object.fromEntries(groups.map(([name, , gid]) => [name, Number(gid)])),
  };
}

function withParents(path: string): string[] {
  return dirname(path) === path ? [] : [path, ...withParents(dirname(path))];
}

/** Returns the fields of all local entries, and of those `names` that a directory server has. */
async function listEntries(database: "passwd" | "group", names: readonly string[]): Promise<string[][]> {
  const queries = [["--service=files", database], ...(names.length > 0 ? [["--", database, ...names]] : [])];
  const results = await Promise.all(queries.map((query) => runTool(["getent", ...query])));
  // It exits with 2 if a name does not exist.
  const failed = results.find(({ rc }) => rc !== 0 && rc !== 2);
  if (failed) throw new Error(describeFailure("getent", failed));
  return results.flatMap(({ stdout }) => stdout.match(/.+/g) ?? []).map((line) => line.split(":"));
}
