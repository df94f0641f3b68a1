/**
 * Loads a bundle together with its V8 code cache, which saves parsing and compiling it at every start.
 *
 * A cache is executable code. It is read only from beside its bundle, and written only by the build or the package's
 * installation, so a user who can change it can also change the bundle.
 * V8 compares little more than the length of the source, so a cache begins with the bundle's digest and the version of
 * Node.js. A cache that does not match is ignored.
 *
 * `node code-cache.js DIRECTORY` writes the caches for the bundles in DIRECTORY.
 */
const { isAscii } = require("node:buffer");
const { existsSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const { basename, dirname, join } = require("node:path");
const { Script } = require("node:vm");
const { cacheHeader, SplitBundle } = require("./split-bundle.js");

/** The bundle of the commands. It always has a cache. */
const SPLIT_BUNDLE = "crm.cjs";
/**
 * The processes that would otherwise compile the code of a failover while clients wait, and their libraries. A cache is
 * twice its bundle's size.
 */
const CACHED_BUNDLES = ["messages.cjs", "protobuf.cjs", "quorated.cjs", "executor-worker.cjs"];
const PREFIX = "(function (exports, require, module, __filename, __dirname) {";
const SUFFIX = "\n})";

const loaded = new Map();

/**
 * Returns the exports of the bundle's entry point `module`. If the bundle has a cache, the bundles that it requires are
 * loaded in the same way.
 */
function loadBundle(file, module) {
  if (basename(file) === SPLIT_BUNDLE) return new SplitBundle(file).loadEntry(module);
  if (!existsSync(`${file}.cache`)) return require(file);
  return loadWithCache(file);
}

function loadWithCache(file) {
  if (!loaded.has(file)) {
    const source = readSource(file);
    const module = { exports: {} };
    const requireFromBundle = (id) => (id.startsWith("./") ? loadWithCache(join(dirname(file), id)) : require(id));
    const run = new Script(source, { filename: file, cachedData: readCache(file, source) }).runInThisContext();
    run(module.exports, requireFromBundle, module, file, dirname(file));
    loaded.set(file, module.exports);
  }
  return loaded.get(file);
}

/** Writes the caches for the Node.js that runs this function. It changes V8's flags, so give it a process of its own. */
function writeCaches(directory) {
  for (const file of CACHED_BUNDLES.map((name) => join(directory, name))) {
    const source = readSource(file);
    const [data] = precompile(() => [new Script(source, { filename: file })]);
    writeCache(file, Buffer.concat([cacheHeader(digestOf(source)), data]));
  }
  const bundle = new SplitBundle(join(directory, SPLIT_BUNDLE));
  const compileParts = () => bundle.index.offsets.slice(1).map((_, part) => bundle.compile(part));
  writeCache(bundle.file, bundle.formatCache(precompile(compileParts)));
}

/** Returns the cached data of the scripts that `compile` returns, with all their functions. */
function precompile(compile) {
  const { setFlagsFromString } = require("node:v8");
  // V8 normally compiles a function at its first call, and accepts a cache only with the flags that it was saved with.
  setFlagsFromString("--no-lazy");
  const scripts = compile();
  setFlagsFromString("--lazy");
  return scripts.map((script) => script.createCachedData());
}

function writeCache(bundle, content) {
  const temporary = `${bundle}.cache.${process.pid}`;
  writeFileSync(temporary, content);
  renameSync(temporary, `${bundle}.cache`);
}

/** Returns the bundle as a function expression. Decoding UTF-8 takes several times as long as copying ASCII. */
function readSource(file) {
  const bytes = readFileSync(file);
  return `${PREFIX}${bytes.toString(isAscii(bytes) ? "latin1" : "utf8")}${SUFFIX}`;
}

function readCache(file, source) {
  if (!existsSync(`${file}.cache`)) return undefined;
  const cache = readFileSync(`${file}.cache`);
  const header = cacheHeader(digestOf(source));
  return header.equals(cache.subarray(0, header.length)) ? cache.subarray(header.length) : undefined;
}

/** A bundle ends with its digest. */
function digestOf(source) {
  return source.slice(-80);
}

if (require.main === module) writeCaches(process.argv[2]);
module.exports = { SPLIT_BUNDLE, loadBundle };
