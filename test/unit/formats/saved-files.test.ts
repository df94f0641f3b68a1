/** A file as an editor saves it gives the result of the clean file, and a damaged one a message with the cause. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { parse, stringify } from "yaml";
import { decodeText, firstLine } from "../../../src/core/model/text.js";
import { parseCibXml } from "../../../src/formats/cib-xml/parser.js";
import { printCib } from "../../../src/formats/cib-xml/printer.js";
import { parseClusterYaml, printClusterYaml } from "../../../src/formats/cluster-yaml/parser.js";
import type { ConfigurationResult } from "../../../src/formats/common/configuration-result.js";
import { findArgumentProblem } from "../../../src/formats/common/lookalikes.js";
import { formatProblem, type Problem } from "../../../src/formats/common/problem.js";
import { importCorosync } from "../../../src/formats/corosync/corosync-conf.js";
import { parseCrmText, printCrmText } from "../../../src/formats/crm/parser.js";
import { detectKind, type FileKind } from "../../../src/formats/file-kind.js";
import { importKeepalived } from "../../../src/formats/keepalived/translation.js";
import { parseFileConfiguration } from "../../../src/formats/node-config/file-configuration.js";
import { parseQuorateYaml } from "../../../src/formats/node-config/quorate-yaml.js";
import { parseWitnessYaml } from "../../../src/formats/node-config/witness-yaml.js";
import { findXmlEncodingProblem } from "../../../src/formats/xml/encoding.js";

const RUNS = { seed: 1, numRuns: 20, endOnFailure: true };
const CONTEXT = { nodeIds: { lb1: 1, lb2: 2 } };

type Outcome = { readonly value: unknown } | { readonly errors: string };

interface Format {
  readonly kind: FileKind;
  /** Has the value `main`, which the tests of undecodable bytes replace. */
  readonly sample: string;
  readonly read: (text: string) => Outcome;
}

function refusal(problems: readonly Problem[]): Outcome {
  return { errors: problems.map(formatProblem).join("\n") };
}

function outcomeOf(result: ConfigurationResult): Outcome {
  return result.kind === "ok" ? { value: result.configuration } : refusal(result.problems);
}

const QUORATE_YAML = `cluster: web
nodes:
  - { name: lb1, id: 1, address: 198.18.0.11 }
  - { name: lb2, id: 2, address: "198.18.0.12" }
setup:
  - address: { name: api, vip: 198.18.0.100, prefer: lb1 }
configuration:
  rsc_defaults:
    site-name: "main"
`;

const FORMATS: readonly Format[] = [
  {
    kind: "quorate.yaml",
    sample: QUORATE_YAML,
    read: (text) => {
      const declared = outcomeOf(parseFileConfiguration(text, "f", { nodeIds: {} }));
      return "errors" in declared ? declared : { value: [declared.value, parseQuorateYaml(text, "f")] };
    },
  },
  {
    kind: "cluster YAML",
    sample: `resources:
  vrrp_app:
    agent: ocf:heartbeat:Dummy
    params:
      include: "main"
      totem: /run/app-state -v
constraints:
  away: { location: vrrp_app, node: lb2, score: -inf }
`,
    read: (text) => outcomeOf(parseClusterYaml(text, "f", CONTEXT)),
  },
  {
    kind: "witness.yaml",
    sample: `port: 5404
state: /var/lib/quorate-witness
clusters:
  - { name: "main", key: /etc/quorate/main-cluster.key }
`,
    read: (text) => {
      const result = parseWitnessYaml(text, "f");
      return result.kind === "ok" ? { value: result.config } : refusal(result.problems);
    },
  },
  {
    kind: "crm text",
    sample: `node 1: lb1
primitive vrrp_app ocf:heartbeat:Dummy \\
  params fake="main" state=/run/app-state
group apps \\
  vrrp_app
location away apps rule -inf: #uname eq lb2
`,
    read: (text) => outcomeOf(parseCrmText(text, "f", CONTEXT)),
  },
  {
    kind: "CIB XML",
    sample: `<cib validate-with="pacemaker-3.9">
  <configuration>
    <crm_config/>
    <nodes/>
    <resources>
      <primitive id="app" class="ocf" provider="heartbeat" type="Dummy" description="main"/>
    </resources>
    <constraints>
      <rsc_location id="away" rsc="app" node="lb2" score="-INFINITY"/>
    </constraints>
  </configuration>
</cib>
`,
    read: (text) => {
      const errors = findXmlEncodingProblem(text, "f");
      return errors ? { errors } : outcomeOf(parseCibXml(text, "f", CONTEXT));
    },
  },
  {
    kind: "corosync.conf",
    sample: `totem {
  cluster_name: main
}
nodelist {
  node {
    name: lb-1
    nodeid: 1
    ring0_addr: 198.18.0.11
  }
}
`,
    read: (text) => {
      const imported = importCorosync(text, "f", () => []);
      return imported.problems.length > 0 ? refusal(imported.problems) : { value: parse(imported.text) };
    },
  },
  {
    kind: "keepalived.conf",
    sample: `vrrp_script alive {
  script "/usr/bin/main"
  weight -20
}
vrrp_instance VI_1 {
  interface eth0
  virtual_router_id 51
  priority 100
  virtual_ipaddress {
    198.18.0.100/24
  }
  track_script {
    alive
  }
}
`,
    read: (text) => {
      const context = { include: () => [], readScript: () => "", alertAgents: "/alerts", needsMajority: false };
      const { configuration, problems } = importKeepalived([{ node: "lb1", file: "f", text }], context);
      return problems.length > 0 ? refusal(problems) : { value: configuration };
    },
  },
];

