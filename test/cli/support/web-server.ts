/** Runs `quorate-web` as a process, and sends it requests. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import type { TestContext } from "node:test";
import { eventually } from "../../lab/support/eventually.js";
import { freePort } from "../../unit/daemon/loopback.js";

export const WEB_LAUNCHER = join(process.env.QUORATE_ROOT ?? process.cwd(), "bin/quorate-web.js");

/** Resolves when the server has connected to the daemon. With `--tls-cert`, requests use HTTPS. */
export async function startWeb(context: TestContext, socket: string, ...args: readonly string[]) {
  const port = await freePort();
  const argv = [WEB_LAUNCHER, "--listen", String(port), ...args];
  const env = { ...process.env, QUORATE_SOCKET: socket };
  const child = spawn(process.execPath, argv, { env, stdio: ["ignore", "ignore", "pipe"] });
  context.after(() => child.kill("SIGKILL"));
  let log = "";
  child.stderr.on("data", (chunk) => {
    log += chunk;
  });
  const waitForLog = (pattern: RegExp) =>
    eventually(`the log matches ${pattern}`, () => {
      if (child.exitCode !== null) throw new Error(log);
      assert.match(log, pattern);
    });
  await waitForLog(/connected to quorated/);
  const open = async (path: string, options: RequestOptions = {}): Promise<IncomingMessage> => {
    const send = args.includes("--tls-cert") ? httpsRequest : httpRequest;
    const request = send({ host: "127.0.0.1", port, path, agent: false, ...options });
    const [response] = await once(request.on("error", () => undefined).end(), "response");
    return response;
  };
  const get = async (path: string, options: RequestOptions = {}) => {
    const response = await open(path, options);
    return { status: response.statusCode, headers: response.headers, body: await text(response) };
  };
  /** The first event of the dashboard's stream. */
  const firstEvent = async (): Promise<string> => {
    const stream = await open("/api/v1/stream");
    try {
      for await (const line of createInterface(stream).on("error", () => undefined))
        if (line.startsWith("data: ")) return line;
      throw new Error("the stream ended without an event");
    } finally {
      stream.destroy();
    }
  };
  return { child, port, open, get, firstEvent, waitForLog, log: () => log };
}
