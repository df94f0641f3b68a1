/** Resolves configurations written in crm syntax, for a cluster with the nodes a and b. */
import assert from "node:assert/strict";
import { idleStatus } from "../../../../../../src/core/cib/status.js";
import type { ScheduleInput } from "../../../../../../src/core/resources/scheduler/input.js";
import { resolve } from "../../../../../../src/core/resources/scheduler/resolve/resolve.js";
import { parseCrmText } from "../../../../../../src/formats/crm/parser.js";

/** The result also has the two nodes as `a` and `b`, and the first primitive as `p`. */
export function resolveCrmText(text: string, input: Partial<ScheduleInput> = {}) {
  const parsed = parseCrmText(text.replace(/^ +/gm, ""), "test", { nodeIds: { a: 1, b: 2 }, simulationOnly: true });
  assert.ok(parsed.kind === "ok", JSON.stringify(parsed));
  const { configuration } = parsed;
  const nodeIds = { a: 1, b: 2 };
  const settings = resolve({ configuration, nodeIds, status: idleStatus([]), quorate: true, now: 0, ...input });
  const [a, b] = settings.nodes;
  const [p] = settings.primitives;
  assert.ok(a && b && p);
  return { ...settings, configuration, a, b, p };
}
