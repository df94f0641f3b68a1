/**
 * `crm configure`: shows and changes the configuration. All commands work on the pending changes
 * (cli/operations/pending-changes.ts), which are committed when the command returns or, at this level of the shell, by
 * `commit`.
 */

import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { runToCompletion } from "../../common/terminal.js";
import type { OptionKeyword } from "../../operations/cluster-options.js";
import { reportIssues } from "../../operations/configuration-issues.js";
import { type Command, type Commands, type Invocation, PREVIEW_OPTIONS } from "../command.js";
import { ACCEPT_LOSS_OPTION } from "../file/loss-option.js";
import { edit } from "./edit.js";
import { modifyGroup } from "./group-members.js";
import { history } from "./history.js";
import { load } from "./load.js";
import { addStatement, define, defineNode, definitionCommand } from "./objects.js";
import { addMonitor, defaultTimeouts, validateAll } from "./operations.js";
import { getProperty, runOptionsCommand } from "./options.js";
import { deleteObjects, erase, rename } from "./removal.js";
import { diff, rollback } from "./revisions.js";
import { set } from "./set.js";
import { exportCib, save, show } from "./show.js";

const RESOURCE_SETTINGS_SYNTAX =
  "[params NAME=VALUE...] [meta NAME=VALUE...] [op NAME interval=TIME timeout=TIME...]...";

const SIMULATE: Command = {
  supersededBy: "commit --dry-run",
  arguments: "[details...]",
  summary: "Show what the cluster would do after the pending changes. Syntax: [scores] [actions] [utilization]",
  run: async (call) => (await import("./plan.js")).simulate(call),
};

const FILE_OPTIONS = [
  { flags: "--as <path>", summary: "Treat FILE as a new version of the file that was applied from this path." },
  { flags: "--prune", summary: "Also delete what commands have added and no file declares." },
  {
    flags: "--no-delete",
    summary: "Refuse to delete a running service or a node's last fence device, even with --yes.",
  },
  { flags: "--reset-state", summary: "End the standby, maintenance, stops, bans and drains that FILE does not name." },
  { flags: "--detailed-exit-code", summary: "Exit with 2 instead of 0 if there are changes." },
];

