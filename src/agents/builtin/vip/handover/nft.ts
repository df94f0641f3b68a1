/** Runs nft(8), which loads the rules of a handover. */
import { spawn } from "node:child_process";
import { SEARCH_PATH } from "../../../agent-files.js";
import { trySpawn } from "../../../try-spawn.js";
import type { Environment } from "../../agent.js";

const TIMEOUT_MS = 10_000;

/** Executes the script as one transaction. Rejects with a one-line message, and only after nft has exited. */
export function runNft(script: string, { PATH }: Environment, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = ({ code, message }: NodeJS.ErrnoException) => {
      const isMissing = code === "ENOENT" || code === "EACCES";
      reject(new Error(isMissing ? "nft is not installed: install the package nftables" : `nft: ${message}`));
    };
    const env = { PATH: `${PATH ?? ""}:${SEARCH_PATH}`.replace(/^:/, ""), LC_ALL: "C" };
    const nft = trySpawn(() => spawn("nft", ["-f", "-"], { env, stdio: ["pipe", "ignore", "pipe"] }));
    if (nft instanceof Error) return fail(nft);
    const kill = () => {
      nft.kill("SIGKILL");
      nft.stderr.destroy();
    };
    const timer = setTimeout(kill, TIMEOUT_MS);
    signal?.addEventListener("abort", kill);
    let errors = "";
    nft.stderr.setEncoding("utf8").on("data", (text: string) => (errors ||= text));
    nft.stdin.on("error", () => undefined).end(script);
    nft.on("error", fail).once("close", (code, signalName) => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", kill);
      if (code === 0) resolve();
      else fail(new Error(errors.split("\n")[0] || `exited with ${code ?? signalName}`));
    });
  });
}
