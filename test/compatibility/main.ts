/** `npm run fixtures`: adds the fixtures that a released commit lacks, by running that commit. It never replaces one. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PROJECT } from "../../lab/common/project.js";
import { buildRelease, checkoutOf, fixturesOf, RELEASES, type Release } from "./releases.js";

interface Part {
  /** The part exists if the release's fixtures have this entry. */
  readonly marker: string;
  /** The arguments for Node.js that write the part into the directory `output`. */
  readonly command: (release: Release, output: string) => readonly string[];
}

const SCRIPTS = "dist/test/compatibility";

const PARTS: readonly Part[] = [
  // The samples of messages need the codecs of the release, so its own script makes them.
  {
    marker: "schema.txt",
    command: (release, output) => [join(checkoutOf(release), SCRIPTS, "freeze-formats.js"), output],
  },
  {
    marker: "cluster",
    command: ({ commit }, output) => [join(PROJECT, SCRIPTS, "freeze-cluster.js"), commit, join(output, "cluster")],
  },
];

for (const release of RELEASES) {
  for (const { marker, command } of PARTS) {
    if (existsSync(join(fixturesOf(release), marker))) continue;
    buildRelease(release);
    const output = mkdtempSync(join(tmpdir(), "quorate-fixtures-"));
    try {
      execFileSync(process.execPath, command(release, output), { stdio: "inherit" });
      for (const entry of readdirSync(output))
        cpSync(join(output, entry), join(fixturesOf(release), entry), {
          recursive: true,
          force: false,
          errorOnExist: true,
        });
    } finally {
      rmSync(output, { recursive: true });
    }
    console.log(join(fixturesOf(release), marker));
  }
}
