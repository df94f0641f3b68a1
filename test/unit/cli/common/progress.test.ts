import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Progress } from "../../../../src/cli/common/progress.js";

function setUp(context: TestContext) {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const screen: { columns: number | undefined; writes: number; line: string } = { columns: 30, writes: 0, line: "" };
  let now = 0;
  const write = (text: string) => {
    screen.writes++;
    for (const part of text.split("\r")) screen.line = part + screen.line.slice(part.length);
  };
  /** Returns the visible line after this time. */
  const after = (ms: number) => {
    for (const end = now + ms; now < end;) {
      now += 50;
      context.mock.timers.tick(50);
    }
    return screen.line.trimEnd();
  };
  return { screen, after, progress: new Progress({ columns: () => screen.columns, write }, () => now) };
}

test("a command that ends within a second shows nothing", async (context) => {
  const { screen, after, progress } = setUp(context);
  await progress.showDuring(async () => after(950));
  after(2000);
  assert.equal(screen.writes, 0);
});

test("a slow command shows its step on one line, and leaves nothing behind", async (context) => {
  const { after, progress } = setUp(context);
  const command = async () => {
    assert.equal(after(1000), "[1 s] working");
    progress.describe("comparing the copies of /etc/haproxy/haproxy.cfg");
    assert.equal(after(1000), "[2 s] comparing the copies of");
    progress.describe("lb1 starts; run: crm status");
    assert.equal(after(1000), "[3 s] lb1 starts");
    progress.erase();
    assert.equal(after(0), "");
    await progress.showDuring(async () => undefined);
    assert.equal(after(250), "[3 s] lb1 starts");
    throw new Error("failed");
  };
  await assert.rejects(progress.showDuring(command), /^Error: failed$/);
  assert.equal(after(2000), "");
});

test("neither a prompt nor the shell of a background command is overwritten", async (context) => {
  const { screen, after, progress } = setUp(context);
  await progress.showDuring(async () => {
    after(5000);
    assert.equal(await progress.hideDuring(async () => after(5000)), "");
    assert.equal(after(1000), "[1 s] working");
    screen.columns = undefined;
    screen.writes = 0;
    after(1000);
  });
  assert.equal(screen.writes, 0);
});

test("a command can show the line before it computes, but only while it runs", async (context) => {
  const { screen, after, progress } = setUp(context);
  progress.showNow();
  assert.equal(screen.writes, 0);
  await progress.showDuring(async () => {
    progress.showNow();
    assert.equal(after(0), "working");
    assert.equal(after(1000), "[1 s] working");
    progress.showNow();
    assert.equal(after(0), "[1 s] working");
  });
  assert.equal(after(0), "");
});
