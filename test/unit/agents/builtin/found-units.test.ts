import assert from "node:assert/strict";
import { test } from "node:test";
import { AgentCall } from "../../../../src/agents/builtin/agent.js";
import { outlastsStop, releaseUnits, rememberUnit } from "../../../../src/agents/builtin/servers/units/found-units.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";

const UNIT = "never-enabled.service";

function lastStop(directory: string, resource: string, overrides = {}): AgentCall {
  const environment = {
    OCF_RESOURCE_INSTANCE: resource,
    QUORATE_KEEP: directory,
    HA_RSCTMP: directory,
    OCF_RESKEY_CRM_meta_clone_max: "2",
    OCF_RESKEY_CRM_meta_deleted: "true",
    ...overrides,
  };
  return new AgentCall("haproxy", "stop", environment, new AbortController().signal);
}

test("a unit that was found stopped is stopped, even if it has run since", (context) => {
  const call = lastStop(temporaryDirectory(context), "lb");
  rememberUnit(call, UNIT, "stopped");
  rememberUnit(call, UNIT, "running");
  assert.equal(outlastsStop(call, UNIT), false);
});

test("a disabled unit of a proxy that is not cloned is stopped", (context) => {
  const call = lastStop(temporaryDirectory(context), "lb", { OCF_RESKEY_CRM_meta_clone_max: "" });
  rememberUnit(call, UNIT, "running");
  assert.equal(outlastsStop(call, UNIT), false);
});

test("a unit that was found running outlasts only the last stop, also under a new id", async (context) => {
  const directory = temporaryDirectory(context);
  const standby = lastStop(directory, "lb", { OCF_RESKEY_CRM_meta_deleted: "" });
  rememberUnit(standby, UNIT, "running");
  standby.saveState("unit", "{}");
  assert.equal(outlastsStop(standby, UNIT), false);
  await releaseUnits("lb", { kind: "pass-on", successor: "edge" }, { persistent: directory, temporary: directory });
  assert.equal(standby.loadState("unit"), undefined);
  assert.equal(outlastsStop(lastStop(directory, "edge"), UNIT), true);
});
