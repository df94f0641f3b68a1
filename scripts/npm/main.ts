/** Writes the files that only the npm package has: the licenses of the bundled libraries, and the feature level. */
import { readdirSync, writeFileSync } from "node:fs";
import { supportedLevel } from "../../src/core/cib/revisions/feature-level.js";
import { npmLicenses } from "../package/licenses.js";
import { shippedNpmPackages } from "../package/npm-packages.js";

const architectures = readdirSync("dist/bundles").flatMap((file) => /^koffi-(\w+)\.node$/.exec(file)?.[1] ?? []);
writeFileSync("dist/bundled-licenses.txt", npmLicenses(shippedNpmPackages(architectures)));
writeFileSync("dist/feature-level", `${supportedLevel()}\n`);
