/** The checks that are specific to nginx and Apache. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { SEARCH_PATH } from "../../agent-files.js";
import type { AgentCall } from "../agent.js";
import { readProcessFile } from "../processes.js";
import { readOrEmpty } from "./configuration.js";
import type { ServerKind } from "./server-agent.js";

export const NGINX: ServerKind = {
  async locate(call, { binary = "", pidfile, conf = "" }) {
    const readDirective = async () =>
      /^[ \t]*pid[ \t]+"?([^;"\n]*?)"?[ \t]*;/m.exec(await readOrEmpty(call, conf))?.[1];
    // The configuration may have been edited since the start, which therefore records the path.
    const pidFile = call.loadState("pidfile") || pidfile || (await readDirective()) || call.stateFile("pid");
    return { program: binary, pidFile };
  },
  hasBackends: (configuration) => /(^|[;{}])\s*[a-z]*_pass\s/.test(configuration.replace(/#.*/g, "")),
  selectOldWorkers: (workers) => workers.filter(({ pid }) => readProcessFile(pid, "cmdline").includes("shutting down")),
};

export const HTTPD: ServerKind = {
  async locate(call, { binary, pidfile = "" }) {
    const program = binary || ["apache2", "httpd"].find((name) => isInPath(call, name)) || "apache2";
    return { program, pidFile: pidfile };
  },
  hasBackends: (configuration) =>
    /^[ \t]*(ProxyPass|JkMount|SetHandler.*proxy:|RewriteRule.*[[,]P[\],])/im.test(configuration),
};

function isInPath({ environment }: AgentCall, name: string): boolean {
  return `${SEARCH_PATH}:${environment.PATH ?? ""}`.split(":").some((directory) => existsSync(join(directory, name)));
}
