/**
 * Bundles tsc's output into the files that bin/command.js loads. Usage: node scripts/bundle.js
 *
 * For each command, dist/bundles gets a manifest, COMMAND.json, that names its bundle. BUNDLE.inputs has the bundle's
 * inputs and build time. The packages ship only that directory, so bundles must not load anything from node_modules or
 * dist/src. Our own functions keep their names, so stack traces are readable without a source map.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { build, transformSync } from "esbuild";
import { SPLIT_BUNDLE } from "../bin/code-cache.js";
import { BUNDLES, COMMANDS, currentBundle, ROOT } from "../bin/command.js";
import { buildSplitBundle } from "./split-bundle.js";

/** These consist mostly of the same modules, and must start fast. See split-bundle.js. */
const SHARING = Object.keys(COMMANDS).filter((command) =>
  /^(crm|cib|attrd_updater|stonith_admin|iso8601|corosync-|pacemaker|tool-server)/.test(command),
);
const SHARED_BUNDLE = basename(SPLIT_BUNDLE, ".cjs");

/** Returns the name of the command's bundle. Programs with the same module share a bundle too. */
function bundleName(command) {
  if (SHARING.includes(command)) return SHARED_BUNDLE;
  return Object.keys(COMMANDS).find((other) => COMMANDS[other].module === COMMANDS[command].module);
}

/** The optional dependencies of blessed for a widget that Quorate does not use. */
const NOT_BUNDLED = ["term.js", "pty.js"];

/** koffi's loader only chooses a native module, but makes Node.js load 1 MiB of its own modules in every process. */
const nativeKoffi = {
  name: "koffi without its loader",
  setup({ onLoad, onResolve }) {
    const file = '__dirname + "/koffi-" + process.arch + ".node"';
    onResolve({ filter: /^koffi$/ }, ({ path }) => ({ path, namespace: "native" }));
    onLoad({ filter: /./, namespace: "native" }, () => ({ contents: `module.exports = require(${file});` }));
  },
};

/** blessed's description of xterm, which it uses if the system has none for the terminal. */
const TERMINAL_FILES = ["xterm", "xterm.termcap"];

/** blessed loads its widgets by computed names, which esbuild resolves only with an extension. */
const blessedFiles = {
  name: "blessed's widgets and terminal descriptions",
  setup({ onLoad }) {
    onLoad({ filter: /\/blessed\/lib\/(widget|tput)\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8")
        .replace("'./widgets/' + file", "'./widgets/' + file + '.js'")
        .replaceAll("'/../usr/", "'/"),
    }));
  },
};

/** Commander needs child_process only for external subcommands, which Quorate does not use. Omitting it saves 4 ms. */
const omitChildProcess = {
  name: "commander without child_process",
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^node:child_process$/ }, ({ importer }) =>
      /commander.lib/.test(importer) ? { path: "none", namespace: "none" } : undefined,
    );
    onLoad({ filter: /./, namespace: "none" }, () => ({ contents: "" }));
  },
};

/** Keeps `import.meta.url` pointing at each module's own file, which is how modules find the project's other files. */
const moduleUrls = {
  name: "import.meta.url",
  setup({ onLoad }) {
    onLoad({ filter: /\/dist\/src\/.*\.js$/ }, ({ path }) => {
      const url = `require("node:url").pathToFileURL(__dirname + ${JSON.stringify(`/${relative(BUNDLES, path)}`)}).href`;
      return { contents: readFileSync(path, "utf8").replaceAll("import.meta.url", url) };
    });
  },
};

/** Loading re2js takes about 10 ms and few commands compile a pattern, so bundles load it on first use. */
const lazyRe2 = {
  name: "re2js on first use",
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^re2js$/ }, ({ path, namespace, kind }) =>
      namespace === "lazy" || kind === "entry-point" ? undefined : { path, namespace: "lazy" },
    );
    onLoad({ filter: /./, namespace: "lazy" }, () => ({
      contents: 'export const RE2JS = { compile: (source) => require("re2js").RE2JS.compile(source) };',
    }));
  },
};

/**
 * Large libraries, each in a bundle of its own, by import specifier. Node.js parses a whole file before it runs any of
 * it, so a command that needs them only for some inputs would otherwise always pay for them.
 */
const LIBRARIES = {
  "#messages": "messages",
  yaml: "yaml",
  "protobufjs/minimal.js": "protobuf",
  xpath: "xpath",
  "@xmldom/xmldom": "xmldom",
  re2js: "re2js",
  pino: "pino",
  blessed: "blessed",
  "dbus-native": "dbus",
};

const separateLibraries = (specifiers) => ({
  name: "libraries in their own bundles",
  setup({ onResolve }) {
    onResolve({ filter: new RegExp(`^(${specifiers.join("|")})$`) }, ({ path, kind }) =>
      kind === "entry-point" ? undefined : { path: `./${LIBRARIES[path]}.cjs`, external: true },
    );
  },
});

const ESBUILD_OPTIONS = {
  absWorkingDir: ROOT,
  write: false,
  outdir: BUNDLES,
  bundle: true,
  platform: "node",
  target: "node26",
  metafile: true,
  external: NOT_BUNDLED,
  logLevel: "warning",
};

const made = Date.now();
mkdirSync(BUNDLES, { recursive: true });
const [{ metafile, outputFiles }, shared] = await Promise.all([bundle(), bundleSharing()]);
const bundleInputs = (name) =>
  Object.keys(
    (name === SHARED_BUNDLE ? shared.metafile : metafile.outputs[relative(ROOT, join(BUNDLES, `${name}.js`))]).inputs,
  );
