/** Every scenario produces the output recorded in its file. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../sim/scenario/run.js";

const FOLDER = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario");

describe("scenarios", () => {
  for (const file of readdirSync(FOLDER, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".scn"),
  )) {
    it(file, () => {
      const text = readFileSync(join(FOLDER, file), "utf8");
      assert.equal(runScenario(text, productionCore, readConfiguration).text, text);
    });
  }
});
