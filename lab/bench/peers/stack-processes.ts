/** Lists the processes of a stack on a machine: everything except HAProxy and the machine's init. */
import type { Machine } from "../../namespaces/machine.js";
import type { LabProcess } from "../../namespaces/processes.js";

export function stackProcesses(machine: Machine): readonly LabProcess[] {
  const belongsToMachine = ({ pid, parentPid, name }: LabProcess) => {
    return pid === machine.initPid || (parentPid === machine.initPid && name === "sleep");
  };
  return machine.processes().filter((each) => !belongsToMachine(each) && each.name !== "haproxy");
}