export const CONFIGURE: Commands = {
  primitive: definitionCommand(
    "primitive",
    `ID [CLASS:[PROVIDER:]]TYPE ${RESOURCE_SETTINGS_SYNTAX}`,
    "Define a resource",
  ),
  rsc_template: definitionCommand(
    "rsc_template",
    `ID [CLASS:[PROVIDER:]]TYPE ${RESOURCE_SETTINGS_SYNTAX}`,
    "Define a template with settings that primitives can share",
  ),
  group: definitionCommand(
    "group",
    "ID RSC... [meta NAME=VALUE...]",
    "Define a group of resources that run on one node and start in order",
  ),
  clone: definitionCommand(
    "clone",
    "ID RSC [meta NAME=VALUE...]",
    "Define a clone, which runs instances of a resource on several nodes",
  ),
  ms: definitionCommand("ms", "ID RSC [meta NAME=VALUE...]", "Define a promotable clone"),
  location: definitionCommand("location", "ID RSC SCORE: NODE", "Define a location constraint"),
  colocation: definitionCommand(
    "colocation",
    "ID SCORE: RSC WITH",
    "Define a colocation constraint, which places RSC relative to WITH",
  ),
  order: definitionCommand("order", "ID [Mandatory|Optional|Serialize:] FIRST THEN", "Define an ordering constraint"),
  rsc_ticket: definitionCommand(
    "rsc_ticket",
    "ID TICKET: RSC[:ROLE]... [loss-policy=stop|demote|fence|freeze]",
    "Let resources run only while this site holds a ticket",
  ),
  tag: definitionCommand("tag", "ID: RSC...", "Define a tag, which names a set of objects"),
  role: definitionCommand(
    "role",
    "ID {read|write|deny} {cib|status|meta:RSC[:NAME]|ref:ID...}...",
    "Define an ACL role",
  ),
  acl_target: definitionCommand(
    "acl_target",
    "USER ROLE...",
    "Assign ACL roles to a user (effective when enable-acl is true)",
  ),
  user: definitionCommand("user", "USER role:ROLE...", "Assign ACL roles to a user (the older form of acl_target)"),
  xml: {
    arguments: "<element...>",
    summary: "Define an object with an element of CIB XML.",
    run: (call) => define("xml", call),
  },
  alert: definitionCommand(
    "alert",
    "ID PATH [select nodes|fencing|resources|attributes...] [to RECIPIENT]...",
    "Define an alert agent and its recipients",
  ),
  node: {
    arguments: "<name> [definition...]",
    summary: "Set node attributes. Syntax: NAME attributes NAME=VALUE...",
    run: defineNode,
  },
  fencing_topology: {
    arguments: "<levels...>",
    summary: "Define fencing levels. Syntax: [NODE:] DEVICE[,DEVICE] [DEVICE]...",
    run: (call) => addStatement("fencing_topology", call),
  },
  property: optionsCommand("property", "cluster properties"),
  rsc_defaults: optionsCommand("rsc_defaults", "default meta-attributes of resources"),
  op_defaults: optionsCommand("op_defaults", "default options of operations"),
  get_property: {
    arguments: "[name]",
    summary: "Show the value of a cluster property, or list all property names.",
    options: [{ flags: "-t, --true", summary: "Print the value as true or false." }],
    run: getProperty,
  },
  delete: {
    arguments: "<id...>",
    summary: "Delete resources, constraints, templates, tags, alerts or roles.",
    run: deleteObjects,
  },
  rename: { arguments: "<old> <new>", summary: "Change the ID of an object.", run: rename },
  set: {
    arguments: "<path> <value>",
    summary:
      "Set one value of a resource, constraint, template, alert or node. The path is ID.NAME, ID.OP.NAME or ID.OP.INTERVAL.NAME.",
    run: set,
  },
  monitor: {
    arguments: "<rsc> <interval>",
    summary: "Add a recurring monitor. Syntax: RSC[:ROLE] INTERVAL[:TIMEOUT]",
    run: addMonitor,
  },
  "default-timeouts": {
    arguments: "<rsc...>",
    summary: "Set operation timeouts to the values that the agent recommends.",
    run: defaultTimeouts,
  },
  modgroup: {
    arguments: "<id> <action> <rsc> [position] [neighbour]",
    summary: "Change the members of a group. Syntax: ID add RSC [after|before RSC], or ID remove RSC",
    run: modifyGroup,
  },
  erase: {
    arguments: "[nodes]",
    summary: "Delete the whole configuration except node attributes; with `nodes`, delete those too.",
    run: erase,
  },
  show: {
    arguments: "[filters...]",
    summary:
      "Show the configuration. Syntax: [yaml|xml] [ID|changed|type:T|tag:T|related:ID]... [and|or ...] [obscure:NAME]",
    run: show,
  },
  save: {
    arguments: "<arguments...>",
    summary:
      "Save the configuration, including passwords but not secrets or managed files, to a file. Takes the filters of `show`, then FILE.",
    run: save,
  },
  export: {
    arguments: "<file>",
    summary:
      "Save the configuration as a CIB for Pacemaker 2.1. Options that only Quorate has are dropped with a warning.",
    run: exportCib,
  },
  edit: {
    arguments: "[filters...]",
    summary: "Edit the configuration in $EDITOR. Takes the filters of `show`.",
    run: edit,
  },
  load: {
    arguments: "<arguments...>",
    summary:
      "Load YAML, crm syntax or CIB XML from FILE (- for standard input). Syntax: [xml] replace|update|push FILE",
    run: load,
  },
  import: {
    arguments: "<file...>",
    summary:
      "Convert keepalived.conf (NODE=FILE for each node), corosync.conf, CIB XML or crm syntax to YAML. " +
      "With --force, unsupported parts are skipped.",
    options: [{ flags: "--apply", summary: "Apply the result instead of printing it." }, ACCEPT_LOSS_OPTION],
    run: async (call) => (await import("./import.js")).importFiles(call),
  },
  verify: {
    arguments: "[file]",
    summary: "Validate the configuration, or FILE. A file needs no running cluster.",
    run: verify,
  },
  "validate-all": {
    arguments: "<rsc>",
    summary: "Ask the agent to validate a resource's parameters on this node.",
    run: validateAll,
  },
  schema: { arguments: "[name]", summary: "Show the XML schema version.", run: schema },
  upgrade: {
    arguments: "[force]",
    summary: "Show the XML schema version. The configuration always uses the newest schema.",
    run: schema,
  },
  commit: { arguments: "[keywords...]", summary: "Commit the pending changes.", run: commit },
  refresh: { summary: "Discard the pending changes and reload the configuration.", run: refresh },
  plan: {
    supersededBy: "apply --dry-run",
    arguments: "[file]",
    summary: "Preview FILE or the pending changes: the differences, and their impact on the services.",
    options: [...FILE_OPTIONS, ...PREVIEW_OPTIONS],
    run: async (call) => (await import("./plan.js")).plan(call),
  },
  apply: {
    arguments: "<file>",
    summary:
      "Apply FILE (idempotent), and undo that if a service goes down. Deletes what only its previous version had, and keeps what commands and other files have added.",
    options: [
      { flags: "--base <version>", summary: "Fail unless the current configuration has this version." },
      ...FILE_OPTIONS,
    ],
    run: async (call) =>
      call.session.options.dryRun
        ? (await import("./plan.js")).previewApply(call)
        : runToCompletion(async () => (await import("./apply.js")).apply(call)),
  },
  simulate: SIMULATE,
  ptest: SIMULATE,
  diff: { arguments: "[from] [to]", summary: "Compare two revisions (default: the last two).", run: diff },
  rollback: {
    arguments: "[version]",
    summary: "Restore an earlier revision. Without VERSION, offer to undo the last change of an administrator.",
    run: rollback,
  },
  history: {
    summary: "List the revisions with time, author and comment, including those orphaned by a network partition.",
    options: [{ flags: "--output-as <format>", summary: "Output format: text or json." }],
    run: history,
  },
};

