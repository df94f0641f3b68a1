/**
 * Creates a minimal Debian with debootstrap, to reveal undeclared dependencies. Must run outside the lab, which cannot
 * reach a mirror.
 *
 * Debian 12's Node.js is too old, so a substitute `nodejs` package contains the host's binary.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The dependencies of the package and of the test. */
const PACKAGES = ["adduser", "iproute2", "nftables", "openssl", "procps"];

/** Returns the path of the root directory, which is removed when this process exits. */
export function makeFreshDebian(): string {
  const directory = mkdtempSync(join(tmpdir(), "quorate-debian-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const root = join(directory, "root");
  run("debootstrap", "--variant=minbase", `--include=${PACKAGES.join(",")}`, "bookworm", root);
  run(
    "dpkg-deb",
    "--root-owner-group",
    "-Znone",
    "--build",
    createNodejsPackageTree(directory),
    join(root, "nodejs.deb"),
  );
  run("chroot", root, "dpkg", "--install", "/nodejs.deb");
  return root;
}

function createNodejsPackageTree(directory: string): string {
  const tree = join(directory, "nodejs");
  for (const folder of ["DEBIAN", "usr/bin"]) mkdirSync(join(tree, folder), { recursive: true });
  copyFileSync(process.execPath, join(tree, "usr/bin/node"));
  const control = {
    Package: "nodejs",
    Version: process.versions.node,
    Architecture: "all",
    Maintainer: "none",
    Description: "stand-in",
  };
  const lines = Object.entries(control).map(([name, value]) => `${name}: ${value}\n`);
  writeFileSync(join(tree, "DEBIAN/control"), lines.join(""));
  return tree;
}

function run(program: string, ...args: string[]): void {
  execFileSync(program, args, { stdio: ["ignore", "ignore", "inherit"] });
}
