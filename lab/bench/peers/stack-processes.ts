/** Of what a stack consists on a machine: of all that runs there but HAProxy and what makes it a machine. */
import type { Machine } from "../../namespaces/machine.js";
import type { LabProcess } from "../../namespaces/processes.js";

export function stackProcesses(machine: Machine): readonly LabProcess[] {
  const isOfMachine = ({ pid, parentPid, name }: LabProcess) => {
    return pid === machine.initPid || (parentPid === machine.initPid && name === "sleep");
  };
  return machine.processes().filter((each) => !isOfMachine(each) && each.name !== "haproxy");
}
