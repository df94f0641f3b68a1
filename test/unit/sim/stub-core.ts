/** A stub core for testing the simulator: it records its inputs and returns the effects that the test chooses. */

import type { NodeCore } from "../../../sim/node-core.js";
import type { WorldOptions } from "../../../sim/world/options.js";
import { World } from "../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../src/core/cib/membership/membership-config.js";
import { publicText } from "../../../src/core/model/public-text.js";
import type { Now } from "../../../src/core/model/step.js";
import type { DiskState, NodeEffect, NodeInput, NodeSettings } from "../../../src/core/protocol/host-io.js";

export interface StubState {
  readonly settings: NodeSettings;
  readonly disk: DiskState;
  readonly received: { readonly input: NodeInput; readonly mono: number }[];
  deadline: number;
}

/** Returns the stub's effects for an input. The input is undefined when the daemon starts. */
export type StubBehaviour = (stub: StubState, input: NodeInput | undefined, now: Now) => readonly NodeEffect[];

export function stubCore(behaviour: StubBehaviour): NodeCore<StubState> {
  return {
    create(settings, disk, now) {
      const state: StubState = { settings, disk, received: [], deadline: Number.POSITIVE_INFINITY };
      return { state, effects: behaviour(state, undefined, now) };
    },
    step(state, input, now) {
      state.received.push({ input, mono: now.mono });
      return { state, effects: behaviour(state, input, now) };
    },
    nextDeadline: (state) => state.deadline,
    journal: () => [],
    clusterState: ({ settings }) => ({
      cluster: settings.cluster,
      self: settings.self,
      version: "stub",
      membership: settings.membership,
      quorate: false,
      quorumNote: publicText``,
      links: [],
      stalls: [],
      peers: [],
      revision: {
        version: { epoch: 0, number: 0 },
        author: "",
        time: 0,
        comment: "",
        configuration: {
          properties: [],
          nodes: {},
          resources: [],
          constraints: [],
          fencingTopology: [],
          rscDefaults: [],
          opDefaults: [],
        },
      },
      status: { nodes: {}, fencing: [], oneShotRequests: [] },
      activity: "",
    }),
  };
}

export function stubWorld(behaviour: StubBehaviour, options: Partial<WorldOptions> = {}): World<StubState> {
  const world = new World(stubCore(behaviour), {
    seed: 1,
    nodes: ["a", "b"],
    tokenMs: 1000,
    quorum: DEFAULT_QUORUM,
    bootMs: 5000,
    ...options,
  });
  for (const node of world.options.nodes) world.boot(node);
  return world;
}

/** The kinds of the inputs that the node's daemon has received. */
export function receivedKinds(world: World<StubState>, node: string): readonly string[] {
  return (world.machine(node).daemon?.state.received ?? []).map(({ input }) =>
    input.kind === "message" ? `${input.from}#${input.incarnation}: ${input.message.kind}` : input.kind,
  );
}
