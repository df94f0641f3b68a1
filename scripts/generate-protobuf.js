/**
 * Generates proto/generated from proto/*.proto. `npm run compile` runs it, and it does nothing if no input has changed.
 *
 * messages.js has the encoders and decoders. Its declarations use plain objects, because the codecs in src/wire check
 * every field. enums.js repeats the enums: messages.js takes about 40 ms to load, and the store worker needs only the
 * enums during daemon start-up.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const SCRIPT = fileURLToPath(import.meta.url);
const PROTO = join(SCRIPT, "../../proto");
const OUTPUT = join(PROTO, "generated");
const STAMP = join(OUTPUT, "inputs.sha256");

const sources = readdirSync(PROTO)
  .filter((file) => file.endsWith(".proto"))
  .sort()
  .map((file) => join(PROTO, file));
const digest = [...sources, SCRIPT, join(PROTO, "../package-lock.json")]
  .reduce((hash, file) => hash.update(readFileSync(file)), createHash("sha256"))
  .digest("hex");

if (!existsSync(STAMP) || readFileSync(STAMP, "utf8") !== digest) {
  mkdirSync(OUTPUT, { recursive: true });
  await writeMessages();
  await writeEnumsAndTypes();
  writeFileSync(STAMP, digest);
}

async function writeMessages() {
  const { default: pbjs } = await import("protobufjs-cli/pbjs.js");
  const omitted = ["create", "verify", "convert", "delimited", "typeurl", "comments"].map((part) => `--no-${part}`);
  const options = ["-t", "static-module", "-w", "esm", "-p", PROTO, "--force-number", ...omitted];
  const code = await promisify(pbjs.main)([...options, ...sources]);
  // An ES module can load protobufjs, which is CommonJS, only as a default import of the file with its extension.
  const protobufImport = /^import .*\$protobuf from .*/m;
  if (!protobufImport.test(code)) throw new Error("the output of pbjs does not import protobufjs as expected");
  const imported = code.replace(protobufImport, () => 'import $protobuf from "protobufjs/minimal.js";');
  write("messages.js", [defineLazily(imported)]);
}

/**
 * Returns the generated code with lazy type definitions. A program uses few of the several hundred types, so each is
 * set up when it is first used.
 */
function defineLazily(code) {
  const definition = /^ {4}quorate\.(\w+) = \(function\(\) \{$(.*?)^ {4}\}\)\(\);$/gms;
  const definitions = [...code.matchAll(definition)].map(([, name, body]) => `    ${name}() {${body}    },`);
  const namespace = "const quorate = {};";
  if (definitions.length === 0 || !code.includes(namespace))
    throw new Error("the output of pbjs does not define the types as expected");
  return `${code.replace(definition, "").replace(namespace, "const quorate = Object.create(new Proxy({}, { get }));")}
function get(_, name, types) {
    if (!Object.hasOwn(definitions, name)) return undefined;
    return Object.defineProperty(types, name, { value: define(name) })[name];
}

function define(name) {
    return definitions[name]();
}

const definitions = {
${definitions.join("\n")}
};`;
}

async function writeEnumsAndTypes() {
  const { default: protobuf } = await import("protobufjs");
  const definitions = protobuf.loadSync(sources).lookup("quorate").nestedArray;
  const enums = definitions.filter((definition) => definition instanceof protobuf.Enum);
  const messages = definitions.filter((definition) => definition instanceof protobuf.Type);
  write(
    "enums.js",
    enums.map(({ name, values }) => `export const ${name} = ${JSON.stringify(values, undefined, 2)};`),
  );
  write(
    "enums.d.ts",
    enums.map(({ name }) => `export const ${name}: Readonly<Record<string, number>>;`),
  );
  write("messages.d.ts", [
    'import type { Reader, Writer } from "protobufjs";',
    "export interface GeneratedMessage {",
    "  encode(message: object, writer?: Writer, depth?: number): Writer;",
    "  decode(input: Reader | Uint8Array): object;",
    "}",
    "export const quorate: {",
    ...messages.map(({ name }) => `  readonly ${name}: GeneratedMessage;`),
    "};",
  ]);
}

function write(file, lines) {
  writeFileSync(join(OUTPUT, file), `${["// Generated from proto/*.proto. Do not edit.", ...lines].join("\n")}\n`);
}
