/**
 * Bundles tsc's output into the files that bin/command.js loads. Usage: node scripts/bundle.js
 *
 * For each command, dist/bundles gets COMMAND.cjs and a manifest, COMMAND.json, with its inputs and build time. Bundles
 * are not minified, so stack traces are readable without a source map.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { build } from "esbuild";
import { BUNDLES, COMMANDS, currentBundle, ROOT } from "../bin/command.js";

/** The programs whose start-up time matters. The others start from their modules. */
const BUNDLED = [
  "quorated",
  "executor-worker",
  "tool-server",
  "vip-handover",
  "ipc-worker",
  "store-worker",
  "crm",
  "crm_mon",
  "quorate-web",
  "web-analysis",
  "stonith_admin",
  "crm_simulate",
  "crm_attribute",
  "crm_master",
  "attrd_updater",
  "crm_node",
  "crm_failcount",
  "crm_resource",
  "cibadmin",
  "pacemakerd",
  "corosync-cfgtool",
  "corosync-quorumtool",
];

/** blessed and pino load files by computed names. dbus-native is large, and only systemd resources need it. */
const NOT_BUNDLED = ["blessed", "pino", "dbus-native"];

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
    onResolve({ filter: /^re2js$/ }, ({ path, namespace }) =>
      namespace === "lazy" ? { path, external: true } : { path, namespace: "lazy" },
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
};

const separateLibraries = {
  name: "libraries in their own bundles",
  setup({ onResolve }) {
    onResolve({ filter: new RegExp(`^(${Object.keys(LIBRARIES).join("|")})$`) }, ({ path, kind }) =>
      kind === "entry-point" ? undefined : { path: `./${LIBRARIES[path]}.cjs`, external: true },
    );
  },
};

const made = Date.now();
mkdirSync(BUNDLES, { recursive: true });
const { metafile, outputFiles } = await bundle();
const bundleInputs = (name) => Object.keys(metafile.outputs[relative(ROOT, join(BUNDLES, `${name}.js`))].inputs);
const written = outputFiles.flatMap(({ path, contents }) => {
  const command = basename(path, ".js");
  const inputs = [command, ...Object.values(LIBRARIES)].flatMap(bundleInputs);
  writeAtomically(`${command}.cjs`, contents);
  writeAtomically(`${command}.json`, JSON.stringify({ made, inputs: trackedInputs(inputs) }));
  if (!currentBundle(command))
    console.error(`${command} will not use its bundle: some of its modules have a modification time in the future`);
  return [`${command}.cjs`, `${command}.json`];
});
for (const file of readdirSync(BUNDLES)) if (!written.includes(file)) rmSync(join(BUNDLES, file));

function bundle() {
  return build({
    absWorkingDir: ROOT,
    entryPoints: Object.fromEntries([
      ...Object.entries(LIBRARIES).map(([specifier, name]) => [name, specifier]),
      ...BUNDLED.map((command) => [command, COMMANDS[command].module]),
    ]),
    write: false,
    outdir: BUNDLES,
    bundle: true,
    platform: "node",
    target: "node20",
    format: "cjs",
    external: NOT_BUNDLED,
    // A dynamic import would start the ES module loader.
    supported: { "dynamic-import": false },
    metafile: true,
    plugins: [separateLibraries, lazyRe2, omitChildProcess, moduleUrls],
    logLevel: "warning",
  });
}

/** The files whose mtimes reveal a stale bundle. npm's lock file stands in for packages, whose mtimes are fixed. */
function trackedInputs(inputs) {
  const own = inputs.filter((input) => !input.split("/").includes("node_modules") && !/^(none|lazy):/.test(input));
  const packages = "node_modules/.package-lock.json";
  return ["bin/command.js", ...own, ...(existsSync(join(ROOT, packages)) ? [packages] : [])];
}

/** Commands may be starting during a build, and must never read a partial file. */
function writeAtomically(name, text) {
  const temporary = join(BUNDLES, `${name}.${process.pid}`);
  writeFileSync(temporary, text);
  renameSync(temporary, join(BUNDLES, name));
}
