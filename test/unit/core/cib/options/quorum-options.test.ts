// Tags: full
/** Parsing, formatting and editing of quorum options. */
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import {
  editedQuorumValues,
  QUORUM_OPTION_NAMES,
  quorumValues,
  readQuorumOptions,
} from "../../../../../src/core/cib/options/quorum-options.js";
import { membershipConfig } from "../../cluster/quorum/membership-configs.js";

const { nodes } = membershipConfig("a b c d");
const parse = (values: Record<string, string>) => readQuorumOptions(values, nodes);
const parseValid = (values: Record<string, string>) => {
  const { options, problems } = parse(values);
  assert.deepEqual(problems, []);
  return options;
};

describe("quorum options", () => {
  it("all options are disabled by default", () => assert.deepEqual(parseValid({}), DEFAULT_QUORUM));

  it("two_node implies wait_for_all unless that is set to false", () => {
    assert.equal(parseValid({ two_node: "1" }).waitForAll, true);
    assert.equal(parseValid({ two_node: "1", wait_for_all: "0" }).waitForAll, false);
    assert.equal(parseValid({ wait_for_all: "yes" }).waitForAll, true);
  });

  it("auto_tie_breaker_node accepts lowest, highest, or a list of node names or ids", () => {
    const parseTieBreaker = (text?: string) =>
      parseValid({ auto_tie_breaker: "1", ...(text === undefined ? {} : { auto_tie_breaker_node: text }) })
        .autoTieBreaker;
    assert.deepEqual(parseTieBreaker(), { kind: "lowest" });
    assert.deepEqual(parseTieBreaker("highest"), { kind: "highest" });
    assert.deepEqual(parseTieBreaker("3"), { kind: "nodes", nodes: ["c"] });
    assert.deepEqual(parseTieBreaker(" d, 1  b"), { kind: "nodes", nodes: ["d", "a", "b"] });
    assert.equal(parseValid({ auto_tie_breaker: "0" }).autoTieBreaker, undefined);
  });

  it("last_man_standing_window is in milliseconds unless it has a unit", () => {
    const parseWindowMs = (text: string) => parseValid({ last_man_standing_window: text }).lastManStandingWindowMs;
    assert.deepEqual([parseWindowMs("20000"), parseWindowMs("20s"), parseWindowMs("500ms")], [20_000, 20_000, 500]);
  });

  for (const [values, expected] of [
    [{ two_node: "maybe" }, 'two_node is "maybe", but must be true or false'],
    [{ expected_votes: "0" }, 'expected_votes is "0", but must be a whole number from 1 to 1000000'],
    [{ expected_votes: "3.5" }, 'expected_votes is "3.5", but must be a whole number from 1 to 1000000'],
    [{ last_man_standing_window: "soon" }, /last_man_standing_window is "soon", but must be a duration/],
    [{ last_man_standing_window: "0" }, /last_man_standing_window is "0", but must be a duration/],
    [{ auto_tie_breaker_node: "a" }, "auto_tie_breaker_node needs auto_tie_breaker: true"],
    [
      { auto_tie_breaker: "1", auto_tie_breaker_node: "e" },
      'auto_tie_breaker_node is "e", which is not a cluster node',
    ],
    [{ auto_tie_breaker: "1", auto_tie_breaker_node: "a 1" }, "auto_tie_breaker_node names a node twice"],
    [{ auto_tie_breaker: "1", auto_tie_breaker_node: "," }, /auto_tie_breaker_node is empty/],
    [{ witness: "0.0.0.0" }, 'witness is "0.0.0.0", which is not a valid host address'],
    [{ witness_port: "5403" }, "witness_port needs witness: ADDRESS"],
    [
      { witness: "198.18.0.9", witness_algorithm: "ffsplitt" },
      'witness_algorithm is "ffsplitt", but must be ffsplit or lms',
    ],
    [{ allow_downscale: "1" }, /allow_downscale is not supported: /],
    [{ expected_votes_tracking: "1" }, /expected_votes_tracking is not supported: /],
    [{ twonode: "1" }, "twonode is not a quorum option"],
  ] as const) {
    it(`refuses ${JSON.stringify(values)}`, () => {
      const [first, ...otherProblems] = parse(values).problems;
      assert.deepEqual(otherProblems, []);
      if (typeof expected === "string") assert.equal(first?.message, expected);
      else assert.match(first?.message ?? "", expected);
    });
  }

  it("options survive a round trip through quorumValues", async () => {
    const anyValues = fc.record(
      {
        expected_votes: fc.integer({ min: 1, max: 99 }).map(String),
        two_node: fc.boolean().map(String),
        wait_for_all: fc.boolean().map(String),
        auto_tie_breaker: fc.constant("true"),
        last_man_standing: fc.boolean().map(String),
        last_man_standing_window: fc.constantFrom("20000", "3s", "250ms"),
        witness: fc.constant("198.18.0.9"),
      },
      { requiredKeys: [] },
    );
    await fc.assert(
      fc.property(anyValues, (values) => {
        const parsed = parseValid(values);
        assert.deepEqual(parseValid(quorumValues(parsed)), parsed);
      }),
    );
  });

  it("parsing never throws, and every error message starts with the option's name", async () => {
    const anyName = fc.oneof(fc.constantFrom(...QUORUM_OPTION_NAMES), fc.string({ unit: "binary" }));
    await fc.assert(
      fc.property(fc.dictionary(anyName, fc.string({ unit: "binary" })), (values) => {
        for (const { option, message } of parse(values).problems) assert.ok(message.startsWith(option));
      }),
    );
  });
});

describe("edited quorum options", () => {
  const applyEdit = (before: Record<string, string>, set: Record<string, string>, remove: readonly string[] = []) =>
    parseValid(editedQuorumValues(membershipConfig("a b c d", parseValid(before)), set, remove));

  it("an edit also updates the options that depend on the edited one", () => {
    assert.equal(applyEdit({}, { two_node: "1" }).waitForAll, true);
    assert.equal(applyEdit({}, { two_node: "1", wait_for_all: "0" }).waitForAll, false);
    const withTieBreaker = { auto_tie_breaker: "1", auto_tie_breaker_node: "c" };
    assert.equal(applyEdit(withTieBreaker, { auto_tie_breaker: "0" }).autoTieBreaker, undefined);
    assert.deepEqual(applyEdit(withTieBreaker, { wait_for_all: "1" }).autoTieBreaker, { kind: "nodes", nodes: ["c"] });
    const withWitness = { witness: "198.18.0.9", witness_algorithm: "lms" };
    assert.equal(applyEdit(withWitness, {}, ["witness"]).witness, undefined);
    assert.equal(applyEdit(withWitness, { witness_port: "7" }).witness?.port, 7);
  });

  it("a removed option returns to its default", () => {
    assert.equal(applyEdit({ expected_votes: "9" }, {}, ["expected_votes"]).expectedVotes, undefined);
    assert.equal(
      applyEdit({ last_man_standing_window: "1s" }, {}, ["last_man_standing_window"]).lastManStandingWindowMs,
      10_000,
    );
  });
});
