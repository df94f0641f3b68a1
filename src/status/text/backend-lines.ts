/** The "Proxy Backends" section: how many servers of each backend are up, by node, and the exceptions. */

import { backendCommand } from "../../core/health/forecast/backend-command.js";
import type { DisplayOptions } from "../display-options.js";
import { filterNodes } from "../filter.js";
import {
  type BackendServer,
  backendRemark,
  backendServers,
  backendTone,
  describeServerState,
  type NodeBackend,
  nodeBackends,
  serverName,
} from "../health/backends.js";
import type { StatusModel } from "../model.js";
import { item, type Line, nodeItem, pluralize, styled } from "./lines.js";

export function backendItems(model: StatusModel, options: DisplayOptions): Line[] {
  const nodes = filterNodes(model, options).flatMap(({ name }) =>
    nodeItem(name, nodeBackends(name, model).map(backendLine)),
  );
  return [...nodes, ...backendServers(model).filter(isNoteworthy).map(serverLine)];
}

function isNoteworthy({ state, faultyOn, override }: BackendServer): boolean {
  return state !== "ready" || override.weight !== undefined || faultyOn.length > 0;
}

function serverLine(server: BackendServer): Line {
  const { resource, health, reason, sessions, override } = server;
  const details = [
    describeServerState(server),
    health === "missing" && `no longer in haproxy.cfg (run: ${backendCommand("enable", [serverName(server)])})`,
    health === "down" && "down",
    health === "partial" && "down on some nodes",
    (health === "down" || health === "partial" || !override.state) && reason,
    override.weight !== undefined && `weight ${override.weight}`,
    sessions !== undefined && pluralize(sessions, "session"),
  ];
  return item(
    1,
    `Server ${serverName(server)} of ${resource}: `,
    styled(details.filter(Boolean).join(", "), "warning"),
  );
}

function backendLine(backend: NodeBackend): Line {
  const { id, up, down } = backend;
  const text = `${up} of ${pluralize(up + down, "server")} up${backendRemark(backend)}`;
  return item(2, `${id}: `, styled(text, backendTone(backend)));
}
