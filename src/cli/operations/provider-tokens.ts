/** Reads the tokens of providers. They never come from the command line, which every user can see. */
import type { Revision, SecretValues } from "../../core/cib/revisions/revision.js";
import { lookUpSecret, secretNames } from "../../core/cib/secrets/secret-values.js";
import type { ResourceId } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { formatProblem } from "../../formats/common/problem.js";
import { parseToken, TOKEN_SYNTAX, type TokenFile, tokenSecrets } from "../../formats/common/token-file.js";
import { asCommandError, CommandError, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { findUntrustedPaths, readText } from "./configuration-text.js";
import type { Session } from "./session.js";

/** Returns the token in the file. `-` is standard input, or a prompt without an echo. Throws CommandError. */
export async function readToken(session: Session, file: string): Promise<string> {
  const { isTty, promptSecret } = session.terminal;
  const isPrompt = file === "-" && isTty;
  if (isPrompt && !promptSecret) throw usageError("this shell cannot hide what you type: add --token-file FILE");
  const text = isPrompt ? await promptSecret?.("API token of the provider: ") : await readTokenFile(file);
  const token = parseToken(text ?? "");
  if (token !== undefined) return token;
  const source = file === "-" ? "the input" : file;
  throw new CommandError(ExitCode.data, `${source} must contain only the token, as ${TOKEN_SYNTAX}`);
}

/** The content is sent to the endpoint, so another user must not be able to point the name at one of root's files. */
async function readTokenFile(file: string): Promise<string> {
  const [untrusted] = await findUntrustedPaths([file]);
  if (untrusted === undefined) return readText(file);
  throw new CommandError(
    ExitCode.notPermitted,
    `another user can change ${untrusted}, and so what is sent as the token: keep the token in a directory of root`,
  );
}

/**
 * Returns the secrets that give the token to those addresses that lack it. Throws CommandError if this user cannot see
 * the stored token: the daemon would not let that user replace it together with the configuration.
 */
export function newTokenSecrets(revision: Revision, addresses: readonly ResourceId[], token: string): SecretValues {
  const storedToken = (id: ResourceId) => lookUpSecret(revision.secrets, id, "token");
  const hidden = addresses.find((id) => !storedToken(id) && secretNames(revision.configuration, id).includes("token"));
  if (hidden)
    throw new CommandError(
      ExitCode.notPermitted,
      `you may not read the token of ${hidden}: run the command as root, or replace only the token with \`crm resource secret ${shellQuote(hidden)} set token -\``,
    );
  const lacking = addresses.filter((id) => storedToken(id) !== token);
  return tokenSecrets(lacking, token);
}

/**
 * Returns the tokens in the files that `file` names, as far as they differ from the stored ones. Returns undefined if
 * none does. Throws CommandError with the position of the key.
 */
export async function readTokenFiles(
  session: Session,
  revision: Revision,
  { file, tokenFiles }: { readonly file: string; readonly tokenFiles: readonly TokenFile[] },
): Promise<SecretValues | undefined> {
  let secrets: SecretValues = {};
  for (const { path, resources, position } of tokenFiles) {
    try {
      if (!session.isLive)
        throw usageError("only the live cluster can store a token: leave the shadow CIB or CIB_file");
      const added = newTokenSecrets(revision, resources, await readToken(session, path));
      // Somebody else may have written the configuration, and root must see which file leaves the machine.
      if (Object.keys(added).length > 0)
        session.info(`the content of ${path} will be sent to the provider of ${resources.join(", ")} as its token`);
      secrets = { ...secrets, ...added };
    } catch (error) {
      const { exitCode, message } = asCommandError(error);
      throw new CommandError(exitCode, formatProblem({ file, ...position, message }));
    }
  }
  return Object.keys(secrets).length > 0 ? secrets : undefined;
}

/** Returns the plan's lines about the tokens that replace stored ones. They show no value. */
export function describeNewTokens({ secrets: stored }: Revision, secrets: SecretValues = {}): string[] {
  const ids = Object.keys(secrets).filter((id) => lookUpSecret(stored, id, "token") !== undefined);
  return ids.length > 0 ? [`The token of ${ids.join(", ")} will be replaced.`, ""] : [];
}
