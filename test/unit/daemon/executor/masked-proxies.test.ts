/** The meaning of a mask that is older than the upgrade from version 0.5. */
import assert from "node:assert/strict";
import { lutimesSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Haproxy } from "../../../../src/agents/builtin/servers/haproxy/haproxy.js";
import { describeServer } from "../../../../src/agents/builtin/servers/server.js";
import { releaseUnits } from "../../../../src/agents/builtin/servers/units/found-units.js";
import { findMaskProblem } from "../../../../src/agents/builtin/servers/units/masks.js";
import { SystemdUnits } from "../../../../src/agents/systemd/units.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { keepOldMasks } from "../../../../src/daemon/executor/masked-proxies.js";
import { agentCall } from "../../agents/builtin/agent-call.js";
import { temporaryDirectory } from "../temporary-directory.js";

const agent = { class: "ocf", provider: "quorate", type: "haproxy" } as const;
const STORED: Configuration = {
  ...EMPTY_CONFIGURATION,
  resources: ["lb", "in-unit"].map((id) => ({ kind: "primitive", id, agent, params: [], meta: [], operations: [] })),
};

class MaskedUnits extends SystemdUnits {
  override async summary() {
    return { path: "/haproxy", load: "masked", active: "inactive", sub: "", jobType: "" };
  }
}

function maskedNode(context: TestContext) {
  const directory = temporaryDirectory(context);
  process.env.QUORATE_SYSTEMD_RUN = directory;
  context.after(() => delete process.env.QUORATE_SYSTEMD_RUN);
  const agents = join(directory, "agents");
  const mask = join(directory, "haproxy.service");
  symlinkSync("/dev/null", mask);
  mkdirSync(agents);
  const startDaemon = (stored?: Configuration) =>
    keepOldMasks(stored, { stateDir: directory, runDir: directory }, () => undefined);
  async function mayStart(resource: string): Promise<boolean> {
    const call = agentCall("start", {}, { OCF_RESOURCE_INSTANCE: resource, QUORATE_KEEP: agents, HA_RSCTMP: agents });
    return (await findMaskProblem(await describeServer(new Haproxy(), call), new MaskedUnits())) === undefined;
  }
  return { agents, mask, startDaemon, mayStart };
}

test("a proxy keeps a node whose unit was masked at the upgrade, until the mask is made again", async (context) => {
  const { agents, mask, startDaemon, mayStart } = maskedNode(context);
  writeFileSync(join(agents, "haproxy-in-unit.unit"), "{}");
  startDaemon(STORED);
  assert.deepEqual(await Promise.all(["lb", "lb:1", "in-unit", "new"].map(mayStart)), [true, true, false, false]);
  await releaseUnits("lb", { kind: "pass-on", successor: "new" }, { persistent: agents, temporary: agents });
  assert.deepEqual(await Promise.all(["lb", "new"].map(mayStart)), [false, true]);
  lutimesSync(mask, 1, 1);
  startDaemon(STORED);
  assert.deepEqual(await Promise.all(["lb", "new"].map(mayStart)), [false, false]);
});

test("a node that has never run an older version makes no exception", async (context) => {
  const { startDaemon, mayStart } = maskedNode(context);
  startDaemon();
  startDaemon(STORED);
  assert.equal(await mayStart("lb"), false);
});
