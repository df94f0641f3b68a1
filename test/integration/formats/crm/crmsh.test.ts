/** Compares our crm syntax with crmsh's on generated configurations. `TEST_SEED=N` selects other ones. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, describe, it } from "node:test";
import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { readCib } from "../../../../src/formats/cib-xml/reader.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { printCrmText, readCrmText } from "../../../../src/formats/crm/parser.js";
import { generateStatements, NODE_IDS } from "./generate.js";
import { meaningOf } from "./meaning.js";

const CRMSH = "/usr/sbin/crm";
const skip = !existsSync("/usr/share/crmsh") && "not installed: crmsh";
const SEED = Number(process.env.TEST_SEED ?? 1);
const PRIMITIVES = 60;

const EMPTY_CIB = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9"
  epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;

const directory = mkdtempSync(path.join(tmpdir(), "crmsh-"));
after(() => rmSync(directory, { recursive: true }));

/** Runs commands at crmsh's `configure` level on a CIB, and returns the result of `save`, which takes `format`. */
function runCrmsh(cibText: string, commands: string, format: "xml" | ""): string {
  const cib = path.join(directory, "cib.xml");
  const saved = path.join(directory, "saved");
  writeFileSync(cib, cibText);
  rmSync(saved, { force: true });
  // Nothing is committed, because the verification of random constraints can take minutes.
  const { stderr } = spawnSync(CRMSH, ["--force", "--display=plain", "--file=-"], {
    input: `options check-frequency never\nconfigure\n${commands}\nsave ${format} ${saved}\nrefresh\n`,
    env: { ...process.env, CIB_file: cib, HOME: directory, PATH: `/usr/sbin:${process.env.PATH}` },
    encoding: "utf8",
  });
  // While crmsh prints an object, it reports errors for forms that it then prints as XML instead.
  if (commands !== "") assert.deepEqual(stderr.match(/^.*(ERROR|Traceback).*$/gm), null);
  return readFileSync(saved, "utf8");
}

function readXml(text: string): Configuration {
  const { configuration, problems } = readCib(text, "cib.xml", { notes: false });
  assert.deepEqual(problems.map(formatProblem), []);
  return configuration;
}

function parse(text: string): Configuration {
  const { configuration, problems } = readCrmText(text, "input.crm", NODE_IDS);
  const lines = text.split("\n");
  assert.deepEqual(
    problems.map((problem) => `${formatProblem(problem)}\n${lines[problem.line - 1]}`),
    [],
  );
  return configuration;
}

/** Reports each object that differs, with its statement. */
function assertSameMeaning(ours: Configuration, theirs: Configuration, text: string): void {
  const actual = meaningOf(ours);
  const expected = meaningOf(theirs);
  const statements = text.replace(/\s\\\s*\n\s*/g, " ").split("\n");
  const differences = [...new Set([...actual.keys(), ...expected.keys()])]
    .filter((id) => !isDeepStrictEqual(actual.get(id), expected.get(id)))
    .map((id) => {
      const statement = statements.find((line) => line.split(/[\s:"]+/, 4).includes(id));
      const [our, their] = [actual, expected].map((meaning) => JSON.stringify(meaning.get(id)));
      return `${statement ?? id}\n  ours:  ${our}\n  crmsh: ${their}`;
    });
  assert.ok(differences.length === 0, differences.join("\n"));
}

for (const printable of [true, false]) {
  const seed = SEED * 2 + Number(printable);
  describe(`the configuration of seed ${seed}`, { skip }, () => {
    const text = `${generateStatements(seed, PRIMITIVES, { printable }).join("\n")}\n`;
    let cachedXml: string | undefined;
    // The statements are given as commands, because crmsh's `load` cannot resolve a `$id-ref` within its file.
    const xml = () => (cachedXml ??= runCrmsh(EMPTY_CIB, text, "xml"));

    it("means the same to us as to crmsh", () => assertSameMeaning(parse(text), readXml(xml()), text));

    if (printable)
      it("means the same as crmsh prints it", () => {
        const shown = runCrmsh(xml(), "", "");
        assertSameMeaning(parse(shown), readXml(xml()), shown);
      });

    it("means the same to crmsh as we print it", () => {
      const configuration = parse(text);
      const printed = printCrmText(configuration, NODE_IDS, { secrets: true });
      const file = path.join(directory, "ours.crm");
      writeFileSync(file, printed);
      assertSameMeaning(configuration, readXml(runCrmsh(EMPTY_CIB, `load update ${file}`, "xml")), printed);
    });
  });
}
