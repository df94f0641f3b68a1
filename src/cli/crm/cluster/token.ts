/** `crm cluster token`: creates, lists and revokes join tokens. The history and the journal show only their ids. */
import { keyId, parseJoinToken } from "../../../client/join-client.js";
import { DEFAULT_TOKEN_TTL_MS } from "../../../core/cluster/joining/admission.js";
import { formatDuration, parseDuration } from "../../../core/model/duration.js";
import { shellQuote } from "../../../core/model/shell.js";
import { formatDate } from "../../../status/text/date.js";
import { commandFailed, usageError } from "../../common/command-error.js";
import { withProgramName } from "../../common/terminal.js";
import type { Session } from "../../operations/session.js";
import { formatTable } from "../columns.js";
import type { Command, Invocation } from "../command.js";
import { parseWholeNumber } from "./membership-requests.js";

export const TOKEN: Command = {
  arguments: "[create|list|revoke] [id]",
  summary: "Create a join token (the default), list the join tokens, or revoke one.",
  options: [
    { flags: "--uses <count>", summary: "For create: number of machines that may use the join token (default: 1)." },
    { flags: "--ttl <duration>", summary: "For create: lifetime of the join token (default: 1h, maximum: 24h)." },
    { flags: "--all", summary: "For revoke: revoke all join tokens." },
  ],
  run: tokenCommand,
};

async function tokenCommand({ args: [action = "create", id], options, session }: Invocation): Promise<void> {
  const { uses, ttl, all } = options;
  if (action !== "create" && (uses ?? ttl) !== undefined) throw usageError("--uses and --ttl apply only to create");
  if (action !== "revoke" && (id ?? all) !== undefined) throw usageError("an id and --all apply only to revoke");
  if (action === "create") {
    const ttlMs = ttl === undefined ? DEFAULT_TOKEN_TTL_MS : parseDuration(String(ttl));
    if (ttlMs === undefined) throw usageError(`--ttl must be a duration such as 10min, not '${ttl}'`);
    await createToken(session, parseWholeNumber("--uses", String(uses ?? 1)), ttlMs);
  } else if (action === "list") await listTokens(session);
  else if (action === "revoke") await revokeToken(session, id, all === true);
  else throw usageError(`unknown action '${action}': use create, list or revoke`);
}

/** Records a new token in the cluster, and prints the command that uses it. */
export async function createToken(session: Session, maxUses: number, ttlMs = DEFAULT_TOKEN_TTL_MS): Promise<void> {
  const encodedToken = await session.generateJoinToken();
  const secret = parseJoinToken(encodedToken)?.secret;
  if (!secret) throw commandFailed("the daemon returned a malformed join token");
  const id = keyId(secret);
  await session.request({
    kind: "change-credentials",
    change: { kind: "create-token", id, secret: Buffer.from(secret).toString("hex"), ttlMs, maxUses },
    comment: `create join token ${id} (uses: ${maxUses}, lifetime: ${formatDuration(ttlMs)})`,
  });
  session.print([withProgramName(`crm cluster join ${shellQuote(encodedToken)}`)]);
}

async function listTokens(session: Session): Promise<void> {
  const rows = (await session.joinTokens()).map(({ id, author, expires, maxUses, usedBy }) => {
    return [id, author, formatDate(expires), `${usedBy.length}/${maxUses}`, usedBy.join(" ")];
  });
  if (rows.length === 0) session.info("there are no join tokens");
  else session.print(formatTable([["ID", "CREATED BY", "EXPIRES", "USES", "USED BY"], ...rows]));
}

/** Revokes one token or, with `all`, every token. */
async function revokeToken(session: Session, idOrToken: string | undefined, all: boolean): Promise<void> {
  const secret = parseJoinToken(idOrToken ?? "")?.secret;
  const id = secret ? keyId(secret) : idOrToken;
  // Anything else could be part of a token, which must not reach the journal.
  if (all ? id !== undefined : !/^[0-9a-f]{12}$/.test(id ?? ""))
    throw usageError("specify either an id from `crm cluster token list`, or --all");
  const subject = id ? `join token ${id}` : "all join tokens";
  const change = { kind: "revoke-token", ...(id && { id }) } as const;
  await session.request({ kind: "change-credentials", change, comment: `revoke ${subject}` });
  session.info(`revoked ${subject}`);
}
