/** Tests bin/command.js and scripts/bundle.js on a small fake project with the real launchers. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";

const root = process.env.QUORATE_ROOT ?? process.cwd();

const LONG_AGO = new Date("2001-01-01");
const FAR_AHEAD = new Date("2101-01-01");

/** `crm` prints a word imported from another module; `crm_mon` throws an error containing its own URL. */
const MODULES: Readonly<Record<string, string>> = {
  "core/word.js": wordModule("first"),
  "cli/crm/main.js":
    'import { word } from "../../core/word.js";\nexport async function crm() { console.log(word); return 3; }\n',
  "cli/crm-mon/main.js": [
    "export async function crmMon([word]) {",
    'if (word === "fail") throw new Error(import.meta.url);',
    "}",
    "",
  ].join("\n"),
};

function wordModule(word: string): string {
  return `export const word = ${JSON.stringify(word)};\n`;
}

/** No-op modules for all other commands. */
function idleModules(): [string, string][] {
  const { COMMANDS } = createRequire(import.meta.url)(join(root, "bin/command.js")) as {
    readonly COMMANDS: Readonly<Record<string, { readonly module: string; readonly name: string }>>;
  };
  const texts = new Map<string, string>();
  for (const { module, name } of Object.values(COMMANDS)) {
    const file = module.replace(/^dist\/src\//, "");
    texts.set(file, `${texts.get(file) ?? ""}export async function ${name}() { return 0; }\n`);
  }
  return [...texts];
}

class Project {
  constructor(private readonly directory: string) {
    for (const path of ["bin", "scripts", "package.json"]) cpSync(join(root, path), this.at(path), { recursive: true });
    symlinkSync(join(root, "node_modules"), this.at("node_modules"));
    this.write("proto/generated/messages.js", wordModule("message"));
    for (const file of ["main.tsx", "style.css", "index.html", "icon.svg"]) this.write(`src/web/dashboard/${file}`, "");
    for (const [file, text] of [...idleModules(), ...Object.entries(MODULES)]) this.write(`dist/src/${file}`, text);
  }

  at(path: string): string {
    return join(this.directory, path);
  }

  write(path: string, text: string, modified?: Date): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), text);
    if (modified) utimesSync(this.at(path), modified, modified);
  }

  bundle(): void {
    execFileSync(process.execPath, [this.at("scripts/bundle.js")], { stdio: "pipe" });
  }

  run(command: string, ...args: string[]) {
    const { status, stdout, stderr } = spawnSync(process.execPath, [this.at(`bin/${command}.js`), ...args], {
      encoding: "utf8",
    });
    return { status, stdout: stdout.trim(), stderr };
  }
}

function createProject(context: TestContext): Project {
  return new Project(temporaryDirectory(context));
}

test("a command without a bundle runs from its modules", (context) => {
  const { status, stdout } = createProject(context).run("crm");
  assert.deepEqual({ status, stdout }, { status: 3, stdout: "first" });
});

test("a bundle is used until one of its inputs is newer", (context) => {
  const fixture = createProject(context);
  fixture.bundle();

  fixture.write("dist/src/core/word.js", wordModule("second"), LONG_AGO);
  const bundled = fixture.run("crm");
  assert.deepEqual([bundled.status, bundled.stdout], [3, "first"]);

  fixture.write("dist/src/core/word.js", wordModule("second"), FAR_AHEAD);
  assert.equal(fixture.run("crm").stdout, "second");
});

test("a command loads a library from its bundle until the library changes", (context) => {
  const fixture = createProject(context);
  fixture.write("dist/src/core/word.js", 'export { word } from "#messages";');
  fixture.bundle();
  fixture.write("proto/generated/messages.js", wordModule("second"), LONG_AGO);
  assert.equal(fixture.run("crm").stdout, "message");
  fixture.write("proto/generated/messages.js", wordModule("second"), FAR_AHEAD);
  assert.equal(fixture.run("crm").stdout, "second");
});

