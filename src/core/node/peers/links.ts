/** A node's links: what its heartbeats say of them, and what those of its peers tell. */
import { applyMembershipConfig, beat, heardOn, type LinksStep } from "../../links/links.js";
import type { Heartbeat } from "../../membership/heartbeat.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { StepContext } from "../context/step-context.js";
import { setPeersState, untrackedPeersState } from "./writer.js";

/** False when the heartbeat says nothing that this node has not heard: a copy that came over another link, or old news. */
export function hearOnLink(turn: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): boolean {
  const before = turn.state.links;
  const step = heardOn(before, input.from, input.link, input.heartbeat, turn.now.wall);
  takeStep(turn, step);
  return step.news;
}

/** What the next heartbeat carries. */
export function countHeartbeat(turn: StepContext): Pick<Heartbeat, "number" | "deafOn"> {
  const { links, membership, settings } = turn.state;
  takeStep(turn, beat(links, membership.heard, settings.tokenMs, turn.now));
  const { sent, deafOn } = turn.state.links;
  return { number: sent, deafOn };
}

export function followLinks(turn: StepContext): void {
  const { links, layout } = turn.state;
  setPeersState(turn, { links: applyMembershipConfig(links, layout, turn.now.mono, turn.now.wall) });
}

/** What the machine says of its own interfaces. */
export function noteCarrier(turn: StepContext, lostOn: readonly number[]): void {
  const before = turn.state.noCarrier;
  setPeersState(turn, { noCarrier: lostOn });
  for (const link of lostOn.filter((each) => !before.includes(each))) {
    turn.trace("warn", "links.carrier-lost", { link }, `link ${link}: this machine's own end is down`);
  }
  for (const link of before.filter((each) => !lostOn.includes(each))) {
    turn.trace("info", "links.carrier-restored", { link }, `link ${link}: this machine's own end is up again`);
  }
}

function takeStep(turn: StepContext, { state, effects }: LinksStep): void {
  if (state.peers === turn.state.links.peers) untrackedPeersState(turn).links = state;
  else setPeersState(turn, { links: state });
  for (const effect of effects) turn.emit(effect);
}
