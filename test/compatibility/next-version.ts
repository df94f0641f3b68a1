/**
 * Builds a "next version" of Quorate from the working tree, with one more feature level. Its changes are those that
 * "Mixed versions" in docs/internals/replication.md asks of a developer:
 *
 * - The cluster property `change-ticket`. An older version takes it for a custom property.
 * - The field `ticket` of a revision, which records that property in each later change. An older version cannot decode it.
 * - A field in every heartbeat, in every request to the witness and in every answer, and the next minor version of the
 *   protocol. An older version must tolerate them.
 */
import { chmodSync, cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrFail } from "../../lab/common/command.js";
import { PROJECT } from "../../lab/common/project.js";
import { supportedLevel } from "../../src/core/cib/revisions/feature-level.js";
import { PROTOCOL } from "../../src/wire/frames.js";

export const NEXT_VERSION = "99.0.0";
export const NEXT_LEVEL = supportedLevel() + 1;

const SOURCES = [
  "alert-agents",
  "bin",
  "package-lock.json",
  "proto",
  "resource-agents",
  "scripts/bundle.js",
  "scripts/generate-protobuf.js",
  "src",
  "systemd",
];

/** `$&` in a replacement stands for the text that was found. A pattern must match once, unless `places` says otherwise. */
type Change = readonly [find: RegExp, replacement: string, places?: number];

/** One change for each file. */
const PATCH: Readonly<Record<string, Change>> = {
  "package.json": [/"version": ".*"/, `"version": "${NEXT_VERSION}"`],
  "tsconfig.json": [/"include": .*\]/, '"include": ["src"]'],
  "src/core/cib/revisions/feature-level.ts": [
    /const FEATURES: readonly Feature\[\] = \[[^;]*(?=\];)/,
    `$&
    { level: ${NEXT_LEVEL}, name: "the ticket of a revision", path: ["ticket"] },
    { level: ${NEXT_LEVEL}, name: "change-ticket", path: ["configuration", "properties", "**", "change-ticket"] },`,
  ],
  "src/core/cib/options/registry.ts": [
    /option\("cluster-name",/,
    'option("change-ticket", TEXT, "", "The ticket under which the following changes are made."), $&',
  ],
  "src/core/cib/revisions/revision.ts": [/export interface Revision \{/, "$& readonly ticket?: string;"],
  "proto/revision.proto": [/message Revision \{/, "$& optional string ticket = 1000;"],
  "src/wire/codecs/revision.ts": [/record<Revision>\(\{/, "$& ticket: optional(text),"],
  "src/core/node/config/commit.ts": [
    /const revision = withFeatureLevel\(context, \{/,
    `const isLevelInUse = context.dc.replication.revision.featureLevel === ${NEXT_LEVEL};
    const ticket = effectiveValues(draft.configuration.properties)["change-ticket"];
    $& ...(isLevelInUse && ticket ? { ticket } : {}),`,
  ],
  "src/core/membership/heartbeat.ts": [/export interface PeerInfo \{/, "$& readonly edition?: string;"],
  "proto/heartbeat.proto": [/message PeerInfo \{/, "$& optional string edition = 1000;"],
  "src/wire/codecs/heartbeat.ts": [/record<PeerInfo>\(\{/, "$& edition: optional(text),"],
  "src/core/node/peers/peer-info.ts": [/version: state\.settings\.version,/, '$& edition: "next",'],
  "src/core/witness/messages.ts": [/export interface Witness(Request|Response) \{/, "$& readonly edition?: string;", 2],
  "proto/witness.proto": [/message Witness(Request|Response) \{/, "$& optional string edition = 1000;", 2],
  "src/wire/codecs/witness.ts": [/ (request|response): \{/, "$& edition: optional(text),", 2],
  "src/core/witness/client.ts": [/const request: WitnessRequest = \{/, '$& edition: "next",'],
  "src/core/witness/arbiter.ts": [/const response = \{/, '$& edition: "next",'],
  "src/wire/frames.ts": [/(?<=const PROTOCOL = \{ major: \d+, minor: )\d+/, `${PROTOCOL.minor + 1}`],
};

/** Returns the new text of each changed file. Throws unless each change applies in the expected number of places. */
export function patchedFiles(): readonly { readonly file: string; readonly text: string }[] {
  return Object.entries(PATCH).map(([file, [find, replacement, places = 1]]) => {
    const original = readFileSync(join(PROJECT, file), "utf8");
    const pattern = new RegExp(find, "g");
    const matches = original.match(pattern)?.length ?? 0;
    if (matches !== places)
      throw new Error(`${file} has ${matches} matches of ${find}; update PATCH in test/compatibility/next-version.ts`);
    return { file, text: original.replace(pattern, replacement) };
  });
}

/** Builds the next version in an empty directory, with the layout of a checkout. Rejects if it does not compile. */
export async function buildNextVersion(directory: string): Promise<void> {
  // Some of the daemon's workers do not run as root.
  chmodSync(directory, 0o755);
  for (const source of SOURCES)
    cpSync(join(PROJECT, source), join(directory, source), { recursive: true, verbatimSymlinks: true });
  symlinkSync(join(PROJECT, "node_modules"), join(directory, "node_modules"));
  for (const { file, text } of patchedFiles()) writeFileSync(join(directory, file), text);
  await runOrFail(["npm", "--prefix", directory, "run", "--silent", "build"], { timeoutMs: 900_000 });
}
