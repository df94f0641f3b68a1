/**
 * `main.js ROOT VERSION ARCHITECTURE [NODEJS-VERSION NODEJS-PREFIX]`: writes the man pages, the bash completions, the
 * licenses of the npm packages and the SBOM below ROOT. scripts/package/stage.sh runs it from the repository root.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { toolCompletion } from "./completion.js";
import { npmLicenses } from "./licenses.js";
import { isOwnName, manPages, programHelp } from "./man-pages.js";
import { shippedNpmPackages } from "./npm-packages.js";
import { softwareBillOfMaterials } from "./sbom.js";

const [root = "", version = "", architecture = "", nodejsVersion = "", nodejsPrefix = ""] = process.argv.slice(2);

function write(path: string, content: string | Buffer): void {
  const file = join(root, "usr/share", path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

/** Writes a program's bash completion. For a name that other packages use too, deploy/link-commands activates it. */
function writeCompletion(name: string, script: string): void {
  write(`${isOwnName(name) ? "bash-completion" : "quorate"}/completions/${name}`, script);
}

const programs = programHelp();
for (const { name, section, text } of manPages(programs)) {
  write(`man/man${section[0]}/${name}.${section}.gz`, gzipSync(text, { level: 9 }));
}
for (const name of ["crm", "quorate"])
  writeCompletion(name, readFileSync("deploy/bash-completion/crm", "utf8").replaceAll("@NAME@", name));
for (const [name, help] of programs) writeCompletion(name, toolCompletion(name, help));
// Its man page is a page of the reference, so it is not among the programs.
const certbotHelp = execFileSync("sh", [join(root, "usr/lib/quorate/bin/quorate-certbot"), "--help"], {
  encoding: "utf8",
});
writeCompletion("quorate-certbot", toolCompletion("quorate-certbot", certbotHelp));
const npmPackages = shippedNpmPackages([architecture]);
write("doc/quorate/licenses/npm-packages", npmLicenses(npmPackages));
write("quorate/sbom.cdx.json", softwareBillOfMaterials({ version, nodejsVersion, nodejsPrefix, npmPackages }));
