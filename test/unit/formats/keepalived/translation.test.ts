// Tags: sampled
/** Translation of keepalived.conf to a cluster configuration. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { parseClusterYaml, printWithSources } from "../../../../src/formats/cluster-yaml/parser.js";
import { formatImportNotes } from "../../../../src/formats/common/import-notes.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import type { ImportedCluster } from "../../../../src/formats/keepalived/translation.js";
import { sampled } from "../../../runner/sample.js";
import { corruptedText } from "../common/arbitrary-configuration.js";
import { type ImportFixtures, runImport } from "./run-import.js";

/** Uses every feature that the import translates. */
const EXAMPLE = `global_defs {
  notification_email {
    ops@example.com
  }
  smtp_server 198.18.0.25
  router_id one
}
vrrp_script chk_http {
  script "</dev/tcp/127.0.0.1/80"
  interval 2
  timeout 1
  weight -20
  fall 3
}
vrrp_track_process nginx {
  process nginx
}
vrrp_instance VI_1 {
  state BACKUP
  interface eth0
  virtual_router_id 51
  priority 100
  preempt_delay 60
  unicast_src_ip 198.18.0.11
  virtual_ipaddress {
    198.18.0.100/24
    198.18.0.101/24
  }
  virtual_ipaddress_excluded {
    fd00:18::1 dev eth1
  }
  virtual_routes {
    198.18.9.0/24 via 198.18.0.1
    198.18.8.0/24 dev eth0 mtu 1400
  }
  track_script {
    chk_http
  }
  track_process {
    nginx weight 0
  }
  track_interface {
    eth1
  }
  notify /srv/notify.sh
  smtp_alert
}
vrrp_instance VI_2 {
  virtual_router_id 52
  virtual_ipaddress {
    198.18.0.102
  }
}
vrrp_instance VI_3 {
  virtual_router_id 53
  virtual_ipaddress {
    198.18.0.103
  }
}
vrrp_sync_group G {
  group {
    VI_2
    VI_3
  }
  notify_master "/srv/notify.sh master"
}
`;

function importTwoNodes(first: string, second: string, fixtures?: ImportFixtures): ImportedCluster {
  const files = [
    { node: "lb1", file: "1/keepalived.conf", text: first },
    { node: "lb2", file: "2/keepalived.conf", text: second },
  ];
  return runImport(files, fixtures);
}

function noteLines({ notes }: ImportedCluster, ...kinds: readonly string[]): readonly string[] {
  return formatImportNotes(notes).flatMap(({ kind, text }) => (kinds.includes(kind) ? [text] : []));
}

function printImported({ configuration, sources }: ImportedCluster): string {
  return printWithSources(configuration, (path) => sources.find(path));
}

describe("the imported configuration", () => {
  const example = importTwoNodes(EXAMPLE, EXAMPLE.replace("priority 100", "priority 90"));

  test("names the source of each line", () => {
    const lines = printImported(example).trimEnd().split("\n");
    // Only section headings have no source.
    const plain = lines.filter((line) => !line.includes("  # ")).map((line) => line.trim());
    assert.deepEqual([...new Set(plain)], ["properties:", "rsc_defaults:", "resources:", "constraints:", "alerts:"]);
    const normalized = lines.map((line) => line.trim().replace(/ +/g, " "));
    for (const line of [
      'params: { ip: "198.18.0.100 198.18.0.101", cidr_netmask: 24, nic: eth0 } # lb1:26, lb1:20 interface eth0',
      "VI_1-on-lb2: { location: VI_1, node: lb2, score: 90 } # lb2:22 priority 90",
      "VI_1-nginx: # lb1:40 nginx weight 0",
    ]) {
      assert.ok(normalized.includes(line), `${line}\nis not in\n${normalized.join("\n")}`);
    }
  });

  test("reports unsupported settings with an alternative", () => {
    assert.deepEqual(noteLines(example, "ineffective", "unknown"), []);
    assert.deepEqual(
      noteLines(example, "unsupported").filter((line) => line.includes("mtu")),
      [
        "1/keepalived.conf:34:5: 198.18.8.0/24 dev eth0 mtu 1400 (and 1 more): keepalived adds this route; Quorate does not, because ocf:quorate:route has no `mtu`: add it with ocf:quorate:notify",
      ],
    );
  });

  test("is valid even if the input is corrupted", async () => {
    const scripts = { "/srv/notify.sh": "#!/bin/sh\nkillall keepalived" };
    await fc.assert(
      fc.property(corruptedText(fc.constant(EXAMPLE)), (text) => {
        const result = parseClusterYaml(printImported(importTwoNodes(text, EXAMPLE, { scripts })), "made.yaml", {
          nodeIds: { lb1: 1, lb2: 2 },
        });
        assert.ok(
          result.kind === "ok",
          result.kind === "problems" ? result.problems.map(formatProblem).join("\n") : "",
        );
      }),
      { numRuns: sampled(200) },
    );
  });
});

