/** The options of `crm_resource`. */
import type { ProgramSpec } from "../common/command-line.js";
import type { CommandName } from "./commands.js";

export const CRM_RESOURCE: ProgramSpec = {
  name: "crm_resource",
  usage: "[COMMAND] [-r RSC] [-N NODE] [options]",
  description: "Query and manage cluster resources.",
  options: {
    Queries: [
      ["-L, --list", "List all resources (default)."],
      ["-l, --list-raw", "List the IDs of all primitive instances."],
      ["-W, --locate", "Show the nodes on which the resource is running."],
      ["-O, --list-operations", "List the last start and the monitors of active resources."],
      ["-o, --list-all-operations", "List all recorded operations."],
      ["-a, --constraints", "Show the resource's location and colocation constraints."],
      ["-A, --stack", "Same as --constraints --recursive."],
      ["-Y, --why", "Explain the resource's placement, or why it is stopped."],
      ["-q, --query-xml", "Print the resource's configuration as XML."],
      ["-w, --query-xml-raw", "Same as --query-xml, without expanding a template."],
    ],
    Parameters: [
      ["-g, --get-parameter <name>", "Print a parameter."],
      ["-p, --set-parameter <name>", "Set a parameter to --parameter-value."],
      ["-d, --delete-parameter <name>", "Delete a parameter."],
    ],
    Actions: [
      ["-M, --move", "Add a constraint that keeps the resource on --node, or off its current node.", ["--migrate"]],
      ["-B, --ban", "Add a constraint that keeps the resource off --node (default: its current node)."],
      ["-U, --clear", "Remove the constraints added by --move and --ban.", ["--un-move", "--un-migrate"]],
      ["-C, --cleanup", "Clear failures and probe again."],
      ["-R, --refresh", "Clear the whole operation history and probe again.", ["-P", "--reprobe"]],
      ["--restart", "Restart the resource and wait for the result."],
      ["--wait", "Wait until the cluster is idle."],
      ["-F, --fail", "Mark the resource as failed on --node, so that the cluster recovers it."],
      ["-D, --delete", "Delete the resource from the configuration. Requires --resource-type."],
    ],
    "Run an agent on the local node, bypassing the scheduler": [
      ["--validate [level]", "Validate the parameters of --resource, or of --agent with --option."],
      ["--force-check [level]", "Run the monitor operation."],
      ["--force-start", "Run the start operation."],
      ["--force-stop", "Run the stop operation."],
      ["--force-promote", "Run the promote operation."],
      ["--force-demote", "Run the demote operation."],
    ],
    Agents: [
      ["--list-standards", "List the supported agent standards."],
      ["--list-ocf-providers", "List the installed OCF providers."],
      [
        "--list-agents <standard[:provider]>",
        "List the installed agents, except those of ocf:quorate that would make a type ambiguous.",
      ],
      ["--list-ocf-alternatives <agent>", "List the OCF providers of an agent."],
      ["--show-metadata <agent>", "Print an agent's metadata."],
    ],
    Options: [
      ["-r, --resource <rsc>", "The resource."],
      ["-N, --node <node>", "The node.", ["-H", "--host-uname"]],
      ["-v, --parameter-value <value>", "With --set-parameter: the new value.", ["--property-value"]],
      ["-m, --meta", "Use a meta-attribute instead of a parameter."],
      ["-z, --utilization", "Use a utilization attribute instead of a parameter."],
      ["-n, --operation <name>", "With --cleanup: only failures of this operation."],
      ["-I, --interval <duration>", "With --operation: the interval of a recurring operation."],
      ["-u, --lifetime <duration>", "With --move and --ban: how long the constraint lasts, such as PT1H."],
      [
        "--promoted",
        "With --move and --ban: only the promoted role. --clear removes the constraints of any role.",
        ["--master"],
      ],
      ["-e, --expired", "With --clear: only expired constraints."],
      ["--recursive", "With --constraints: also show those of colocated resources."],
      ["-t, --resource-type <type>", "With --delete: primitive, group or clone."],
      [
        "-T, --timeout <duration>",
        "With --force-*: the operation's timeout. With --wait and --restart: how long to wait.",
      ],
      ["--class <standard>", "With --validate: the agent's standard (default: ocf)."],
      ["--provider <provider>", "With --validate: the agent's provider (default: heartbeat)."],
      ["--agent <type>", "With --validate: the agent's type."],
      ["--option <name=value...>", "With --validate: a parameter. Can be repeated."],
      ["-f, --force", "Skip safety checks."],
      ["-Q, --quiet", "Print only the value."],
    ],
  },
  unsupported: [
    ["--digests", "use `crm why RSC` to see why a resource is restarted"],
    ["-s, --set-name <set>", "omit it to change the set that contains the parameter"],
    ["-i, --nvpair <id>", "omit it to change the set that contains the parameter"],
  ],
};

const VALUE_COMMANDS: readonly CommandName[] = ["get-parameter", "set-parameter", "delete-parameter"];
const FORCED_OPERATIONS: readonly CommandName[] = [
  "force-check",
  "force-start",
  "force-stop",
  "force-promote",
  "force-demote",
];

/** Options that apply only to certain commands. With any other command they are refused, not ignored. */
export const COMMANDS_BY_OPTION: Readonly<Record<string, readonly CommandName[]>> = {
  node: ["list-operations", "list-all-operations", "why", "cleanup", "refresh", "move", "ban", "clear", "fail"],
  "parameter-value": ["set-parameter"],
  meta: VALUE_COMMANDS,
  utilization: VALUE_COMMANDS,
  operation: ["cleanup"],
  interval: ["cleanup"],
  lifetime: ["move", "ban"],
  promoted: ["move", "ban", "clear"],
  expired: ["clear"],
  recursive: ["constraints", "stack"],
  "resource-type": ["delete"],
  timeout: [...FORCED_OPERATIONS, "wait", "restart"],
  class: ["validate"],
  provider: ["validate"],
  agent: ["validate"],
  option: ["validate"],
};
