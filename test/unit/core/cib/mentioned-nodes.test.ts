import assert from "node:assert/strict";
import { test } from "node:test";
import { mentionedNodes } from "../../../../src/core/cib/mentioned-nodes.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";

test("the nodes that location rules compare with #uname count as mentioned", () => {
  const text = `primitive a Dummy
    location plain a 1: lb1
    location rules a rule 5: #uname eq lb2 rule -inf: #uname ne lb3 and rack eq r1 and #uname gt m`;
  const result = parseCrmText(text, "c.crm", { nodeIds: { lb1: 1 } });
  assert.ok(result.kind === "ok");
  assert.deepEqual(mentionedNodes(result.configuration), ["lb1", "lb2", "lb3"]);
});
