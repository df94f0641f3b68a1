/**
 * The names and aliases of all levels and commands. The table includes crmsh commands that Quorate does not support, so
 * that they get a specific error instead of "unknown command". levels.ts loads the implementations.
 */

/** Maps the name of each command or level to its aliases. */
export type AliasTable = Readonly<Record<string, readonly string[]>>;

function withoutAliases(names: string): AliasTable {
  return Object.fromEntries(names.split(" ").map((name) => [name, []]));
}

/** Commands that have no level. */
export const TOP_COMMANDS: AliasTable = { ...withoutAliases("status verify report simulate explain why"), help: ["?"] };

/** Navigation commands of the shell, available at every level. */
export const SHELL_COMMANDS: AliasTable = { up: ["..", "end"], ...withoutAliases("ls cd"), quit: ["exit", "bye"] };

export const LEVELS: Readonly<Record<string, AliasTable>> = {
  node: {
    ...withoutAliases("standby online maintenance ready accept-listener fence clearstate delete attribute status-attr"),
    show: ["list"],
    ...withoutAliases("utilization server votes"),
  },
  resource: {
    status: ["show", "list"],
    ...withoutAliases("locate check start stop restart reload promote demote manage unmanage maintenance"),
    move: ["migrate"],
    ban: [],
    clear: ["unmove", "unmigrate", "unban"],
    cleanup: [],
    refresh: ["reprobe"],
    ...withoutAliases(
      "failcount param meta utilization constraints operations scores trace untrace secret explain why",
    ),
  },
  file: { ...withoutAliases("add push show diff history rollback restore"), list: ["status"], remove: ["delete"] },
  backend: { list: ["show", "status"], ...withoutAliases("drain disable enable weight expect") },
  configure: {
    primitive: ["resource"],
    ...withoutAliases(
      "rsc_template group modgroup clone bundle location order rsc_ticket node property rsc_defaults op_defaults",
    ),
    ms: ["master"],
    colocation: ["collocation"],
    ...withoutAliases(
      "get_property fencing_topology alert tag role acl_target user monitor default-timeouts set rename erase",
    ),
    delete: ["rm"],
    ...withoutAliases(
      "show edit verify commit refresh upgrade schema validate-all load save export simulate ptest filter graph",
    ),
    ...withoutAliases("rsctest template xml plan apply history diff rollback import"),
  },
  cluster: {
    ...withoutAliases(
      "init join start stop restart enable disable status health wait_for_startup run copy diff rename",
    ),
    ...withoutAliases("add drill quorum etcd timing token rotate-key backup restore"),
    remove: ["delete"],
    ...withoutAliases("crash_test geo_init geo_join geo_init_arbitrator"),
  },
  setup: withoutAliases(
    "load-balancer address service list show remove from-keepalived to-keepalived from-pacemaker to-pacemaker",
  ),
  corosync: withoutAliases("status show get set link edit diff log push pull reload add-node del-node"),
  cib: withoutAliases("new use commit diff delete reset list import"),
  cibstatus: withoutAliases("load save origin show node op quorum ticket run simulate"),
  ra: { ...withoutAliases("classes list providers validate"), info: ["meta"] },
  maintenance: withoutAliases("on off action"),
  alert: withoutAliases("mail webhook test"),
  fence: withoutAliases("add remove test show"),
  site: withoutAliases("ticket switchover"),
  script: withoutAliases("list show verify run"),
  template: withoutAliases("new load edit delete list apply show"),
  assist: withoutAliases("template weak-bond"),
  options: withoutAliases("show set editor pager output wait reset save"),
  history: {
    ...withoutAliases("info latest"),
    limit: ["timeframe"],
    ...withoutAliases(
      "transitions transition show diff wdiff events log node resource peinputs detail exclude source refresh",
    ),
    ...withoutAliases("setnodes session graph"),
  },
};

/** The levels that crmsh also offers below another level, as in `crm configure cib new`. */
export const SUBLEVELS: AliasTable = { configure: ["cib", "cibstatus", "ra", "assist"], cib: ["cibstatus"] };

/**
 * The commands that never change the cluster, its nodes or the user's settings, by level; the top level is "". They may
 * write the output file that the user names. Every other command has `--dry-run`, and must pass `Session.approve`.
 */
const QUERIES: Readonly<Record<string, string>> = {
  "": "status verify report simulate explain why",
  node: "show server",
  resource: "status locate check constraints operations scores explain why",
  file: "list show diff history",
  backend: "list",
  configure:
    "get_property show refresh verify upgrade schema validate-all save export simulate ptest plan history diff",
  cluster: "status health wait_for_startup diff backup",
  setup: "list show",
  corosync: "status show get reload",
  cib: "use diff list",
  cibstatus: "load save origin show node op quorum ticket run simulate",
  ra: "classes list providers validate info",
  alert: "test",
  fence: "show",
  options: "show",
  history:
    "info latest limit transitions show diff wdiff events log node resource peinputs detail exclude source refresh setnodes graph",
};

export function isQuery(level: string | undefined, name: string): boolean {
  return QUERIES[level ?? ""]?.split(" ").includes(name) === true;
}

/** Maps every name and alias to its canonical name. */
export function spellings(table: AliasTable): ReadonlyMap<string, string> {
  return new Map(Object.entries(table).flatMap(([name, aliases]) => [name, ...aliases].map((word) => [word, name])));
}
