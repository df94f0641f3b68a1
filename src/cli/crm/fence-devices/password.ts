/** Obtains the password of a fence device. It never comes from the command line, which every user can see. */
import {
  type DeclaredDevice,
  type FenceDeclaration,
  passwordParameter,
  requirePasswordParameter,
} from "../../../core/resources/fencing/declaration.js";
import { usageError } from "../../common/command-error.js";
import { checkPassword, readPasswordFile } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";

/** With one of these, the agent logs in without a password. */
const OTHER_CREDENTIALS: readonly string[] = [
  "password_script",
  "passwd_script",
  "identity_file",
  "community",
  "token_file",
  "msi",
  "cloud",
  "openrc",
];

/** Returns the new password, or undefined if the devices keep theirs or need none. Throws CommandError or DeclarationError. */
export async function readPassword(
  session: Session,
  declaration: FenceDeclaration,
  devices: readonly DeclaredDevice[],
  file: string | undefined,
): Promise<string | undefined> {
  const { isTty, promptSecret } = session.terminal;
  const name = file === undefined ? passwordParameter(declaration.profile) : requirePasswordParameter(declaration);
  if (file !== undefined && !(file === "-" && isTty)) return readPasswordFile(file);
  const params = devices[0]?.params ?? {};
  const hasOtherCredential = OTHER_CREDENTIALS.some((each) => Object.hasOwn(params, each));
  if (name === undefined || (file === undefined && hasOtherCredential)) return undefined;
  const isStored = devices.every((device) => Object.hasOwn(device.params, name));
  if (isTty && promptSecret) {
    const subject = params.username === undefined ? declaration.agent : params.username;
    const answer = await promptSecret(`Password of ${subject}${isStored ? " (Enter keeps the stored one)" : ""}: `);
    if (answer === undefined) throw usageError("no password was entered");
    return answer === "" ? undefined : checkPassword(answer, "the input");
  }
  // The metadata does not say whether a password is required. A user without one is the only sign.
  if (isStored || params.username === undefined) return undefined;
  throw usageError(`there is no terminal to ask for the password of ${params.username}: add --password-file FILE`);
}
