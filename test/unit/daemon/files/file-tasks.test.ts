import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { type FileHandle, open as openFile } from "node:fs/promises";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { CHUNK_BYTES, chunksOf } from "../../../../src/core/protocol/content-chunks.js";
import type { FileTask, FileTaskResult } from "../../../../src/core/protocol/file-tasks.js";
import { FileTasks } from "../../../../src/daemon/files/file-tasks.js";
import { refuseLostAccess } from "../../../../src/daemon/files/readers.js";
import { validationOperation } from "../../../../src/daemon/files/validator.js";
import { chunkOf, isCertificateFile, linkContent, toFileData } from "../../../../src/formats/managed-files/content.js";
import { readAcl, writeAcl } from "../../../../src/linux/file-acl.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { grantOneUser } from "./acl.js";
import { localFile, managedFile } from "./local-file.js";

function setUp(context: TestContext) {
  const directory = temporaryDirectory(context);
  const own = temporaryDirectory(context);
  const host = { runDirectory: join(own, "run"), stateDirectory: own, reserved: [], listInputs: () => assert.fail() };
  const open = () =>
    new FileTasks({ ...host, validate: async () => ({ kind: "no-objection" }), warn: () => undefined });
  const tasks = open();
  const upload = async (content: Buffer) => {
    for (const chunk of chunksOf(toFileData(content)))
      await tasks.run({ kind: "store-chunks", chunks: [chunkOf(content, chunk)] });
  };
  const write = async (task: Partial<Extract<FileTask, { kind: "write" }>>, using = tasks) => {
    for (const file of task.files ?? []) if ("text" in file) await upload(Buffer.from(String(file.text)));
    return using.run({ preserve: [], record: {}, files: [], restore: [], ...task, kind: "write" });
  };
  const filesWith = (part: string) =>
    readdirSync(own, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), "utf8"))
      .filter((text) => text.includes(part) || text.includes(btoa(part)));
  const copiesOf = (path: string) => {
    const copies = join(own, "files/replaced", path);
    return existsSync(copies) ? readdirSync(copies).map((name) => readFileSync(join(copies, name), "utf8")) : [];
  };
  return {
    at: (name: string) => join(directory, name),
    store: join(own, "files"),
    tasks,
    open,
    upload,
    write,
    copiesOf,
    filesWith,
  };
}

test("an inspection after a restart returns the record and the drift, and removes leftovers", async (context) => {
  const { at, open, write } = setUp(context);
  const files = ["same", "edited", "chmod", "deleted", "linked"].map((name) => managedFile(at(name), "one"));
  assert.deepEqual(await write({ files, record: { a: "b" } }), {});
  writeFileSync(at("edited"), "two");
  chmodSync(at("chmod"), 0o666);
  for (const name of ["deleted", "linked"]) rmSync(at(name));
  symlinkSync("same", at("linked"));
  mkdirSync(at(".quorate-new"));
  const restarted = open();
  assert.deepEqual(await restarted.run({ kind: "inspect", files }), {
    record: { a: "b" },
    shielded: files.filter(({ path }) => path !== at("deleted")).map(({ path }) => ({ path, mode: 0o600 })),
    drift: {
      [at("edited")]: "the content differs",
      [at("chmod")]: "the mode is 666, not 644",
      [at("deleted")]: "the file is missing",
      [at("linked")]: `${at("linked")} is a symbolic link: manage the real path, or replace the link with a copy`,
    },
  });
  assert.ok(!existsSync(at(".quorate-new")));
  assert.deepEqual([restarted.pathsOf("web:1").length, restarted.pathsOf("db").length], [5, 0]);
});

test("restore puts back the file that was there before the path became managed, or removes it", async (context) => {
  const { at, open, write } = setUp(context);
  const old = at("old");
  const added = at("added");
  const other = at("other");
  for (const path of [old, other]) writeFileSync(path, "mine", { mode: 0o600 });
  await write({ preserve: [old, added], files: [managedFile(old, "theirs"), managedFile(added, "theirs")] });
  for (const _repetition of [1, 2]) assert.deepEqual(await write({ restore: [old, added, other] }, open()), {});
  assert.deepEqual([readFileSync(old, "utf8"), statSync(old).mode & 0o777], ["mine", 0o600]);
  assert.deepEqual([existsSync(added), existsSync(other)], [false, true]);
});

