/** Converts every CIB of the scheduler corpus to each format and back. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";
import * as fc from "fast-check";
import type { Configuration } from "../../src/core/cib/configuration.js";
import { restoreIds } from "../../src/core/cib/editing/restore-ids.js";
import { compareNames } from "../../src/core/model/names.js";
import { printCib } from "../../src/formats/cib-xml/printer.js";
import { readCib } from "../../src/formats/cib-xml/reader.js";
import { printClusterYaml } from "../../src/formats/cluster-yaml/parser.js";
import { printCrmText, readCrmText } from "../../src/formats/crm/parser.js";
import { configurationShape, readValidCib } from "../unit/formats/cib-xml/cib-comparison.js";
import { readClusterYaml } from "../unit/formats/read-yaml.js";
import { SUITE, skipWithoutSuite as skip } from "./suite.js";

const CIBS = path.join(SUITE, "xml");

/** The readers refuse bundles. */
function readableFiles(): string[] {
  return readdirSync(CIBS).filter((file) => !readFileSync(path.join(CIBS, file), "utf8").includes("<bundle "));
}

test("every CIB of the corpus survives a round trip through XML", { skip }, () => {
  const files = readableFiles();
  assert.ok(files.length > 500);
  for (const file of files) {
    const text = readFileSync(path.join(CIBS, file), "utf8");
    const printed = printCib(readValidCib(text, file));
    assert.deepEqual(configurationShape(printed), configurationShape(text), file);
    assert.deepEqual(readValidCib(printed), readValidCib(text, file), file);
  }
});

/** Sorts objects by id, which is the order in which crm syntax is printed. */
function sortObjects({ xmlNotes: _, ...configured }: Configuration): Configuration {
  const byId = <T extends { readonly id?: string }>(list: readonly T[]) =>
    [...list].sort((a, b) => compareNames(a.id ?? "", b.id ?? ""));
  const { resources, constraints, fencingTopology, templates = [], tags = [] } = configured;
  return {
    ...configured,
    resources: byId(resources),
    constraints: byId(constraints),
    fencingTopology: byId(fencingTopology),
    templates: byId(templates),
    tags: byId(tags),
  };
}

test("every configuration of the corpus survives a round trip through YAML and crm syntax", { skip }, () => {
  for (const file of readableFiles()) {
    const { xmlNotes: _, ...configured } = readValidCib(readFileSync(path.join(CIBS, file), "utf8"), file);
    const yaml = readClusterYaml(printClusterYaml(configured), file);
    assert.deepEqual([yaml.problems, yaml.configuration], [[], configured], file);
    const crm = readCrmText(printCrmText(configured, {}, { secrets: true }), file);
    assert.deepEqual(
      [crm.problems, sortObjects(restoreIds(crm.configuration, configured))],
      [[], sortObjects(configured)],
      file,
    );
  }
});

test("a damaged CIB is read or refused, and never throws", { skip }, async () => {
  const texts = readdirSync(CIBS)
    .filter((_, index) => index % 40 === 0)
    .map((file) => readFileSync(path.join(CIBS, file), "utf8"));
  const damage = fc.record({
    text: fc.constantFrom(...texts),
    cuts: fc.array(
      fc.tuple(fc.nat(), fc.nat(12), fc.constantFrom("", '"', "<", "/>", "id-ref", "&", "-1", "rule", "é")),
      {
        minLength: 1,
        maxLength: 4,
      },
    ),
    swap: fc.constantFrom<[string, string]>(
      ["name", "id"],
      ["nvpair", "rule"],
      ["primitive", "clone"],
      ["rsc", "score"],
      ["0", "x"],
      ["id=", "id-ref="],
      ["class", "template"],
    ),
  });
  await fc.assert(
    fc.property(damage, ({ text, cuts, swap }) => {
      const words = text.split(swap[0]);
      const swapped = words.length > 2 ? [words[0], words.slice(1).join(swap[1])].join(swap[1]) : text;
      const damaged = cuts.reduce((current, [position, length, replacement]) => {
        const at = position % current.length;
        return current.slice(0, at) + replacement + current.slice(at + length);
      }, swapped);
      for (const variant of [damaged, swapped]) {
        const { configuration, problems } = readCib(variant, "cib.xml");
        if (problems.length === 0) printCib(configuration);
      }
    }),
    { numRuns: 150 },
  );
});