test("a command loads a shared module only when it uses it, and keeps its code during an upgrade", (context) => {
  const fixture = createProject(context);
  fixture.write("dist/src/core/word.js", `console.log("loaded");\n${wordModule("first")}`);
  fixture.write(
    "dist/src/cli/crm-mon/main.js",
    `import { rmSync } from "node:fs";
    import { word } from "../../core/word.js";
    export async function crmMon([directory]) {
      console.log("started");
      rmSync(directory, { recursive: true });
      console.log(word);
    }`,
  );
  fixture.bundle();
  assert.equal(fixture.run("crm_mon", fixture.at("dist")).stdout, "started\nloaded\nfirst");
});

test("a rebuild replaces the bundle and leaves no extra files", (context) => {
  const fixture = createProject(context);
  fixture.bundle();
  const before = readdirSync(fixture.at("dist/bundles"));
  fixture.write("dist/src/core/word.js", wordModule("second"));
  fixture.bundle();

  fixture.write("dist/src/core/word.js", wordModule("third"), LONG_AGO);
  assert.equal(fixture.run("crm").stdout, "second");
  assert.equal(readdirSync(fixture.at("dist/bundles")).length, before.length);
});

test("a code cache is used only with the bundle that it was made from", (context) => {
  const fixture = createProject(context);
  const bundle = fixture.at("dist/bundles/crm.cjs");
  const cache = fixture.at("dist/bundles/crm.cjs.cache");
  fixture.bundle();
  const firstCache = readFileSync(cache);
  // The digest and the length stay the same, so only the cache can still know the old word.
  writeFileSync(bundle, readFileSync(bundle, "utf8").replace('"first"', '"other"'));
  assert.equal(fixture.run("crm").stdout, "first");

  fixture.write("dist/src/core/word.js", wordModule("third"));
  fixture.bundle();
  const thirdCache = readFileSync(cache);
  for (const unusable of [firstCache, thirdCache.subarray(0, 200), ""]) {
    writeFileSync(cache, unusable);
    assert.equal(fixture.run("crm").stdout, "third");
  }
});

test("the daemon and its executor use their code caches, although they change V8's flags", (context) => {
  const fixture = createProject(context);
  const body = '{ console.log("first"); return 0; }';
  fixture.write("dist/src/daemon/main.js", `export function quorated() ${body}`);
  fixture.write("dist/src/daemon/executor/executor-worker.js", `export function runExecutorWorker() ${body}`);
  fixture.bundle();
  const commandLines = {
    quorated: [fixture.at("bin/quorated.js")],
    "executor-worker": ["--max-old-space-size=100", fixture.at("bin/tool.js"), "executor-worker"],
  };
  for (const [name, args] of Object.entries(commandLines)) {
    const bundle = fixture.at(`dist/bundles/${name}.cjs`);
    writeFileSync(bundle, readFileSync(bundle, "utf8").replace('"first"', '"other"'));
    assert.equal(execFileSync(process.execPath, args, { encoding: "utf8" }), "first\n", name);
  }
});

test("a command runs from its modules if their modification times are in the future", (context) => {
  const fixture = createProject(context);
  fixture.write("dist/src/core/word.js", wordModule("second"), FAR_AHEAD);
  fixture.bundle();
  assert.equal(fixture.run("crm").stdout, "second");
});

test("a bundled module keeps its URL, and stack traces keep function names", (context) => {
  const fixture = createProject(context);
  fixture.bundle();
  const { status, stderr } = fixture.run("crm_mon", "fail");
  assert.equal(status, 1);
  assert.match(stderr, /Error: file:\S*\/dist\/src\/cli\/crm-mon\/main\.js\n {4}at \S*crmMon \(\S*\/crm\.cjs:/);
  const line = Number(/crm\.cjs:(\d+)/.exec(stderr)?.[1]);
  assert.match(readFileSync(fixture.at("dist/bundles/crm.cjs"), "utf8").split("\n")[line - 1] ?? "", /throw new Error/);
});

test("the real commands import only the types of the status schemas, because zod is slow to load", () => {
  const hasSchemas = (command: string) =>
    /status\/(json-schema|overview\/schema|incidents\/incident)\.js/.test(
      readFileSync(join(root, "dist/bundles", `${command}.cjs.inputs`), "utf8"),
    );
  assert.deepEqual(["crm", "quorate-web"].filter(hasSchemas), ["quorate-web"]);
});
