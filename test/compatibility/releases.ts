/** The commits that people may run. See "Compatibility fixtures" in docs/internals/release-build.md. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../lab/common/project.js";

export interface Release {
  readonly commit: string;
  /** In its package.json. */
  readonly version: string;
}

export const FIRST_RELEASE: Release = { commit: "84332516", version: "0.1.0" };
const SECOND_RELEASE: Release = { commit: "4ff90db33", version: "0.1.0" };
export const THIRD_RELEASE: Release = { commit: "1206b27fe", version: "0.2.0" };
const FOURTH_RELEASE: Release = { commit: "37499cdb5", version: "0.3.0" };
const FIFTH_RELEASE: Release = { commit: "89eec79fe", version: "0.4.0" };
export const SIXTH_RELEASE: Release = { commit: "935b24243", version: "0.5.0" };
const SEVENTH_RELEASE: Release = { commit: "1205d511c", version: "0.6.0" };
const EIGHTH_RELEASE: Release = { commit: "2cb90b959", version: "0.7.0" };
const NINTH_RELEASE: Release = { commit: "5c6968a99", version: "0.8.0" };
const TENTH_RELEASE: Release = { commit: "bc549a14e", version: "0.9.0" };
const ELEVENTH_RELEASE: Release = { commit: "d7f2a2e83", version: "0.10.0" };
const TWELFTH_RELEASE: Release = { commit: "40e84dec9", version: "0.10.1" };
const THIRTEENTH_RELEASE: Release = { commit: "e2e291494", version: "0.10.2" };
export const PREVIOUS_RELEASE: Release = { commit: "760ed4570", version: "0.11.0" };

/** Oldest first. */
export const RELEASES: readonly Release[] = [
  FIRST_RELEASE,
  SECOND_RELEASE,
  THIRD_RELEASE,
  FOURTH_RELEASE,
  FIFTH_RELEASE,
  SIXTH_RELEASE,
  SEVENTH_RELEASE,
  EIGHTH_RELEASE,
  NINTH_RELEASE,
  TENTH_RELEASE,
  ELEVENTH_RELEASE,
  TWELFTH_RELEASE,
  THIRTEENTH_RELEASE,
  PREVIOUS_RELEASE,
];

export function fixturesOf({ commit }: Release): string {
  return join(PROJECT, "test/fixtures/releases", commit);
}

/** Returns the root of the release's checkout, which `buildRelease` creates. Its package includes the running Node.js. */
export function checkoutOf({ commit }: Release): string {
  return join(process.env.QUORATE_LAB_CACHE ?? "/var/cache/quorate-lab", `release-${commit}-node-${process.version}`);
}

export function packageOf(release: Release): string {
  return join(checkoutOf(release), "quorate.deb");
}

/** Builds the release and its Debian package from its commit, once. Call it outside the lab, which cannot reach npm. */
export function buildRelease(release: Release): void {
  const checkout = checkoutOf(release);
  if (existsSync(checkout)) return;
  console.log(`Building commit ${release.commit}`);
  mkdirSync(join(checkout, ".."), { recursive: true });
  const partial = mkdtempSync(`${checkout}.partial-`);
  const script = `
    git -C "$1" archive "$2" | tar -x || { echo "this clone lacks the commit $2: run git fetch --unshallow" >&2; exit 1; }
    chmod 755 .
    scripts/setup.sh --build
    npm run --silent build:unchecked
    export QUORATE_NODE_LICENSE=$1/deploy/nodejs/LICENSE
    mv "$(QUORATE_NODE=$3 scripts/package.sh --deb --fast)" quorate.deb`;
  try {
    execFileSync("bash", ["-euo", "pipefail", "-c", script, "bash", PROJECT, release.commit, process.execPath], {
      cwd: partial,
      stdio: ["ignore", "ignore", "inherit"],
    });
    renameSync(partial, checkout);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
}
