import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** Relative to the compiled file in dist/test/unit/daemon. */
const FIXTURES = fileURLToPath(new URL("../../../../test/fixtures", import.meta.url));

export function agentFixture(name: string): string {
  return join(FIXTURES, "agents", name);
}