/** Each number is a line, and wraps around. */
const SAVING = fc.record({
  hasByteOrderMark: fc.boolean(),
  lineEnd: fc.constantFrom("\n", "\r\n", "\r"),
  hasFinalLineEnd: fc.boolean(),
  trailingSpace: fc.constantFrom("", " ", " \t"),
  comments: fc.array(
    fc.record({
      line: fc.oneof(fc.constant(0), fc.nat(20)),
      text: fc.constantFrom("für den Betrieb", "“totem” {\u00a0– it’s", "cluster: web", "vrrp_instance VI {"),
      encoding: fc.constantFrom<BufferEncoding>("utf8", "latin1"),
    }),
    { maxLength: 3 },
  ),
  yamlStyle: fc.constantFrom("as written", "quoted", "json", "flow", "document marker"),
});

type Saving = typeof SAVING extends fc.Arbitrary<infer Value> ? Value : never;

function restyle(text: string, style: Saving["yamlStyle"]): string {
  if (style === "json") return `${JSON.stringify(parse(text), undefined, 2)}\n`;
  if (style === "quoted") return stringify(parse(text), { defaultKeyType: "QUOTE_DOUBLE" });
  if (style === "flow") return stringify(parse(text), { collectionStyle: "flow" });
  return style === "document marker" ? `---\n${text}` : text;
}

function save({ kind, sample }: Format, saving: Saving): Buffer {
  const style = /yaml/i.test(kind) ? saving.yamlStyle : "as written";
  const text = restyle(sample, style);
  // A tool writes these styles, and puts at most a header above them.
  const isGenerated = style === "json" || style === "flow";
  const lines: Buffer[] = text
    .trimEnd()
    .split("\n")
    .map((line) => Buffer.from(line + saving.trailingSpace));
  for (const { line, text: comment, encoding } of saving.comments) {
    const content = encoding === "latin1" ? comment.replace(/[^ -ÿ]/g, "´") : comment;
    const written = kind === "CIB XML" ? `<!-- ${content} -->` : `# ${content}`;
    lines.splice(isGenerated ? 0 : line % lines.length, 0, Buffer.from(written, encoding));
  }
  const parts = lines.flatMap((line) => [line, Buffer.from(saving.lineEnd)]);
  const start = Buffer.from(saving.hasByteOrderMark ? "\ufeff" : "");
  return Buffer.concat([start, ...(saving.hasFinalLineEnd ? parts : parts.slice(0, -1))]);
}

function errorsOf(outcome: Outcome): string {
  return "errors" in outcome ? outcome.errors : "";
}

const LOOKALIKES: Readonly<Record<string, string>> = { " ": "\u00a0", "-": "–", '"': "”" };

for (const format of FORMATS) {
  const { kind, sample, read } = format;

  test(`${kind}: a harmless variant has the kind and the result of the clean file`, async () => {
    const clean = read(sample);
    assert.equal(errorsOf(clean), "");
    const property = fc.asyncProperty(SAVING, async (saving) => {
      const text = decodeText(save(format, saving));
      assert.equal(await detectKind(text), kind);
      assert.deepEqual(read(text), clean);
    });
    await fc.assert(property, RUNS);
  });

  // The commands refuse UTF-16 before they look for the kind, so the parser of corosync.conf never gets it.
  test(`${kind}: a wrong encoding is named, with its place`, () => {
    const line = sample.slice(0, sample.indexOf("main")).split("\n").length;
    const latin1 = decodeText(Buffer.from(sample.replace("main", "grün"), "latin1"));
    assert.match(errorsOf(read(latin1)), new RegExp(`f:${line}:\\d+: .*not valid UTF-8`));
    if (kind === "corosync.conf") return;
    for (const text of [sample, `\ufeff${sample}`])
      for (const bytes of [Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()])
        assert.match(errorsOf(read(decodeText(bytes))), /^f:1:1: .*UTF-16/);
  });

  test(`${kind}: a pasted lookalike changes nothing, or is named`, async () => {
    const clean = read(sample);
    // Within plain quotes, a lookalike is data.
    const places = [...sample.matchAll(/(?<=")[^"\s=]*(?=")|([ "-])/g)].filter(([, character]) => character);
    const property = fc.property(fc.constantFrom(...places), ({ 0: character, index }) => {
      const outcome = read(sample.slice(0, index) + LOOKALIKES[character] + sample.slice(index + 1));
      if ("value" in outcome) assert.deepEqual(outcome, clean);
      else assert.match(outcome.errors, /f:\d+:\d+: .*(non-breaking space|typographic (dash|quote))/);
    });
    await fc.assert(property, RUNS);
  });
}

