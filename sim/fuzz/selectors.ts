/** Predicates that select the test cases in which a feature or a bug can show. */
import type { Configuration } from "../../src/core/cib/configuration.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { valuesOf, writtenPrimitives } from "../checks/documented-rules.js";
import type { Fault } from "../faults/fault.js";
import { parseFaultStep } from "../faults/fault-step.js";
import { readConfiguration } from "../scenario/configuration-text.js";
import { type DrawnTestCase, formatTestCase } from "./test-case.js";

export type Selector = (testCase: DrawnTestCase) => boolean;

/** Stops at the first selector that rejects, so those that parse the configuration should come last. */
export function allOf(...selectors: readonly Selector[]): Selector {
  return (testCase) => selectors.every((select) => select(testCase));
}

export function anyOf(...selectors: readonly Selector[]): Selector {
  return (testCase) => selectors.some((select) => select(testCase));
}

/** Returns a selector for the test cases whose scenario text matches. Searches from the command line use it. */
export function textMatches(pattern: RegExp): Selector {
  return (testCase) => pattern.test(formatTestCase(testCase));
}

// --- The cluster and its configuration

/** Returns whether the others keep quorum when one node is lost. */
export const hasMajority: Selector = ({ machines }) => machines.nodes.length >= 3;

export const hasDevice: Selector = ({ machines }) => machines.devices.length > 0;

export const isPairWithEtcd: Selector = ({ machines: { nodes, quorum } }) =>
  nodes.length === 2 && quorum.includes("witness=etcd");

export function hasAgent(name: string): Selector {
  return (testCase) => writtenPrimitives(configurationOf(testCase)).some(({ agent }) => agent === name);
}

export const hasLease: Selector = (testCase) =>
  writtenPrimitives(configurationOf(testCase)).some(({ requires }) => requires === "lease");

export const needsFencingByDefault: Selector = (testCase) =>
  writtenPrimitives(configurationOf(testCase)).some(
    ({ requires, meta, isCloned, isFenceDevice }) =>
      requires === "fencing" && meta.requires === undefined && !isCloned && !isFenceDevice,
  );

export function hasProperty(name: string, value: string): Selector {
  return (testCase) => valuesOf(configurationOf(testCase).properties)[name] === value;
}

function configurationOf({ configuration, machines }: DrawnTestCase): Configuration {
  return readConfiguration(configuration, Object.fromEntries(machines.nodes.map((node, index) => [node, index + 1])));
}

// --- Steps

/**
 * Returns a selector for the test cases that have a certain step. `start` is the verb of a step, and optionally its
 * first arguments.
 */
export function hasStep(start: string): Selector {
  return ({ steps }) => steps.some(({ text }) => text.startsWith(start));
}

export function hasFault(...kinds: readonly Fault["kind"][]): Selector {
  return (testCase) => faultsOf(testCase).some(({ fault }) => kinds.includes(fault.kind));
}

export const killsResourceSilently: Selector = (testCase) =>
  faultsOf(testCase).some(({ fault }) => fault.kind === "resource-dies" && fault.detection === "silent");

/** Returns whether the node that runs the resources loses power while its lease gate is broken. */
export const losesHomeWithBrokenGate: Selector = (testCase) => {
  const faults = faultsOf(testCase).filter(({ fault }) => "node" in fault && fault.node === testCase.home);
  const cut = faults.find(({ fault }) => fault.kind === "power-cut");
  return faults.some((each) => each.fault.kind === "bad-gate" && each.fault.broken && isDuring(each, cut?.at));
};

/**
 * Returns whether one of the first faults cuts off the node that runs the resources, for longer than the others wait
 * for its watchdog.
 */
export const isolatesHomeBeyondWatchdog: Selector = (testCase) => {
  const { machines, home, steps } = testCase;
  // The last step ends all faults.
  const isLong = ({ fault, at, durationMs }: TimedFault) =>
    isolates(fault, home) && Math.min(durationMs, (steps.at(-1)?.at ?? 0) - at) > 17 * machines.tokenMs;
  return machines.fencing === "watchdog" && faultsOf(testCase).slice(0, 2).some(isLong);
};

/** Returns whether the daemon of the node that runs the resources stops just after maintenance has begun. */
export const stopsHomeInMaintenance: Selector = (testCase) =>
  faultsOf(testCase).some(
    ({ fault, index }) =>
      fault.kind === "clean-stop" &&
      fault.node === testCase.home &&
      testCase.steps[index - 1]?.text.startsWith("crm configure property maintenance-mode=true"),
  );

/** Returns whether the node that runs the resources is put in standby just after a refresh. */
export const drainsHomeAfterRefresh: Selector = ({ steps, home }) =>
  steps.some(
    ({ text }, index) =>
      text.startsWith(`crm node standby ${home}`) && steps[index - 1]?.text.startsWith("crm resource refresh"),
  );

/**
 * Returns whether the first node, which usually is the DC, is cut off and then asked to end the lease of an address.
 */
export const endsLeaseOnIsolatedDc: Selector = (testCase) =>
  faultsOf(testCase).some(({ fault, index }) => {
    const [, , command, resource = "", , name, value, via] = testCase.steps[index + 1]?.text.split(" ") ?? [];
    const endsLease = command === "meta" && resource.includes("vip") && name === "requires" && value !== "lease";
    return isolates(fault, "n1") && endsLease && via === "via=n1";
  });

interface TimedFault {
  readonly fault: Fault;
  /** The position among the steps. */
  readonly index: number;
  readonly at: Millis;
  readonly durationMs: Millis;
}

function faultsOf({ steps }: DrawnTestCase): readonly TimedFault[] {
  return steps.flatMap(({ at, text }, index) => {
    const [verb, ...words] = text.split(" ");
    return verb === "fault" ? { index, at, ...parseFaultStep(words) } : [];
  });
}

function isDuring({ at, durationMs }: TimedFault, time: Millis | undefined): boolean {
  return time !== undefined && at < time && time < at + durationMs;
}

function isolates(fault: Fault, node: NodeName | undefined): boolean {
  return fault.kind === "partition" && fault.groups.flat().join() === node;
}
