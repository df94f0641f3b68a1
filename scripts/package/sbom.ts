/** The software bill of materials of a package, in CycloneDX 1.5. It has no time or serial number, to be reproducible. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { NpmPackage } from "./npm-packages.js";

interface Contents {
  readonly version: string;
  /** Empty if the package runs on the distribution's Node.js. */
  readonly nodejsVersion: string;
  /** The directory that contains bin/node. */
  readonly nodejsPrefix: string;
  readonly npmPackages: readonly NpmPackage[];
}

export function softwareBillOfMaterials({ version, nodejsVersion, nodejsPrefix, npmPackages }: Contents): string {
  const nodejs = {
    type: "platform",
    name: "node",
    version: nodejsVersion,
    purl: `pkg:generic/node@${nodejsVersion}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${nodejsVersion}:*:*:*:*:*:*:*`,
    licenses: [{ expression: "MIT" }],
  };
  // npm installs a version several times if its dependents cannot share one directory.
  const libraries = new Map(npmPackages.map(npmComponent).map((component) => [component.purl, component]));
  const document = {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: {
      component: { type: "application", name: "quorate", version, licenses: [{ expression: "Apache-2.0" }] },
    },
    components: [...(nodejsVersion ? [nodejs, ...condaComponents(nodejsPrefix)] : []), ...libraries.values()],
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}

function npmComponent({ name, version, integrity, license }: NpmPackage) {
  return {
    type: "library",
    name,
    version,
    purl: `pkg:npm/${name.replace("@", "%40")}@${version}`,
    hashes: [{ alg: "SHA-512", content: Buffer.from(integrity.replace("sha512-", ""), "base64").toString("hex") }],
    licenses: license ? [{ expression: license }] : [],
  };
}

/** Returns the packages that scripts/release/conda-runtime.sh has assembled the runtime from, if it did. */
function condaComponents(prefix: string) {
  const file = join(prefix, "PACKAGES");
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  return lines.map((line) => {
    const [name, version, build, expression] = line.split("\t");
    const purl = `pkg:conda/${name}@${version}?build=${build}&channel=conda-forge`;
    return { type: "library", name, version, purl, licenses: [{ expression }] };
  });
}