const written = outputFiles.map(({ path, text }) => {
  const name = basename(path, ".js");
  return writeAtomically(`${name}.cjs`, withDigest(compact(name, text)));
});
written.push(writeAtomically(SPLIT_BUNDLE, shared.text));
for (const file of TERMINAL_FILES) {
  written.push(writeAtomically(file, readFileSync(join(ROOT, "node_modules/blessed/usr", file))));
}
for (const architecture of ["x64", "arm64"]) {
  const module = join(ROOT, `node_modules/@koromix/koffi-linux-${architecture}/linux_${architecture}/koffi.node`);
  if (existsSync(module)) written.push(writeAtomically(`koffi-${architecture}.node`, readFileSync(module)));
}
for (const name of new Set(Object.keys(COMMANDS).map(bundleName))) {
  const inputs = trackedInputs([name, ...Object.values(LIBRARIES)].flatMap(bundleInputs));
  written.push(writeAtomically(`${name}.cjs.inputs`, JSON.stringify({ made, inputs })));
}
for (const command of Object.keys(COMMANDS)) {
  written.push(writeAtomically(`${command}.json`, JSON.stringify({ file: `${bundleName(command)}.cjs` })));
  if (!currentBundle(command))
    console.error(`${command} will not use its bundle: some of its modules have a modification time in the future`);
}
for (const file of readdirSync(BUNDLES)) if (!written.includes(file)) rmSync(join(BUNDLES, file));
execFileSync(process.execPath, [join(ROOT, "bin/code-cache.js"), BUNDLES], { stdio: "inherit" });
const dashboard = await bundleDashboard();
writeFileSync(
  join(ROOT, "dist/bundled-packages.json"),
  JSON.stringify(bundledPackages(metafile, shared.metafile, dashboard.metafile)),
);

/** Returns the directories of the npm packages that the builds have read, for their licenses and the SBOM. */
function bundledPackages(...metafiles) {
  const files = metafiles.flatMap(({ inputs }) => Object.keys(inputs));
  const directories = files.flatMap(
    (file) => /node_modules\/(.*node_modules\/)?(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [],
  );
  return [...new Set(directories)].sort();
}

/**
 * Returns the bundle's text, minified if it consists mostly of libraries, because V8 keeps all source code in memory.
 * Functions keep their names, except in the generated codecs.
 */
function compact(name, text) {
  if (![...Object.values(LIBRARIES), "quorate-web"].includes(name)) return text;
  const minifyIdentifiers = name === LIBRARIES["#messages"];
  // Node.js prints the whole line of an uncaught error.
  const options = { minifyWhitespace: true, minifySyntax: true, minifyIdentifiers, lineLimit: 200, target: "node26" };
  // One character outside ASCII in a comment would double the size. The packages have the licenses in a file.
  return transformSync(text, { ...options, legalComments: "none" }).code;
}

/** Returns the text followed by its digest, which ties a code cache to its bundle (bin/code-cache.js). */
function withDigest(text) {
  return `${text}// ${createHash("sha256").update(text).digest("hex")}\n`;
}

/** Builds the files that quorate-web serves to browsers into dist/dashboard. */
function bundleDashboard() {
  return build({
    absWorkingDir: join(ROOT, "src/web/dashboard"),
    entryPoints: ["main.tsx", "style.css", "index.html", "icon.svg"],
    loader: { ".html": "copy", ".svg": "copy" },
    outdir: join(ROOT, "dist/dashboard"),
    bundle: true,
    minify: true,
    metafile: true,
    target: "es2022",
    logLevel: "warning",
  });
}

function bundle() {
  const programs = Object.keys(COMMANDS).filter((command) => !SHARING.includes(command));
  return build({
    ...ESBUILD_OPTIONS,
    entryPoints: Object.fromEntries([
      ...Object.entries(LIBRARIES).map(([specifier, name]) => [name, specifier]),
      ...programs.map((command) => [bundleName(command), COMMANDS[command].module]),
    ]),
    format: "cjs",
    // A dynamic import would start the ES module loader.
    supported: { "dynamic-import": false },
    plugins: [nativeKoffi, lazyRe2, separateLibraries(Object.keys(LIBRARIES)), blessedFiles, moduleUrls],
  });
}

function bundleSharing() {
  const rareLibraries = Object.keys(LIBRARIES).filter((specifier) => !/^#messages|^protobufjs/.test(specifier));
  return buildSplitBundle({
    ...ESBUILD_OPTIONS,
    // Every command imports all codecs, and uses few. As an entry point, each gets a part of its own.
    entryPoints: [
      ...new Set(SHARING.map((command) => COMMANDS[command].module)),
      ...globSync("dist/src/wire/codecs/*.js", { cwd: ROOT }).sort(),
    ],
    plugins: [nativeKoffi, separateLibraries(rareLibraries), omitChildProcess, moduleUrls],
  });
}

/**
 * Returns the files whose mtimes reveal a stale bundle. npm's lock file stands in for packages, whose mtimes are fixed.
 */
function trackedInputs(inputs) {
  const own = inputs.filter(
    (input) => !input.split("/").includes("node_modules") && !/^(none|lazy|native):/.test(input),
  );
  const packages = "node_modules/.package-lock.json";
  return ["bin/command.js", ...own, ...(existsSync(join(ROOT, packages)) ? [packages] : [])];
}

/** Writes a file and returns its name. Commands may start during a build, and must never read a partial file. */
function writeAtomically(name, text) {
  const temporary = join(BUNDLES, `${name}.${process.pid}`);
  writeFileSync(temporary, text);
  renameSync(temporary, join(BUNDLES, name));
  return name;
}