test("quoted lookalikes are data, and a stored replacement character loads again in each syntax", () => {
  const parsed = parseCrmText('primitive app ocf:heartbeat:Dummy params fake="–a\u00a0“b” \\ufffd"', "f", CONTEXT);
  assert.ok(parsed.kind === "ok");
  const { configuration } = parsed;
  const valueIn = (outcome: Outcome) => /"fake":"(.*?)"/.exec(JSON.stringify(outcome))?.[1];
  const printed: readonly (readonly [FileKind, string])[] = [
    ["crm text", printCrmText(configuration, CONTEXT.nodeIds)],
    ["cluster YAML", printClusterYaml(configuration)],
    ["CIB XML", printCib(configuration, CONTEXT)],
  ];
  for (const [kind, text] of printed) {
    const outcome = FORMATS.find((format) => format.kind === kind)?.read(text);
    assert.equal(outcome && valueIn(outcome), "–a\u00a0“b” \ufffd", kind);
  }
});

test("prose needs no quotes in YAML", () => {
  const text = "resources:\n  app:\n    agent: ocf:heartbeat:Dummy\n    description: Ana’s “new” site, 9–17\u00a0h\n";
  assert.equal(errorsOf(outcomeOf(parseClusterYaml(text, "f", CONTEXT))), "");
});

test("a mistyped score is not taken for a node attribute", () => {
  const read = (label: string) =>
    parseCrmText(`primitive a ocf:heartbeat:Dummy\nlocation l a rule ${label}: #uname eq lb2`, "f", CONTEXT);
  for (const label of ["--inf", "-infinty", "INFINTY", "-1.5", "1,000", "1e6"])
    assert.match(errorsOf(outcomeOf(read(label))), /^f:2:19: .* must be a score/, label);
  for (const label of ["pingd", "info", "score-%1"]) assert.equal(read(label).kind, "ok", label);
  const stored = read('"–inf"');
  assert.ok(stored.kind === "ok");
  assert.match(stored.warnings.map(formatProblem).join(), /node attribute named "–inf".*typographic dash/);
});

test("an invalid score in XML is refused, although Pacemaker would ignore it", () => {
  const rule = '<rule id="r" score="–INFINITY"><expression id="e" attribute="a" operation="defined"/></rule>';
  const location = `<rsc_location id="l" rsc="a">${rule}</rsc_location>`;
  const cib = `<cib><configuration><constraints>${location}</constraints></configuration></cib>`;
  for (const result of [parseCibXml(cib, "f", CONTEXT), parseCrmText(`xml ${location}`, "f", CONTEXT)])
    assert.match(errorsOf(outcomeOf(result)), /is not a valid score; the text has a typographic dash/);
});

test("the reader of the commands checks the settings of quorate.yaml as the daemon does", () => {
  const errors = (text: string) => errorsOf(outcomeOf(parseFileConfiguration(text, "f", { nodeIds: {} })));
  assert.match(errors(`${QUORATE_YAML}tokn: 2s\n`), /^f:10:1: unknown key "tokn"/);
  assert.match(errors(QUORATE_YAML.replace("prefer: lb1", "prefer: lb3")), /"lb3", which is not in the list/);
  assert.match(errors(QUORATE_YAML.replace("0.100", "0.12")), /^f:6:\d+: .*198\.18\.0\.12/);
  assert.equal(errors(QUORATE_YAML.replace(/nodes:.*(?=setup:)/s, "")), "");
});

test("a lookalike among the resources of quorate.yaml does not keep a node from restarting", () => {
  assert.equal(parseQuorateYaml(QUORATE_YAML.replace('"main"', "“gr\ufffdn”"), "f").kind, "ok");
});

test("an argument is refused where a lookalike would have been syntax", () => {
  for (const word of [
    "–inf:",
    "—force",
    "-–yes",
    "–",
    "ip=“192.0.2.1”",
    "“a",
    "a=1\u00a0b=2",
    "web\u00a0",
    "gr\ufffdn x",
  ])
    assert.match(findArgumentProblem(["x", word]) ?? "", /^argument 2, character \d+: .*(U\+[0-9A-F]{4}|UTF-8)/, word);
  assert.equal(findArgumentProblem(["description=“a” – b", "fake=9–17", "fake=5\u00a0GB", "Ana’s"]), undefined);
});

test("a secret loses its byte-order mark and its line end, and nothing else", () => {
  for (const text of [" pä ss ", " pä ss \n", "\ufeff pä ss \r\n", " pä ss \r", " pä ss \r\nnote\r\n"])
    assert.equal(firstLine(decodeText(Buffer.from(text))), " pä ss ");
});
