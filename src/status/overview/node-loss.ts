/** The answer of the live screen and the dashboard to "What if this node fails?". */

import { nameInStatement } from "../../core/cib/setups/resource-names.js";
import type { ServiceAssessment } from "../../core/health/forecast/assessment.js";
import { listNames } from "../../core/health/forecast/faults.js";
import { assessmentOf } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import type { Label } from "./schema.js";
import { describeFailover } from "./service-rows.js";

/**
 * Returns one statement for the services that share a fate. Omits those that do not notice the loss. `restarted` are the
 * resources that the recovery would interrupt.
 */
export function describeNodeLoss(node: string, model: StatusModel, restarted: readonly string[] = []): Label[] {
  const fates = assessmentOf(model).flatMap((service) => {
    const fate = describeFate(service, node, restarted);
    return fate ? { ...fate, name: nameInStatement(model.view.input.configuration, service.id) } : [];
  });
  return [...Map.groupBy(fates, ({ text }) => text)].map(([text, alike]) => ({
    text: `${listNames(alike.map(({ name }) => name))}: ${text}`,
    tone: alike[0]?.tone ?? "quiet",
  }));
}

function describeFate(service: ServiceAssessment, node: string, restarted: readonly string[]): Label | undefined {
  const { id, state, cause, nodes, losses } = service;
  const loss = losses.find((each) => each.node === node);
  if (!loss) return state === "unknown" ? { text: `unknown: ${cause}`, tone: "quiet" } : undefined;
  if (loss.outcome === "conditional" && !nodes.includes(node))
    return { text: `stays up only if ${loss.reason}`, tone: "quiet" };
  const { text, tone } = describeFailover(loss, nodes);
  if (loss.outcome !== "survives") return { text, tone };
  if (nodes.join() === node) return { text: `is interrupted until the takeover, and ${text}`, tone: "warning" };
  if (restarted.includes(id)) return { text: "is interrupted until it has restarted", tone: "warning" };
  return nodes.includes(node) ? { text, tone } : undefined;
}
