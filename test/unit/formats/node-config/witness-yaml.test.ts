/** Parsing of valid and invalid witness.yaml files. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseWitnessYaml } from "../../../../src/formats/node-config/witness-yaml.js";

function problems(...lines: readonly string[]): readonly string[] {
  const result = parseWitnessYaml(`${lines.join("\n")}\n`, "witness.yaml");
  return result.kind === "ok" ? [] : result.problems.map(formatProblem);
}

const CLUSTERS = "clusters: [{ name: web, key: /etc/web.key }]";

test("parses all settings and applies defaults", () => {
  const text = [
    "listen: 198.18.0.9",
    "port: 6000",
    "longest_lease: 30s",
    "state: /srv/witness",
    "log: debug",
    "clusters:",
    "  - { name: web, key: /etc/web.key }",
    "  - { name: db, key: /etc/db.key }",
  ].join("\n");
  assert.deepEqual(parseWitnessYaml(text, "witness.yaml"), {
    kind: "ok",
    config: {
      listen: "198.18.0.9",
      port: 6000,
      longestLeaseMs: 30_000,
      stateDir: "/srv/witness",
      logLevel: "debug",
      clusters: [
        { name: "web", keyFile: "/etc/web.key" },
        { name: "db", keyFile: "/etc/db.key" },
      ],
    },
  });
  assert.deepEqual(parseWitnessYaml(CLUSTERS, "witness.yaml"), {
    kind: "ok",
    config: {
      port: 5403,
      longestLeaseMs: 10_000,
      stateDir: "/var/lib/quorate-witness",
      logLevel: "info",
      clusters: [{ name: "web", keyFile: "/etc/web.key" }],
    },
  });
});

const invalidFiles: readonly [readonly string[], string][] = [
  [["port: 5403"], '1:1: missing key "clusters" in witness.yaml'],
  [["clusters: []"], "1:11: clusters must not be empty"],
  [["clusters: [{ name: web }]"], '1:12: missing key "key" in entry 1 of clusters'],
  [
    ["clusters: [{ name: a/b, key: /k }]"],
    '1:20: name is "a/b", but must be a name made of letters, digits, ".", "_" and "-"',
  ],
  [["clusters: [{ name: web, key: k }]"], '1:30: key is "k", but must be an absolute path'],
  [["clusters: [{ name: web, key: /k }, { name: web, key: /l }]"], "1:36: cluster web is listed twice"],
  [[CLUSTERS, "prot: 1"], '2:1: unknown key "prot" in witness.yaml (did you mean "port"?)'],
  [[CLUSTERS, "port: 70000"], '2:7: port is "70000", but must be an integer from 1 to 65535'],
  [[CLUSTERS, "listen: here"], '2:9: listen is "here", but must be an IPv4 or IPv6 address'],
  [
    [CLUSTERS, "longest_lease: 1h"],
    '2:16: longest_lease is "1h", but must be a duration from 1s to 180s (a number without a unit means seconds)',
  ],
  [
    [CLUSTERS, "longest_lease: soon"],
    '2:16: longest_lease is "soon", but must be a duration from 1s to 180s (a number without a unit means seconds)',
  ],
  [[CLUSTERS, "state: here"], '2:8: state is "here", but must be an absolute path'],
  [[CLUSTERS, "log: inf"], '2:6: log is "inf", but must be one of debug, info, warn, error (did you mean "info"?)'],
];
for (const [lines, expected] of invalidFiles) {
  test(`refused: ${lines.join("; ")}`, () => {
    assert.deepEqual(problems(...lines), [`witness.yaml:${expected}`]);
  });
}
