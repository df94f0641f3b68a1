/**
 * Parses the permissions of an ACL role, such as `write meta:vip:target-role`, `read cib` or `deny xpath://nvpair`.
 *
 * A permission selects CIB elements with an XPath. The short forms, from crmsh's manual ("role"), expand to one.
 */
import { parseXPath, type XPath } from "./xpath.js";

export const PERMISSION_KINDS = ["read", "write", "deny"] as const;
export type PermissionKind = (typeof PERMISSION_KINDS)[number];

export interface Permission {
  readonly kind: PermissionKind;
  readonly xpath: XPath;
}

/** `%1` and `%2` are placeholders for names. If two forms are equivalent, the first is used for printing. */
const SHORT_FORMS: readonly (readonly [subject: string, xpath: string])[] = [
  ["cib", "/cib"],
  ["status", "/cib/status"],
  ["property", "/cib/configuration/crm_config"],
  ["property:%1", "//crm_config//nvpair[@name='%1']"],
  ["node", "/cib/configuration/nodes"],
  ["node:%1", "//nodes/node[@uname='%1']"],
  ["nodeattr", "//nodes/node/instance_attributes"],
  ["nodeattr:%1", "//nodes/node/instance_attributes/nvpair[@name='%1']"],
  ["nodeutil", "//nodes/node/utilization"],
  ["nodeutil:%1", "//nodes/node[@uname='%1']/utilization"],
  ["location:%1", "//rsc_location[@rsc='%1']"],
  ["meta:%1", "//*[@id='%1']/meta_attributes"],
  ["meta:%1:%2", "//*[@id='%1']/meta_attributes/nvpair[@name='%2']"],
  ["params:%1", "//*[@id='%1']/instance_attributes"],
  ["params:%1:%2", "//*[@id='%1']/instance_attributes/nvpair[@name='%2']"],
  ["utilization:%1", "//*[@id='%1']/utilization"],
  ["ref:%1", "//*[@id='%1']"],
  ["type:%1 attribute:%2", "//%1[@%2]"],
  ["type:%1", "//%1"],
  ["tag:%1 attribute:%2", "//%1[@%2]"],
  ["tag:%1", "//%1"],
];

/** The valid subjects, for error messages. */
const PERMISSION_SUBJECTS =
  "cib, status, property, node, nodeattr, nodeutil, location, meta, params, utilization, ref, type, xpath";

/** Parses a permission. On failure, `problem` completes a sentence that starts with the permission's text. */
export function parsePermission(text: string): Permission | { readonly problem: string } {
  const [, kindText = "", subject = ""] = /^(\S*) ?(.*)$/s.exec(text) ?? [];
  const kind = PERMISSION_KINDS.find((each) => each === kindText);
  if (!kind) return { problem: `must start with one of ${PERMISSION_KINDS.join(", ")}` };
  const xpathText = subjectToXPath(subject);
  if (xpathText === undefined) return { problem: `must have one of these subjects: ${PERMISSION_SUBJECTS}` };
  const xpath = parseXPath(xpathText);
  if (xpath) return { kind, xpath };
  return { problem: "uses an unsupported XPath: use steps such as //nvpair[@name='a' and @value]" };
}

/** Expands a subject to its XPath. Undefined if the subject is unknown. */
export function subjectToXPath(subject: string): string | undefined {
  if (subject.startsWith("xpath:")) return subject.slice("xpath:".length);
  return rewriteForm(subject, SHORT_FORMS);
}

/** Converts an XPath to a subject, using a short form if there is one. */
export function xpathToSubject(xpath: string): string {
  const inverse = SHORT_FORMS.map(([subject, path]) => [path, subject] as const);
  return rewriteForm(xpath, inverse) ?? `xpath:${xpath}`;
}

/** Rewrites the ids that a permission refers to. */
export function renamePermissionIds(text: string, rename: (id: string) => string): string {
  const [kind = "", ...rest] = text.split(" ");
  const subject = rest.join(" ");
  const xpath = subjectToXPath(subject);
  if (xpath === undefined) return text;
  const renamed = xpath.replace(
    /(@(?:id|rsc)\s*=\s*)(["'])(.*?)\2/g,
    (_, name, quote, id) => `${name}${quote}${rename(id)}${quote}`,
  );
  return renamed === xpath ? text : `${kind} ${xpathToSubject(renamed)}`;
}

function rewriteForm(text: string, forms: readonly (readonly [from: string, to: string])[]): string | undefined {
  for (const [from, to] of forms) {
    const names = formPattern(from).exec(text)?.slice(1);
    if (names) return to.replace(/%(\d)/g, (_, number) => names[number - 1] ?? "");
  }
  return undefined;
}

function formPattern(form: string): RegExp {
  const escaped = form.replace(/[[\]*/.]/g, "\\$&");
  return new RegExp(`^${escaped.replace(/%\d/g, "([\\w.#-]+)")}$`);
}
