/** Installs the working tree with npm by each route, and deletes the sources. It needs the registry, so call it outside the lab. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { commit, copyWorkingTree, run } from "./releases.js";

export const NPM_VERSIONS = [10, 11] as const;
export const NEXT_VERSION = "99.0.0";

/**
 * Returns a directory with:
 * - `npm-N`, the package of each version of npm;
 * - `quorate.tgz` from `npm pack` in a fresh clone, and `next.tgz`, which differs only in its version;
 * - `tarball-N` and `git-N`, the prefixes into which each version of npm has installed Quorate.
 */
export function prepareInstallations(): string {
  const directory = mkdtempSync(join(tmpdir(), "quorate-npm-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const at = (name: string) => join(directory, name);
  // `npm run` passes its own settings down.
  const clean = Object.keys(process.env).flatMap((name) =>
    /^npm_(?!config_)|^npm_config_.*prefix/.test(name) ? ["-u", name] : [],
  );
  copyWorkingTree(at("source"));
  commit(at("source"));
  for (const version of NPM_VERSIONS) {
    run(directory, "npm", "install", "--prefix", at("download"), `npm@${version}`);
    cpSync(at("download/node_modules/npm"), at(`npm-${version}`), { recursive: true, verbatimSymlinks: true });
    const npm = (cwd: string, ...args: readonly string[]) =>
      run(cwd, "env", ...clean, process.execPath, at(`npm-${version}/bin/npm-cli.js`), "--prefer-offline", ...args);
    run(directory, "git", "clone", "source", "clone");
    cpSync(join(at("clone"), npm(at("clone"), "pack", "--silent")), at("quorate.tgz"));
    rmSync(at("clone"), { recursive: true });
    npm(directory, "install", "--global", "--prefix", at(`tarball-${version}`), at("quorate.tgz"));
    const installFromGit = () =>
      npm(directory, "install", "--global", "--prefix", at(`git-${version}`), `git+file://${at("source")}`);
    installFromGit();
    // An upgrade. npm 10 cannot replace any global package from git that has a build script.
    if (version > 10) installFromGit();
  }
  run(directory, "tar", "-xf", "quorate.tgz");
  const manifest = JSON.parse(readFileSync(at("package/package.json"), "utf8"));
  writeFileSync(at("package/package.json"), JSON.stringify({ ...manifest, version: NEXT_VERSION }));
  run(directory, "tar", "-czf", "next.tgz", "package");
  for (const name of ["source", "download", "package"]) rmSync(at(name), { recursive: true });
  return directory;
}
