/** Keeps a file that `crm cluster copy` writes on another node from being easier to read than the original. */

import { realpathSync } from "node:fs";
import { dirname } from "node:path";
import { readPathAccess } from "../../../agents/file-access.js";
import { GROUP_READS, modeWithoutAcl, narrowAccess, OTHERS_READ } from "../../../core/cib/files/access.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { runProcess } from "./ssh.js";

export interface CopyPermissions {
  /** Every user can read the original. */
  readonly isPublic: boolean;
  /** Returns the shell command that sets the permissions of the copy, which has this name for now. */
  command(name: string): string;
}

/** Throws CommandError unless `file` is a regular file. */
export async function readCopyPermissions(file: string): Promise<CopyPermissions> {
  const original = await readPathAccess(file);
  if (!original) throw new CommandError(ExitCode.noInput, `${file} is not a regular file`);
  const own = { gid: original.file.gid, mode: modeWithoutAcl(original.file) };
  const narrowed = narrowAccess(own, [original]).mode;
  const printed = async (command: string) => (await runProcess("/bin/sh", ["-c", command])).stdout.toString().trim();
  const group = await printed(`stat -L -c %G ${shellQuote(file)}`);
  const directories = await printed(listDirectories(realpathSync(file)));
  const setMode = (name: string, mode: number) => {
    const chmod = shellLine(["chmod", mode.toString(8).padStart(4, "0"), name]);
    if ((mode & (GROUP_READS | OTHERS_READ)) !== GROUP_READS) return chmod;
    // The group's bits would also activate an inherited ACL, which ls(1) marks with a plus sign.
    const isForSameGroup = `chgrp -- ${shellQuote(group)} ${shellQuote(name)} 2>/dev/null && [ "$(ls -ld ${shellQuote(name)} | cut -c 11)" != + ]`;
    return `${chmod} && { ${isForSameGroup} || chmod g= ${shellQuote(name)}; }`;
  };
  return {
    isPublic: (narrowed & OTHERS_READ) !== 0,
    command(name) {
      if (narrowed === own.mode || directories.includes("+")) return setMode(name, narrowed);
      const hasSameDirectories = `[ "$(${listDirectories(file)})" = ${shellQuote(directories)} ]`;
      return `if ${hasSameDirectories}; then ${setMode(name, own.mode)}; else ${setMode(name, narrowed)}; fi`;
    },
  };
}

/** Returns the shell command that prints the mode, the owner and the group of each directory above a file. */
function listDirectories(file: string): string {
  const script = `while LC_ALL=C ls -ld . | { read -r mode _ owner group _; echo "$mode $owner $group"; }; [ "$PWD" != / ]; do cd -P .. || exit; done`;
  return `cd -P ${shellQuote(dirname(file))} && ${script}`;
}
