import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../../../src/cli/common/exit-codes.js";
import { WITNESS } from "../../../../src/core/cib/membership/credentials.js";
import { IdealCluster } from "../../../cli/support/ideal-cluster.js";

const ROTATE = "cluster rotate-key";

function rotating(context: TestContext, waitingFor: readonly string[], quorate = true): IdealCluster {
  const cluster = new IdealCluster(context);
  cluster.state = { ...cluster.state, keyRotation: { waitingFor }, quorate };
  return cluster;
}

test("a slow key rotation is announced once", async (context) => {
  const cluster = rotating(context, []);
  // The command polls ten times a second.
  cluster.duringWait[50] = () => Object.assign(cluster.state, { keyRotation: undefined });
  assert.match(
    await cluster.crm(ROTATE),
    /^INFO: waiting for all nodes to store the new.*\nINFO: the cluster key was rotated/,
  );
});

test("a key rotation names the offline participant instead of waiting for it", async (context) => {
  const output = await rotating(context, ["the witness"]).crm(ROTATE, ExitCode.timeout);
  assert.match(output, /waiting for the witness to come online.*--exclude-offline/);
});

test("without quorum, the advice is a command that needs none", async (context) => {
  const output = await rotating(context, [WITNESS], false).crm(ROTATE, ExitCode.timeout);
  assert.match(output, /waiting for quorum; the witness is offline.*crm --force cluster remove --qdevice\n$/);
});
