/** The syntax of keepalived.conf. */

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { UNDECODABLE_MESSAGE } from "../../../../src/core/model/text.js";
import { readStatements, type Statement } from "../../../../src/formats/keepalived/statements.js";

interface ReadResult {
  /** The statements on one line, such as `a 1 { b c }`. */
  readonly text: string;
  readonly errors: readonly string[];
}

function read(text: string, files: Readonly<Record<string, string>> = {}, node = "lb1"): ReadResult {
  const errors: string[] = [];
  const statements = readStatements(
    { file: "k.conf", text },
    {
      node,
      include: (file) => (files[file] === undefined ? [] : [{ file, text: files[file] }]),
      reportError: ({ file, line, column }, message) => errors.push(`${file}:${line}:${column}: ${message}`),
    },
  );
  return { text: formatStatements(statements), errors };
}

function formatStatements(statements: readonly Statement[]): string {
  return statements
    .map(({ keyword, values, block }) =>
      [keyword, ...values, ...(block ? [`{ ${formatStatements(block)} }`] : [])].join(" "),
    )
    .join("; ");
}

describe("keepalived.conf syntax", () => {
  const plain = "vrrp_instance VI { state MASTER; virtual_ipaddress { 198.18.0.100 dev eth0 } }";

  test("accepts any placement of whitespace, braces and comments", () => {
    for (const text of [
      "vrrp_instance VI {\n state MASTER\n virtual_ipaddress {\n 198.18.0.100 dev eth0\n }\n}",
      "vrrp_instance VI{\r\n\tstate  MASTER # 初始状态 }\r\n virtual_ipaddress { 198.18.0.100 dev eth0 } }",
      "! first\nvrrp_instance VI\n\n{\nstate\fMASTER!\nvirtual_ipaddress\n{ 198.18.0.100 dev eth0\n} # } {\n}",
      '\ufeffvrrp_instance VI { # caf\ufffd\u00a0“\x1b\nstate "MASTER"# it\'s\nvirtual_ipaddress {198.18.0.100 dev eth0}}',
    ]) {
      assert.deepEqual(read(text), { text: plain, errors: [] });
    }
  });

  test("keeps special characters inside quotes", () => {
    const script = read(`script "killall -0 haproxy || [ ! -e '/a b' ] # {" x'y z'\\ w`);
    assert.deepEqual(script, { text: "script killall -0 haproxy || [ ! -e '/a b' ] # { xy z w", errors: [] });
  });

  test("has single quotes and backslashes only in commands", () => {
    assert.deepEqual(read("auth_pass it's\\x\nstate 'MASTER'"), {
      text: "auth_pass it's\\x; state 'MASTER'",
      errors: [],
    });
  });

  test("takes typographic characters inside quotes as data", () => {
    assert.deepEqual(read('script "echo “a\u00a0–b”"'), { text: "script echo “a\u00a0–b”", errors: [] });
  });

  test("evaluates node conditions and parameters", () => {
    const text =
      // biome-ignore lint/suspicious/noTemplateCurlyInString: keepalived parameter syntax
      "$PRIO=100\n@lb2 $PRIO=90\npriority ${PRIO}\n@^lb1 state BACKUP\n@lb1 state MASTER\nrouter_id $NO $_INSTANCE";
    assert.equal(read(text).text, "priority 100; state MASTER; router_id $NO lb1");
    assert.equal(read(text, {}, "lb2").text, "priority 90; state BACKUP; router_id $NO lb2");
  });

  test("expands nested includes in place", () => {
    const files = { "a.conf": "state MASTER\ninclude b.conf", "b.conf": "priority 5" };
    assert.equal(
      read("vrrp_instance VI {\ninclude a.conf\n}\ninclude none/*.conf", files).text,
      "vrrp_instance VI { state MASTER; priority 5 }",
    );
  });
});

describe("syntax errors", () => {
  const cases: readonly (readonly [title: string, text: string, error: string])[] = [
    [
      "a missing closing brace",
      "vrrp_sync_group G {\n  group {\n}\n",
      "k.conf:1:1: the block of vrrp_sync_group is never closed: a } is missing",
    ],
    ["a block without a keyword", "virtual_server {\n{\n}\n}", "k.conf:2:1: expected a keyword before {"],
    [
      "a non-breaking space",
      "priority\u00a0150",
      "k.conf:1:9: found a non-breaking space (U+00A0): type a plain space",
    ],
    [
      "a non-breaking space after a condition",
      "@lb1\u00a0nopreempt",
      "k.conf:1:5: found a non-breaking space (U+00A0): type a plain space",
    ],
    ["typographic quotes", "script “a b”", `k.conf:1:8: found a typographic quote (U+201C): type a plain " or '`],
    ["a typographic dash", "weight –20", "k.conf:1:8: found a typographic dash (U+2013): type a plain -"],
    ["a mark of direction", "interface \u200eeth0", "k.conf:1:11: found an invisible character (U+200E): delete it"],
    ["a line separator", "interface \u2028eth0", "k.conf:1:11: the line contains a control character and is skipped"],
    ["a zero-width space", "nopreempt\u200b", "k.conf:1:10: found an invisible character (U+200B): delete it"],
    ["an undecodable byte in a value", 'script "/srv/caf\ufffd"', `k.conf:1:17: ${UNDECODABLE_MESSAGE}`],
    ["an unterminated quote", 'script "a b\nc', "k.conf:1:8: this quote is not closed on its line"],
    [
      "a missing include file",
      "\n include x.conf",
      "k.conf:2:2: include x.conf: the file does not exist or is not readable",
    ],
    [
      "a sequence",
      "~SEQ(A, 1, 3) x",
      'k.conf:1:1: "~SEQ(A," expands to several lines, which is not supported: write the lines out',
    ],
    [
      "a multi-line parameter",
      "$A= \\\nb 1 \\\nc",
      'k.conf:1:1: "$A=" expands to several lines, which is not supported: write the lines out',
    ],
  ];
  for (const [title, text, error] of cases) {
    test(title, () => assert.deepEqual(read(text).errors, [error]));
  }

  test("an include cycle", () => {
    const files = { "a.conf": "a 1\ninclude b.conf", "b.conf": "b 1\ninclude a.conf" };
    const message = "b.conf:2:1: include cycle: a.conf -> b.conf -> a.conf";
    assert.deepEqual(read("include a.conf\nc 1", files), { text: "a 1; b 1; c 1", errors: [message] });
  });

  test("includes that would expand to millions of lines", () => {
    const names = Array.from({ length: 30 }, (_, index) => `f${index}`);
    const files = Object.fromEntries(names.map((name, index) => [name, `include f${index + 1}\n`.repeat(2)]));
    assert.match(read("include f0", { ...files, f30: "a\n" }).errors.join(), /more than 100000 lines/);
  });
});