test("an edit is saved before it is overwritten, also if it was pushed and then rolled back", async (context) => {
  const { at, write, copiesOf } = setUp(context);
  const path = at("conf");
  for (const text of ["one", "two"]) await write({ files: [managedFile(path, text)] });
  assert.deepEqual(copiesOf(path), []);
  writeFileSync(path, "edited");
  for (const text of ["edited", "two"]) await write({ files: [managedFile(path, text)] });
  assert.deepEqual(copiesOf(path), ["edited"]);
});

test("no copy of a file outlives its entry in the record", async (context) => {
  const { at, store, open, write, copiesOf, filesWith } = setUp(context);
  const key = at("key");
  const conf = at("conf");
  const stored = () => filesWith("old key");
  const register = async () => {
    writeFileSync(key, "old key");
    const files = [managedFile(key, "new key"), managedFile(conf, "theirs")];
    await write({ preserve: [key, conf], record: { [key]: "1", [conf]: "1" }, files });
    assert.equal(stored().length, 2);
  };
  writeFileSync(conf, "mine");
  await register();
  mkdirSync(at(".quorate-new"));
  // A new worker, as on a node that was offline when the file was removed.
  assert.deepEqual(await write({ record: { [conf]: "1" } }, open()), {});
  assert.deepEqual([stored(), copiesOf(conf), existsSync(at(".quorate-new"))], [[], ["mine"], false]);
  assert.equal(readFileSync(key, "utf8"), "new key");

  await register();
  rmSync(join(store, "record.json"));
  await open().run({ kind: "inspect", files: [managedFile(conf, "theirs")] });
  assert.deepEqual([stored(), copiesOf(conf)], [[], ["mine"]]);
});

test("damaged content and unknown accounts are refused", async (context) => {
  const { at, store, tasks, upload, write } = setUp(context);
  const { text, ...file } = managedFile(at("conf"), "one");
  await upload(Buffer.from(text));
  writeFileSync(join(store, "contents", file.hash), "two");
  assert.match((await write({ files: [file] })).error ?? "", /is damaged/);
  await upload(Buffer.from(text));
  const { error } = await tasks.run({ kind: "validate", files: [{ ...file, owner: "no-such-user" }], operations: [] });
  assert.match(error ?? "", /no-such-user, does not exist/);
  assert.ok(!existsSync(file.path));
});

test("a content is stored only if all its chunks match its hash", async (context) => {
  const { tasks } = setUp(context);
  const content = Buffer.alloc(2 * CHUNK_BYTES + 1, "map\n");
  const data = toFileData(content);
  const chunks = chunksOf(data).map((chunk) => chunkOf(content, chunk));
  const store = async (indexes: readonly number[]) => {
    let result: FileTaskResult = {};
    for (const index of indexes)
      result = await tasks.run({ kind: "store-chunks", chunks: chunks.slice(index, index + 1) });
    return result;
  };
  assert.match((await store([0, 2])).error ?? "", /does not match its hash/);
  assert.deepEqual(await tasks.run({ kind: "read-chunks", chunks }), { chunks: [] });
  assert.deepEqual(await store([0, 0, 1, 2]), { stored: [data.hash] });
  assert.deepEqual(await tasks.run({ kind: "read-chunks", chunks: chunksOf(data) }), { chunks });
});

test("a sweep erases a replaced key and its copies, but only once the new one is committed", async (context) => {
  const { at, tasks, write, filesWith } = setUp(context);
  const [first, second] = ["first key", "second key"].map((text, index) => ({
    ...managedFile(at("key"), text),
    secret: true,
    version: index + 1,
  }));
  assert.ok(first && second);
  writeFileSync(first.path, "original key");
  await write({ preserve: [first.path], files: [first] });
  await write({ files: [second] });
  const copies = () => ["original key", "first key", "second key"].map((text) => filesWith(text).length);
  await tasks.run({ kind: "sweep", committed: [] });
  assert.deepEqual(copies(), [2, 1, 1]);
  await tasks.run({ kind: "sweep", keep: [second.hash], committed: [second] });
  assert.deepEqual(copies(), [0, 0, 1]);
});