describe("a single file", () => {
  const instance = (lines: string) =>
    `vrrp_instance VI {\n${lines}\nvirtual_router_id 1\nvirtual_ipaddress { 198.18.0.100 }\n}`;
  const importOneNode = (lines: string) => runImport([{ node: "lb1", file: "keepalived.conf", text: instance(lines) }]);

  test("reports the priority assumed for the other nodes", () => {
    const active = importOneNode("state MASTER\npriority 101\nunicast_peer { 198.18.0.12 }");
    assert.deepEqual(noteLines(active, "assumed"), [
      "keepalived.conf:3:1: priority 101: assuming that the nodes at 198.18.0.12 have a lower priority for VI; pass NODE=FILE for each node to import the real priorities",
    ]);
    assert.match(
      printImported(active),
      /VI-elsewhere:[\s\S]*score: 100 [\s\S]*attribute: "#uname", operation: ne, value: lb1/,
    );
    assert.match(printImported(importOneNode("state BACKUP\npriority 90")), /VI-elsewhere:[\s\S]*score: 91 /);
  });

  test("keeps preempt_delay, for which `state BACKUP` says nothing about the rank", () => {
    const text = printImported(importOneNode("state BACKUP\npriority 110\npreempt_delay 60"));
    assert.match(text, /rise: 13,[\s\S]*interval: 5s[\s\S]*VI-elsewhere:[\s\S]*score: 109 [\s\S]*VI-back-to-lb1/);
  });
});

describe("invalid and ineffective settings", () => {
  const cases: readonly (readonly [string, string])[] = [
    [
      "vrrp_instnce VI {\n}",
      '1:1: vrrp_instnce (and 1 more): unknown keyword in this block; keepalived 2.2.7 ignores it too (did you mean "vrrp_instance"?)',
    ],
    [
      "vrrp_instance VI {\n priority 300\n virtual_ipaddress { 198.18.0.1 }\n}",
      "2:2: priority 300 (and 1 more): must be a number from 1 to 255; using 100",
    ],
    [
      "vrrp_instance VI {\n virtual_ipaddress {\n 198.18.0.300\n 198.18.0.1 }\n}",
      "3:2: 198.18.0.300 (and 1 more): not an IP address; skipped",
    ],
    [
      "vrrp_instance VJ {\n virtual_ipaddress { fd00::1\n 198.18.0.1/24 } }",
      "3:2: 198.18.0.1/24 (and 1 more): ignored, as in keepalived: list another address family",
    ],
    [
      "vrrp_instance VI {\n track_script { late }\n}\nvrrp_script late { script x }",
      '2:17: late (and 1 more): vrrp_script "late" is not defined before this block',
    ],
    [
      "vrrp_script chk {\n script x --flag\n}",
      "2:2: script x --flag (and 1 more): the arguments are ignored, as in keepalived",
    ],
    [
      "vrrp_script chk_web { script x }\nvrrp_instance VI {\n virtual_ipaddress { 198.18.0.1 }\n track_script { chk_wbe }\n}",
      '4:17: chk_wbe (and 1 more): vrrp_script "chk_wbe" is not defined; keepalived ignores it too (did you mean "chk_web"?)',
    ],
    [
      "vrrp_instance VI {\n virtual_ipaddress { 198.18.0.1 }\n state MASTER\n nopreempt\n}",
      "4:2: nopreempt (and 1 more): has no effect with `state MASTER`",
    ],
  ];
  for (const [text, expected] of cases) {
    test(expected, () => {
      const [first = "", ...others] = noteLines(importTwoNodes(text, text), "unknown", "ineffective");
      assert.ok(first.startsWith(`1/keepalived.conf:${expected}`), first);
      assert.deepEqual(others, []);
    });
  }
});
