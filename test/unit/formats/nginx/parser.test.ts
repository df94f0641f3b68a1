import assert from "node:assert/strict";
import { test } from "node:test";
import { argumentsOf, parseDirectives, quoteWord, readStatements } from "../../../../src/formats/nginx/parser.js";

const outline = (text: string) => [...readStatements(text)].map(({ name, values }) => [name, ...values].join("|"));

test("words end where nginx ends them", () => {
  const cases = {
    "a /#b; c d;": ["a|/#b", "c|d"],
    "a '#; {' \"}\"; # b;\nc\n d # e\n;": ["a|#; {|}", "c|d"],
    "a $\u007bb}#c d}e it's; f;": ["a|$\u007bb}#c|d}e|it's", "f"],
    'a "\\"\\\\\\t\\d" b\\;c;': ['a|"\\\t\\d|b\\;c'],
    'if ($a = "b"){c;}d;': ["if|($a|=|b|)", "c", "d"],
    'a; b "c;': ["a"],
  };
  for (const [text, expected] of Object.entries(cases)) assert.deepEqual(outline(text), expected, text);
  const value = 'a "b" \\n\n;#';
  assert.deepEqual(argumentsOf("a", `a ${quoteWord(value)};`), [[value]]);
});

test("the code in a Lua block has no directives, and ends at its own brace", () => {
  const codes = [
    "n = #t",
    "t = {{}}; listen = 1;",
    "-- it's }\n",
    "s = '}\\'' .. \"{\"",
    "--[[ }\n]] s = [=[ ]] } ]=]",
  ];
  for (const code of codes) {
    const [server] = parseDirectives(`server { set_by_lua_block $a { ${code} } listen 80; } user web;`);
    assert.deepEqual(
      server?.children.map(({ name, children }) => [name, ...children]),
      [["set_by_lua_block"], ["listen"]],
      code,
    );
  }
});

test("Lua code without an end hides no directive", () => {
  const [lua, next] = readStatements("log_by_lua_block { [[ ; pid /a; }");
  assert.equal(lua?.body, "unreadable-lua");
  assert.deepEqual([next?.name, outline("log_by_lua_block { [[ ; pid /a; }").at(-1)], ["[[", "pid|/a"]);
});

test("the work is linear for any text", () => {
  for (const part of ["a{", "a_by_lua_block{[[", '"\\', "$", "[="])
    for (const start of ["", "a_by_lua_block{"])
      assert.ok(parseDirectives(start + part.repeat(200_000 / part.length)).length <= 1);
});
