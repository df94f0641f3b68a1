/** The clusters on which a page of the manual is tested. See "Test a page of the manual" in CONTRIBUTING.md. */
import type { Page, Step } from "./page.js";

export interface Variant {
  /** The page's file, and the cluster if that is not the one which the page shows. */
  readonly name: string;
  readonly page: Page;
}

/** Returns the page as it is written, and then the same for a pair if the page asks for that. */
export function listVariants(page: Page): Variant[] {
  const written = { name: page.file, page };
  if (!page.alsoAsPair) return [written];
  return [written, { name: `${page.file} (as a pair)`, page: { ...page, steps: page.steps.map(withoutThirdNode) } }];
}

function withoutThirdNode(step: Step): Step {
  return {
    ...step,
    machines: step.machines.filter((machine) => machine !== "lb3"),
    samples: step.samples.map((sample) => ({
      ...sample,
      text: sample.text.replaceAll("3 of 3 nodes", "2 of 2 nodes").replace(/(?<=\blb\d),? lb3\b/g, ""),
    })),
  };
}
