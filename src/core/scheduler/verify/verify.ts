import type { Model } from "../compile/model.js";
import type { TransitionGraph } from "../graph.js";
import type { Violation } from "./violation.js";

export function verify(_model: Model, _graph: TransitionGraph): readonly Violation[] {
  return [];
}