function optionsCommand(keyword: OptionKeyword, subject: string): Command {
  return {
    arguments: "[settings...]",
    summary: `Show or set ${subject}. NAME= restores the default. Syntax: [SET:] [rule ...] NAME=VALUE...`,
    run: (call) => runOptionsCommand(keyword, call),
  };
}

async function verify({ args: [file], session }: Invocation): Promise<number> {
  if (file !== undefined) return (await import("./offline.js")).verifyFile(session, file);
  const issues = await reportIssues(session, await session.pendingChanges.state());
  return issues.some(({ severity }) => severity === "error") ? ExitCode.invalidConfiguration : ExitCode.ok;
}

/**
 * Commits the pending changes. `force` and `replace` are accepted for crmsh compatibility and ignored: a concurrent
 * change is never overwritten.
 */
async function commit({ args, session }: Invocation): Promise<void> {
  const unexpected = args.find((word) => word !== "force" && word !== "replace");
  if (unexpected !== undefined) throw usageError(`expected: commit [force] [replace], not '${unexpected}'`);
  const { hasChanges } = session.pendingChanges;
  await session.pendingChanges.commit();
  if (!hasChanges) session.info("there is nothing to commit");
}

async function refresh({ session }: Invocation): Promise<number> {
  if (session.pendingChanges.hasChanges && !(await session.confirm("Do you want to discard all pending changes")))
    return ExitCode.error;
  session.pendingChanges.discard();
  return ExitCode.ok;
}

/** Prints the only supported schema, and refuses to switch to another. Older ones are upgraded when they are read. */
async function schema({ args, session }: Invocation): Promise<void> {
  const { CIB_SCHEMA: SCHEMA } = await import("../../../formats/cib-xml/printer.js");
  const [name = SCHEMA] = args.filter((word) => word !== "force");
  if (name !== SCHEMA) throw usageError(`cannot switch to schema ${name}: the configuration always uses ${SCHEMA}`);
  session.print([SCHEMA]);
}
