/** What `crm cluster restore` refuses. This machine is a node of a running cluster, so the command starts no daemon. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, Socket } from "node:net";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { RESTORE } from "../../src/cli/crm/backup/restore.js";
import { NODE_PATHS } from "../../src/cli/crm/cluster/node-files.js";
import type { Session } from "../../src/cli/operations/session.js";
import { formatBackup } from "../../src/client/backup-file.js";
import { EMPTY_CONFIGURATION, type Primitive } from "../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../src/core/cib/membership/membership-config.js";
import { waitingIn } from "../unit/cli/waiting-session.js";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { CONFIGURATION, clusterState, primitive } from "../unit/status/cluster-states.js";

interface Case {
  readonly uid?: number;
  readonly isConfigured?: boolean;
  readonly hasSurvivor?: boolean;
  /** Those of the backup. */
  readonly resources?: readonly Primitive[];
  readonly force?: boolean;
  readonly stopped?: boolean;
  /** The error, or the question that goes with the request. */
  readonly expected: RegExp;
}

const CASES: Readonly<Record<string, Case>> = {
  "asks whether the old cluster is off": { expected: /^Do you confirm that the old cluster is off/ },
  "needs root": { uid: 1000, expected: /^only root/ },
  "keeps an existing configuration": { isConfigured: true, expected: /^the cluster web is already configured/ },
  "replaces it with --force": { isConfigured: true, force: true, expected: /^Do you confirm/ },
  "cannot be forced while an old node runs": { hasSurvivor: true, force: true, expected: /^the old cluster is still/ },
  "accepts an old node with --stopped": { hasSurvivor: true, stopped: true, expected: /^Do you want to restore/ },
  "needs the agents": {
    resources: [primitive("db", "ocf:quorate:missing")],
    expected: /^the backup cannot be restored/,
  },
};

/** Stands for the daemon of an old node, and returns its port. */
async function listen(context: TestContext): Promise<number> {
  const server = createServer((socket) => socket.destroy());
  context.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** Returns the text of quorate.yaml. */
function writeNodeFiles(directory: string, port: number): string {
  assert.ok(process.env.QUORATE_NODE_ROOT, "use the test runner, which hides the files of an installed node");
  const text = `cluster: web
port: ${port}
state: ${directory}
key: ${directory}/key
nodes: [{ name: lb1, id: 1, address: 198.18.0.1 }]`;
  mkdirSync(dirname(NODE_PATHS.configFile), { recursive: true });
  writeFileSync(NODE_PATHS.configFile, text);
  writeFileSync(join(directory, "key"), "ab".repeat(32));
  return text;
}

for (const [title, each] of Object.entries(CASES)) {
  test(`a restore ${title}`, async (context) => {
    const { uid = 0, isConfigured, hasSurvivor, resources = [], force, stopped, expected } = each;
    const directory = temporaryDirectory(context);
    const nodeConfig = writeNodeFiles(directory, await listen(context));
    const state = clusterState({ configuration: isConfigured ? CONFIGURATION : EMPTY_CONFIGURATION });
    const oldNode = { id: 1, addresses: [hasSurvivor ? "127.0.0.1" : "127.0.0.2"], votes: 1 };
    const revision = {
      ...state.revision,
      configuration: { ...EMPTY_CONFIGURATION, resources },
      membership: { nodes: { lb1: oldNode }, quorum: DEFAULT_QUORUM },
    };
    const file = join(directory, "backup");
    const origin = { created: 0, version: "0.1.0", node: "lb1", cluster: "web", keyId: "other" };
    writeFileSync(file, formatBackup({ ...origin, nodeConfig, revision, contents: {} }));
    const outcomes: string[] = [];
    const session = {
      ...waitingIn(state),
      isLive: true,
      options: { force },
      terminal: { printError: () => undefined },
      info: () => undefined,
      warn: () => undefined,
      state: async () => state,
      request: async (_: unknown, { question = "" } = {}) => outcomes.push(question),
    } as unknown as Session;
    // The later calls decide whom to trust with the files, which belong to the real user.
    context.mock.method(process as { getuid(): number }, "getuid", () => uid, { times: 1 });
    // A busy machine could miss the time limit of the probe.
    context.mock.method(Socket.prototype, "setTimeout", () => undefined);
    await RESTORE.run({ args: [file], options: { stopped }, line: "crm cluster restore", session }).catch((error) =>
      outcomes.push(error.message),
    );
    assert.match(outcomes.join("\n"), expected);
    assert.equal(outcomes.length, 1);
  });
}
