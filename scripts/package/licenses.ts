/** The license texts of npm packages, as one document. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { NpmPackage } from "./npm-packages.js";

export function npmLicenses(packages: readonly NpmPackage[]): string {
  return packages.map(({ directory }) => packageLicense(directory)).join(`\n${"-".repeat(80)}\n\n`);
}

/** Returns the package's license. Throws if it states none. */
function packageLicense(directory: string): string {
  const { name, version, license, author } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  const texts = readdirSync(directory)
    .sort()
    .filter((file) => /^(licen[sc]e|copying|notice)/i.test(file))
    .map((file) => readFileSync(join(directory, file), "utf8").trim());
  if (texts.length === 0) {
    if (!license) throw new Error(`${directory} states no license, so it cannot be distributed`);
    texts.push(`License: ${license}. Author: ${author?.name ?? author ?? "not stated"}. It has no license file.`);
  }
  return `${[`${name} ${version}`, ...texts].join("\n\n")}\n`;
}
