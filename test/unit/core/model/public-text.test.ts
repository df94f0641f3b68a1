/** The compiler runs most of this test: it fails if a line after `@ts-expect-error` is accepted. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { NodeName } from "../../../../src/core/model/names.js";
import { joinPublic, type Public, publicText } from "../../../../src/core/model/public-text.js";

function describeFailure(node: NodeName, output: string, isStart: boolean): string {
  // @ts-expect-error: a plain string
  publicText`${node}: ${output}`;
  // @ts-expect-error: inside a template without the tag
  publicText`${node}${` (${output})`}`;
  // @ts-expect-error: as an alternative to a name
  publicText`${isStart ? node : output}`;
  // @ts-expect-error: appended to a name
  publicText`${node + output}`;
  // @ts-expect-error: in a list of names
  joinPublic([node, output], " ");
  const record: { lines: { node: NodeName; detail?: string }[] } = { lines: [{ node }] };
  // @ts-expect-error: in a nested optional field
  record satisfies Public<typeof record>;
  return publicText`the ${isStart ? "start" : "stop"} failed ${2} times on ${joinPublic([node, "lb2"], ", ")}\n`;
}

test("public text consists of literals, numbers and names", () => {
  assert.equal(describeFailure("lb1", "wrong password", true), "the start failed 2 times on lb1, lb2\n");
});
