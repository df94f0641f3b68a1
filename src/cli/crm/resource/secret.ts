/**
 * `crm resource secret`: manages parameters that are stored outside the configuration (core/cib/secrets/secret-values.ts). The
 * value `-` reads the first line of standard input, which keeps the secret out of the process list.
 */

import { OBSCURED } from "../../../core/cib/secrets/passwords.js";
import { lookUpSecret, SECRET_CHANGES, secretNames } from "../../../core/cib/secrets/secret-values.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { commandFailed, noSuchObject, usageError } from "../../common/command-error.js";
import { exactValue } from "../../common/output.js";
import { readSecretLine } from "../../operations/configuration-text.js";
import { requireResource } from "../../operations/object-names.js";
import type { Invocation } from "../command.js";
import { hasParameter, requireSinglePart } from "./single-part.js";

export async function secretCommand({ args, session }: Invocation): Promise<void> {
  const [word = "", action = "", name = "", argument, ...extraArgs] = args;
  if (extraArgs.length > 0 || (argument !== undefined) !== (action === "set")) {
    throw usageError(
      action === "set" ? "expected: set NAME VALUE (quote a value that contains spaces)" : `expected: ${action} NAME`,
    );
  }
  const state = await session.state();
  // The error must not repeat the secret.
  const commandFor = (id: string) => ["resource", "secret", id, action, name, ...(action === "set" ? ["-"] : [])];
  const resource = requireResource(
    state,
    requireSinglePart(state, word, commandFor, (part) => hasParameter(part, name)),
  );
  if (action === "show" || action === "check") {
    const value = readSecret(state, resource, name);
    session.print(action === "show" ? [exactValue(value)] : []);
    return;
  }
  const change = SECRET_CHANGES.find((each) => each === action);
  const actions = [...SECRET_CHANGES, "show", "check"];
  if (!change)
    throw usageError(`unknown action '${action}'${suggestName(action, actions)}; known: ${actions.join(", ")}`);
  const value = argument === "-" ? await readSecretLine("-") : argument;
  const line = ["crm resource secret", resource, action, name, ...(argument === undefined ? [] : [OBSCURED])].join(" ");
  const request = { kind: "change-secret", resource, name, change, comment: session.options.comment ?? line } as const;
  await session.request(value === undefined ? request : { ...request, value });
}

function readSecret({ revision }: ClusterState, resource: string, name: string): string {
  if (!secretNames(revision.configuration, resource).includes(name)) {
    throw noSuchObject(
      `parameter ${name} of ${resource} is not a secret; to show it, run: crm resource param ${shellQuote(resource)} show ${shellQuote(name)}`,
    );
  }
  const value = lookUpSecret(revision.secrets, resource, name);
  if (value !== undefined) return value;
  throw commandFailed(
    "only root and members of haclient can read secrets; with enable-acl, the `write cib` permission is required",
  );
}
