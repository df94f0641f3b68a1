/**
 * Finds the kind of a file from its top-level keys or statements. Its name, its comments and its values never count: a
 * resource of a cluster YAML may well be called `vrrp_vip`. Only the parser of the file's syntax is loaded.
 */
import { detectSyntax } from "./common/syntax.js";

export type FileKind =
  "quorate.yaml" | "cluster YAML" | "witness.yaml" | "crm text" | "CIB XML" | "corosync.conf" | "keepalived.conf";

const ignore = () => undefined;

/** For an invalid file, returns the kind whose parser can best explain the mistake. */
export async function detectKind(text: string): Promise<FileKind> {
  const syntax = detectSyntax(text);
  if (syntax === "xml") return "CIB XML";
  return syntax === "yaml" ? kindOfYaml(text) : kindOfStatements(text);
}

async function kindOfYaml(text: string): Promise<FileKind> {
  const root = (await import("./common/yaml-item.js")).readYaml(text, ignore);
  const entries = root?.kind === "mapping" ? root.entries : [];
  const has = (...keys: readonly string[]) => entries.some(({ key }) => keys.includes(key));
  // In cluster YAML, `nodes` is a mapping.
  const listsNodes = entries.some(({ key, value }) => key === "nodes" && value.kind === "list");
  if (has("cluster")) return "quorate.yaml";
  if (has("resources", "constraints", "properties")) return "cluster YAML";
  if (listsNodes || has("setup", "fence", "configuration")) return "quorate.yaml";
  return has("clusters") ? "witness.yaml" : "cluster YAML";
}

const COROSYNC_KEYWORD = /^(totem|nodelist)(\{|$)/;
const KEEPALIVED_KEYWORD = /^(global_defs|vrrp_\w+|virtual_server\w*|static_\w+|include\w?)(\{|$)/;

async function kindOfStatements(text: string): Promise<FileKind> {
  const statements = (await import("./crm/lexer.js")).splitStatements(text, ignore);
  // keepalived allows a condition, `@NODE`, before a keyword.
  const keywords = statements.map(([first, second = first]) => (first.text.startsWith("@") ? second : first).text);
  if (keywords.some((keyword) => COROSYNC_KEYWORD.test(keyword))) return "corosync.conf";
  return keywords.some((keyword) => KEEPALIVED_KEYWORD.test(keyword)) ? "keepalived.conf" : "crm text";
}
