/** Runs a system bus and a fake systemd on a lab machine, with one auto-restarting unit, `web.service`. */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { FakeSystemd } from "../../unit/agents/systemd/fake-systemd.js";
import { PrivateBus } from "../../unit/agents/systemd/message-bus.js";

const SOCKET = "/run/dbus/system_bus_socket";
const RUNTIME_UNITS = "/run/systemd/system";

mkdirSync(RUNTIME_UNITS, { recursive: true });
// The machines share /etc with the host, and the daemon writes start guards there.
execFileSync("mount", ["-t", "tmpfs", "tmpfs", "/etc/systemd/system"]);
await PrivateBus.open(SOCKET);
const units = { "web.service": { restarts: true, exitNoticeDelayMs: 100 } } as const;
await FakeSystemd.open({ address: `unix:path=${SOCKET}`, units, runtimeUnits: RUNTIME_UNITS });
console.log("ready");
