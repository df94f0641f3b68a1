/** When `crm backend drain --wait` may say that a server has no sessions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { waitForServers } from "../../../../../src/cli/crm/backend/change.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import type { ClusterState } from "../../../../../src/core/protocol/client-api.js";
import { backendServers } from "../../../../../src/status/health/backends.js";
import { buildStatusModel } from "../../../../../src/status/model.js";
import { CONFIGURATION, clusterState, HAPROXY, member, NOW, running, stopped } from "../../../status/cluster-states.js";
import { waitingIn } from "../../waiting-session.js";

const PROXY = {
  ...HAPROXY,
  params: optionsOf({ server_states: "app/web1=drain" }),
  meta: optionsOf({ requires: "quorum" }),
};

/** The view of lb3. The proxy runs on lb1, which reports `sessions`, or is unreachable if they are undefined. */
function view(sessions: number | undefined): ClusterState {
  const quorate = sessions !== undefined;
  const state = quorate ? "member" : "lost";
  const attributes = { "servers.haproxy.app": `app web1,drain,up,1,${sessions ?? 5}` };
  return clusterState({
    configuration: { ...CONFIGURATION, resources: [PROXY] },
    nodes: {
      lb1: { ...member(running(PROXY), { attributes }), state },
      lb2: { ...member(stopped(PROXY)), state },
      lb3: member(stopped(PROXY)),
    },
    state: { self: "lb3", dc: "lb3", quorate },
  });
}

async function waitIn(state: ClusterState, output: string[] = []): Promise<void> {
  const session = { ...waitingIn(state), info: (line: string) => output.push(line) } as unknown as Session;
  await waitForServers(session, backendServers(buildStatusModel(view(5), NOW)), 50);
}

test("the wait ends when the proxy reports no sessions", async () => {
  await assert.rejects(waitIn(view(5)), /timed out.*5 sessions remain/);
  const output: string[] = [];
  await waitIn(view(0), output);
  assert.deepEqual(output, ["app/web1 of haproxy: no sessions remain"]);
});

test("a node that lost quorum does not mistake missing reports for a finished drain", async () => {
  await assert.rejects(waitIn(view(undefined)), /timed out.*no quorum/);
});
