/** The programs that a user can run. package.json lists only those that npm may put into PATH. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";

/** Returns the launcher of each program by name, relative to `root`. */
export function launchers(root = "."): Map<string, string> {
  const tools = readdirSync(join(root, "bin/agent")).map((name) => [name, `bin/agent/${name}`] as const);
  const own = readdirSync(join(root, "bin")).filter((file) => /^quorate.+\.js$/.test(file));
  return new Map([...tools, ...own.map((file) => [basename(file, ".js"), `bin/${file}`] as const)]);
}
