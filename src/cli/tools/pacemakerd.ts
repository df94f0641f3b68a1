/**
 * `pacemakerd`: only reports a version. Debian's agents and PAF ask `crm_node` for the node's name only if this program
 * reports a recent Pacemaker. Otherwise they use the host name, which may differ.
 */
import { AGENT_FEATURE_SET } from "../../agents/agent-environment.js";
import { notSupported } from "../common/command-error.js";
import { packageVersion } from "../common/installation.js";
import { defineTool } from "../operations/tool.js";

export const pacemakerd = defineTool({
  name: "pacemakerd",
  usage: "{--version | --features}",
  description: "Show the version of Pacemaker whose interfaces Quorate provides. The daemon itself is quorated.",
  options: { Commands: [["-F, --features", "Show the version and the feature set."]] },
  versionLine,
  run: async (options, session) => {
    if (!options.has("features")) throw notSupported("running pacemakerd", "use `systemctl start quorated`");
    session.print([versionLine(await packageVersion()), ` Supporting v${AGENT_FEATURE_SET}: cibsecrets systemd`]);
  },
});

/** Returns the version in Pacemaker's format. Callers read the word after "Pacemaker". */
function versionLine(quorateVersion: string): string {
  return `Pacemaker 2.1.5 (interface provided by Quorate ${quorateVersion})`;
}
