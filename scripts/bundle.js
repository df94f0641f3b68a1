/**
 * Makes the bundles that the commands start from (bin/command.js) out of what tsc has compiled: node scripts/bundle.js.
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
  "ipc-worker",
  "store-worker",
  "crm",
  "crm_mon",
  "stonith_admin",
  "crm_simulate",
  "crm_attribute",
  "crm_master",
  "attrd_updater",
  "crm_node",
  "crm_failcount",
  "crm_resource",
  "cibadmin",
  "corosync-cfgtool",
  "corosync-quorumtool",
];

/** The first two find their own parts by names that no bundler can follow; the last is large, and only asked about units of systemd. */
const NOT_BUNDLED = ["blessed", "pino", "dbus-native"];

/** Commander can run subcommands that are programs of their own. Ours has none, and what it would take to run them takes Node.js 4 ms to load. */
const withoutPrograms = {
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
const LIBRARIES = { "#messages": "messages", yaml: "yaml", "protobufjs/minimal.js": "protobuf" };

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
const inputsOf = (name) => Object.keys(metafile.outputs[relative(ROOT, join(BUNDLES, `${name}.js`))].inputs);
const kept = outputFiles.flatMap(({ path, contents }) => {
  const command = basename(path, ".js");
  const inputs = [command, ...Object.values(LIBRARIES)].flatMap(inputsOf);
  writeWhole(`${command}.cjs`, contents);
  writeWhole(`${command}.json`, JSON.stringify({ made, inputs: whatCanChange(inputs) }));
  if (!currentBundle(command))
    console.error(`${command} starts from its modules: some of them are dated later than now`);
  return [`${command}.cjs`, `${command}.json`];
});
for (const file of readdirSync(BUNDLES)) if (!kept.includes(file)) rmSync(join(BUNDLES, file));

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
    plugins: [separateLibraries, lazyRe2, withoutPrograms, moduleUrls],
    logLevel: "warning",
  });
}

/** Packages change all at once, when npm installs; and their files keep the date of their packing. */
function whatCanChange(inputs) {
  const own = inputs.filter((input) => !input.split("/").includes("node_modules") && !/^(none|lazy):/.test(input));
  const packages = "node_modules/.package-lock.json";
  return ["bin/command.js", ...own, ...(existsSync(join(ROOT, packages)) ? [packages] : [])];
}

/** Whoever reads it meanwhile has the old one or the new one. */
function writeWhole(name, text) {
  const draft = join(BUNDLES, `${name}.${process.pid}`);
  writeFileSync(draft, text);
  renameSync(draft, join(BUNDLES, name));
}
