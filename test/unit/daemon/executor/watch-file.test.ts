import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readWatchFile } from "../../../../src/daemon/executor/watch-file.js";
import { temporaryDirectory } from "../temporary-directory.js";

test("reads pids and addresses, and ignores malformed content and a missing file", (context) => {
  const file = join(temporaryDirectory(context), "watch");
  assert.deepEqual(readWatchFile(file), { pids: [], addresses: [] });
  writeFileSync(
    file,
    "12 345\n7\naddress lo FD00:18:0::1\naddress lo 198.18.0.1 99\naddress lo 198.18.0.2 24\naddress lo\n" +
      "address lo 42\naddress missing0 198.18.0.3\n0 -3 1e5 x\n",
  );
  assert.deepEqual(readWatchFile(file), {
    pids: [12, 345, 7],
    addresses: [
      { nic: "lo", index: 1, address: "fd00:18::1", prefix: 128 },
      { nic: "lo", index: 1, address: "198.18.0.1", prefix: 32 },
      { nic: "lo", index: 1, address: "198.18.0.2", prefix: 24 },
    ],
  });
});
