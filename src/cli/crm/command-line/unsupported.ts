/** Error messages for the crmsh commands that Quorate does not support, each with an alternative. */
import { CommandError, notSupported } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { commandName } from "../command.js";

const EXAMPLES_ADVICE = "adapt a file from examples/ and load it with `crm configure load update FILE`";
const MULTI_SITE_ADVICE = "etcd takes the place of booth: use `crm cluster etcd set` and `crm site ticket add`";
const REPLICATION_ADVICE = "the configuration is replicated to all nodes automatically";

/** Keyed by level, or by level and command. */
const ALTERNATIVES: Readonly<Record<string, string>> = {
  script: EXAMPLES_ADVICE,
  template: EXAMPLES_ADVICE,
  assist:
    "use `crm configure rsc_template` for shared settings, or `crm configure colocation ID 100: A B` for a weak bond",
  "configure bundle": "run the container with ocf:heartbeat:podman, ocf:heartbeat:docker or a systemd unit",
  "configure filter": "run `crm configure save FILE`, edit the file, then run `crm configure load replace FILE`",
  "configure graph": "use `crm_simulate -L -R -D FILE` to write the transition graph",
  "configure rsctest": "use `crm configure validate-all RSC` to validate a resource without starting it",
  "configure template": EXAMPLES_ADVICE,
  "cluster geo_init": MULTI_SITE_ADVICE,
  "cluster geo_join": MULTI_SITE_ADVICE,
  "cluster geo_init_arbitrator": MULTI_SITE_ADVICE,
  "corosync edit": "use `crm corosync set PATH VALUE`",
  "corosync diff": REPLICATION_ADVICE,
  "corosync push": REPLICATION_ADVICE,
  "corosync pull": REPLICATION_ADVICE,
  "corosync log": "use `crm history log`, or `journalctl -u quorated` for the daemon's log",
  "corosync add-node": "use `crm cluster add NODE ADDRESSES`",
  "corosync del-node": "use `crm node delete NODE`",
  "history session": "save the journal with `crm report NAME`, and read it with `crm -H NAME.tar.gz history`",
};

export function unsupportedCommandError(level: string | undefined, name: string): CommandError {
  const command = `\`${commandName(level, name)}\``;
  const alternative = findAlternative(level, name);
  if (alternative === undefined) return notSupported(command);
  return new CommandError(ExitCode.unimplemented, `${command} is not supported: ${alternative}`);
}

function findAlternative(level = "", name = ""): string | undefined {
  return ALTERNATIVES[`${level} ${name}`] ?? ALTERNATIVES[level];
}
