import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION, type Primitive, type Values } from "../../../../../src/core/cib/configuration.js";
import { type ManagedFile, NO_FILES } from "../../../../../src/core/cib/files/managed-files.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { formatPath } from "../../../../../src/core/cib/path.js";
import { ancestryOf, findOrphans, NO_REVISION } from "../../../../../src/core/cib/revisions/history.js";
import { formatVersion, type Revision } from "../../../../../src/core/cib/revisions/revision.js";
import { type MergeInput, mergeRevisions } from "../../../../../src/core/cib/revisions/revision-merge.js";
import { SECRET_PLACEHOLDER } from "../../../../../src/core/cib/secrets/secret-values.js";

const version = (number: number) => ({ epoch: 1, number });

function primitive(id: string, params: Values = {}): Primitive {
  const agent = { class: "ocf", provider: "test", type: "Dummy" } as const;
  return { kind: "primitive", id, agent, params: optionsOf(params), meta: [], operations: [] };
}

function revision(number: number, resources: readonly Primitive[], fields: Partial<Revision> = {}): Revision {
  return { ...NO_REVISION, version: version(number), configuration: { ...EMPTY_CONFIGURATION, resources }, ...fields };
}

function merge(base: Revision | undefined, preferred: Revision, other: Revision, input: Partial<MergeInput> = {}) {
  const { content, omitted } = mergeRevisions({
    base,
    preferred,
    other,
    isAcceptable: () => true,
    maxTrials: 9,
    ...input,
  });
  return { ...content, resources: content.configuration.resources, omitted: omitted.map(formatPath) };
}

test("keeps the changes of both sides, and reports the value that loses a conflict", () => {
  const { resources, omitted } = merge(
    revision(1, [primitive("a", { x: "0", y: "0" }), primitive("old")]),
    revision(2, [primitive("a", { x: "1", y: "0" }), primitive("old")]),
    revision(3, [primitive("a", { x: "2", y: "2" }), primitive("new")]),
  );
  assert.deepEqual(resources, [primitive("a", { x: "1", y: "2" }), primitive("new")]);
  assert.deepEqual(omitted, ["resources.a.params.x"]);
});

test("merges the states of backend servers one by one", () => {
  const side = (number: number, states: string) => revision(number, [primitive("lb", { server_states: states })]);
  const { resources, omitted } = merge(side(1, "b/s1=maint"), side(2, "b/s1=maint b/s2=drain"), side(3, "b/s3=5"));
  assert.deepEqual([resources, omitted], [[primitive("lb", { server_states: "b/s2=drain b/s3=5" })], []]);
});

test("does not take out the servers of both sides in one backend, because they may be all that it has", () => {
  const agent = { class: "ocf", provider: "quorate", type: "haproxy" } as const;
  const proxy = (states: string): Primitive => ({ ...primitive("lb", states ? { server_states: states } : {}), agent });
  const check = (sides: readonly [string, string, string], states: string, servers: readonly string[]) => {
    const side = (index: 0 | 1 | 2) => revision(index + 1, [proxy(sides[index])]);
    const { resources, omitted } = merge(side(0), side(1), side(2));
    const paths = servers.map((server) => `resources.lb.params.server_states.${server}`);
    assert.deepEqual([resources, omitted], [[proxy(states)], paths]);
  };
  check(["", "b/s1=drain", "b/s2=maint c/s1=drain"], "b/s1=drain c/s1=drain", ["b/s2"]);
  check(["b/s2=5", "b/s1=drain b/s2=5", "b/s2=0"], "b/s1=drain b/s2=5", ["b/s2"]);
  check(["", "b/s1=drain", "b/s1=drain b/s2=drain"], "b/s1=drain b/s2=drain", []);
  check(["b/s1=maint", "b/s1=maint b/s3=5", "b/s2=maint"], "b/s2=maint b/s3=5", []);
});

test("leaves out only the parts that are not acceptable, and all that it has no trials for", () => {
  const secrets = { db: { password: "p" } };
  const db = primitive("db", { password: SECRET_PLACEHOLDER });
  const sides = [revision(1, []), revision(2, []), revision(3, [primitive("bad"), db], { secrets })] as const;
  const isAcceptable: MergeInput["isAcceptable"] = ({ configuration }) =>
    configuration.resources.every(({ id }) => id !== "bad");
  const result = merge(...sides, { isAcceptable });
  assert.deepEqual([result.resources, result.secrets, result.omitted], [[db], secrets, ["resources.bad"]]);
  assert.deepEqual(merge(...sides, { isAcceptable, maxTrials: 0 }).omitted, [
    "resources.bad",
    "resources.db",
    "secrets.db",
  ]);
});

