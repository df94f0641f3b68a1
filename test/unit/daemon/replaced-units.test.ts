import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type AgentName, EMPTY_CONFIGURATION, type Primitive } from "../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import { listReplacedUnits } from "../../../src/daemon/takeover/replaced-units.js";
import { temporaryDirectory } from "./temporary-directory.js";

const builtIn = (type: string): AgentName => ({ class: "ocf", provider: "quorate", type });

function primitive(agent: AgentName, params = {}): Primitive {
  return { kind: "primitive", id: agent.type, agent, params: optionsOf(params), meta: [], operations: [] };
}

test("the units of resources and of retired programs are listed once, and those that are only checked are not", (context) => {
  const directory = temporaryDirectory(context);
  for (const program of ["keepalived", "haproxy"])
    writeFileSync(join(directory, `retired-${program}.json`), JSON.stringify({ enabledUnits: [`${program}.service`] }));
  const members = [
    primitive({ class: "systemd", type: "backup.timer" }),
    primitive(builtIn("haproxy")),
    primitive(builtIn("nginx")),
    primitive(builtIn("httpd"), { unit: "none" }),
    primitive(builtIn("lvs"), { unit: "director" }),
    primitive(builtIn("process"), { command: "/usr/sbin/dnsmasq -C /etc/dns" }),
    primitive(builtIn("check"), { target: "systemd:named" }),
  ];
  const group = { kind: "group", id: "all", members, meta: [] } as const;
  assert.deepEqual(listReplacedUnits({ ...EMPTY_CONFIGURATION, resources: [group] }, directory), [
    "backup.timer",
    "director.service",
    "dnsmasq.service",
    "haproxy.service",
    "keepalived.service",
    "nginx.service",
  ]);
});