test("a sweep replaces a damaged content with the installed file", async (context) => {
  const { at, store, tasks, write } = setUp(context);
  const file = managedFile(at("conf"), "one");
  await write({ files: [file] });
  writeFileSync(join(store, "contents", file.hash), "two");
  assert.deepEqual(await tasks.run({ kind: "sweep", committed: [] }), { stored: [] });
  assert.deepEqual(await tasks.run({ kind: "sweep", committed: [file] }), { stored: [file.hash] });
});

test("a template is installed and inspected with the node's values", async (context) => {
  const { at, tasks, write } = setUp(context);
  const file = { ...managedFile(at("conf"), "bind {{ip}} # é"), template: { values: { node: "lb1", ip: "$& é" } } };
  await write({ files: [file] });
  assert.equal(readFileSync(file.path, "utf8"), "bind $& é # é");
  assert.deepEqual((await tasks.run({ kind: "inspect", files: [file] })).drift, {});
  const { error } = await write({ files: [{ ...file, template: { values: { node: "lb1" } } }] });
  assert.match(error ?? "", /\{\{ip\}\} in .* has no value for lb1/);
});

test("a private key is accepted only in a secret file", async (context) => {
  const { at, tasks, upload } = setUp(context);
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const pem = Buffer.from(`# comment\n${privateKey.export({ type: "sec1", format: "pem" })}`);
  for (const content of [pem, privateKey.export({ type: "pkcs8", format: "der" })]) {
    await upload(content);
    const file = { ...managedFile(at("key"), ""), ...toFileData(content) };
    const validate = (secret: boolean) => tasks.run({ kind: "validate", files: [{ ...file, secret }], operations: [] });
    assert.deepEqual(await validate(true), { certificates: content === pem ? [file.path] : [] });
    assert.match((await validate(false)).error ?? "", /must be registered as secret/);
  }
});

test("a chain with comments is a certificate file, and a configuration that embeds one is not", () => {
  const block = "-----BEGIN CERTIFICATE-----\r\nAAAA\r\n-----END CERTIFICATE-----";
  assert.ok(isCertificateFile(Buffer.from(`subject=CN = shop\n${block}\n${block}\r\n# renewed\n\n`)));
  for (const text of ["", `http {\nssl_certificate "data:${block}";\n}\n`, `ca: |\n${block.replace(/^/gm, "  ")}`])
    assert.ok(!isCertificateFile(Buffer.from(text)), text);
});

test("the unit of a known server is validated by our agent, and other units are not validated", () => {
  const validatorOf = (type: string) => {
    const spec = { resource: "r", operation: "ready", interval: 0, timeoutMs: 1, params: {} };
    return validationOperation({ ...spec, agent: { class: "systemd", type } }, undefined)?.agent.type;
  };
  assert.deepEqual(["haproxy.service", "apache2", "postfix"].map(validatorOf), ["haproxy", "httpd", undefined]);
});

function managedLink(path: string, target: string) {
  return { ...managedFile(path, linkContent(path, target).toString()), special: { kind: "link", target } as const };
}

test("links and deletions are installed, inspected and undone", async (context) => {
  const { at, tasks, write } = setUp(context);
  symlinkSync("elsewhere", at("off"));
  const links = ["absolute", "moved", "copied"].map((name) => managedLink(at(name), "site"));
  const deleted = { ...managedFile(at("off"), ""), special: { kind: "deleted" } as const };
  const files = [...links, deleted, managedFile(at("site"), "one")];
  const record = { [at("off")]: "" };
  assert.deepEqual(await write({ files, record, preserve: [at("off")] }), {});
  assert.equal(readlinkSync(at("moved")), "site");
  assert.deepEqual((await tasks.run({ kind: "inspect", files })).drift, {});

  await write({ record, restore: [at("off")] });
  assert.equal(readlinkSync(at("off")), "elsewhere");
  for (const { path } of links) rmSync(path);
  symlinkSync(at("site"), at("absolute"));
  symlinkSync("copied", at("moved"));
  writeFileSync(at("copied"), "one");
  assert.deepEqual((await tasks.run({ kind: "inspect", files })).drift, {
    [at("moved")]: "the link points to another file",
    [at("copied")]: "the link was replaced with a file",
    [at("off")]: "the deleted file exists again",
  });
});

