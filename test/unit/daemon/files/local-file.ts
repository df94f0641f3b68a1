import { userInfo } from "node:os";
import type { LocalFile } from "../../../../src/daemon/files/install.js";

export function localFile(path: string, text: string): LocalFile {
  const { uid, gid } = userInfo();
  return { path, content: Buffer.from(text), uid, gid, mode: 0o644 };
}
