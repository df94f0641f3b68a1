import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { partitionIntoCliques } from "../../../../../src/core/cluster/membership/clique.js";
import { hasRank, setFromRanks } from "../../../../../src/core/cluster/membership/node-set.js";

type Linked = (a: string, b: string) => boolean;

function partition(nodes: readonly string[], linked: Linked, preferred: readonly string[], first?: number): string[][] {
  const rankSet = (predicate: (node: string) => boolean) => {
    const result = nodes.flatMap((node, rank) => (predicate(node) ? rank : []));
    return setFromRanks(result, nodes.length);
  };
  const links = nodes.map((a) => rankSet((b) => a !== b && linked(a, b)));
  const kept = rankSet((node) => preferred.includes(node));
  const result = partitionIntoCliques(
    rankSet(() => true),
    links,
    { kept, first },
  );
  return [...result].map((clique) => nodes.filter((_, rank) => hasRank(clique, rank)));
}

/** `a-b` lists the broken pairs; every other pair is linked. */
function formatCliques(nodes: string, broken: string, preferred = ""): string {
  const pairs = new Set(broken.split(" ").flatMap((pair) => [pair, pair.split("-").reverse().join("-")]));
  const linked = (a: string, b: string) => !pairs.has(`${a}-${b}`);
  return partition(nodes.split(" "), linked, preferred.split(" "))
    .map((clique) => clique.join(""))
    .join(" ");
}

const CASES: readonly { title: string; nodes: string; broken: string; preferred?: string; cliques: string }[] = [
  { title: "fully connected", nodes: "a b c", broken: "", cliques: "abc" },
  { title: "a clean split", nodes: "a b c", broken: "a-c b-c", cliques: "ab c" },
  { title: "one broken pair: the lower rank stays", nodes: "a b c d", broken: "a-d", cliques: "abc d" },
  {
    title: "one broken pair: the preferred nodes stay together",
    nodes: "a b c d",
    broken: "a-d",
    preferred: "b c d",
    cliques: "bcd a",
  },
  { title: "size beats preference", nodes: "a b c d", broken: "a-b a-c a-d", preferred: "a", cliques: "bcd a" },
  { title: "a chain", nodes: "a b c", broken: "a-c", cliques: "ab c" },
  { title: "fully disconnected", nodes: "a b c", broken: "a-b a-c b-c", cliques: "a b c" },
];

for (const { title, nodes, broken, preferred, cliques: expected } of CASES) {
  test(`cliques: ${title}`, () => assert.equal(formatCliques(nodes, broken, preferred), expected));
}

test("the result is a partition into cliques for any set of broken pairs", async () => {
  const graph = fc.record({
    size: fc.integer({ min: 1, max: 12 }),
    broken: fc.array(fc.tuple(fc.nat(11), fc.nat(11))),
  });
  await fc.assert(
    fc.property(graph, ({ size, broken }) => {
      const nodes = Array.from({ length: size }, (_, index) => `n${String(index).padStart(2, "0")}`);
      const brokenPairs = new Set(broken.flatMap(([a, b]) => [`${nodes[a]}-${nodes[b]}`, `${nodes[b]}-${nodes[a]}`]));
      const linked = (a: string, b: string) => !brokenPairs.has(`${a}-${b}`);
      const result = partition(nodes, linked, []);
      assert.deepEqual(result.flat().sort(), nodes);
      for (const clique of result) {
        for (const a of clique) for (const b of clique) assert.ok(a === b || linked(a, b), `${a} ${b} in ${clique}`);
      }
    }),
  );
});

test("the clique with the DC wins a tie", () => {
  const linked = (a: string, b: string) => `${a}${b}` !== "ac" && `${a}${b}` !== "ca";
  assert.deepEqual(partition(["a", "b", "c"], linked, ["a", "b", "c"], 2), [["b", "c"], ["a"]]);
});

test("the largest clique is found for any set of broken pairs", async () => {
  const pairs = fc.array(fc.tuple(fc.nat(7), fc.nat(7)), { maxLength: 20 });
  await fc.assert(
    fc.property(pairs, (broken) => {
      const nodes = [..."abcdefgh"];
      const brokenPairs = new Set(broken.flatMap(([a, b]) => [`${nodes[a]}${nodes[b]}`, `${nodes[b]}${nodes[a]}`]));
      const linked = (a: string, b: string) => !brokenPairs.has(`${a}${b}`);
      const subsets = Array.from({ length: 2 ** 8 }, (_, bits) => nodes.filter((_, rank) => (bits >> rank) & 1));
      const cliques = subsets.filter((set) => set.every((a) => set.every((b) => a === b || linked(a, b))));
      const largest = Math.max(...cliques.map((set) => set.length));
      assert.equal(partition(nodes, linked, [])[0]?.length, largest);
    }),
  );
});

test("a broken pair beyond the first word of the bit set is handled", () => {
  const nodes = Array.from({ length: 130 }, (_, index) => `n${index}`);
  const linked = (a: string, b: string) => ![a, b].includes("n65") || ![a, b].includes("n129");
  assert.deepEqual(
    partition(nodes, linked, []).map((clique) => clique.length),
    [129, 1],
  );
  assert.deepEqual(partition(nodes, linked, ["n129"])[1], ["n65"]);
});