test("without a common ancestor, reports every difference", () => {
  const { resources, omitted } = merge(undefined, revision(2, [primitive("a")]), revision(3, [primitive("b")]));
  assert.deepEqual([resources, omitted], [[primitive("a")], ["resources.a", "resources.b"]]);
});

/** Each file belongs to a resource that is named after the first letter of its name. */
function withHashes(number: number, hashes: Values): Revision {
  const current = Object.entries(hashes).map(
    ([path, hash]) => ({ path, hash, version: 1, resources: [path.charAt(1)] }) as unknown as ManagedFile,
  );
  return revision(number, [], { files: { ...NO_FILES, current } });
}

const list = (files: readonly ManagedFile[] = []) => files.map(({ path, hash }) => `${path}=${hash}`);

test("merges files by path, and keeps the content that loses as the previous version", () => {
  const { files, omitted } = merge(
    withHashes(1, { "/both": "0", "/gone": "0", "/theirs": "0" }),
    withHashes(2, { "/both": "1", "/gone": "0", "/theirs": "0" }),
    withHashes(3, { "/both": "2", "/theirs": "2" }),
  );
  assert.deepEqual([list(files?.current), list(files?.previous)], [["/both=1", "/theirs=2"], ["/both=2"]]);
  assert.deepEqual(omitted, ["files./both"]);
});

test("does not combine new contents that a resource has not validated together", () => {
  const { files, omitted } = merge(
    withHashes(1, { "/a.cfg": "0", "/a.map": "0" }),
    withHashes(2, { "/a.cfg": "0", "/a.map": "1" }),
    withHashes(3, { "/a.cfg": "2", "/a.map": "0", "/a.pem": "2" }),
  );
  assert.deepEqual([list(files?.current), list(files?.previous)], [["/a.cfg=0", "/a.map=1", "/a.pem=2"], ["/a.cfg=2"]]);
  assert.deepEqual(omitted, ["files./a.cfg"]);
});

test("both sides of a merge are ancestors, and neither is orphaned", () => {
  const alone = { parent: version(1), forkedFrom: version(1) };
  const head = revision(4, [], { parent: version(3), merged: version(2) });
  const history = [revision(2, [], alone), revision(3, [], alone), head];
  assert.deepEqual(ancestryOf(history, head).map(formatVersion), ["1.4", "1.3", "1.2", "1.1"]);
  assert.deepEqual(findOrphans(history), []);
});

test("the membership comes from the side that changed it, or else from the newer one", () => {
  const side = (number: number, votes: number) =>
    revision(number, [], { membership: { nodes: { a: { id: 1, addresses: [], votes } }, quorum: DEFAULT_QUORUM } });
  for (const [older, newer, expected, conflicts] of [
    [2, 1, 2, []],
    [1, 2, 2, []],
    [2, 2, 2, []],
    [2, 3, 3, ["membership"]],
  ] as const) {
    const { membership, omitted } = merge(side(1, 1), side(2, older), side(3, newer));
    assert.equal(membership?.nodes.a?.votes, expected);
    assert.deepEqual(omitted, conflicts);
  }
});

test("a rollout is committed if either side has committed it", () => {
  const side = (number: number, outcome: "committed" | "rolled-back") =>
    revision(number, [], { files: { ...NO_FILES, results: [{ id: "r", paths: [], outcome, reason: "", time: 0 }] } });
  const committed = side(2, "committed");
  const rolledBack = side(3, "rolled-back");
  assert.deepEqual(merge(revision(1, []), committed, rolledBack).files?.results, committed.files?.results);
  assert.deepEqual(merge(revision(1, []), rolledBack, committed).files?.results, committed.files?.results);
});

test("a refused renewal stays unless either side has settled it", () => {
  const side = (number: number, ...paths: string[]) => {
    const refusedRenewals = paths.map((path) => ({ paths: [path], node: "a" }));
    return revision(number, [], { files: { ...NO_FILES, refusedRenewals } });
  };
  const { files } = merge(
    side(1, "/old", "/x", "/y"),
    side(2, "/old", "/x", "/ours"),
    side(3, "/old", "/y", "/theirs"),
  );
  assert.deepEqual(files?.refusedRenewals, side(4, "/old", "/ours", "/theirs").files?.refusedRenewals);
});
