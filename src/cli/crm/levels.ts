/** Loads the commands of each level on demand, to keep start-up fast. */
import type { Command, Commands } from "./command.js";

interface Level {
  /** The description in the overview of `crm help`. */
  readonly about: string;
  load(): Promise<Commands>;
}

/** The supported levels. */
export const LEVELS_HERE: Readonly<Record<string, Level>> = {
  node: {
    about: "nodes in and out of service, their attributes",
    load: async () => (await import("./node.js")).NODE,
  },
  resource: { about: "what runs, and where", load: async () => (await import("./resource.js")).RESOURCE },
  configure: { about: "the configuration", load: async () => (await import("./configure.js")).CONFIGURE },
  cib: { about: "shadow configurations, to try changes out", load: async () => (await import("./cib.js")).CIB },
  cibstatus: {
    about: "what if a node or an operation failed",
    load: async () => (await import("./cibstatus.js")).CIBSTATUS,
  },
  cluster: {
    about: "which nodes there are, and their votes",
    load: async () => (await import("./cluster.js")).CLUSTER,
  },
  fence: { about: "whether fencing works", load: async () => (await import("./fence.js")).FENCE },
  corosync: {
    about: "links and quorum, as corosync's tools show them",
    load: async () => (await import("./corosync.js")).COROSYNC,
  },
  history: { about: "what happened, and why", load: async () => (await import("./history.js")).HISTORY },
  ra: { about: "the agents on this node", load: async () => (await import("./ra.js")).RA },
  maintenance: {
    about: "leave things as they are while you work on them",
    load: async () => (await import("./maintenance.js")).MAINTENANCE,
  },
  options: {
    about: "what you prefer: editor, pager, colours",
    load: async () => (await import("./options.js")).OPTIONS,
  },
};

/** Loads the top-level commands if `level` is undefined. An unsupported level has no commands. */
export async function loadLevel(level: string | undefined): Promise<Commands> {
  if (level === undefined) return (await import("./status.js")).TOP_LEVEL;
  return (await LEVELS_HERE[level]?.load()) ?? {};
}

export async function loadCommand(level: string | undefined, name: string): Promise<Command> {
  const command = (await loadLevel(level))[name];
  if (!command) throw (await import("./refusals.js")).refusal(level, name);
  return command;
}
