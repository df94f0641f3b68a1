/** Per-node values in `crm file add` and `crm file push`. */
import {
  type FileTemplate,
  findFile,
  findTemplateError,
  type ManagedFile,
  missingValues,
  valuesOn,
} from "../../../core/cib/files/managed-files.js";
import { sortedKeys } from "../../../core/model/names.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { placeholdersIn, renderTemplate, restorePlaceholders } from "../../../formats/managed-files/template.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";

/** Applies `--template`, `--literal`, `--set` and `--unset`. Undefined if the file is not a template. */
export function applyTemplateOptions(
  current: FileTemplate | undefined,
  options: Invocation["options"],
): FileTemplate | undefined {
  const [set = [], unset = []] = [options.set, options.unset].map((list) =>
    Array.isArray(list) ? list.map(String) : [],
  );
  const isRequested = options.template === true || set.length + unset.length > 0;
  if (options.literal === true && isRequested)
    throw usageError("--literal cannot be combined with --template, --set or --unset");
  if (!isRequested) return options.literal === true ? undefined : current;
  const values = new Map(Object.entries(current?.values ?? {}));
  for (const key of unset) if (!values.delete(key)) throw usageError(`cannot unset ${key}: it has no value`);
  const assigned = new Set<string>();
  for (const assignment of set) {
    const [, key, value = ""] = /^([^=]+)=(.*)$/s.exec(assignment) ?? [];
    if (key === undefined)
      throw usageError(`invalid value '${assignment}': use NODE:NAME=VALUE, or NAME=VALUE for all nodes`);
    if (assigned.has(key)) throw usageError(`${key} is set twice`);
    assigned.add(key);
    values.set(key, value);
  }
  const template = { values: Object.fromEntries(values) };
  const error = findTemplateError(template);
  if (error) throw usageError(error);
  return template;
}

/**
 * Throws CommandError unless every node, online or not, has a value for every placeholder. Only warns of a value that a
 * node has lacked since it joined, and of unused values.
 */
export function checkValues(
  session: Session,
  state: ClusterState,
  path: string,
  content: Buffer,
  template: FileTemplate,
): void {
  const nodes = sortedKeys(state.membership.nodes);
  const names = placeholdersIn(content);
  const current = findFile(state.revision.files?.current ?? [], path);
  for (const name of names) {
    const lacking = nodes.filter((node) => !Object.hasOwn(valuesOn(template, node), name));
    if (lacking.length === 0) continue;
    const options = lacking.flatMap((node) => ["--set", `${node}:${name}=VALUE`]);
    const remedy = `crm file add ${shellQuote(path)} ${shellLine(options)}`;
    const problem = `{{${name}}} in ${path} has no value for ${lacking.join(", ")}; use: ${remedy}`;
    if (!lacking.every((node) => current && missingValues(current, node).includes(name)))
      throw new CommandError(ExitCode.data, problem);
    session.warn(problem);
  }
  for (const key of Object.keys(template.values)) {
    const [name = "", node] = key.split(":").reverse();
    if (!names.includes(name)) session.warn(`${path} has no {{${name}}}, so the value of ${key} is not used`);
    else if (node !== undefined && !nodes.includes(node))
      session.warn(`${node} is not a node of the cluster, so the value of ${key} is not used yet`);
  }
}

/** Returns the template that results from the edits of this node's file. Throws CommandError if that is unclear. */
export async function templateOfEdit(
  session: Session,
  { self }: ClusterState,
  file: ManagedFile,
  edited: Buffer,
): Promise<Buffer> {
  if (!file.template) return edited;
  const template = await session.contents.read(file);
  const restored = restorePlaceholders(
    template,
    renderTemplate(file.path, template, valuesOn(file.template, self)),
    edited,
  );
  if (typeof restored !== "number") return restored;
  throw new CommandError(
    ExitCode.data,
    `${file.path} is a template, and its line ${restored}, which has a per-node value, was changed, copied or removed on ${self}; ` +
      `edit the template instead: crm file show ${shellQuote(file.path)} >COPY, and then: crm --force file push ${shellQuote(file.path)} --from COPY`,
  );
}
