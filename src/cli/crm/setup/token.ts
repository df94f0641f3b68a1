import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import type { Revision, SecretValues } from "../../../core/cib/revisions/revision.js";
import { withSecretValues } from "../../../core/cib/secrets/secret-values.js";
import { findSetup } from "../../../core/cib/setups/setups.js";
import { tokenSecrets } from "../../../formats/common/token-file.js";
import type { SetupPlan } from "../../../formats/setups/configuration.js";
import type { Setup } from "../../../formats/setups/options.js";
import { usageError } from "../../common/command-error.js";
import { newTokenSecrets, readToken } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";

/**
 * Returns the tokens that the set-up has to store, or undefined if there are none. Without `--token-file`, a new
 * address gets the token that the set-up has already, or else the user is asked. Throws CommandError.
 */
export async function readSetupToken(
  session: Session,
  revision: Revision,
  { name, provider }: Setup,
  { vips }: SetupPlan,
): Promise<SecretValues | undefined> {
  if (!provider?.hasToken) return undefined;
  const ids = vips.map(({ id }) => id);
  if (provider.tokenFile !== undefined) {
    const secrets = newTokenSecrets(revision, ids, await readToken(session, provider.tokenFile));
    return Object.keys(secrets).length > 0 ? secrets : undefined;
  }
  const stored = findSetup(withSecretValues(revision), name)?.vips ?? [];
  const tokens = new Map(stored.map(({ id, params }) => [id, effectiveValues(params).token]));
  const lacking = ids.filter((id) => !tokens.get(id));
  if (lacking.length === 0) return undefined;
  const known = [...tokens.values()].find(Boolean);
  if (known === undefined && !session.terminal.isTty)
    throw usageError(`${provider.driver} needs an API token: add --token-file FILE, or run the command on a terminal`);
  return tokenSecrets(lacking, known ?? (await readToken(session, "-")));
}
