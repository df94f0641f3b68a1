import { isPacemakerInstalled, runPacemakerTool, simulateWithPacemaker } from "../../operations/pacemaker.js";

export interface PacemakerTools {
  readonly isInstalled: typeof isPacemakerInstalled;
  readonly run: typeof runPacemakerTool;
  readonly simulate: typeof simulateWithPacemaker;
}

export interface Surroundings {
  readonly pacemaker: PacemakerTools;
}

export const THIS_MACHINE: Surroundings = {
  pacemaker: { isInstalled: isPacemakerInstalled, run: runPacemakerTool, simulate: simulateWithPacemaker },
};
