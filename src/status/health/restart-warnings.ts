/** Warns of rolling restarts and reloads that have gone wrong. Their commands may have ended before that was known. */

import { nameInCommand } from "../../core/cib/setups/resource-names.js";
import { isHaltedChange } from "../../core/cib/status.js";
import { at } from "../../core/model/collections.js";
import { shellQuote } from "../../core/model/shell.js";
import { awaitsItsTurn } from "../../core/scheduler/compile/changed-proxies.js";
import type { StatusModel } from "../model.js";
import { advise, concerning, type HealthProblem, nodeProblem, resourceProblem } from "../problems/problem.js";

export function restartWarnings(model: StatusModel): HealthProblem[] {
  return [...worseNodes(model), ...haltedChanges(model)];
}

function worseNodes({ state }: StatusModel): HealthProblem[] {
  const members = Object.entries(state.status.nodes).filter(([, each]) => each.state === "member");
  return members.flatMap(([node, { conditions }]) =>
    Object.entries(conditions?.restarts ?? {}).flatMap(([clone, { loss, isReload }]) => {
      if (loss === undefined) return [];
      const action = isReload ? "reload" : "restart";
      const name = nameInCommand(state.revision.configuration, clone, isReload ? "server" : "restart");
      const [repeat, accept] = isReload
        ? [`crm resource reload ${shellQuote(name)}`, `crm --no-undo resource reload ${shellQuote(name)}`]
        : [`crm resource restart ${shellQuote(name)}`, `crm --no-undo resource restart ${shellQuote(name)}`];
      return advise(
        concerning([clone], nodeProblem(`worse after a ${action}: ${clone} on ${node} (${loss})`, node)),
        `repair that and run \`${repeat}\`; if the loss is intended, run \`${accept}\``,
      );
    }),
  );
}

function haltedChanges({ state, view: { observation } }: StatusModel): HealthProblem[] {
  return state.status.oneShotRequests.flatMap((request) => {
    const clone = request.kind === "restart" && isHaltedChange(request) ? request.parameters?.clone : undefined;
    if (clone === undefined) return [];
    const nodes = observation.instances
      .filter(({ resource }) => resource.clone?.id === clone)
      .flatMap((instance) => instance.active.filter((each) => awaitsItsTurn(instance, each)))
      .map(({ node }) => at(observation.nodes, node).name);
    const where = nodes.length > 0 ? nodes.join(" ") : "some nodes";
    const name = nameInCommand(state.revision.configuration, clone, "restart");
    return advise(
      resourceProblem(`${clone} keeps its earlier parameters on ${where}, because its restart has ended early`, clone),
      `undo the change with \`crm configure rollback\`, or repair the cause and run \`crm resource restart ${shellQuote(name)}\``,
    );
  });
}
