/**
 * `quorate-metrics`: serves the local daemon's status to Prometheus.
 *
 * The exporter is a separate, unprivileged process, so that scrapers never reach the daemon. It queries the daemon on
 * every scrape and caches nothing.
 */

import { createServer, type Server, type ServerResponse } from "node:http";
import type { StatusModel } from "../../status/model.js";
import { asCommandError, CommandError, usageError } from "../common/command-error.js";
import { formatHelp, HELP_OPTION, type ProgramSpec, parseOptions, VERSION_OPTION } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { packageVersion } from "../common/installation.js";
import { processTerminal } from "../common/terminal.js";

const DEFAULT_LISTEN = "127.0.0.1:9665";

const QUORATE_METRICS: ProgramSpec = {
  name: "quorate-metrics",
  usage: "[options]",
  description: "Serve the cluster status as Prometheus metrics at /metrics.",
  options: {
    Options: [
      ["--listen <[address:]port>", `The address to listen on (default: ${DEFAULT_LISTEN}).`],
      VERSION_OPTION,
      HELP_OPTION,
    ],
  },
};

interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** Serves until SIGTERM or SIGINT. Returns the exit code. */
export async function quorateMetrics(argv: readonly string[]): Promise<number> {
  const terminal = processTerminal();
  try {
    const options = parseOptions(QUORATE_METRICS, argv);
    if (options.has("help") || options.has("version")) {
      terminal.print(options.has("help") ? formatHelp(QUORATE_METRICS) : `quorate-metrics ${await packageVersion()}`);
      return ExitCode.ok;
    }
    const address = parseListenAddress(options.get("listen") ?? DEFAULT_LISTEN);
    const getStatus = createStatusSource((reason) => terminal.printError(`quorate-metrics: ${reason}`));
    const server = createServer((request, response) => void handleRequest(request.url ?? "", response, getStatus));
    await listen(server, address);
    terminal.printError(`quorate-metrics: http://${formatHost(address.host)}:${address.port}/metrics`);
    await new Promise((resolve) => {
      for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, resolve);
    });
    server.close();
    server.closeAllConnections();
    return ExitCode.ok;
  } catch (error) {
    const { message, exitCode } = asCommandError(error);
    terminal.printError(`quorate-metrics: ${message}`);
    return exitCode;
  }
}

function parseListenAddress(text: string): ListenAddress {
  const [, host = "127.0.0.1", digits = ""] = /^(?:\[?([^[\]]+?)\]?:)?(\d{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  if (digits === "" || port === 0 || port > 65535)
    throw usageError(`invalid listen address '${text}': use [ADDRESS:]PORT, such as ${DEFAULT_LISTEN}`);
  return { host, port };
}

function formatHost(host: string): string {
  return host.includes(":") ? `[${host}]` : host;
}

function listen(server: Server, { host, port }: ListenAddress): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", (error) => {
      reject(new CommandError(ExitCode.error, `cannot listen on ${formatHost(host)}:${port}: ${error.message}`));
    });
    server.listen(port, host, resolve);
  });
}

async function handleRequest(url: string, response: ServerResponse, getStatus: StatusSource): Promise<void> {
  if (!/^\/metrics(\?|$)/.test(url)) {
    response.writeHead(404, { "content-type": "text/plain" }).end("metrics are at /metrics\n");
    return;
  }
  const { renderMetrics } = await import("./metrics.js");
  const text = await renderMetrics(await getStatus());
  response.writeHead(200, { "content-type": "text/plain; version=0.0.4; charset=utf-8" }).end(text);
}

/** Returns the current status, or undefined if the daemon is unreachable. */
type StatusSource = () => Promise<StatusModel | undefined>;

/** Logs a connection error when it first occurs, not on every scrape. */
function createStatusSource(logError: (reason: string) => void): StatusSource {
  let lastReason = "";
  return async () => {
    const result = await fetchStatus().catch((error: Error) => error.message);
    const reason = typeof result === "string" ? result : "";
    if (reason !== "" && reason !== lastReason) logError(reason);
    lastReason = reason;
    return typeof result === "string" ? undefined : result;
  };
}

/** Rejects if the daemon is unreachable or denies access. */
async function fetchStatus(): Promise<StatusModel | undefined> {
  const [{ ClusterClient }, { buildStatusModel }] = await Promise.all([
    import("../../client/cluster-client.js"),
    import("../../status/model.js"),
  ]);
  const client = await ClusterClient.open();
  const response = await client.request({ kind: "get-state" }).finally(() => client.close());
  if (response.kind === "refused") throw new Error(response.message);
  return response.kind === "state" ? buildStatusModel(response.state, Date.now()) : undefined;
}
