import { execFileSync } from "node:child_process";
import { userInfo } from "node:os";
import type { ManagedFile } from "../../../../src/core/cib/files/managed-files.js";
import type { LocalFile } from "../../../../src/daemon/files/install.js";
import { toFileData } from "../../../../src/formats/managed-files/content.js";

/** A file of the user who runs the test. */
export function localFile(path: string, text: string): LocalFile {
  const { uid, gid } = userInfo();
  return { path, content: Buffer.from(text), uid, gid, mode: 0o644 };
}

/** `text` lets a test put the content into the store. */
export function managedFile(path: string, text: string): ManagedFile & { readonly text: string } {
  const group = execFileSync("id", ["-gn"], { encoding: "utf8" }).trim();
  const settings = { owner: userInfo().username, group, mode: 0o644, secret: false, resources: ["web"] };
  const origin = { version: 1, rollout: "first", author: "root", time: 0 };
  return { path, ...settings, ...toFileData(Buffer.from(text)), text, ...origin };
}
