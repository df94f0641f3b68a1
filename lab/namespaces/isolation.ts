/**
 * Runs a program and all its descendants in new PID, mount, network, UTS and IPC namespaces. Without root, a user
 * namespace maps the caller to root.
 *
 * Nothing outlives the caller, even after SIGKILL: `unshare` dies with the caller (setpriv --pdeathsig), the
 * namespace's init dies with `unshare` (--kill-child), and the kernel then kills the rest.
 *
 * A termination signal to the caller is passed on as a shutdown request. The program is killed after `graceMs`.
 */
import { spawn, spawnSync } from "node:child_process";
import { Socket } from "node:net";
import type { Writable } from "node:stream";
import type { Millis } from "../../src/core/model/duration.js";

const INSIDE_LAB_VARIABLE = "QUORATE_LAB_INSIDE";
const SHUTDOWN_PIPE_FD = 3;

/** `sh` acts as init: it reaps orphans and exits with the program. */
const INIT_SCRIPT = 'mount -t tmpfs -o mode=755 tmpfs /run && ip link set lo up || exit 125; "$@"; exit $?';

export function insideLab(): boolean {
  return process.env[INSIDE_LAB_VARIABLE] === "1";
}

/** Returns why this host cannot create the namespaces, or undefined if it can. */
export function whyLabUnavailable(): string | undefined {
  const probe = spawnSync("setpriv", [...isolationArgs("KILL"), "true"], { encoding: "utf8" });
  if (probe.error) return `setpriv and unshare (util-linux) are needed: ${probe.error.message}`;
  if (probe.status === 0) return undefined;
  const reason = probe.stderr.trim().split("\n").join("; ") || `exit code ${probe.status}`;
  return `cannot create namespaces (${reason})`;
}

export interface IsolationOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** The time between the shutdown request and SIGKILL. */
  readonly graceMs: Millis;
}

/** Runs a Node.js script in new namespaces with inherited standard streams. Resolves with its exit code. */
export function runIsolated(script: string, args: readonly string[], options: IsolationOptions): Promise<number> {
  const child = spawn(
    "setpriv",
    [...isolationArgs("KILL"), process.execPath, "--enable-source-maps", script, ...args],
    {
      stdio: ["inherit", "inherit", "inherit", "pipe"],
      // A lab reaches no public host, and Node.js would read the extra certificates at every start.
      env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...options.env, [INSIDE_LAB_VARIABLE]: "1" },
    },
  );
  const shutdownPipe = child.stdio[SHUTDOWN_PIPE_FD] as Writable;
  shutdownPipe.on("error", () => undefined); // the program is about to exit
  const requestShutdown = () => {
    shutdownPipe.end();
    setTimeout(() => child.kill("SIGKILL"), options.graceMs).unref();
  };
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  for (const signal of signals) process.on(signal, requestShutdown);
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", (code) => {
      for (const signal of signals) process.off(signal, requestShutdown);
      resolve(code ?? 128 + 9);
    });
  });
}

/** Calls back once when the outer process gets a termination signal or exits. Call it inside the namespaces. */
export function onShutdownRequest(callback: () => void): void {
  const shutdownPipe = new Socket({ fd: SHUTDOWN_PIPE_FD, readable: true, writable: false });
  shutdownPipe.on("error", () => undefined).once("close", callback);
  shutdownPipe.resume().unref();
}

function isolationArgs(signal: string): string[] {
  const user = process.getuid?.() === 0 ? [] : ["--user", "--map-root-user"];
  const namespaces = ["--mount", "--pid", "--net", "--uts", "--ipc", "--mount-proc"];
  const unshare = ["unshare", ...user, ...namespaces, "--fork", "--kill-child"];
  return ["--pdeathsig", signal, ...unshare, "sh", "-c", INIT_SCRIPT, "lab"];
}
