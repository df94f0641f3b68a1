/** Runs Debian's agents on a real cluster: start, recovery from a fault, failover and stop. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { overlaySystemDirectories } from "../../../lab/namespaces/system-overlay.js";
import { thirdPartyAgents } from "../../conformance/ocf/survey.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { Play } from "./life-cycle/play.js";
import { STORIES } from "./life-cycle/stories.js";
import type { Story } from "./life-cycle/story.js";
import { onlyOneUser } from "./server-fixtures.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const skip = thirdPartyAgents().length === 0 ? "no agents of other packages are installed" : onlyOneUser();

  test("agents of Debian's packages", { skip, concurrency: true }, async (context: TestContext) => {
    const quick = STORIES.filter(({ slow }) => !slow);
    const possible = quick.filter(({ obstacle }) => obstacle === false);
    const each = (what: string, act: (story: Story) => Promise<void>) =>
      Promise.all(possible.map((story) => context.test(`${story.agent} ${what}`, () => act(story))));
    for (const { agent, obstacle } of quick)
      if (obstacle) void context.test(agent, { skip: obstacle }, () => undefined);

    await overlaySystemDirectories();
    const play = await Play.begin(lab(), possible);
    await each("starts, and recovers from an injected fault", async (story) => {
      await play.inService(story);
      await play.breakAndRecover(story);
    });
    await play.loseNode();
    await each("survives a node failure", async (story) => {
      await play.inService(story);
    });
    await play.stopEverything();
    await each("stops cleanly", async (story) => {
      assert.deepEqual(await play.leftOver(story), []);
    });
    assert.deepEqual(play.cluster.unexpectedExits, []);
  });
});
