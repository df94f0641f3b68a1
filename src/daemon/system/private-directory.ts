import { chmod, lstat, mkdir, stat } from "node:fs/promises";

const WRITABLE_BY_OTHERS = 0o022;
const STICKY = 0o1000;

/**
 * Creates a directory that no other user can write to, which prevents planted links and replaced files. An existing one
 * loses its group and world write permission. Rejects if it belongs to another user or is shared, like /tmp.
 */
export async function ensurePrivateDirectory(path: string, mode: number): Promise<void> {
  await mkdir(path, { recursive: true, mode });
  const [link, directory] = await Promise.all([lstat(path), stat(path)]);
  const foreign = [link, directory].find(({ uid }) => uid !== 0 && uid !== process.geteuid?.());
  if (foreign) throw new Error(`${path} belongs to uid ${foreign.uid}: check its contents, then chown it to this user`);
  if ((directory.mode & WRITABLE_BY_OTHERS) === 0) return;
  if (directory.mode & STICKY) throw new Error(`${path} is shared with other users: configure a dedicated directory`);
  await chmod(path, directory.mode & ~WRITABLE_BY_OTHERS);
}
