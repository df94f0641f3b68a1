/** Returns copies of the reconciler's state with one part changed. A standby has no tenure, and is returned as it is. */
import type { Access, Assignments, Phase, Readings, Reconciler, Surroundings } from "./state.js";

export function withAccess(state: Reconciler, changes: Partial<Access>): Reconciler {
  return { ...state, access: { ...state.access, ...changes } };
}

export function withPhase(state: Reconciler, phase: Phase): Reconciler {
  return state.tenure ? { ...state, tenure: { ...state.tenure, phase } } : state;
}

export function withReadings(state: Reconciler, changes: Partial<Readings>): Reconciler {
  const { tenure } = state;
  return tenure ? { ...state, tenure: { ...tenure, readings: { ...tenure.readings, ...changes } } } : state;
}

export function withAssignments(state: Reconciler, changes: Partial<Assignments>): Reconciler {
  const { tenure } = state;
  return tenure ? { ...state, tenure: { ...tenure, assignments: { ...tenure.assignments, ...changes } } } : state;
}

export function withSurroundings(state: Reconciler, changes: Partial<Surroundings>): Reconciler {
  const { tenure } = state;
  return tenure ? { ...state, tenure: { ...tenure, surroundings: { ...tenure.surroundings, ...changes } } } : state;
}
