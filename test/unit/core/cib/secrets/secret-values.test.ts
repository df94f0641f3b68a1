import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION, type Values } from "../../../../../src/core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import {
  changeSecret,
  referencedSecrets,
  type SecretChange,
  withSecretValues,
} from "../../../../../src/core/cib/secrets/secret-values.js";

function withDbParams(params: Values): Configuration {
  const agent = { class: "ocf", provider: "quorate", type: "Dummy" } as const;
  const db = { kind: "primitive", id: "db", agent, params: optionsOf(params), meta: [], operations: [] } as const;
  return { ...EMPTY_CONFIGURATION, resources: [db] };
}

function dbParams({ resources: [db] }: Configuration): Values | undefined {
  return db?.kind === "primitive" ? effectiveValues(db.params) : undefined;
}

/** Returns the stored parameters, the agent's parameters and the secrets after a change, or the refusal. */
function applySecretChange(params: Values, storedSecrets: Values, change: Omit<SecretChange, "resource">) {
  const revision = { configuration: withDbParams(params), secrets: { db: storedSecrets } };
  const changed = changeSecret(revision, { resource: "db", ...change });
  if (changed.kind === "refused") return changed.message;
  const { configuration, secrets = revision.secrets } = changed;
  const next = { configuration, ...referencedSecrets(configuration, secrets) };
  return [dbParams(configuration), dbParams(withSecretValues(next)), next.secrets ?? {}];
}

const PARAMS_WITH_SECRET = { user: "u", key: "lrm://" };

test("a secret can be set, stashed, unstashed and deleted", () => {
  const plainParams = { user: "u", key: "new" };
  assert.deepEqual(applySecretChange({ user: "u" }, {}, { name: "key", change: "set", value: "new" }), [
    PARAMS_WITH_SECRET,
    plainParams,
    { db: { key: "new" } },
  ]);
  assert.deepEqual(applySecretChange(plainParams, {}, { name: "key", change: "stash" }), [
    PARAMS_WITH_SECRET,
    plainParams,
    { db: { key: "new" } },
  ]);
  assert.deepEqual(applySecretChange(PARAMS_WITH_SECRET, { key: "new" }, { name: "key", change: "unstash" }), [
    plainParams,
    plainParams,
    {},
  ]);
  assert.deepEqual(applySecretChange(PARAMS_WITH_SECRET, { key: "new" }, { name: "key", change: "delete" }), [
    { user: "u" },
    { user: "u" },
    {},
  ]);
});

test("invalid secret changes are refused", () => {
  assert.equal(
    applySecretChange(PARAMS_WITH_SECRET, { key: "x" }, { name: "key", change: "stash" }),
    "key of db is already a secret",
  );
  assert.equal(applySecretChange({}, {}, { name: "key", change: "stash" }), "db has no parameter key");
  assert.equal(applySecretChange({ key: "x" }, {}, { name: "key", change: "unstash" }), "key of db is not a secret");
  assert.equal(applySecretChange({ key: "x" }, {}, { name: "key", change: "delete" }), "key of db is not a secret");
  assert.equal(applySecretChange({}, {}, { name: "key", change: "set" }), "the value of key is missing");
  const unknownResource = changeSecret(
    { configuration: withDbParams({}) },
    { resource: "dv", name: "key", change: "set", value: "x" },
  );
  assert.equal(unknownResource.kind === "refused" && unknownResource.code, "no-such-object");
});

test("a placeholder without a stored value is reported", () => {
  assert.equal(referencedSecrets(withDbParams(PARAMS_WITH_SECRET), {}).missing, "key of db");
  assert.equal(referencedSecrets(withDbParams(PARAMS_WITH_SECRET), { db: { key: "" } }).missing, undefined);
});
