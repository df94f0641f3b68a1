/**
 * Builds the bundle that the commands share. bin/split-bundle.js loads it, and describes its format.
 *
 * A command uses a small share of the code that it imports. So esbuild splits the code into parts, and each part is
 * loaded when one of its exports is first read. A module must therefore not rely on the side effects of an import.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { build, transform } from "esbuild";
import { formatHeader } from "../bin/split-bundle.js";

/** The variables of proto/generated/messages.js that the definition of a type uses. */
const MESSAGE_SCOPE = "$root, $Reader, $Writer, $util, $Object, $undefined, $Error, $RangeError";

/** Returns the bundle's text and esbuild's metafile. `options` are esbuild's. */
export async function buildSplitBundle(options) {
  const messageParts = [];
  const { metafile, outputFiles } = await build({
    ...options,
    format: "esm",
    splitting: true,
    entryNames: "[name]-[hash]",
    plugins: [...options.plugins, messageTypes(messageParts)],
  });
  const parts = [...(await Promise.all(outputFiles.map(toCommonJs))), ...messageParts];
  const numbers = new Map(parts.map(({ name }, number) => [name, number]));
  const entries = Object.entries(metafile.outputs)
    .filter(([, { entryPoint }]) => options.entryPoints.includes(entryPoint))
    .map(([path, { entryPoint }]) => [entryPoint, numbers.get(basename(path))]);
  const texts = parts.map(({ code }) => {
    const numbered = code.replace(/"\.\/([\w-]+\.js)"/g, (literal, name) => numbers.get(name) ?? literal);
    return `(function (exports, require, module, __dirname) {\n${numbered}});\n`;
  });
  const body = texts.join("");
  const index = {
    digest: createHash("sha256").update(body).digest("hex"),
    entries: Object.fromEntries(entries),
    offsets: runningTotals(texts.map((text) => Buffer.byteLength(text))),
    lines: runningTotals(texts.map((text) => text.split("\n").length - 1)),
  };
  return { metafile, text: formatHeader(index) + body };
}

/** Returns a part whose named imports are lazy. esbuild adds the imports without names only to keep the order of effects. */
async function toCommonJs({ path, text }) {
  const { code } = await transform(text, { format: "cjs", target: "node26", supported: { "dynamic-import": false } });
  return {
    name: basename(path),
    code: code.replace(/^(var import_\w+ = require)\(/gm, "$1.lazily(").replace(/^require\("[^"]+"\);\n/gm, ""),
  };
}

/** Moves each generated type into a part of its own, which it adds to `parts`. A command uses few of the several hundred. */
function messageTypes(parts) {
  const extract = (_, type, body) => {
    const name = `message-${type}.js`;
    parts.push({ name, code: `module.exports = (${MESSAGE_SCOPE}) => {${body.replace(/^ +/gm, "")}};\n` });
    return `${type}: "./${name}",`;
  };
  const split = (code) =>
    code
      .replace(/^ {4}(\w+)\(\) \{$(.*?)^ {4}\},$/gms, extract)
      .replace("definitions[name]()", () => `require(definitions[name])(${MESSAGE_SCOPE})`);
  return {
    name: "one part for each message type",
    setup({ onLoad }) {
      onLoad({ filter: /\/proto\/generated\/messages\.js$/ }, ({ path }) => ({
        contents: split(readFileSync(path, "utf8")),
      }));
    },
  };
}

/** Returns 0, followed by the sum up to each number. */
function runningTotals(numbers) {
  let total = 0;
  return [0, ...numbers.map((number) => (total += number))];
}
