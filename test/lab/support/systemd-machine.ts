/** Runs a system bus and a fake systemd on a lab machine, with one auto-restarting unit, `web.service`. */
import { mkdirSync } from "node:fs";
import { FakeSystemd } from "../../unit/agents/systemd/fake-systemd.js";
import { PrivateBus } from "../../unit/agents/systemd/message-bus.js";

const SOCKET = "/run/dbus/system_bus_socket";
const RUNTIME_UNITS = "/run/systemd/system";

mkdirSync(RUNTIME_UNITS, { recursive: true });
await PrivateBus.open(SOCKET);
const units = { "web.service": { restarts: true, exitNoticeDelayMs: 100 } } as const;
await FakeSystemd.open({ address: `unix:path=${SOCKET}`, units, runtimeUnits: RUNTIME_UNITS });
console.log("ready");
