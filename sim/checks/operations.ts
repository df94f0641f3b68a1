/**
 * Checks the operations that the strict agents (world/strict-agents.ts) are asked to run: no operation that changes a
 * resource is sent twice, and a stop or demote gets the agent and the parameters of the start.
 */
import type { OperationSpec } from "../../src/core/cib/operations/operation-spec.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import type { OperationResult } from "../../src/core/protocol/host-io.js";
import { isStrict } from "../world/strict-agents.js";
import { Violation } from "./violation.js";

const CHANGES: readonly string[] = ["start", "stop", "promote", "demote", "migrate_to", "migrate_from", "reload-agent"];

interface Instance {
  /** The definitions of the start and of the reloads since. Empty if no start awaits its stop. */
  definitions: string[];
  /** The last change, unless a failure, a probe or a migration has since given a reason to repeat it. */
  lastChange: OperationSpec | undefined;
}

export class OperationChecks {
  readonly #instances = new Map<string, Instance>();

  /**
   * Records that a daemon requests an operation. Throws a `Violation` if it is a duplicate, or a stop without the
   * parameters of its start.
   */
  requested(node: NodeName, spec: OperationSpec): void {
    const { resource, operation } = spec;
    if (!isStrict(spec.agent) || !CHANGES.includes(operation)) return;
    const instance = this.#instance(node, resource);
    const definition = describeDefinition(spec);
    if (instance.lastChange && repeats(instance.lastChange, spec))
      throw new Violation("an operation was sent twice", { node, resource, operation });
    instance.lastChange = spec;
    if (operation === "start" || operation === "migrate_from") instance.definitions = [definition];
    if (operation === "reload-agent" && instance.definitions.length > 0) instance.definitions.push(definition);
    if (operation === "migrate_to") {
      const target = this.#instance(spec.params.CRM_meta_migrate_target ?? "", resource);
      target.definitions = [definition];
      target.lastChange = undefined;
    }
    if (operation !== "stop" && operation !== "demote") return;
    const expected = instance.definitions;
    if (spec.params.file === undefined || (expected.length > 0 && !expected.includes(definition)))
      throw new Violation("a stop lacks the parameters of its start", { node, resource, definition, expected });
  }

  /** Records the result of an operation whose agent has exited. */
  finished(node: NodeName, spec: OperationSpec, { rc }: OperationResult): void {
    if (!isStrict(spec.agent)) return;
    const instance = this.#instance(node, spec.resource);
    const isProbe = spec.operation === "monitor" && spec.interval === 0;
    if (isProbe || (instance.lastChange === spec && rc !== OcfRc.ok)) instance.lastChange = undefined;
    // A failed stop ends the obligation too: the manual lets a cleanup bring the current parameters.
    if (spec.operation === "stop" || (isProbe && (rc === OcfRc.notRunning || rc === OcfRc.notInstalled)))
      instance.definitions = [];
  }

  /** Forgets the instances on a machine that loses power. */
  powerCut(node: NodeName): void {
    for (const key of this.#instances.keys()) if (key.startsWith(`${node} `)) this.#instances.delete(key);
  }

  #instance(node: NodeName, resource: ResourceId): Instance {
    const key = `${node} ${resource}`;
    const instance = this.#instances.get(key) ?? { definitions: [], lastChange: undefined };
    this.#instances.set(key, instance);
    return instance;
  }
}

function repeats(previous: OperationSpec, next: OperationSpec): boolean {
  if (previous.operation !== next.operation) return false;
  return next.operation !== "reload-agent" || describeDefinition(previous) === describeDefinition(next);
}

function describeDefinition({ agent, params }: OperationSpec): string {
  const names = Object.keys(params).filter((name) => !name.startsWith("CRM_meta_"));
  return [agent.type, ...names.sort().map((name) => `${name}=${params[name]}`)].join(" ");
}
