import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { runScenario } from "../../../../sim/scenario/run.js";
import { parseScenario, ScenarioError, withOutput } from "../../../../sim/scenario/syntax.js";
import { stubCore } from "../stub-core.js";

const TEXT = `# a scenario
cluster a b token=1s

config
  primitive db ocf:test:Dummy
  property x=y
run for=1s
| old line
| another

holders db
`;

const EMPTY = {
  properties: [],
  nodes: {},
  resources: [],
  constraints: [],
  fencingTopology: [],
  rscDefaults: [],
  opDefaults: [],
};
const runText = (text: string) =>
  runScenario(
    text,
    stubCore((_, input) =>
      input === undefined
        ? [{ kind: "trace", event: { name: "node.started", fields: {}, level: "info", text: "is here" } }]
        : [],
    ),
    () => EMPTY,
  );

describe("scenario syntax", () => {
  it("consists of steps with arguments, bodies and expected output", () => {
    const steps = parseScenario(TEXT);
    assert.deepEqual(
      steps.map(({ line, verb, words }) => [line, verb, ...words]),
      [
        [2, "cluster", "a", "b", "token=1s"],
        [4, "config"],
        [7, "run", "for=1s"],
        [11, "holders", "db"],
      ],
    );
    assert.deepEqual(steps[1]?.body, ["primitive db ocf:test:Dummy", "property x=y"]);
    assert.deepEqual(steps[2]?.expected, ["old line", "another"]);
  });

  it("is unchanged when rewritten with its own output", () => {
    const steps = parseScenario(TEXT);
    const outputs = steps.map((step) => step.expected);
    assert.equal(withOutput(TEXT, steps, outputs), TEXT);
  });

  it("changes only in its output when rewritten", () => {
    const steps = parseScenario(TEXT);
    const fresh = withOutput(TEXT, steps, [[], ["fine"], [], ["db: none"]]);
    const expected = TEXT.replace("| old line\n| another\n", "")
      .replace("x=y\n", "x=y\n| fine\n")
      .replace("holders db\n", "holders db\n| db: none\n");
    assert.equal(fresh, expected);
  });

  it("rejects output or a body without a step, with the line number", () => {
    assert.throws(
      () => parseScenario("\n| stray"),
      new ScenarioError(2, "expected output must directly follow a step"),
    );
    assert.throws(() => parseScenario("run\n\n  body"), /line 3/);
  });
});

describe("running a scenario", () => {
  it("prints the trace, with identical events of several nodes folded", () => {
    const { text, differing } = runText(TEXT);
    assert.match(text, /run for=1s\n\| \+0\.0s {2}a node\.started \[also b\]\n\n/);
    assert.match(text, /holders db\n\| db: none\n/);
    assert.deepEqual(
      differing.map((step) => step.verb),
      ["run", "holders"],
    );
    assert.deepEqual(runText(text).differing, []);
  });

  it("fails if a skipped check is not recorded, or a recorded one is not skipped", () => {
    const steps = "cluster a b\nrun for=1s\nforce-if-off b via=a\n";
    const { text, changedSkips } = runText(steps);
    assert.deepEqual(changedSkips, [
      "line 3: force-if-off needs an unrecorded skip (forced quorum: a missing node is on)",
    ]);
    assert.deepEqual(runText(text).differing, []);
    const needless = runText("cluster a b\nholders db\n| db: none\n| skipped S1: quorum was forced\n");
    assert.deepEqual(needless.changedSkips, ["line 2: holders does not need its skip (S1: quorum was forced)"]);
    assert.equal(needless.differing.length, 1);
  });

  it("reports the line of an invalid step", () => {
    assert.throws(() => runText("cluster a b\n\nfly a"), /line 3: fly: unknown verb/);
    assert.throws(() => runText("cluster a b\ncrash c"), /line 2: crash: no node c/);
    assert.throws(() => runText("crash a"), /line 1: crash: there is no cluster yet/);
    assert.throws(
      () => runText("cluster a b\npartition a"),
      /line 2: partition: every node must be in a partition; missing: b/,
    );
    assert.throws(() => runText("cluster a b\nloss many"), /line 2: loss: invalid percentage "many"/);
    assert.throws(() => runText("cluster a b\nrun for=soon"), /line 2: run: invalid duration "soon"/);
    assert.throws(() => runText("cluster a b\nboot a\nboot a"), /line 3: boot: a is already powered on/);
    assert.throws(
      () => runText("cluster a b\nboot a\ncrm node juggle a"),
      /line 3: crm: unsupported command "node juggle a"; use one of: node standby/,
    );
  });
});
