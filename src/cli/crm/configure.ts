/**
 * `crm configure`: shows and changes the configuration. All commands work on the pending changes
 * (cli/operations/pending-changes.ts), which are committed when the command returns or, at this level of the shell, by
 * `commit`.
 */
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { issuesIn, issueText } from "../operations/configuration-issues.js";
import type { Call, Command, Commands } from "./command.js";
import { agentIssues } from "./configuration-reader.js";
import { edit } from "./configure/edit.js";
import { modifyGroup } from "./configure/group-members.js";
import { history } from "./configure/history.js";
import { addStatement, defineNode, defining } from "./configure/objects.js";
import { defaultTimeouts, monitor, validateAll } from "./configure/operations.js";
import { getProperty, type OptionKeyword, options } from "./configure/options.js";
import { deleteObjects, erase, rename } from "./configure/removal.js";
import { diff, rollback } from "./configure/revisions.js";
import { set } from "./configure/set.js";
import { save, show } from "./configure/show.js";
import { load } from "./configure/texts.js";

const BODY = "[params NAME=VALUE...] [meta NAME=VALUE...] [op NAME interval=TIME timeout=TIME...]...";

const SIMULATE: Command = {
  arguments: "[what...]",
  summary: "what the cluster would do with these changes: [scores] [actions] [utilization]",
  run: async (call) => (await import("./configure/what-if.js")).simulate(call),
};

export const CONFIGURE: Commands = {
  primitive: defining("primitive", `ID [CLASS:[PROVIDER:]]TYPE ${BODY}`, "a resource"),
  rsc_template: defining("rsc_template", `ID [CLASS:[PROVIDER:]]TYPE ${BODY}`, "what primitives have in common"),
  group: defining("group", "ID RSC... [meta NAME=VALUE...]", "resources that run together, in this order"),
  clone: defining("clone", "ID RSC [meta NAME=VALUE...]", "copies of a resource, one on each node"),
  ms: defining("ms", "ID RSC [meta NAME=VALUE...]", "copies of which some are promoted"),
  location: defining("location", "ID RSC SCORE: NODE", "where a resource likes to run"),
  colocation: defining("colocation", "ID SCORE: RSC WITH", "which resource follows which"),
  order: defining("order", "ID [Mandatory|Optional|Serialize:] FIRST THEN", "what starts before what"),
  tag: defining("tag", "ID: RSC...", "one name for several objects"),
  role: defining(
    "role",
    "ID {read|write|deny} {cib|status|meta:RSC[:NAME]|ref:ID...}...",
    "what those who have it may do",
  ),
  acl_target: defining("acl_target", "USER ROLE...", "what a user may do, when enable-acl is on"),
  alert: defining("alert", "ID PATH [select nodes|fencing|resources|attributes...] [to RECIPIENT]...", "whom to tell"),
  node: {
    arguments: "<name> [words...]",
    summary: "attributes of a node: NAME attributes NAME=VALUE...",
    run: defineNode,
  },
  fencing_topology: {
    arguments: "<words...>",
    summary: "which devices fence whom, level by level: [NODE:] DEVICE[,DEVICE] [DEVICE]...",
    run: (call) => addStatement("fencing_topology", call),
  },
  property: settings("property", "cluster options"),
  rsc_defaults: settings("rsc_defaults", "meta-attributes for all resources"),
  op_defaults: settings("op_defaults", "options for all operations"),
  get_property: {
    arguments: "[name]",
    summary: "the value of a cluster option, or all their names",
    options: [{ flags: "-t, --true", summary: "true or false instead of the value" }],
    run: getProperty,
  },
  delete: {
    arguments: "<id...>",
    summary: "remove resources, constraints, templates, tags, alerts, roles",
    run: deleteObjects,
  },
  rename: { arguments: "<old> <new>", summary: "give an object another id", run: rename },
  set: { arguments: "<path> <value>", summary: "one value: ID.NAME, ID.OP.NAME or ID.OP.INTERVAL.NAME", run: set },
  monitor: {
    arguments: "<rsc> <interval>",
    summary: "watch a resource: RSC[:ROLE] INTERVAL[:TIMEOUT]",
    run: monitor,
  },
  "default-timeouts": {
    arguments: "<rsc...>",
    summary: "give operations the timeouts that their agent advises",
    run: defaultTimeouts,
  },
  modgroup: {
    arguments: "<id> <action> <rsc> [where] [neighbour]",
    summary: "change a group: add RSC [after|before RSC], or remove RSC",
    run: modifyGroup,
  },
  erase: { arguments: "[nodes]", summary: "remove everything, with `nodes` their attributes, too", run: erase },
  show: {
    arguments: "[what...]",
    summary: "[yaml|xml] [ID|changed|type:T|tag:T|related:ID]... [and|or ...] [obscure:NAME]",
    run: show,
  },
  save: { arguments: "<what...>", summary: "the same into a file, passwords included: [what...] FILE", run: save },
  edit: { arguments: "[what...]", summary: "the same in $EDITOR, and back", run: edit },
  load: {
    arguments: "<method...>",
    summary: "take over a file (- for standard input), YAML, crm lines or a CIB: [xml] replace | update | push FILE",
    run: load,
  },
  import: {
    arguments: "<file...>",
    summary:
      "what another cluster runs by, as YAML: keepalived.conf (NODE=FILE for each node), corosync.conf, a CIB (cibadmin -Q), crm lines; " +
      "--force leaves out what is not supported",
    options: [{ flags: "--apply", summary: "and take it over, as `apply` does" }],
    run: async (call) => (await import("./configure/import.js")).importFiles(call),
  },
  verify: { arguments: "", summary: "check the configuration", run: verify },
  "validate-all": { arguments: "<rsc>", summary: "ask its agent whether it could run here", run: validateAll },
  schema: { arguments: "[name]", summary: "in whose words `show xml` is written", run: schema },
  upgrade: { arguments: "[force]", summary: "put it into the words of the newest schema", run: schema },
  commit: { arguments: "[how...]", summary: "bring all changes into force", run: commit },
  refresh: { arguments: "", summary: "forget the changes, and read the configuration again", run: refresh },
  plan: {
    arguments: "[file]",
    summary: "what would change, what the cluster would do then, and how long services would be away",
    run: async (call) => (await import("./configure/what-if.js")).plan(call),
  },
  apply: {
    arguments: "<file>",
    summary: "take over a file that says all; what is so already is left alone",
    options: [
      { flags: "--base <version>", summary: "only if nobody has changed the configuration since that version" },
    ],
    run: async (call) => (await import("./configure/what-if.js")).apply(call),
  },
  simulate: SIMULATE,
  ptest: SIMULATE,
  diff: { arguments: "[a] [b]", summary: "what is different between two revisions", run: diff },
  rollback: { arguments: "<version>", summary: "bring an earlier revision into force again", run: rollback },
  history: {
    arguments: "",
    summary: "what was changed, when and by whom; and what a split has left behind (orphaned)",
    options: [{ flags: "--output-as <form>", summary: "text or json" }],
    run: history,
  },
};

