import assert from "node:assert/strict";
import { test } from "node:test";
import { type Access, canRead, modeWithoutAcl, narrowAccess } from "../../../../../src/core/cib/files/access.js";
import { settingsAfterRollback } from "../../../../../src/core/cib/files/file-changes.js";
import { NO_FILES } from "../../../../../src/core/cib/files/managed-files.js";
import { SITE_PEM } from "../../../status/file-states.js";

const WEB = 33;
const access = (mode: number, gid = 0, ...entries: Access["entries"]): Access => ({ uid: 0, gid, mode, entries });

test("a copy admits only those who can reach and read the original", () => {
  const cases: readonly (readonly [directory: Access, file: Access, expected: string])[] = [
    [access(0o711), access(0o644), "0 644"],
    [access(0o700), access(0o664, WEB), "33 600"],
    [access(0o744), access(0o644), "0 600"],
    [access(0o750, WEB), access(0o644, WEB), "33 640"],
    [access(0o750, WEB), access(0o644), "33 640"],
    [access(0o750, WEB), access(0o640), "0 600"],
    [access(0o700, 0, { kind: "group", id: WEB, bits: 5 }), access(0o640, WEB), "33 640"],
    [access(0o755, 0, { kind: "user", id: 7, bits: 0 }), access(0o644), "0 600"],
    [access(0o755), access(0o600, WEB, { kind: "user", id: 7, bits: 4 }), "33 600"],
    [access(0o755), access(0o644, 0, { kind: "user", id: 7, bits: 6 }), "0 644"],
    [access(0o755), access(0o644, 0, { kind: "group", id: 7, bits: 0 }), "0 640"],
  ];
  for (const [directory, file, expected] of cases) {
    const original = { directories: [access(0o755), directory], file };
    const { gid, mode } = narrowAccess({ gid: file.gid, mode: modeWithoutAcl(file) }, [original], [directory.gid]);
    assert.equal(`${gid} ${mode.toString(8)}`, expected, JSON.stringify(original));
  }
});

test("the first class that matches an account decides", () => {
  const reads = (file: Access) => canRead({ uid: 7, gids: [WEB] }, { directories: [], file });
  assert.ok(reads(access(0o640, WEB)));
  assert.ok(reads(access(0o600, 0, { kind: "user", id: 7, bits: 4 })));
  assert.ok(!reads(access(0o604, WEB)));
  assert.ok(!reads(access(0o644, WEB, { kind: "user", id: 7, bits: 0 })));
});

test("a rollback admits only the readers of both versions", () => {
  const parse = (text: string) => {
    const [owner = "", group = "", mode = ""] = text.split(" ");
    return { ...SITE_PEM, owner, group, mode: Number.parseInt(mode, 8) };
  };
  for (const [earlier, present, expected] of [
    ["root root 644", "root root 600", "root root 600"],
    ["root root 600", "root root 644", "root root 600"],
    ["root web 640", "root root 644", "root web 640"],
    ["root web 640", "root staff 640", "root staff 600"],
    ["root root 600", "app root 600", "root root 600"],
  ] as const) {
    const files = { ...NO_FILES, previous: [parse(earlier)] };
    assert.deepEqual(settingsAfterRollback(files, SITE_PEM.path, parse(present)), parse(expected));
  }
});
