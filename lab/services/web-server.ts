/** A backend machine that serves a small page containing its name. */
import { fileURLToPath } from "node:url";
import type { Machine } from "../namespaces/machine.js";

export const WEB_SERVER_PORT = 8080;
/** While this file exists on the machine, /health returns 503. */
export const UNHEALTHY_FILE = "/run/unhealthy";

const PROGRAM = fileURLToPath(new URL("../programs/web-server.js", import.meta.url));

export class WebServer {
  constructor(readonly machine: Machine) {
    machine.boot = async () => {
      machine.spawn([process.execPath, PROGRAM, machine.name, String(WEB_SERVER_PORT)], "ignore");
    };
  }

  get name(): string {
    return this.machine.name;
  }

  /** Returns `address:port`, for a proxy's configuration. */
  get endpoint(): string {
    return `${this.machine.address}:${WEB_SERVER_PORT}`;
  }
}
