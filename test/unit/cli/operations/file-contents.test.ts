import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../../../src/cli/common/exit-codes.js";
import { FileContents } from "../../../../src/cli/operations/file-contents.js";
import { CHUNK_BYTES } from "../../../../src/core/protocol/content-chunks.js";
import { chunkOf, toFileData } from "../../../../src/formats/managed-files/content.js";

test("many contents take few requests, and one that the node lacks is still an error", async () => {
  const texts = [...Array.from({ length: 60 }, (_, index) => `text ${index}`), "", "x".repeat(CHUNK_BYTES + 1)];
  const files = texts.map((text) => ({ path: "/file", text, ...toFileData(Buffer.from(text)) }));
  const lacking = { path: "/lacking", ...toFileData(Buffer.from("lacking")) };
  let requests = 0;
  const contents = new FileContents(async (request) => {
    assert.ok(request.kind === "read-contents");
    requests++;
    const chunks = request.chunks.flatMap((chunk) =>
      files.filter(({ hash }) => hash === chunk.hash).map(({ text }) => chunkOf(Buffer.from(text), chunk)),
    );
    return { kind: "contents", chunks };
  });
  await contents.prefetch([lacking, ...files]);
  for (const file of files) assert.equal((await contents.read(file)).toString(), file.text);
  assert.equal(requests, 4);
  await assert.rejects(contents.read(lacking), { exitCode: ExitCode.temporary });
});