test("a file replaces only a link to a managed file, and is never written through it", async (context) => {
  const { at, write } = setUp(context);
  writeFileSync(at("target"), "untouched");
  symlinkSync("target", at("link"));
  symlinkSync("missing", at("dangling"));
  for (const name of ["link", "dangling"])
    assert.match((await write({ files: [managedFile(at(name), "new")] })).error ?? "", /is a symbolic link/);
  await write({ record: { [at("target")]: "first" } });
  assert.deepEqual(await write({ files: [managedFile(at("link"), "new")] }), {});
  assert.deepEqual(
    ["link", "target"].map((name) => readFileSync(at(name), "utf8")),
    ["new", "untouched"],
  );
});

test("a version inherits no ACL, an added one is drift, and an original returns with its own", async (context) => {
  const { at, tasks, write } = setUp(context);
  const file = { ...managedFile(at("keys"), "new"), mode: 0o640 };
  writeFileSync(file.path, "old");
  await grantOneUser(file.path);
  const acl = await readAcl(file.path);
  await grantOneUser(at(""), "default");
  const record = { [file.path]: "" };
  await write({ preserve: [file.path], files: [file], record });
  assert.equal(await readAcl(file.path), undefined);

  await grantOneUser(file.path);
  const { drift } = await tasks.run({ kind: "inspect", files: [file] });
  assert.deepEqual(drift, { [file.path]: "an ACL lets further users read it" });

  await write({ restore: [file.path], record });
  assert.deepEqual([readFileSync(file.path, "utf8"), await readAcl(file.path)], ["old", acl]);
});

test("a candidate is rejected only if workers lose a file that they read for each request", async () => {
  const validate = (gid: number, perRequest?: "readable" | "unreadable") =>
    refuseLostAccess([{ ...localFile("/users", ""), uid: 0, gid, mode: 0o640 }], "web", async () => ({
      files: [{ path: "/link", realPath: "/users", type: "data", ...(perRequest && { perRequest }) }],
      workers: { uid: 7, gids: [0] },
      isComplete: true,
      isRunning: true,
    }));
  await assert.rejects(validate(1, "readable"), /could no longer read \/users; .* --owner root:root --mode 640$/);
  await validate(0, "readable");
  await validate(1, "unreadable");
  await validate(1);
});

test("a directory that many files share is synced once", async (context) => {
  const { at, store, write } = setUp(context);
  const template = managedFile("", "new");
  const files = Array.from({ length: 6 }, (_, index) => ({ ...template, path: at(`${index}`) }));
  const paths = files.map(({ path }) => path);
  for (const path of paths) writeFileSync(path, "old");
  await using anyHandle = await openFile(at(""));
  const synced: string[] = [];
  context.mock.method(Object.getPrototypeOf(anyHandle), "sync", async function (this: FileHandle) {
    synced.push(readlinkSync(`/proc/self/fd/${this.fd}`));
  });
  assert.deepEqual(await write({ files, preserve: paths }), {});
  const shared = [at(""), join(store, "originals"), join(store, "replaced"), join(store, "replaced", at(""))];
  const counts = shared.map((directory) => synced.filter((path) => path === realpathSync(directory)).length);
  assert.deepEqual(counts, [1, 1, 1, 1]);
});

test("each task examines the directories again", async (context) => {
  const { at, tasks } = setUp(context);
  assert.deepEqual(await tasks.run({ kind: "read", path: at("file") }), {});
  chmodSync(at(""), 0o777);
  assert.match((await tasks.run({ kind: "read", path: at("file") })).error ?? "", /users other than root can write/);
});

test("a long ACL is read whole", async (context) => {
  const path = setUp(context).at("file");
  writeFileSync(path, "");
  const users = Array.from({ length: 40 }, () => [0x02, 4, process.getuid?.() ?? 0]);
  const entries = [[0x01, 6], ...users, [0x04, 0], [0x10, 4], [0x20, 0]];
  const words = entries.flatMap(([tag = 0, bits = 0, id = 0xffffffff]) => [tag | (bits << 16), id]);
  const acl = Buffer.from(Uint32Array.of(2, ...words).buffer).toString("latin1");
  await writeAcl(path, acl);
  assert.equal(await readAcl(path), acl);
});
