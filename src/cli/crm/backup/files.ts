/** Reads and writes backup files and their passphrases. */

import { lstat } from "node:fs/promises";
import { replaceFile } from "../../../agents/safe-path.js";
import { type Backup, InvalidBackup, type PassphraseSource, parseBackup } from "../../../client/backup-file.js";
import { keyId } from "../../../client/join-client.js";
import { firstLine } from "../../../core/model/text.js";
import type { QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { CommandError, failingAs, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { readText, readUncheckedText, requireDecoded } from "../../operations/configuration-text.js";
import type { Session } from "../../operations/session.js";
import type { CommandOption, Invocation } from "../command.js";

export const PASSPHRASE_FILE_OPTION: CommandOption = {
  flags: "--passphrase-file <file>",
  summary:
    "Read the passphrase from the first line of this file (- for standard input) instead of prompting. An unencrypted backup is then refused.",
};

/** Throws CommandError unless root runs the command on the live cluster. */
export function requireRootOnLiveCluster(session: Session): void {
  if (!session.isLive) throw usageError("this command works only on the live cluster, not on a shadow CIB or a file");
  if (process.getuid?.() !== 0)
    throw new CommandError(ExitCode.notPermitted, "only root may back up or restore a cluster, because of its secrets");
}

/** Identifies the key in this node's key file. */
export async function localKeyId({ keyFile }: QuorateConfig): Promise<string> {
  return keyId(Buffer.from((await readText(keyFile)).trim(), "hex"));
}

/** Reads and verifies the backup that the first argument names. Throws CommandError (exit code 65) if it is invalid. */
export async function readBackup(call: Invocation): Promise<Backup> {
  const [file = ""] = call.args;
  if (file === "-" && call.options.passphraseFile === "-")
    throw usageError("the backup and the passphrase cannot both come from standard input");
  const name = file === "-" ? "standard input" : file;
  const ask = () => readPassphrase(call, "existing");
  const onUnauthenticated = () => call.session.warn(`${name} is not encrypted, so nothing proves who wrote it`);
  const source: PassphraseSource =
    call.options.passphraseFile === undefined
      ? { kind: "ask", ask, onUnauthenticated }
      : { kind: "given", passphrase: await ask() };
  return parseBackup(await readText(file), source).catch((error: unknown) => {
    if (!(error instanceof InvalidBackup)) throw error;
    throw new CommandError(ExitCode.data, `${name} ${error.message}`);
  });
}

/** Returns the passphrase from `--passphrase-file` or a prompt. A `new` passphrase must be typed twice. */
export async function readPassphrase({ options, session }: Invocation, kind: "new" | "existing"): Promise<string> {
  const { isTty, promptSecret } = session.terminal;
  // An existing backup may have been encrypted with undecodable bytes, and must still open.
  const checked = (passphrase: string | undefined, file: string) =>
    kind === "new" ? requireDecoded(requireNotEmpty(passphrase), file) : requireNotEmpty(passphrase);
  if (options.passphraseFile !== undefined) {
    const file = String(options.passphraseFile);
    return checked(firstLine(await readUncheckedText(file)), file);
  }
  if (!isTty || !promptSecret)
    throw usageError("an encrypted backup needs a passphrase, and cannot prompt here: use --passphrase-file FILE");
  const passphrase = checked(await promptSecret("Passphrase: "), "-");
  if (kind === "new" && passphrase !== (await promptSecret("Repeat the passphrase: ")))
    throw usageError("the passphrases differ");
  return passphrase;
}

function requireNotEmpty(passphrase: string | undefined): string {
  if (!passphrase) throw usageError("the passphrase is empty");
  return passphrase;
}

/** Replaces `file` atomically, with mode 600. After an error or a power failure, an earlier backup is still intact. */
export async function writeBackupFile(file: string, text: string): Promise<void> {
  const existing = await lstat(file).catch(() => undefined);
  if (existing && !existing.isFile())
    throw new CommandError(ExitCode.cannotCreate, `${file} is not a regular file; for standard output, specify -`);
  failingAs(ExitCode.cannotCreate, `cannot write ${file}`, () => replaceFile(file, text, { flush: true }));
}
