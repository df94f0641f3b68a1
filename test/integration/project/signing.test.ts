/** The scripts that sign a release, with tiny packages. test/release builds real ones. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";

const missing = ["apt-ftparchive", "dpkg-deb", "gpg", "gpgv"].find((tool) => spawnSync(tool, ["--version"]).error);
const POOL = "pool/main/q/quorate";
const INDEX = "dists/stable/main/binary-amd64/Packages";

describe("signing a release", { skip: missing && `${missing} is not installed` }, () => {
  let work: string;
  const at = (...names: string[]) => join(work, ...names);
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: work, env: { ...process.env, GNUPGHOME: at("gnupg") }, stdio: "pipe" });
  const sign = (files: string, repository: string, key = "genuine") =>
    run(join(PROJECT, "scripts/release/sign.sh"), key, files, repository);

  /** Writes a directory like that of scripts/release.sh. */
  function build(name: string, version: string): void {
    mkdirSync(at("root/DEBIAN"), { recursive: true, mode: 0o755 });
    const fields = `Package: quorate\nVersion: ${version}\nArchitecture: amd64\nMaintainer: test\nDescription: ${name}\n`;
    writeFileSync(at("root/DEBIAN/control"), fields);
    mkdirSync(at(name));
    run("dpkg-deb", "--build", "root", name);
    run("sh", "-c", `cd ${name} && sha256sum quorate* >SHA256SUMS`);
  }

  function copyOfPublished(): string {
    const copy = mkdtempSync(at("apt-"));
    cpSync(at("published"), copy, { recursive: true });
    return copy;
  }

  before(() => {
    work = mkdtempSync(join(tmpdir(), "quorate-signing-"));
    mkdirSync(at("gnupg"), { mode: 0o700 });
    for (const key of ["genuine", "foreign"])
      run("gpg", "--batch", "--passphrase=", "--quick-generate-key", key, "ed25519", "sign");
    for (const [name, version] of Object.entries({ first: "1.0", second: "1.1", forged: "1.0" })) build(name, version);
    sign("first", "published");
  });

  after(() => {
    run("gpgconf", "--kill", "all");
    rmSync(work, { recursive: true });
  });

  test("a signed repository is extended, and the step can be repeated", () => {
    const repository = copyOfPublished();
    sign("second", repository);
    sign("second", repository);
    const versions = readFileSync(join(repository, INDEX), "utf8").match(/(?<=^Version: ).*/gm);
    assert.deepEqual(versions?.sort(), ["1.0", "1.1"]);
    for (const signature of [
      [join(repository, "dists/stable/InRelease")],
      ["second/SHA256SUMS.asc", "second/SHA256SUMS"],
    ])
      run("gpgv", "--keyring", at("published/quorate.gpg"), ...signature);
  });

  const forged = () => at("forged/quorate_1.0_amd64.deb");
  const attacks: Readonly<Record<string, readonly [(repository: string) => void, RegExp]>> = {
    "a replaced package": [(to) => cpSync(forged(), join(to, POOL, "quorate_1.0_amd64.deb")), /no earlier signature/],
    "an added package": [(to) => cpSync(forged(), join(to, "pool/a\nb_9_amd64.deb")), /no earlier signature/],
    "a link": [(to) => symlinkSync(at("forged"), join(to, "pool/more")), /neither a file nor a directory/],
    "a changed index": [(to) => appendFileSync(join(to, INDEX), "\n"), /has changed since it was signed/],
    "no signature": [(to) => rmSync(join(to, "dists"), { recursive: true }), /no earlier signature/],
    "the signature and public key of somebody else": [
      (to) => {
        rmSync(to, { recursive: true });
        sign("forged", to, "foreign");
      },
      /is not signed with the key/,
    ],
  };
  for (const [name, [attack, message]] of Object.entries(attacks)) {
    test(`a repository with ${name} is refused`, () => {
      const repository = copyOfPublished();
      attack(repository);
      assert.throws(() => sign("second", repository), message);
    });
  }

  test("a file that the build has not made is refused", () => {
    build("third", "1.2");
    cpSync(forged(), at("third/quorate_9_amd64.deb"));
    assert.throws(() => sign("third", at("new")), /differ from those in its SHA256SUMS/);
  });

  test("the build refuses to run beside a secret key", () => {
    assert.throws(() => run(join(PROJECT, "scripts/release.sh"), "--output", at("output")), /has a secret key/);
  });
});
