// Tags: full
/** Runs the test runner on small projects: it must never report success for a broken one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { whyCgroupsUnavailable } from "../../../lab/namespaces/cgroups.js";
import { FAILS_ONCE, runProject } from "./small-project.js";

const HANG = 'test("a", () => { setInterval(() => {}, 1000) })';
const SKIP = 'test("a", { skip: "needs tmux" })';
const WARN = `test("a"); require("child_process").execFileSync(process.execPath, ["-e", "process.emitWarning('careful')"])`;

const CASES = [
  { name: "a pass", code: 'describe("s", () => { test("a") })', counts: [1, 0, 0] },
  { name: "a failure", code: 'describe("s", () => { test("a", () => boom) })', counts: [0, 1, 0], shows: /boom/ },
  { name: "a crash while loading", code: "boom", counts: [0, 1, 0], shows: /boom is not defined/ },
  {
    name: "an early exit",
    code: 'test("a", () => process.exit(0))',
    counts: [0, 1, 0],
    shows: /ended the tests early/,
  },
  { name: "a bad exit code", code: 'test("a"); process.exitCode = 3', counts: [1, 1, 0] },
  { name: "a warning in a child process", code: WARN, counts: [1, 1, 0], shows: /process warning: Warning: careful/ },
  { name: "a hang after the last test", code: HANG, counts: [1, 1, 0], shows: /still running .*Timeout/ },
  { name: "a skip", code: SKIP, counts: [0, 0, 1], shows: /needs tmux/ },
  { name: "an unexpected skip under CI", code: SKIP, CI: "true", counts: [0, 1, 0] },
  { name: "a skipped suite under CI", code: 'describe.skip("s")', CI: "true", counts: [0, 1, 0] },
  { name: "an expected skip under CI", code: 'test("a", { skip: "optional: x" })', CI: "true", counts: [0, 0, 1] },
];

for (const { name, code, CI, counts, shows } of CASES) {
  test(`the runner reports ${name}`, (context) => {
    const { status, stdout } = runProject(context, { "unit/a": code }, { env: { CI } });
    const [pass, fail, skipped] = counts;
    assert.ok(stdout.endsWith(`# pass ${pass}\n# fail ${fail}\n# skipped ${skipped}\n`), stdout);
    assert.equal(status, fail === 0 ? 0 : 1);
    if (shows) assert.match(stdout, shows);
  });
}

const RERUNS = [
  { name: "a unit test that fails once", file: "unit/a", runs: 1 },
  { name: "a scenario that fails once", file: "integration/sim/a", runs: 1 },
  { name: "a lab that fails twice", code: 'record("a"); test("a", () => boom)', runs: 2 },
  { name: "a rerun that skips the test", code: 'test("b"); test("a", { skip: record("a") > 1 }, () => boom)', runs: 2 },
  { name: "a flaky lab in the nightly suite", args: ["nightly"], runs: 2 },
  { name: "a flaky lab with TEST_FAIL_ON_FLAKY", env: { TEST_FAIL_ON_FLAKY: "1" }, runs: 2 },
  { name: "one bad round of --repeat", args: ["full", "--repeat", "3"], runs: 3 },
];

for (const { name, file = "lab/a", code = FAILS_ONCE, runs, ...options } of RERUNS) {
  test(`${name} fails the run`, (context) => {
    const { status, stdout, events } = runProject(context, { [file]: code }, options);
    assert.equal(events.length, runs);
    assert.match(stdout, /^# fail 1$/m);
    assert.equal(status, 1);
  });
}

test("files that share a process have their own hooks and variables", (context) => {
  const code = `require("node:test").afterEach(() => record("hook"));
  test("a", () => { record(process.env.LEFT ?? "fresh"); process.env.LEFT = "stale" })`;
  // There are more files than processes.
  const files = Object.fromEntries([..."abcdefghi"].map((name) => [`unit/${name}`, code]));
  assert.deepEqual(runProject(context, files).events.sort(), [...Array(9).fill("fresh"), ...Array(9).fill("hook")]);
});

test("timed files run one at a time, after all others", (context) => {
  const slow = (name: string) =>
    `test("a", (_, done) => { record("${name}"); setTimeout(() => { record("${name}"); done() }, 500) })`;
  const timed = (name: string) => `// Tags: timed\n${slow(name)}`;
  const { events } = runProject(context, { "lab/a": timed("a"), "lab/b": timed("b"), "unit/core/c": slow("c") });
  assert.deepEqual(events, ["c", "c", "a", "a", "b", "b"]);
});

test("only a timed file gets a short token timeout", (context) => {
  const code = 'test("a", async () => (await load("lab/cluster/token.js")).requireSuitableToken(1000))';
  const { stdout } = runProject(context, { "lab/a": code, "lab/b": `// Tags: timed\n${code}` });
  assert.deepEqual(stdout.match(/^failed: \S+/gm), ["failed: test/lab/a.test.ts:"]);
});

const noCgroups = whyCgroupsUnavailable() !== undefined && "needs root and a writable cgroup2 hierarchy";

test("--stall freezes the descendants of a test", { skip: noCgroups }, (context) => {
  // A gap in time could also come from a busy machine, so the test asks the kernel about its child.
  const code = `// Tags: timed
  test("a", async () => {
    const { eventually } = await load("test/lab/support/eventually.js");
    const child = require("node:child_process").spawn("sleep", ["100"]);
    const read = (path) => fs.readFileSync(path, "utf8");
    const [, mount] = /^\\S+ (\\S+) cgroup2 /m.exec(read("/proc/mounts"));
    await eventually("the child is frozen", () => {
      const [, cgroup] = /^0::(.*)$/m.exec(read("/proc/" + child.pid + "/cgroup"));
      require("node:assert").match(read(mount + cgroup + "/cgroup.events"), /frozen 1/);
    }).finally(() => child.kill());
    record("frozen");
  })`;
  const { status, stdout, events } = runProject(context, { "lab/a": code }, { args: ["full", "--stall"] });
  assert.equal(status, 0, stdout);
  assert.equal(events.length, 5);
});
