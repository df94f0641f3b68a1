/** `quorate-web`: a separate, unprivileged process that serves the local daemon's status over HTTP (src/web). */

import { isLoopback } from "../../web/connections.js";
import type { ServerOptions } from "../../web/server.js";
import { asCommandError, commandFailed, usageError } from "../common/command-error.js";
import {
  formatHelp,
  HELP_OPTION,
  type ParsedOptions,
  type ProgramSpec,
  parseOptions,
  VERSION_OPTION,
} from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { packageVersion } from "../common/installation.js";
import { multiLine } from "../common/output.js";
import { processTerminal } from "../common/terminal.js";

const DEFAULT_LISTEN = "127.0.0.1:9665";
const DEFAULT_STALE_AFTER_SECONDS = 2;

const QUORATE_WEB: ProgramSpec = {
  name: "quorate-web",
  usage: "[options]",
  description: "Serve a read-only dashboard, Prometheus metrics, health endpoints and the cluster status as JSON.",
  options: {
    Options: [
      [
        "--listen <[address:]port>",
        `The address to listen on (default: ${DEFAULT_LISTEN}). Any but loopback requires TLS and an access token.`,
      ],
      ["--tls-cert <file>", "Serve HTTPS with this PEM certificate chain. A renewed file is picked up automatically."],
      ["--tls-key <file>", "The certificate's private key (default: the file of --tls-cert)."],
      [
        "--token-file <file>",
        "Require the access token in this file for everything except /health and the paths below it.",
      ],
      ["--show-details", "Also serve exit reasons, redacted as in `crm report`, if the account may read them."],
      [
        "--stale-after <seconds>",
        `Fail the health endpoints if the daemon has not answered for this long (default: ${DEFAULT_STALE_AFTER_SECONDS}).`,
      ],
      VERSION_OPTION,
      HELP_OPTION,
    ],
  },
};

/** Serves until SIGTERM or SIGINT. Returns the exit code. */
export async function quorateWeb(argv: readonly string[]): Promise<number> {
  const terminal = processTerminal();
  const log = (message: string) => terminal.printError(`quorate-web: ${message}`);
  try {
    const options = parseOptions(QUORATE_WEB, argv);
    const version = await packageVersion();
    if (options.has("help") || options.has("version")) {
      terminal.print(options.has("help") ? multiLine(formatHelp(QUORATE_WEB)) : `quorate-web ${version}`);
      return ExitCode.ok;
    }
    const settings = readSettings(options);
    const { startServer } = await import("../../web/server.js");
    const stop = await startServer({ ...settings, version, log }).catch((error: Error) => {
      throw commandFailed(`cannot start: ${error.message}`);
    });
    const { tls, host, port } = settings;
    log(`${tls ? "https" : "http"}://${host.includes(":") ? `[${host}]` : host}:${port}/`);
    await new Promise((resolve) => {
      for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, resolve);
    });
    stop();
    return ExitCode.ok;
  } catch (error) {
    const { message, exitCode } = asCommandError(error);
    log(message);
    return exitCode;
  }
}

function readSettings(options: ParsedOptions): Omit<ServerOptions, "version" | "log"> {
  const { host, port } = parseListenAddress(options.get("listen") ?? DEFAULT_LISTEN);
  const [certificateFile, keyFile, tokenFile] = ["tls-cert", "tls-key", "token-file"].map((name) => options.get(name));
  if (keyFile !== undefined && certificateFile === undefined) throw usageError("--tls-key requires --tls-cert");
  const tls = certificateFile === undefined ? undefined : { certificateFile, keyFile: keyFile ?? certificateFile };
  if (!isLoopback(host) && (!tls || tokenFile === undefined))
    throw usageError(`${host} is not a loopback address, so --tls-cert and --token-file are required`);
  const staleAfter = options.get("stale-after") ?? DEFAULT_STALE_AFTER_SECONDS;
  const staleAfterMs = Number(staleAfter) * 1000;
  if (!Number.isFinite(staleAfterMs) || staleAfterMs < 1000)
    throw usageError(`invalid --stale-after '${staleAfter}': use a number of seconds, at least 1`);
  // Fastify would open a second server for `localhost`, to which the connection limit would not apply.
  const address = host.toLowerCase() === "localhost" ? "127.0.0.1" : host;
  return { host: address, port, tls, tokenFile, staleAfterMs, showDetails: options.has("show-details") };
}

function parseListenAddress(text: string): { readonly host: string; readonly port: number } {
  const [, host = "127.0.0.1", digits = ""] = /^(?:\[?([^[\]]+?)\]?:)?(\d{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  if (digits === "" || port === 0 || port > 65535)
    throw usageError(`invalid listen address '${text}': use [ADDRESS:]PORT, such as ${DEFAULT_LISTEN}`);
  return { host, port };
}
