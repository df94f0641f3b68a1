/**
 * Finds the backends to which no frontend sends clients.
 *
 * Never: a backend that may get clients is called unused, because that would hide its outage.
 */
import type { UnusedKind } from "../../../../core/health/survey/survey.js";
import type { ServerUnit } from "../server.js";
import { listStatements, SECTIONS } from "./configuration.js";

/** Begins an expression or a variable, which may stand for any text. */
const DYNAMIC = /[%$\\]/;
/** The sample fetches that read the state of a backend or of one of its servers. */
const STATE_FETCH = /\b(?:nbsrv|srv_is_up|connslots|be_conn_free)\(([\w.:-]+)/g;
const LOG_BACKEND = /^backend@(.+)/;

/** Returns the unused backends of a configuration, by name. The result is empty if the text cannot tell. */
export function findUnusedBackends(text: string, unit?: Pick<ServerUnit, "command">): Map<string, UnusedKind> {
  // The unit runs a script, which may name further files.
  if (unit?.command.length === 0) return new Map();
  const backends: string[] = [];
  const targets = new Set<string>();
  const readByRules = new Set<string>();
  let listen = "";
  for (const { words } of listStatements(text, /^\w/)) {
    const [keyword = "", argument = ""] = words;
    // Scripts and the files of SPOE name backends too.
    if (keyword.startsWith("lua-load") || (keyword === "filter" && argument === "spoe")) return new Map();
    if (SECTIONS.test(keyword)) listen = keyword === "listen" ? argument : "";
    if (keyword === "backend" || keyword === "listen") backends.push(argument);
    if (keyword === "bind") targets.add(listen);
    if (keyword === "use_backend" || keyword === "default_backend") targets.add(argument);
    if (keyword === "log") targets.add(LOG_BACKEND.exec(argument)?.[1] ?? "");
    for (const [, name = ""] of words.join(" ").matchAll(STATE_FETCH)) readByRules.add(name);
  }
  const prefixes = [...targets].filter((name) => DYNAMIC.test(name)).map((name) => name.slice(0, name.search(DYNAMIC)));
  const unused = backends.filter((name) => !targets.has(name) && !prefixes.some((prefix) => name.startsWith(prefix)));
  return new Map(unused.map((name) => [name, readByRules.has(name) ? "helper" : "idle"]));
}