function settings(keyword: OptionKeyword, what: string): Command {
  return {
    arguments: "[settings...]",
    summary: `${what}: NAME=VALUE, and NAME= for its default; also [SET:] [rule ...] NAME=VALUE...`,
    run: (call) => options(keyword, call),
  };
}

async function verify({ session }: Call): Promise<number> {
  const state = await session.draft.state();
  const { configuration } = state.revision;
  const issues = [
    ...issuesIn(configuration, state),
    ...(session.options.force ? [] : await agentIssues(configuration)),
  ];
  for (const issue of issues)
    session.terminal.complain(`${issue.severity === "error" ? "ERROR" : "WARNING"}: ${issueText(issue)}`);
  return issues.some(({ severity }) => severity === "error") ? ExitCode.invalidConfiguration : ExitCode.ok;
}

/** `force` and `replace` are accepted for crmsh compatibility and ignored: a concurrent change is never overwritten. */
async function commit({ words, session }: Call): Promise<number> {
  const surplus = words.find((word) => word !== "force" && word !== "replace");
  if (surplus !== undefined) throw usageError(`expected: commit [force] [replace], not '${surplus}'`);
  const { isChanged } = session.draft;
  await session.draft.commit();
  if (!isChanged) session.info("there is nothing to commit");
  return ExitCode.ok;
}

async function refresh({ session }: Call): Promise<number> {
  if (session.draft.isChanged && !(await session.confirm("All changes will be dropped. Do you want that")))
    return ExitCode.error;
  session.draft.discard();
  return ExitCode.ok;
}

/** Only one schema is supported. Older ones are upgraded when they are read. */
async function schema({ words, session }: Call): Promise<number> {
  const { SCHEMA } = await import("../../formats/cib-xml/cib-printer.js");
  const [name = SCHEMA] = words.filter((word) => word !== "force");
  if (name !== SCHEMA) throw usageError(`the configuration is always written in the words of ${SCHEMA}, not ${name}`);
  session.print([SCHEMA]);
  return ExitCode.ok;
}
