/** The files through which the runner and its test processes communicate. */
import { join } from "node:path";

/** The environment variable with the temporary directory of the run. */
export const RUN_DIRECTORY = "QUORATE_TEST_RUN";

/** Returns the log of a test file's safety violations (lab/common/safety.ts). */
export function violationLogPath(runDirectory: string, testFile: string): string {
  return join(runDirectory, `${encodeURIComponent(testFile)}.violations`);
}
