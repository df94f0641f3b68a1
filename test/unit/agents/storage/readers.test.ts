/** The readers of disks, against util-linux and files of the test. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseContent, parseSerial } from "../../../../src/agents/storage/block-device.js";
import { readDirectory } from "../../../../src/agents/storage/inspect.js";
import { listFstab } from "../../../../src/agents/storage/mount-tables.js";

const root = realpathSync(mkdtempSync(join(tmpdir(), "quorate-disks-")));
after(() => rmSync(root, { recursive: true }));

test("the output of blkid tells a file system from other signatures", () => {
  const parse = (stdout: string, rc = 0, stderr = "") => parseContent({ rc, stdout, stderr, timedOut: false });
  assert.deepEqual(parse("LABEL=my\\ data\nUUID=a\nTYPE=ext4\nUSAGE=filesystem\nPART_ENTRY_UUID=b\n"), {
    kind: "file-system",
    type: "ext4",
    tags: { UUID: "a", LABEL: "my data", PARTUUID: "b" },
  });
  assert.deepEqual(parse("TYPE=LVM2_member\nUSAGE=raid\n"), { kind: "other", type: "LVM2_member" });
  assert.equal(parse("PTTYPE=gpt\n").kind, "partitions");
  assert.equal(parse("PART_ENTRY_NUMBER=1\n").kind, "empty");
  assert.equal(parse("", 2, "blkid: error: /dev/drbd0: Wrong medium type\n").kind, "unreadable");
});

test("a serial number that only names a slot identifies nothing", () => {
  assert.equal(parseSerial("naa.6001405d\nother\n"), "naa.6001405d");
  for (const text of ["", "t10.ATA     QEMU HARDDISK   QM00001  \n", "drive-scsi0\n", "0000\n"])
    assert.equal(parseSerial(text), "");
});

test("a line of fstab mounts at a boot unless it has noauto and nothing overrides that", async () => {
  const path = join(root, "fstab");
  writeFileSync(path, "# empty\n");
  assert.deepEqual(await listFstab(path), []);
  const options = ["defaults", "noauto", "noauto,x-systemd.automount", "nofail"];
  writeFileSync(path, options.map((each) => `UUID=a /srv/my\\040db/ ext4 ${each} 0 0\n`).join(""));
  const entries = await listFstab(path);
  assert.deepEqual(
    entries.map(({ isAutomatic }) => isAutomatic),
    [true, false, true, true],
  );
  assert.equal(entries[0]?.directory, "/srv/my db");
});

test("a directory hides files only if they belong to no other new mount", async () => {
  const data = join(root, "data");
  const wal = join(data, "wal");
  const link = join(root, "link");
  mkdirSync(wal, { recursive: true });
  writeFileSync(join(wal, "1"), "");
  symlinkSync("missing", link);
  assert.deepEqual(await readDirectory(data, data, [data]), { kind: "files", example: join(wal, "1") });
  assert.equal((await readDirectory(data, data, [data, wal])).kind, "empty");
  assert.equal((await readDirectory(link, join(root, "missing"), [])).kind, "no-directory");
  assert.equal((await readDirectory(join(root, "new"), join(root, "new"), [])).kind, "empty");
});
