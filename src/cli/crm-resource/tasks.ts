/** The commands of `crm_resource`. */

import { usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { failedOperation, forgetting } from "../operations/fail-counts.js";
import { knownNode, knownResource } from "../operations/object-names.js";
import type { ValueKind } from "../operations/resource-values.js";
import type { Session } from "../operations/session.js";
import type { TaskName } from "./options.js";
import * as queries from "./queries.js";

/** One invocation of `crm_resource`. */
export class Asked {
  constructor(
    readonly options: ParsedOptions,
    readonly session: Session,
    /** The command line, recorded in the configuration history. */
    readonly line: string,
  ) {}

  text(name: string): string | undefined {
    return this.options.get(name);
  }

  get resource(): string {
    const id = this.options.get("resource");
    if (id) return id;
    throw usageError("which resource? add --resource ID");
  }

  /** Runs `crm resource NAME` with these arguments and options. */
  async command(
    name: "move" | "ban" | "clear" | "restart",
    words: readonly (string | undefined)[],
    options: Readonly<Record<string, unknown>> = {},
  ): Promise<number> {
    const { session, line } = this;
    const typed = words.filter((word) => word !== undefined);
    const { runCrmCommand } = await import("../crm/main.js");
    return runCrmCommand("resource", name, { args: typed, options, session, line });
  }
}

type Task = (asked: Asked) => Promise<Answer | number>;

export const TASKS: Readonly<Record<TaskName, Task>> = {
  list: async ({ session }) => queries.listAnswer(await session.state()),
  "list-raw": async ({ session }) => queries.rawListAnswer(await session.state()),
  "list-operations": (asked) => operations(asked, false),
  "list-all-operations": (asked) => operations(asked, true),
  "list-standards": async () => (await import("./agent-queries.js")).standardsAnswer(),
  "list-ocf-providers": async () => (await import("./agent-queries.js")).providersAnswer(),
  "list-agents": async (asked) => (await import("./agent-queries.js")).agentsAnswer(asked.text("list-agents") ?? ""),
  "list-ocf-alternatives": async (asked) =>
    (await import("./agent-queries.js")).providersAnswer(asked.text("list-ocf-alternatives")),
  "show-metadata": async (asked) =>
    (await import("./agent-queries.js")).metadataAnswer(asked.text("show-metadata") ?? ""),
  "query-xml": async (asked) => queries.configurationAnswer(await asked.session.state(), asked.resource, false),
  "query-xml-raw": async (asked) => queries.configurationAnswer(await asked.session.state(), asked.resource, true),
  "get-parameter": async (asked) => {
    const { valueAnswer } = await import("../operations/resource-values.js");
    return valueAnswer(await asked.session.state(), kindOf(asked), asked.resource, asked.text("get-parameter") ?? "");
  },
  locate: async (asked) =>
    queries.placesAnswer(await asked.session.state(), asked.resource, asked.options.has("quiet")),
  constraints: (asked) => constraints(asked, asked.options.has("recursive")),
  stack: (asked) => constraints(asked, true),
  why: async (asked) => {
    const { whyAnswer } = await import("../operations/explanation.js");
    return whyAnswer(await asked.session.state(), asked.text("resource"), asked.text("node"));
  },
  cleanup: (asked) => forget(asked, "cleanup"),
  refresh: (asked) => forget(asked, "refresh"),
  "set-parameter": (asked) => {
    const value = asked.text("parameter-value");
    if (value === undefined) throw usageError("to what? add --parameter-value VALUE");
    return change(asked, asked.text("set-parameter") ?? "", value);
  },
  "delete-parameter": (asked) => change(asked, asked.text("delete-parameter") ?? ""),
  // As in Pacemaker, the constraint stays until --clear. Plain `crm resource move` creates none.
  move: (asked) => asked.command("move", placement(asked, true), { ...limits(asked), pin: true }),
  ban: (asked) => asked.command("ban", placement(asked, false), limits(asked)),
  clear: (asked) =>
    asked.command("clear", [asked.resource, asked.text("node")], { expired: asked.options.has("expired") }),
  restart: (asked) => asked.command("restart", [asked.resource]),
  wait: async ({ session }) => {
    await (await import("../operations/wait-idle.js")).waitUntilSettled(session);
    return ExitCode.ok;
  },
  fail: async ({ session, options, resource }) => {
    const node = options.get("node");
    if (!node) throw usageError("on which node? add --node NAME");
    const state = await session.state();
    knownResource(state, resource);
    knownNode(state, node);
    session.info(await session.request({ kind: "fail", resource, node }));
    return ExitCode.ok;
  },
  delete: async (asked) => (await import("./deletion.js")).deleteResource(asked),
  validate: async (asked) => (await import("./validation.js")).validate(asked),
  "force-check": (asked) => byHand(asked, "monitor", asked.text("force-check")),
  "force-start": (asked) => byHand(asked, "start"),
  "force-stop": (asked) => byHand(asked, "stop"),
  "force-promote": (asked) => byHand(asked, "promote"),
  "force-demote": (asked) => byHand(asked, "demote"),
};

async function byHand(asked: Asked, operation: string, level?: string): Promise<Answer> {
  const { runByHand } = await import("../operations/forced-operations.js");
  return runByHand(asked.session, { resource: asked.resource, operation, level, timeout: asked.text("timeout") });
}

async function operations(asked: Asked, all: boolean): Promise<Answer> {
  const { operationsAnswer } = await import("../operations/resource-operations.js");
  return operationsAnswer(await asked.session.state(), {
    resource: asked.text("resource"),
    node: asked.text("node"),
    all,
  });
}

async function constraints(asked: Asked, recursive: boolean): Promise<Answer> {
  const { constraintsAnswer } = await import("../operations/resource-constraints.js");
  return constraintsAnswer(await asked.session.state(), asked.resource, recursive);
}

async function forget({ options, session }: Asked, kind: "cleanup" | "refresh"): Promise<number> {
  const operation = failedOperation(options.get("operation"), options.get("interval"));
  const what = { resource: options.get("resource"), node: options.get("node"), operation };
  session.info(await session.request(forgetting(kind, what, await session.state())));
  return ExitCode.ok;
}

async function change(asked: Asked, name: string, value?: string): Promise<Answer> {
  const { changeValue } = await import("../operations/resource-values.js");
  const wanted = { kind: kindOf(asked), id: asked.resource, name, ...(value === undefined ? {} : { value }) };
  const lines = await changeValue(asked.session, wanted, asked.line);
  return { lines: asked.options.has("quiet") ? [] : lines, xml: [] };
}

function kindOf({ options }: Asked): ValueKind {
  if (options.has("meta") && options.has("utilization")) throw usageError("--meta or --utilization, not both");
  return options.has("meta") ? "meta" : options.has("utilization") ? "utilization" : "param";
}

/** The arguments for `crm resource move` or `ban`. A move without a target node needs `force` there, but not here. */
function placement({ resource, options }: Asked, isMove: boolean): readonly (string | undefined)[] {
  const node = options.get("node");
  return [resource, node, isMove && node === undefined ? "force" : undefined];
}

function limits({ options }: Asked): Readonly<Record<string, unknown>> {
  return { promoted: options.has("promoted"), for: options.get("lifetime") };
}
