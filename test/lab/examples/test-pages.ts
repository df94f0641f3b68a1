/** Runs the examples in the manual. See "Test a page of the manual" in CONTRIBUTING.md. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readTestedPages } from "../../../lab/manual/page.js";
import { runPage } from "../../../lab/manual/run-page.js";
import { listVariants } from "../../../lab/manual/variants.js";
import { whyLabUnavailable } from "../../../lab/namespaces/isolation.js";
import { whySystemdLabUnavailable } from "../../../lab/systemd/host.js";

/** `test:full` runs this page, and the nightly suite the others. */
export const POSTGRESQL_GUIDE = "docs/how-to/postgresql.md";

export function testPages(isSelected: (file: string) => boolean): void {
  const pages = readTestedPages().filter(({ file }) => isSelected(file));
  assert.notEqual(pages.length, 0, "no page is selected");
  for (const { name, page } of pages.flatMap(listVariants)) {
    const skip = whyLabUnavailable() ?? (page.lab === "systemd" ? whySystemdLabUnavailable() : undefined);
    test(`the examples in ${name} work, and print the documented output`, { skip }, async () => {
      const transcript: string[] = [];
      const errors = await runPage(page, (text) => transcript.push(text));
      // The runner shortens a long message, so it has only the steps that failed.
      const steps = transcript.join("\n").split(/^(?=--- \S+:\d+ )/m);
      const failedSteps = steps.filter((step) => errors.some((error) => step.includes(error)));
      assert.equal(errors.length, 0, [...errors, ...failedSteps].join("\n"));
    });
  }
}
