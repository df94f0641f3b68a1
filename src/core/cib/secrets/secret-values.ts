/**
 * Secret parameters. As with Pacemaker's cibsecret, the configuration contains the placeholder `lrm://`.
 *
 * The value is stored beside the configuration in the same revision. It is therefore on every member's disk (mode 600)
 * before the change is acknowledged, is replicated to nodes that join later, and never appears in a printed
 * configuration. It is deleted when its placeholder is removed.
 *
 * Agents and parameter digests use the real values. Stashing a value thus restarts nothing, and changing one has the
 * same effect as changing any other parameter.
 */
import type { ResourceId } from "../../model/names.js";
import { getOwn, mapValues, memoizeRecent } from "../../model/records.js";
import { allResources, type Configuration, type Values } from "../configuration.js";
import { applyEdit } from "../editing/edits.js";
import { definedNames, effectiveValues, possibleValues } from "../options/attribute-sets.js";
import type { Revision, SecretValues } from "../revisions/revision.js";
import { LIMITS, utf8Length } from "../validation/limits.js";
import { describeParamOwner, isSecretName, mapParams, OBSCURED } from "./passwords.js";
import { urlPasswords } from "./url-secrets.js";

export const SECRET_PLACEHOLDER = "lrm://";

/** `stash` turns an existing parameter into a secret, and `unstash` moves the value back into the configuration. */
export const SECRET_CHANGES = ["set", "stash", "unstash", "delete"] as const;

export interface SecretChange {
  readonly resource: ResourceId;
  readonly name: string;
  readonly change: (typeof SECRET_CHANGES)[number];
  /** Only for `set`. */
  readonly value?: string;
}

type ConfigurationWithSecrets = Pick<Revision, "configuration" | "secrets">;

/** Returns the configuration with the placeholders replaced by their values, for running agents. */
export function withSecretValues(revision: ConfigurationWithSecrets): Configuration {
  return revision.secrets ? insertSecrets(revision) : revision.configuration;
}

/**
 * Returns the configuration with secret values in place of their placeholders. Cached, because all that is derived from
 * a configuration is cached by its identity.
 */
const insertSecrets = memoizeRecent(
  ({ configuration, secrets }: ConfigurationWithSecrets) => [configuration, secrets],
  ({ configuration, secrets }) =>
    mapParams(configuration, (owner, name, value) =>
      value === SECRET_PLACEHOLDER ? (lookUpSecret(secrets, owner, name) ?? value) : value,
    ),
);

/** Returns the parameters that have a placeholder. `owner` is a resource, a template or an alert. */
export function secretParameters(configuration: Configuration): { readonly owner: string; readonly name: string }[] {
  const parameters: { owner: string; name: string }[] = [];
  mapParams(configuration, (owner, name, value) => {
    if (value === SECRET_PLACEHOLDER) parameters.push({ owner, name });
    return value;
  });
  return parameters;
}

/** Returns the secrets that the configuration still uses. `missing` names the first placeholder without a value. */
export function referencedSecrets(
  configuration: Configuration,
  secrets: SecretValues = {},
): { readonly secrets?: SecretValues; readonly missing?: string } {
  const usedSecrets: Record<ResourceId, Record<string, string>> = {};
  let missing: string | undefined;
  for (const { owner, name } of secretParameters(configuration)) {
    const secret = lookUpSecret(secrets, owner, name);
    if (secret === undefined) missing ??= `${name} of ${describeParamOwner(owner)}`;
    else usedSecrets[owner] = { ...usedSecrets[owner], [name]: secret };
  }
  return {
    ...(Object.keys(usedSecrets).length > 0 ? { secrets: usedSecrets } : {}),
    ...(missing === undefined ? {} : { missing }),
  };
}

/** Returns the stored secrets with `added`, which take precedence. */
export function addSecrets(
  stored: SecretValues | undefined,
  added: SecretValues | undefined,
): SecretValues | undefined {
  if (!added) return stored;
  return { ...stored, ...mapValues(added, (values, owner) => ({ ...getOwn(stored, owner), ...values })) };
}

export function lookUpSecret(secrets: SecretValues = {}, owner: string, name: string): string | undefined {
  return getOwn(getOwn(secrets, owner), name);
}

/** Returns the names of a resource's secret parameters. */
export function secretNames(configuration: Configuration, resource: ResourceId): readonly string[] {
  const definition = allResources(configuration).find(({ id }) => id === resource);
  const params = definition?.kind === "primitive" ? definition.params : [];
  return definedNames(params).filter((name) => possibleValues(params, name).includes(SECRET_PLACEHOLDER));
}

/** Applies a change to one secret parameter. Returns the new configuration and any new secrets, or a refusal. */
export function changeSecret(
  { configuration, secrets = {} }: ConfigurationWithSecrets,
  { resource, name, change, value }: SecretChange,
): ReturnType<typeof applyEdit> & { readonly secrets?: SecretValues } {
  const definition = allResources(configuration).find(({ id }) => id === resource);
  const configuredValue =
    definition?.kind === "primitive" ? getOwn(effectiveValues(definition.params), name) : undefined;
  const secret = lookUpSecret(secrets, resource, name);
  const refuse = (code: "invalid" | "no-such-object", message: string) => ({ kind: "refused", code, message }) as const;
  const editParams = (set: Values, remove: readonly string[] = []) =>
    applyEdit(configuration, { kind: "resource-params", resource, set, remove }, []);
  const stash = (text: string) => ({
    ...editParams({ [name]: SECRET_PLACEHOLDER }),
    secrets: { ...secrets, [resource]: { ...secrets[resource], [name]: text } },
  });
  switch (change) {
    case "set":
      // No agent could be started with such a value in its environment, not even to stop the resource.
      if (value !== undefined && (utf8Length(value) > LIMITS.valueBytes || value.includes("\0")))
        return refuse("invalid", `the value of ${name} must have at most ${LIMITS.valueBytes} bytes and no NUL`);
      return value === undefined ? refuse("invalid", `the value of ${name} is missing`) : stash(value);
    case "stash":
      if (configuredValue === SECRET_PLACEHOLDER)
        return refuse("invalid", `${name} of ${resource} is already a secret`);
      if (definition && configuredValue === undefined)
        return refuse("no-such-object", `${resource} has no parameter ${name}`);
      return stash(configuredValue ?? "");
    case "unstash":
    case "delete":
      if (definition && secret === undefined) return refuse("no-such-object", `${name} of ${resource} is not a secret`);
      return change === "delete" ? editParams({}, [name]) : editParams({ [name]: secret ?? "" });
  }
}

/**
 * Returns whether any part of a configuration has a password, also in a URL. `password_script` and the like only name a
 * file.
 */
export function containsPassword(part: unknown, name = ""): boolean {
  if (typeof part === "object" && part !== null)
    return Object.entries(part).some(([key, value]) => containsPassword(value, key));
  if (typeof part !== "string" || part === "" || part === OBSCURED || part === SECRET_PLACEHOLDER) return false;
  return (isSecretName(name) && !/(script|file)$/.test(name)) || urlPasswords(part).length > 0;
}
