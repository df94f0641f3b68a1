import type { Lab } from "../lab.js";

/** One of the folders in examples/, as `npm run example` runs it. */
export interface Example {
  /** The argument of `npm run example`, which is usually the name of the folder. */
  readonly name: string;
  readonly title: string;
  /** Set if a program switches to another user, which is impossible in a lab without root. */
  readonly needsRoot?: true;
  /** For programs that Debian does not package. Returns how to install them, or undefined if they are installed. */
  readonly whyProgramsMissing?: () => string | undefined;
  /** Builds the example's machines in the lab and injects its faults. Resolves with the failed checks. */
  readonly run: (lab: Lab, log: (line: string) => void) => Promise<readonly string[]>;
}
