/**
 * Loads the parts of a split bundle on demand (see scripts/split-bundle.js), each with its code cache.
 *
 * The bundle's first line has the length of its index, and the index. The parts follow, each a function expression.
 * The cache has the header of code-cache.js, the offset of each part's data as a 32-bit number, and the data.
 *
 * Both files stay open, so a running command keeps its version of the code during an upgrade.
 */
const { existsSync, openSync, readSync } = require("node:fs");
const { dirname, join } = require("node:path");
const { Script } = require("node:vm");

const LENGTH_FIELD = "// 00000000 ".length;
const HEADER_LENGTH = 128;

/** Returns the first line of a bundle. */
function formatHeader(index) {
  const json = `${JSON.stringify(index)}\n`;
  return `// ${String(json.length).padStart(8, "0")} ${json}`;
}

/** Returns the bytes that tie a cache to this Node.js and to a bundle's digest. The padding aligns the data after them. */
function cacheHeader(digest) {
  return Buffer.from(`${process.version} ${process.arch} ${digest}`.padEnd(HEADER_LENGTH));
}

class SplitBundle {
  #functions = [];

  constructor(file) {
    this.file = file;
    this.descriptor = openSync(file, "r");
    this.start = LENGTH_FIELD + Number(readRange(this.descriptor, 3, LENGTH_FIELD).toString());
    this.index = JSON.parse(readRange(this.descriptor, LENGTH_FIELD, this.start).toString());
    this.cache = openCache(`${file}.cache`, this.index);
  }

  /** Returns the exports of an entry point, given by its path in the project. Each call has new instances of all modules. */
  loadEntry(path) {
    const directory = dirname(this.file);
    const modules = [];
    const load = (id) => {
      if (typeof id === "string") return require(id.startsWith("./") ? join(directory, id) : id);
      if (!modules[id]) {
        const module = { exports: {} };
        this.#functionOf(id)(module.exports, load, module, directory);
        modules[id] = module;
      }
      return modules[id].exports;
    };
    load.lazily = (id) => lazyExports(() => load(id));
    return load(this.index.entries[path]);
  }

  compile(part, cachedData) {
    const { offsets, lines } = this.index;
    const source = readRange(this.descriptor, this.start + offsets[part], this.start + offsets[part + 1]).toString();
    return new Script(source, { filename: this.file, lineOffset: 1 + lines[part], cachedData });
  }

  /** Returns the content of a cache file with this data for each part. */
  formatCache(data) {
    const offsets = Uint32Array.of(HEADER_LENGTH + 4 * (data.length + 1), ...data.map(() => 0));
    for (const [part, { length }] of data.entries()) offsets[part + 1] = offsets[part] + length;
    return Buffer.concat([cacheHeader(this.index.digest), Buffer.from(offsets.buffer), ...data]);
  }

  #functionOf(part) {
    const { descriptor, offsets } = this.cache ?? {};
    const readData = () => offsets && readRange(descriptor, offsets[part], offsets[part + 1]);
    this.#functions[part] ??= this.compile(part, readData()).runInThisContext();
    return this.#functions[part];
  }
}

/** Returns undefined if the cache is missing, or belongs to another bundle or Node.js. V8 rejects truncated data. */
function openCache(file, { digest, offsets: { length } }) {
  if (!existsSync(file)) return undefined;
  const descriptor = openSync(file, "r");
  const bytes = readRange(descriptor, 0, HEADER_LENGTH + 4 * length);
  if (bytes.length < HEADER_LENGTH + 4 * length || !cacheHeader(digest).equals(bytes.subarray(0, HEADER_LENGTH)))
    return undefined;
  return { descriptor, offsets: new Uint32Array(bytes.buffer, bytes.byteOffset + HEADER_LENGTH, length) };
}

function readRange(descriptor, start, end) {
  const buffer = Buffer.allocUnsafe(end - start);
  return buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, start));
}

/** Returns an object that gets each export as an ordinary property when it is first read, so later reads cost nothing. */
function lazyExports(load) {
  const get = (_, name, exports) => Object.defineProperty(exports, name, { value: load()[name] })[name];
  return Object.create(new Proxy({}, { get }));
}

module.exports = { SplitBundle, cacheHeader, formatHeader };
