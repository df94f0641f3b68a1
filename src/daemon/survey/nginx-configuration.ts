/** Reads the `server` and `upstream` blocks of nginx's configuration. The text has its includes expanded. */
import { parseListener } from "../../agents/builtin/servers/ports.js";
import type { SurveyRequest } from "../../core/survey/survey.js";

/** A quoted string, a comment, a delimiter, or a word, which may contain `${name}`. */
const TOKEN = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|#[^\n]*|[;{}]|(?:\$\{|\\.|[^\s;{])+/gs;
const MAX_DEPTH = 32;
const PASS = /^(proxy|fastcgi|uwsgi|scgi|grpc|memcached)_pass$/;

interface Directive {
  readonly name: string;
  readonly values: readonly string[];
  readonly children: Directive[];
}

export interface NginxServer {
  /** `http`, `stream` or `mail`. */
  readonly module: string;
  /** An endpoint always has a port, unless it is a Unix socket. */
  readonly listens: readonly {
    readonly endpoint: string;
    readonly options: readonly string[];
    readonly isUdp: boolean;
  }[];
  readonly names: readonly string[];
  /** The arguments of `proxy_pass` and its relatives, in all locations. */
  readonly passes: readonly string[];
  /** Those of its module, by name. Each has the arguments of its `server` lines. */
  readonly upstreams: ReadonlyMap<string, readonly (readonly string[])[]>;
}

export function listNginxServers(text: string): NginxServer[] {
  return parseDirectives(text).flatMap((module) => {
    const upstreams = new Map(
      named("upstream", module).map((each) => [
        each.values[0] ?? "",
        named("server", each).map(({ values }) => values),
      ]),
    );
    return named("server", module).map((server) => ({
      module: module.name,
      listens: named("listen", server).map(({ values: [endpoint = "", ...options] }) => ({
        endpoint: /^\d+$|:[\d-]+$|^unix:/.test(endpoint) ? endpoint : `${endpoint}:80`,
        options,
        isUdp: options.includes("udp") || options.includes("quic"),
      })),
      names: named("server_name", server).flatMap(({ values }) => values),
      passes: listPasses(server),
      upstreams,
    }));
  });
}

/**
 * Returns the blocks that may get clients of these addresses. Others, such as a status page on the node's own address,
 * may rightly differ between nodes.
 */
export function listServingBlocks(text: string, addresses: SurveyRequest["addresses"]): NginxServer[] {
  const mayServe = (endpoint: string) => {
    const [listener] = parseListener(endpoint);
    // A host name may stand for a service address.
    if (!listener) return !endpoint.startsWith("unix:");
    const [first, last] = listener.ports;
    return addresses.some(
      ({ address, ports }) =>
        ["0.0.0.0", "::", address].includes(listener.address) &&
        (ports?.some((port) => first <= port && port <= last) ?? true),
    );
  };
  return listNginxServers(text).filter(
    ({ listens }) => listens.length === 0 || listens.some(({ endpoint }) => mayServe(endpoint)),
  );
}

function named(name: string, { children }: Directive): Directive[] {
  return children.filter((each) => each.name === name);
}

function listPasses({ name, values, children }: Directive): string[] {
  return PASS.test(name) ? values.slice(0, 1) : children.flatMap(listPasses);
}

/** Returns the directives of the main context. It accepts any text, because blocks may contain other languages. */
function parseDirectives(text: string): Directive[] {
  const main: Directive[] = [];
  const open = [main];
  let words: string[] = [];
  for (const [token] of text.matchAll(TOKEN)) {
    if (token.startsWith("#")) continue;
    if (![";", "{", "}"].includes(token)) {
      words.push(token.replace(/^["']|["']$/g, ""));
      continue;
    }
    const [name = "", ...values] = words;
    const directive = { name, values, children: [] };
    words = [];
    if (token !== "}" && open.length <= MAX_DEPTH) open.at(-1)?.push(directive);
    if (token === "{") open.push(directive.children);
    if (token === "}" && open.length > 1) open.pop();
  }
  return main;
}
