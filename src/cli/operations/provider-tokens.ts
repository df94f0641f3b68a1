/** Reads the tokens of providers and the passwords of fence devices. They never come from the command line, which every user can see. */
import type { Revision, SecretValues } from "../../core/cib/revisions/revision.js";
import { lookUpSecret, secretNames } from "../../core/cib/secrets/secret-values.js";
import type { ResourceId } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { formatProblem } from "../../formats/common/problem.js";
import {
  parsePassword,
  parseToken,
  TOKEN_SYNTAX,
  type TokenFile,
  tokenSecrets,
} from "../../formats/common/token-file.js";
import { asCommandError, CommandError, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { findUntrustedPaths, readSecretText } from "./configuration-text.js";
import type { Session } from "./session.js";

/** Returns the token in the file. `-` is standard input, or a prompt without an echo. Throws CommandError. */
export async function readToken(session: Session, file: string): Promise<string> {
  const { isTty, promptSecret } = session.terminal;
  const isPrompt = file === "-" && isTty;
  if (isPrompt && !promptSecret) throw usageError("this shell cannot hide what you type: add --token-file FILE");
  const text = isPrompt ? await promptSecret?.("API token of the provider: ") : await readSecretFile(file, "token");
  const token = parseToken(text ?? "");
  if (token !== undefined) return token;
  const source = file === "-" ? "the input" : file;
  throw new CommandError(ExitCode.data, `${source} must contain only the token, as ${TOKEN_SYNTAX}`);
}

/** Returns the password in the file. `-` is standard input. Throws CommandError. */
export async function readPasswordFile(file: string): Promise<string> {
  return checkPassword(await readSecretFile(file, "password"), file === "-" ? "the input" : file);
}

export function checkPassword(text: string, source: string): string {
  const password = parsePassword(text);
  if (password !== undefined) return password;
  throw new CommandError(ExitCode.data, `${source} must contain only the password, as one line of UTF-8`);
}

/** The content is sent to the endpoint, so another user must not be able to point the name at one of root's files. */
async function readSecretFile(file: string, kind: "token" | "password"): Promise<string> {
  const [untrusted] = await findUntrustedPaths([file]);
  if (untrusted === undefined) return readSecretText(file);
  throw new CommandError(
    ExitCode.notPermitted,
    `another user can change ${untrusted}, and so what is sent as the ${kind}: keep the ${kind} in a directory of root`,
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

function newPasswords(
  { secrets }: Revision,
  devices: readonly ResourceId[],
  name: string,
  password: string,
): SecretValues {
  const lacking = devices.filter((id) => lookUpSecret(secrets, id, name) !== password);
  return tokenSecrets(lacking, password, name);
}

/**
 * Returns the tokens and passwords in the files that `file` names, as far as they differ from the stored ones. Returns undefined if
 * none does. Throws CommandError with the position of the key.
 */
export async function readTokenFiles(
  session: Session,
  revision: Revision,
  { file, tokenFiles }: { readonly file: string; readonly tokenFiles: readonly TokenFile[] },
): Promise<SecretValues | undefined> {
  let secrets: SecretValues = {};
  for (const { path, resources, position, passwordParameter } of tokenFiles) {
    try {
      if (!session.isLive)
        throw usageError("only the live cluster can store a secret: leave the shadow CIB or CIB_file");
      const added = passwordParameter
        ? newPasswords(revision, resources, passwordParameter, await readPasswordFile(path))
        : newTokenSecrets(revision, resources, await readToken(session, path));
      const ids = resources.join(", ");
      const use = passwordParameter ? `${ids} as the password` : `the provider of ${ids} as its token`;
      // Somebody else may have written the configuration, and root must see which file leaves the machine.
      if (Object.keys(added).length > 0) session.info(`the content of ${path} will be sent to ${use}`);
      secrets = { ...secrets, ...added };
    } catch (error) {
      const { exitCode, message } = asCommandError(error);
      throw new CommandError(exitCode, formatProblem({ file, ...position, message }));
    }
  }
  return Object.keys(secrets).length > 0 ? secrets : undefined;
}

/** Returns the plan's lines about the secrets that replace stored ones. They show no value. */
export function describeNewTokens({ secrets: stored }: Revision, secrets: SecretValues = {}): string[] {
  const names = new Set(Object.values(secrets).flatMap((values) => Object.keys(values)));
  return [...names].flatMap((name) => {
    const isReplaced = (id: string) => {
      const values = [stored, secrets].map((each) => lookUpSecret(each, id, name));
      return !values.includes(undefined) && values[0] !== values[1];
    };
    const ids = Object.keys(secrets).filter(isReplaced);
    return ids.length > 0 ? [`The ${name} of ${ids.join(", ")} will be replaced.`, ""] : [];
  });
}
