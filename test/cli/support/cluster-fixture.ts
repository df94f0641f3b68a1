import assert from "node:assert/strict";
import { after, type TestContext } from "node:test";
import { CommandRunner } from "./command-runner.js";
import { type ClusterOptions, SimulatedCluster } from "./simulated-cluster.js";

/** Returns a simulated cluster and a runner for its commands. Both last until the end of the test, or else of the file. */
export async function openFixture(configuration: string, options?: ClusterOptions, context?: TestContext) {
  const cluster = await SimulatedCluster.open(configuration, options);
  const runner = await CommandRunner.start(cluster.socket);
  const close = () => runner.close().then(() => cluster.close());
  if (context) context.after(close);
  else after(close);

  /** Returns both output streams of a command line, asserts its exit code, and lets the cluster become idle. */
  const run = async (line: string, expectedCode = 0) => {
    const [tool = "", ...argv] = line.split(" ");
    const { exitCode, stdout, stderr } = await runner.run(tool, argv);
    assert.equal(exitCode, expectedCode, `${line}: ${stderr}`);
    cluster.settle();
    return stdout + stderr;
  };
  return { cluster, runner, run, crm: (line: string, expectedCode = 0) => run(`crm ${line}`, expectedCode) };
}
