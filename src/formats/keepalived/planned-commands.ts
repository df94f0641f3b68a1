/** Lists the commands in an imported configuration, so that a plan can show them before they run. */

import { ALERT_USER } from "../../core/cib/alert-users.js";
import { type Configuration, primitivesOf, type Values } from "../../core/cib/configuration.js";
import { CHECK_USER } from "../../core/cib/health/check-users.js";
import { obscureUrlPasswords } from "../../core/cib/secrets/url-secrets.js";
import type { ImportedFile } from "./lvs.js";

/** By agent, the parameters that are commands, each with the parameter that names its user. */
const COMMANDS: Readonly<Record<string, Values>> = {
  check: { command: "user" },
  notify: Object.fromEntries(["master", "backup", "fault", "stop", "any"].map((event) => [event, `${event}_user`])),
};

/** The statements of a `virtual_server` block and of `global_defs` with which keepalived runs a script. */
const LVS_SCRIPT = /^(@\S+)?\s*(misc_path|notify_(up|down)|quorum_(up|down)|lvs_notify_fifo_script)\s/;

/**
 * Returns one line for each command, with its resource and user. Of several users, the first that exists on a node
 * applies.
 */
export function describeCommands(
  { resources, alerts = [] }: Configuration,
  files: readonly ImportedFile[] = [],
): string[] {
  const ofResources = resources.flatMap(primitivesOf).flatMap(({ id, agent, params = [] }) =>
    params.flatMap(({ values }) =>
      Object.entries(COMMANDS[agent.type] ?? {}).flatMap(([name, userName]) => {
        const defaultUser = agent.type === "check" ? CHECK_USER : ALERT_USER;
        // A set for one node may leave the user to the common set.
        const users = values[userName] ?? params.find(({ rule }) => !rule)?.values[userName] ?? defaultUser;
        const subject = name === "command" ? id : `${id} (${name})`;
        return values[name] ? `${subject}, as ${users.split(" ").join(" or else ")}: ${values[name]}` : [];
      }),
    ),
  );
  const ofFiles = files.flatMap(({ path, text }) =>
    text.split("\n").flatMap((line) => (LVS_SCRIPT.test(line) ? `${path}: ${line.trim()}` : [])),
  );
  const ofAlerts = alerts.map(({ id, path, meta }) => `${id}, as ${meta.user ?? ALERT_USER}: ${path}`);
  return [...new Set([...ofResources, ...ofAlerts, ...ofFiles])].map(obscureUrlPasswords);
}
