/** Repeats a takeover, or the way back, once for each of its calls, with a fault at that call. */
import assert from "node:assert/strict";
import { returnToKeepalived } from "../../../../src/cli/crm/setup/keepalived/give-back.js";
import { takeOver as fromKeepalived } from "../../../../src/cli/crm/setup/keepalived/take-over.js";
import { returnToPacemaker } from "../../../../src/cli/crm/setup/pacemaker/give-back.js";
import { takeOver as fromPacemaker } from "../../../../src/cli/crm/setup/pacemaker/take-over.js";
import { errorMessage } from "../../../../src/core/model/invariant.js";
import { KeepalivedModel, KeepalivedUnitModel } from "./keepalived.js";
import type { Command, Injector, Model, Result } from "./model.js";
import { PacemakerModel } from "./pacemaker.js";

export const PAIR = ["lb1", "lb2"];
export const THREE = [...PAIR, "lb3"];

export interface Direction<M extends Model = Model> {
  readonly name: string;
  readonly prepare: (nodes: readonly string[]) => Promise<M>;
  readonly command: Command;
  /** The manager in charge after a success. */
  readonly successor: string;
  /** What the guide tells the administrator to run if the command is killed. */
  readonly repair: string;
}

function wayBack<M extends Model>(from: Direction<M>, command: Command, successor: string): Direction<M> {
  const prepare = async (nodes: readonly string[]) => {
    const model = await from.prepare(nodes);
    assert.equal((await model.run(from.command)).error, undefined);
    return model;
  };
  return { ...from, name: from.name.replace("from", "to"), prepare, command, successor };
}

export const FROM_PACEMAKER: Direction<PacemakerModel> = {
  name: "from-pacemaker",
  prepare: async (nodes) => new PacemakerModel(nodes),
  command: fromPacemaker,
  successor: "Quorate",
  repair: "crm setup to-pacemaker",
};
export const FROM_PROXY: Direction<KeepalivedModel> = {
  name: "from-keepalived with a proxy",
  prepare: async (nodes) => new KeepalivedModel(nodes, "proxy"),
  command: fromKeepalived,
  successor: "the cluster",
  repair: "crm --force setup to-keepalived",
};
export const FROM_UNIT: Direction<KeepalivedModel> = {
  ...FROM_PROXY,
  name: "from-keepalived with a proxy in a unit",
  prepare: async (nodes) => new KeepalivedUnitModel(nodes),
};
export const FROM_PRIMARY: Direction<KeepalivedModel> = {
  ...FROM_PROXY,
  name: "from-keepalived with a primary",
  prepare: async (nodes) => new KeepalivedModel(nodes, "primary"),
};
export const TO_PACEMAKER = wayBack(FROM_PACEMAKER, returnToPacemaker, "Pacemaker");
export const TO_PROXY = wayBack(FROM_PROXY, returnToKeepalived, "keepalived");
export const TO_UNIT = wayBack(FROM_UNIT, returnToKeepalived, "keepalived");
export const TO_PRIMARY = wayBack(FROM_PRIMARY, returnToKeepalived, "keepalived");

export const FAULTS = [
  "fails",
  "reply-lost",
  "keeps-failing",
  "interrupted",
  "node-lost",
  "daemon-lost",
  "killed",
] as const;
type Fault = (typeof FAULTS)[number];

/** Returns the number of runs. The lost node is the last: the active one in a pair, and a passive one among three. */
export async function sweep(
  direction: Direction,
  nodes: readonly string[],
  fault: Fault,
  selects = (_call: string) => true,
) {
  const { error, calls } = await (await direction.prepare(nodes)).run(direction.command);
  assert.equal(error, undefined);
  const selected = [...calls.entries()].filter(([, call]) => selects(call));
  assert.notEqual(selected.length, 0);
  for (const [index, call] of selected) {
    const model = await direction.prepare(nodes);
    const result = await model.run(direction.command, { inject: injector(model, fault, index, call) });
    await checkOutcome(direction, model, fault, result).catch((failure: unknown) =>
      assert.fail(`${fault} at call ${index} (${call}): ${errorMessage(failure)}\n${result.report}`),
    );
  }
  return selected.length;
}

function injector(model: Model, fault: Fault, firstIndex: number, firstCall: string): Injector {
  return (call, index) => {
    if (index < firstIndex) return undefined;
    if (fault === "killed") return "fails";
    if (fault === "keeps-failing") return call === firstCall ? "fails" : undefined;
    if (fault === "daemon-lost") return /^(crm_|cibadmin)/.test(call) ? undefined : "fails";
    if (index > firstIndex) return undefined;
    if (fault === "fails" || fault === "reply-lost") return fault;
    if (fault === "node-lost") model.setPower(`lb${model.machines.length}`, false);
    else if (!["SIGHUP", "SIGINT"].every((signal) => model.signals.emit(signal)))
      model.violations.add("a signal ends the command");
    return undefined;
  };
}

/** The manager that the message names is in charge. Once the fault has ended, the advice leads to a sound cluster. */
async function checkOutcome({ successor, repair }: Direction, model: Model, fault: Fault, { error, report }: Result) {
  const named = error ? /(Pacemaker|Quorate|keepalived|the cluster) is (still )?in charge/.exec(error)?.[1] : successor;
  if (named) assert.deepEqual(model.inCharge(), [named]);
  else assert.match(error ?? "", /run: crm /);
  if (fault === "interrupted") model.assertSound();
  if (fault === "fails" || fault === "reply-lost")
    assert.notDeepEqual(model.inCharge(), [], "one failure leaves no manager");
  assert.deepEqual([...model.violations], []);

  for (const { name, isOnline } of model.machines) if (!isOnline) model.setPower(name, true);
  await model.followAdvice(fault === "killed" ? `run: ${repair}` : report);
  model.settle();
  assert.equal(model.inCharge().length, 1, `after the advice, in charge: ${model.inCharge()}`);
  model.assertSound();
  assert.deepEqual([...model.violations], [], `after the advice: ${[...model.violations]}`);
}
