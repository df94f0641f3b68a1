import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { insideLab } from "../../../lab/namespaces/isolation.js";

const SIZE = 4 * 2 ** 20;

interface SmallFileSystem {
  readonly fill: () => void;
  readonly makeReadOnly: () => void;
}

/** Runs `body` with an empty tmpfs mounted on `directory`. */
export async function withSmallFileSystem(
  directory: string,
  body: (disk: SmallFileSystem) => Promise<void>,
): Promise<void> {
  assert.ok(insideLab(), "mounts belong in the lab's namespace");
  mkdirSync(directory, { recursive: true });
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${SIZE},mode=755`, "tmpfs", directory]);
  try {
    await body({
      fill: () => assert.throws(() => writeFileSync(join(directory, "filler"), Buffer.alloc(SIZE + 1)), /ENOSPC/),
      makeReadOnly: () => execFileSync("mount", ["-o", "remount,bind,ro", directory]),
    });
  } finally {
    execFileSync("umount", ["--lazy", directory]);
  }
}
