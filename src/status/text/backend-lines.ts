/** The "Proxy Backends" section: how many servers of each backend are up, by node, and the exceptions. */
import type { Backend } from "../../core/cib/backend-attributes.js";
import { type BackendServer, backendServers, describeServerState, nodeBackends, serverName } from "../backends.js";
import type { DisplayOptions } from "../display-options.js";
import { filterNodes } from "../filter.js";
import type { StatusModel } from "../model.js";
import { heading, item, type Line, type Style, styled } from "./lines.js";

export function backendLines(model: StatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("backends")) return [];
  const nodeItems = filterNodes(model, options).flatMap(({ name }) => {
    const lines = nodeBackends(name, model).map(backendLine);
    return lines.length > 0 ? [item(1, `Node: ${name}:`), ...lines] : [];
  });
  const items = [...nodeItems, ...backendServers(model).filter(isNoteworthy).map(serverLine)];
  return items.length > 0 ? [heading("Proxy Backends:"), ...items] : [];
}

function isNoteworthy({ state, health, override }: BackendServer): boolean {
  return state !== "ready" || override.weight !== undefined || health === "down" || health === "partial";
}

function serverLine(server: BackendServer): Line {
  const { resource, health, sessions, override } = server;
  const details = [
    describeServerState(server),
    health === "missing" && `no longer in haproxy.cfg (run: crm backend enable ${serverName(server)})`,
    health === "down" && "down",
    health === "partial" && "down on some nodes",
    override.weight !== undefined && `weight ${override.weight}`,
    sessions !== undefined && `${sessions} ${sessions === 1 ? "session" : "sessions"}`,
  ];
  return item(
    1,
    `Server ${serverName(server)} of ${resource}: `,
    styled(details.filter(Boolean).join(", "), "warning"),
  );
}

function backendLine({ backend, up, down }: Backend): Line {
  const total = up + down;
  const servers = total === 1 ? "server" : "servers";
  return item(2, `${backend}: `, styled(`${up} of ${total} ${servers} up`, backendStyle(up, down)));
}

function backendStyle(up: number, down: number): Style {
  if (up === 0) return "bad";
  return down > 0 ? "warning" : "good";
}
