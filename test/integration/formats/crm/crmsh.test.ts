/** Compares our crm syntax with crmsh's on generated configurations. `TEST_SEED=N` selects other ones. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, it } from "node:test";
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
const PRIMITIVES = 100;

const EMPTY_CIB = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;

/**
 * Has crmsh put the text into an empty CIB file. Returns that CIB as we read it, and as crmsh prints it. Its `load`
 * cannot resolve a `$id-ref` within the file, and its shell removes the quotes from printed `xml`, so both are needed.
 */
function loadInCrmsh(text: string, method: "load" | "commands"): { readonly configuration: Configuration; readonly shown: string } {
  const directory = mkdtempSync(path.join(tmpdir(), "crmsh-"));
  const [cib, input, shown] = ["cib.xml", "input.crm", "shown.crm"].map((name) => path.join(directory, name));
  try {
    writeFileSync(cib as string, EMPTY_CIB);
    writeFileSync(input as string, text);
    const commands = method === "load" ? `load update ${input}` : text;
    const { stderr } = spawnSync(CRMSH, ["--force", "--display=plain", "--file=-"], {
      input: `options check-frequency never\nconfigure\n${commands}\ncommit\nrefresh\nsave ${shown}\n`,
      env: { ...process.env, CIB_file: cib, HOME: directory, PATH: `/usr/sbin:${process.env.PATH}` },
      encoding: "utf8",
    });
    if (process.env.DBG) writeFileSync("/tmp/cc/last." + method, text + stderr);
    const { configuration, problems } = readCib(readFileSync(cib as string, "utf8"), "cib.xml", { notes: false });
    assert.deepEqual(problems.map(formatProblem), []);
    assert.ok(configuration.resources.length > 0, `crmsh refused the text:\n${stderr.replace(/^(.*WARNING.*| .*)\n/gm, "")}`);
    return { configuration, shown: readFileSync(shown as string, "utf8") };
  } finally {
    rmSync(directory, { recursive: true });
  }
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
  const [actual, expected] = [meaningOf(ours), meaningOf(theirs)];
  const statements = text.replace(/\s\\\s*\n\s*/g, " ").split("\n");
  const differences = [...new Set([...actual.keys(), ...expected.keys()])]
    .filter((id) => !isDeepStrictEqual(actual.get(id), expected.get(id)))
    .map((id) => {
      const statement = statements.find((line) => line.split(/[\s:"]+/, 4).includes(id));
      return `${statement ?? id}\n  ours:  ${JSON.stringify(actual.get(id))}\n  crmsh: ${JSON.stringify(expected.get(id))}`;
    });
  assert.ok(differences.length === 0, differences.join("\n"));
}

for (const seed of [SEED * 2, SEED * 2 + 1]) {
  describe(`the configuration of seed ${seed}`, { skip }, () => {
    const text = `${generateStatements(seed, PRIMITIVES).join("\n")}\n`;
    let loaded: ReturnType<typeof loadInCrmsh> | undefined;
    const load = () => (loaded ??= loadInCrmsh(text, "commands"));

    it("means the same to us as to crmsh", () => assertSameMeaning(parse(text), load().configuration, text));

    it("means the same as crmsh prints it", () => {
      const { configuration, shown } = load();
      assertSameMeaning(parse(shown), configuration, shown);
    });

    it("means the same to crmsh as we print it", () => {
      const { configuration } = load();
      const printed = printCrmText(configuration, NODE_IDS, { secrets: true });
      assertSameMeaning(configuration, loadInCrmsh(printed, "load").configuration, printed);
    });
  });
}
