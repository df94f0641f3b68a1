/**
 * Makes the releases that the tests share: one of the working tree, and one with the next version number. They are
 * built by scripts/release.sh from a repository of their own, and signed with a throwaway key. Needs x86-64.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PROJECT } from "../../../lab/common/project.js";

const VARIABLE = "QUORATE_TEST_RELEASES";
export const KEY = "Throwaway test key";
/** An argument for env(1) that hides the key, because the build refuses to run beside one. */
export const WITHOUT_KEYS = "GNUPGHOME=/dev/null";

interface Release {
  readonly version: string;
  /** The directory with the packages and checksums. */
  readonly files: string;
  /** The apt repository as it was after this release. */
  readonly repository: string;
}

interface Releases {
  /** A git repository, in which the tag `first` is the first release. */
  readonly source: string;
  /** The runtime archives of the first release, for x86-64 and arm64. The second has only x86-64. */
  readonly runtimes: readonly [string, string];
  readonly first: Release;
  readonly second: Release;
}

/** Runs a program and returns its output. Throws, with its error output, if it fails. */
export function run(cwd: string, program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { cwd, encoding: "utf8", stdio: "pipe", maxBuffer: 1 << 26 }).trim();
}

/** Called by the test runner, which passes the result to the tests in the environment. */
export function prepareReleases(): void {
  console.log("Building two releases");
  const directory = mkdtempSync(join(tmpdir(), "quorate-releases-"));
  process.env.GNUPGHOME = join(directory, "gnupg");
  process.once("exit", () => {
    spawnSync("gpgconf", ["--kill", "all"]);
    rmSync(directory, { recursive: true, force: true });
  });
  mkdirSync(process.env.GNUPGHOME, { mode: 0o700 });
  run(directory, "gpg", "--batch", "--passphrase=", "--quick-generate-key", KEY, "ed25519", "sign");

  const source = join(directory, "source");
  copyWorkingTree(source);
  const runtimes = [run(PROJECT, "scripts/release/runtimes.sh", "x64"), arm64Runtime(source, directory)] as const;
  const output = join(directory, "output");
  const release = (archives: readonly string[]): Release => {
    commit(source);
    run(source, "env", WITHOUT_KEYS, "scripts/release.sh", "--output", output, "--fast", ...archives);
    const { version } = JSON.parse(readFileSync(join(source, "package.json"), "utf8"));
    run(source, "scripts/release/sign.sh", KEY, join(output, version), join(output, "apt"));
    const repository = join(directory, `apt-${version}`);
    cpSync(join(output, "apt"), repository, { recursive: true });
    return { version, files: join(output, version), repository };
  };
  const first = release(runtimes);
  // The first build has filled npm's cache, so the others need not ask the registry about every package again.
  process.env.npm_config_prefer_offline = "true";
  run(source, "git", "tag", "first");
  run(source, "npm", "version", "patch", "--no-git-tag-version");
  const releases: Releases = { source, runtimes, first, second: release([runtimes[0]]) };
  process.env[VARIABLE] = JSON.stringify(releases);
}

export function preparedReleases(): Releases {
  const text = process.env[VARIABLE];
  if (text === undefined)
    throw new Error("give this test the tag `artifacts`, and run it with `npm run test:release -- FILE`");
  return JSON.parse(text);
}

export function commit(source: string): void {
  run(source, "git", "add", "--all");
  const settings = ["user.name=Test", "user.email=test@example.org", "commit.gpgSign=false"];
  run(source, "git", ...settings.flatMap((setting) => ["-c", setting]), "commit", "--message=Test");
}

/** Adds an archive to the pinned runtimes of a copy of the project. */
export function pin(source: string, archive: string): void {
  const digest = createHash("sha256").update(readFileSync(archive)).digest("hex");
  appendFileSync(join(source, "deploy/nodejs/SHA256SUMS"), `${digest}  test.tar\n`);
}

/** Makes a git repository, without commits, of the files of this working tree. */
export function copyWorkingTree(source: string): void {
  const files = run(PROJECT, "git", "ls-files", "--cached", "--others", "--exclude-standard").split("\n");
  for (const file of files.filter((each) => existsSync(join(PROJECT, each))))
    cpSync(join(PROJECT, file), join(source, file), { verbatimSymlinks: true });
  run(source, "git", "init");
}

/**
 * The pinned runtime for arm64. While there is none, koffi's module for arm64 stands in for the executable. That is
 * enough to build the packages, but not to run them.
 */
function arm64Runtime(source: string, directory: string): string {
  if (readFileSync(join(source, "deploy/nodejs/SHA256SUMS"), "utf8").includes("-linux-arm64"))
    return run(PROJECT, "scripts/release/runtimes.sh", "arm64");
  const read = (file: string) => JSON.parse(readFileSync(join(PROJECT, file), "utf8"));
  const module = `@koromix/koffi-linux-arm64@${read("node_modules/koffi/package.json").version}`;
  run(directory, "tar", "-xf", run(directory, "npm", "pack", "--silent", module));
  const prefix = join(directory, "node");
  cpSync(join(directory, "package/linux_arm64/koffi.node"), join(prefix, "bin/node"));
  writeFileSync(join(prefix, "LICENSE"), "Node.js is licensed, but this is a stand-in.\n");
  mkdirSync(join(prefix, "include/node"), { recursive: true });
  const defines = [`MAJOR_VERSION ${read("package.json").bundledNodejs.major}`, "MINOR_VERSION 0", "PATCH_VERSION 0"];
  writeFileSync(join(prefix, "include/node/node_version.h"), defines.map((each) => `#define NODE_${each}\n`).join(""));
  run(directory, "tar", "-cf", "arm64.tar", "node");
  const archive = join(directory, "arm64.tar");
  pin(source, archive);
  return archive;
}
