/** Generates crmsh-style XML ids for elements that have no id in the model. */

/** Joins the parts with `-` and replaces characters that are invalid in an XML id with `_`. */
export function makeXmlId(...parts: readonly string[]): string {
  const joined = parts.join("-").replace(/[^-\w.]/g, "_");
  return /^[A-Za-z_]/.test(joined) ? joined : `_${joined}`;
}
