/** Error messages for the crmsh commands that Quorate does not support, each with an alternative. */
import { CommandError, notSupported, SITES } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { commandName } from "./command.js";

const EXAMPLES = "take a file of examples/ and load it: crm configure load update FILE";
const SAME_EVERYWHERE = "every node has the same configuration by itself, there is nothing to copy or to compare";

/** Keyed by level, or by level and command. */
const INSTEAD: Readonly<Record<string, string>> = {
  site: SITES,
  script: EXAMPLES,
  template: EXAMPLES,
  assist: "crm configure rsc_template for what primitives share; crm configure colocation ID 100: A B for a weak bond",
  "configure bundle":
    "run the container by the agent ocf:heartbeat:podman or ocf:heartbeat:docker, or as a unit of systemd",
  "configure rsc_ticket": SITES,
  "configure user": "crm configure role and crm configure acl_target",
  "configure filter": "crm configure save FILE, change it, and crm configure load replace FILE",
  "configure graph": "crm_simulate -L -R -D FILE writes what would be done as a graph",
  "configure rsctest": "crm configure validate-all RSC asks the agent without starting anything",
  "configure template": EXAMPLES,
  "configure xml": "crm configure load xml update FILE",
  "cluster geo_init": SITES,
  "cluster geo_join": SITES,
  "cluster geo_init_arbitrator": "quorate-witness is the arbitrator",
  "corosync edit": "crm corosync set PATH VALUE",
  "corosync diff": SAME_EVERYWHERE,
  "corosync push": SAME_EVERYWHERE,
  "corosync pull": SAME_EVERYWHERE,
  "corosync log": "crm history log; the daemon's own log: journalctl -u quorated",
  "corosync add-node": "crm cluster add NODE ADDRESSES",
  "corosync del-node": "crm node delete NODE",
};

export function refusal(level: string | undefined, name: string): CommandError {
  const what = `\`${commandName(level, name)}\``;
  const instead = insteadOf(level, name);
  if (instead === undefined) return notSupported(what);
  return new CommandError(ExitCode.unimplemented, `${what} is not supported: ${instead}`);
}

function insteadOf(level = "", name = ""): string | undefined {
  return INSTEAD[`${level} ${name}`] ?? INSTEAD[level];
}
