import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { exportForPacemaker } from "../../../../src/formats/cib-xml/pacemaker-export.js";

test("an export for Pacemaker translates or drops what only Quorate has, and leaves agent parameters alone", () => {
  const configuration: Configuration = {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf({ timing: "fast", "fencing-enabled": "false", "no-quorum-policy": "fence" }),
    resources: [
      {
        kind: "primitive",
        id: "vip",
        agent: { class: "ocf", provider: "quorate", type: "vip" },
        params: optionsOf({ trace: "kept", password: "lrm://" }),
        meta: optionsOf({ requires: "lease" }),
        operations: [{ name: "monitor", interval: 1000, options: { fails: "3", timeout: "5s" } }],
      },
    ],
  };
  const { text, warnings } = exportForPacemaker(configuration, {});
  assert.deepEqual(
    [...text.matchAll(/name="([^"]+)" value="([^"]+)"/g)].map(([, name, value]) => `${name}=${value}`),
    ["stonith-enabled=false", "no-quorum-policy=suicide", "trace=kept", "password=lrm://"],
  );
  assert.match(text, /<op id="vip-monitor-1s" name="monitor" interval="1s" timeout="5s"\/>/);
  assert.deepEqual(
    warnings.map((warning) => warning.split(": ").slice(0, 2).join(": ")),
    [
      "vip: the agent ocf:quorate:vip is removed with Quorate's package",
      "crm_config: dropped timing=fast",
      "vip: dropped requires=lease",
      "vip-monitor-1s: dropped fails=3",
    ],
  );
});
