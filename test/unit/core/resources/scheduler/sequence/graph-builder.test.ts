import assert from "node:assert/strict";
import { test } from "node:test";
import { GraphBuilder } from "../../../../../../src/core/resources/scheduler/sequence/graph-builder.js";

const range = (from: number, length: number) => Array.from({ length }, (_, index) => from + index);

/** Builds a graph of `count` actions that `arrange` orders. Returns the prerequisites of each action. */
function buildPrerequisites(count: number, arrange: (graph: GraphBuilder) => void) {
  const graph = new GraphBuilder();
  for (const index of range(0, count))
    graph.add({ kind: "clear", node: "n1", resource: `r${index}`, scope: "history" });
  arrange(graph);
  return graph.build().map(({ after }) => after);
}

test("only the last optional ordering in a cycle is dropped", () => {
  const result = buildPrerequisites(3, (graph) => {
    graph.prefer([0], [1]);
    graph.prefer([1], [2]);
    graph.require([2], [0]);
  });
  assert.deepEqual(result, [[2], [0], []]);
});

test("serialized actions run in the reverse order if that is required", () => {
  const result = buildPrerequisites(3, (graph) => {
    graph.serialize([[0], [1], [2]]);
    graph.require([1], [0]);
  });
  assert.deepEqual(result, [[1], [], [1, 0]]);
});

test("a many-to-many ordering needs a linear number of edges", () => {
  assert.equal(buildPrerequisites(200, (graph) => graph.require(range(0, 100), range(100, 100))).flat().length, 200);
});

test("needless barriers are removed without losing an ordering", () => {
  const result = buildPrerequisites(2, (graph) => {
    graph.require([graph.barrier("outer", [graph.barrier("inner", [0]), graph.barrier("empty")])], [1]);
    graph.barrier("unused", [0, 1]);
  });
  assert.deepEqual(result, [[], [0]]);
});
