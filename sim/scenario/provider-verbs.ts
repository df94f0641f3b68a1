/** The `provider` verb of scenarios; see verbs.ts. */
import type { DriverOperation } from "../../src/core/addresses/providers/driver.js";
import { API_CONDITIONS, type Destination, describeDestination, type Lag } from "../world/provider.js";
import type { World } from "../world/world.js";
import { requireDuration } from "./scenario.js";

const OPERATIONS: readonly DriverOperation[] = ["assign", "owner", "ready"];
const ACTIONS = ["driver", "takes", "queues", "lags", "token", "late", "lost-call", "lost-reply", "console", "calls"];

export function controlProvider<State>(world: World<State>, [action, ...words]: readonly string[]): readonly string[] {
  const { provider } = world;
  const condition = API_CONDITIONS.find((each) => each === action);
  const [first = "", second = ""] = words;
  if (action === undefined) return formatDelivery(world);
  if (action === "calls") return formatCalls(world);
  if (condition) {
    const nodes = words.length > 0 ? words.map((node) => world.machine(node).name) : world.options.nodes;
    for (const node of nodes) provider.setCondition(node, condition);
  } else if (action === "driver") provider.operations = words.map(parseOperation);
  else if (action === "takes") provider.switchMs = requireDuration(first);
  else if (action === "queues") provider.locks = false;
  else if (action === "lags") provider.setLag(parseLag(words));
  else if (action === "token") provider.token = first;
  else if (action === "late") provider.assignFaults.push({ kind: action, delayMs: requireDuration(first) });
  else if (action === "lost-call" || action === "lost-reply") provider.assignFaults.push({ kind: action });
  else if (action === "console") provider.switchTo(first, parseDestination(world, second));
  else {
    const known = [...API_CONDITIONS, ...ACTIONS].join(", ");
    throw new RangeError(`unknown provider action "${action}"; use one of: ${known}`);
  }
  return [];
}

function parseOperation(word: string): DriverOperation {
  const operation = OPERATIONS.find((each) => each === word);
  if (!operation) throw new RangeError(`unknown driver operation "${word}"; use one of: ${OPERATIONS.join(", ")}`);
  return operation;
}

function parseLag([duration = "", ...words]: readonly string[]): Lag {
  const pattern = words.map((word) => {
    if (word !== "old" && word !== "new") throw new RangeError(`unknown reading "${word}"; use old or new`);
    return word;
  });
  return { durationMs: requireDuration(duration), pattern: pattern.length > 0 ? pattern : ["old"] };
}

function parseDestination<State>(world: World<State>, word: string): Destination {
  return word === "outside" || word === "nobody" ? { kind: word } : { kind: "node", node: world.machine(word).name };
}

function formatDelivery<State>({ provider, segment }: World<State>): readonly string[] {
  return [...segment.providerAddresses].map(([address, resource]) => {
    const destination = describeDestination(provider.destination(address));
    return `${address}: delivered to ${destination}, active on ${segment.responders(resource).join(" ") || "none"}`;
  });
}

function formatCalls<State>({ provider }: World<State>): readonly string[] {
  const count = (operation: DriverOperation) =>
    provider.calls.filter(({ call }) => call.operation === operation).length;
  return [OPERATIONS.map((operation) => `${operation}=${count(operation)}`).join(" ")];
}
