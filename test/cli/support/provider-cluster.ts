/** Simulated clusters whose provider accepts one token. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describeDestination } from "../../../sim/world/provider.js";
import { openCluster } from "./served-cluster.js";

export const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };
export const TOKEN = "first-0123456789abcdef";
export const IP = "198.18.9.1";

/** Returns a cluster without resources, and the command that sets up the address `web` there. */
export async function openCloud(context: TestContext) {
  const cluster = await openCluster(context, "property cluster-name=sim");
  const directory = mkdtempSync(join(tmpdir(), "quorate-token-"));
  context.after(() => rmSync(directory, { recursive: true }));
  /** Returns the path of the file. */
  const write = (name: string, text: string) => {
    writeFileSync(join(directory, name), `${text}\n`, { mode: 0o600 });
    return join(directory, name);
  };
  cluster.step(`provider token ${TOKEN}`);
  cluster.step("listen 80");
  const tokenFile = write("token", TOKEN);
  const options = `--name web --vip ${IP} --port 80 --provider hetzner --token-file ${tokenFile}`;
  /** Returns the node to which the provider delivers the address, `outside` or `nobody`. */
  const destination = () => describeDestination(cluster.provider.destination(IP));
  return { cluster, write, tokenFile, options, setUp: `setup address ${options}`, destination };
}
