/**
 * Parameter digests, which show whether the configuration has changed since an operation ran.
 *
 * The format is that of `op-digest` in a CIB: the MD5 of an XML element with one attribute per parameter. Digests are
 * stored in the operation history, so any change to the format restarts resources after an upgrade.
 */
import type { Values } from "../../../cib/configuration.js";
import { md5 } from "../../../model/md5.js";
import { memoize, pick } from "../../../model/records.js";
import type { NodeSettings, OperationSettings } from "./settings.js";

const ESCAPES: Values = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "\t": "&#x09;",
  "\n": "&#x0A;",
  "\r": "&#x0D;",
};

/** Returns the MD5 digest of the parameters, as 32 hexadecimal digits. */
export function computeDigest(parameters: Values): string {
  const attributes = Object.keys(parameters)
    .sort()
    .map((name) => ` ${name}="${parameters[name]?.replace(/[&<>"\t\n\r]/g, (special) => ESCAPES[special] ?? "")}"`);
  return md5(` <parameters${attributes.join("")}/>\n`);
}

/** Returns the digest of only the named parameters, such as those that cannot be reloaded. */
export function computeNamedDigest(parameters: Values, names: readonly string[]): string {
  return computeDigest(pick(parameters, ...names.filter((name) => Object.hasOwn(parameters, name))));
}

/** Returns the digests of one parameter record, keyed by the operation options that they also cover. */
const cachedDigests = memoize((_parameters: Values) => new Map<string, string>());

/**
 * Returns the digest to record for an operation on a node. For a recurring operation it also covers the timeout and the
 * failure tolerances, so that changing them re-arms the operation.
 */
export function operationDigest(operation: OperationSettings, node: NodeSettings): string {
  const { interval, timeout, meta } = operation;
  const parameters = operation.digestedParametersOn(node);
  const cache = cachedDigests(parameters);
  const key = interval > 0 ? `${timeout} ${meta.fails} ${meta.timeouts}` : "";
  const digest =
    cache.get(key) ?? computeDigest(interval > 0 ? withRecurringOptions(parameters, operation) : parameters);
  cache.set(key, digest);
  return digest;
}

function withRecurringOptions(parameters: Values, { timeout, meta: { fails, timeouts } }: OperationSettings): Values {
  const values: Record<string, string> = Object.assign({}, parameters);
  values.CRM_meta_timeout = String(timeout);
  if (fails !== undefined) values.CRM_meta_fails = fails;
  if (timeouts !== undefined) values.CRM_meta_timeouts = timeouts;
  return values;
}
