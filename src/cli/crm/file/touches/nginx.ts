/** Finds the ports, sites and paths whose directives or upstreams differ between two versions of a file of nginx. */
import { parseListener } from "../../../../agents/builtin/servers/ports.js";
import { TOUCHES_ALL, type Touch } from "../../../../core/health/canary/touched-gaps.js";
import { type Directive, parseDirectives } from "../../../../formats/nginx/parser.js";

/** A directive, and the blocks around it from the outermost on. */
interface Placed {
  readonly directive: Directive;
  readonly blocks: readonly Directive[];
  /** The same in both versions unless the directive has changed or moved. */
  readonly key: string;
}

export function touchesInNginx(before: string, after: string): Touch[] {
  const earlier = flatten(parseDirectives(before));
  const later = flatten(parseDirectives(after));
  const earlierKeys = new Set(earlier.map(({ key }) => key));
  const laterKeys = new Set(later.map(({ key }) => key));
  const servers = new Set(later.flatMap(({ directive }) => (isServer(directive) ? identify(directive) : [])));
  const changed = [
    ...later.filter(({ key }) => !earlierKeys.has(key)),
    ...earlier.filter(({ key }) => !laterKeys.has(key)),
  ];
  // The file is no configuration, or only its order has changed.
  if (changed.length === 0)
    return later.length > 0 && [...laterKeys].join() === [...earlierKeys].join() ? [] : [TOUCHES_ALL];
  // A server that is gone has no clients left.
  const remains = ({ directive, blocks }: Placed) =>
    [...blocks, directive].every((each) => !isServer(each) || servers.has(identify(each)));
  const isModule = ({ directive }: Placed) => directive.name === "http" || directive.name === "stream";
  const usersOf = Map.groupBy(
    later.filter(({ directive, blocks }) => directive.name.endsWith("_pass") && blocks.some(isServer)),
    ({ directive }) => directive.values[0]?.replace(/^\w+:\/\/|[/$].*/g, ""),
  );
  return changed.filter((each) => remains(each) && !isModule(each)).flatMap((each) => touchesOf(each, usersOf));
}

function flatten(directives: readonly Directive[], blocks: readonly Directive[] = [], prefix = ""): Placed[] {
  return directives.flatMap((directive) => {
    const key = `${prefix}\n${identify(directive)}`;
    return [{ directive, blocks, key }, ...flatten(directive.children, [...blocks, directive], key)];
  });
}

function isServer({ name, children }: Directive): boolean {
  return name === "server" && children.length > 0;
}

function identify(directive: Directive): string {
  const values = isServer(directive)
    ? [valuesIn(directive, "listen"), valuesIn(directive, "server_name")]
    : directive.values;
  return [directive.name, ...values].join(" ");
}

function valuesIn({ children }: Directive, name: string): string[] {
  return children.flatMap((each) => (each.name === name ? each.values.slice(0, 1) : []));
}

/** `usersOf` has the directives such as `proxy_pass`, by the upstream that they name. */
function touchesOf(
  { directive, blocks }: Placed,
  usersOf: ReadonlyMap<string | undefined, readonly Placed[]>,
): Touch[] {
  const chain = [...blocks, directive];
  const upstream = chain.find(({ name }) => name === "upstream")?.values[0];
  if (upstream !== undefined) {
    const users = usersOf.get(upstream) ?? [];
    return users.length > 0 ? users.flatMap((user) => touchesOf(user, new Map())) : [TOUCHES_ALL];
  }
  const server = chain.find(isServer);
  const location = chain.findLast(isLocation);
  if (!server && !location) return [TOUCHES_ALL];
  const inner = flatten(server && !location ? server.children : []).map((each) => each.directive);
  const paths = location
    ? location.values.slice(-1)
    : ["/", ...inner.filter(isLocation).flatMap(({ values }) => values.slice(-1))];
  const [host] = server ? valuesIn(server, "server_name").filter((name) => name.includes(".")) : [];
  return paths.map((path) => ({
    ports: server && portsOf(server),
    host: host?.toLowerCase(),
    path,
    filtersClients: directive.name === "allow" || directive.name === "deny",
    namesServer: directive.name.endsWith("_pass"),
  }));
}

/** Clients cannot ask for a named or an internal location, so it counts as a part of its server. */
function isLocation({ name, values, children }: Directive): boolean {
  return name === "location" && !values[0]?.startsWith("@") && children.every((each) => each.name !== "internal");
}

function portsOf(server: Directive): Touch["ports"] {
  const listeners = valuesIn(server, "listen").map((endpoint) => parseListener(endpoint));
  const areKnown = listeners.length > 0 && listeners.every((each) => each.length > 0);
  return areKnown ? listeners.flat().map(({ ports }) => ports) : undefined;
}
