/** The files of a configuration whose author can act as root: root's programs, servers' configurations and alert agents. */
import { getOwn, memoize } from "../model/records.js";
import { programsOf } from "../model/shell-programs.js";
import { NAMED_AGENTS } from "./alert-agents.js";
import { ALERT_USER } from "./alert-users.js";
import { type Alert, type Configuration, type Primitive, primitivesOf } from "./configuration.js";
import { CHECK_USER, commandOf, namesRoot, userOptionOf } from "./health/check-users.js";
import { type ConfiguredCheck, listChecks } from "./health/checks.js";
import { primitiveValues } from "./options/attribute-sets.js";

export interface PrivilegedPath {
  /** The id of the resource or alert. */
  readonly owner: string;
  /** Absolute. */
  readonly path: string;
  /** The option with which another user would run it. */
  readonly userOption?: string;
  /** A proxy's configuration. If a unit loads it, the cluster gives its author no new right. Only the agent can tell. */
  readonly mayBelongToUnit?: boolean;
  /** The user that runs it, if that may not be root. Only a node can tell which rights that user has. */
  readonly user?: string;
}

/** The defaults of the servers' parameter `conf`. */
const SERVER_FILES: Readonly<Record<string, readonly string[]>> = {
  haproxy: ["/etc/haproxy/haproxy.cfg"],
  nginx: ["/etc/nginx/nginx.conf"],
  httpd: ["/etc/apache2/apache2.conf", "/etc/httpd/conf/httpd.conf"],
  lvs: ["/etc/keepalived/lvs.conf"],
};

/**
 * Returns the absolute paths of the files whose author may be able to act as root. Omits secrets, values that depend on a rule,
 * and notify scripts, whose agent refuses an untrusted path itself.
 */
export const listPrivilegedPaths = memoize((configuration: Configuration): readonly PrivilegedPath[] =>
  [
    ...listChecks(configuration).flatMap(pathsOfCheck),
    ...configuration.resources.flatMap(primitivesOf).flatMap((each) => pathsOfAgent(each, configuration)),
    ...(configuration.alerts ?? []).flatMap(pathsOfAlert),
  ].filter(({ path }) => path.startsWith("/")),
);

/** Returns the programs and scripts of a check's command, for each account that may run it. */
export function pathsOfCheck({
  id,
  owner,
  params,
}: Pick<ConfiguredCheck, "id" | "owner" | "params">): PrivilegedPath[] {
  const userOption = userOptionOf(owner);
  const paths = programsOf(commandOf(params) ?? "").map((path) => ({ owner: id, path, userOption }));
  return forEachAccount(paths, params.user || CHECK_USER);
}

/** Returns the paths with each account in `users`, or unchanged if the names alone show that they run with root's rights. */
function forEachAccount(paths: PrivilegedPath[], users: string): PrivilegedPath[] {
  if (equalsRoot(users)) return paths;
  const accounts = (users.match(/\S+/g) ?? []).map((user) => user.replace(/:.*/, ""));
  return accounts.flatMap((user) => paths.map((path) => ({ ...path, user })));
}

/** Returns whether `users` names root, or the user or group that may change the cluster and so can become root. */
function equalsRoot(users: string): boolean {
  return namesRoot(users) || users.split(/\s+/).some((user) => /^hacluster(:|$)|:haclient$/.test(user));
}

function pathsOfAgent(primitive: Primitive, configuration: Configuration): PrivilegedPath[] {
  const { id: owner, agent } = primitive;
  if (agent.provider !== "quorate") return [];
  const {
    conf,
    binary = "",
    pidfile = "",
    command = "",
    check = "",
    directory,
    unit,
    user,
  } = primitiveValues(primitive, configuration).params;
  const defaults = getOwn(SERVER_FILES, agent.type);
  if (defaults) {
    const mayBelongToUnit = agent.type !== "lvs" && unit !== "none";
    const files = (conf ? [conf] : defaults).map((path) => ({ owner, path, mayBelongToUnit }));
    // A server writes its pid file as root, and follows links.
    return [...files, { owner, path: binary }, { owner, path: pidfile }];
  }
  if (agent.type !== "process") return [];
  const paths = [command, check]
    .flatMap((each) => programsOf(each, directory))
    .map((path) => ({ owner, path, userOption: "user" }));
  return forEachAccount(paths, user || "root");
}

/** The attributes that alert-agents/notify runs as commands. */
const NOTIFY_COMMANDS = ["master", "backup", "fault", "any"];

function pathsOfAlert({ id, path, attributes, meta, recipients }: Alert): PrivilegedPath[] {
  const sets = [attributes, ...recipients.map((recipient) => recipient.attributes)];
  // A copy or link can have another name, but needs `service` too.
  const isNotify = path.endsWith("/notify") || sets.some((set) => set.service !== undefined);
  const commands = isNotify ? sets.flatMap((set) => NOTIFY_COMMANDS.flatMap((name) => set[name] ?? [])) : [];
  const paths = [...(NAMED_AGENTS.includes(path) ? [] : [path]), ...commands.flatMap((command) => programsOf(command))];
  return paths.map((each) => ({ owner: id, path: each, userOption: "meta user", user: meta.user ?? ALERT_USER }));
}
