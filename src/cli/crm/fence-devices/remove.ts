/** `crm fence remove`: deletes fence devices, after saying which services lose their protection. */
import { findLonePartner, lostFencing } from "../../../core/change/fence-removal.js";
import { applyChanges } from "../../../core/change/predict.js";
import { type Configuration, primitivesOf } from "../../../core/cib/configuration.js";
import { removeObjects } from "../../../core/cib/editing/removal.js";
import { sortedKeys } from "../../../core/model/names.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import { noSuchObject, unsafe } from "../../common/command-error.js";
import { makeChange } from "../../operations/changes/change.js";
import { requireValid } from "../../operations/configuration-issues.js";
import type { Invocation } from "../command.js";
import { stateForPlanning } from "../setup/hosts.js";

export async function removeDevices({ args: ids, session, line }: Invocation): Promise<void> {
  const state = await stateForPlanning(session);
  const before = state.revision.configuration;
  for (const id of ids) requireDevice(before, id);
  const { configuration, emptied, referring } = removeObjects(before, ids);
  const partner = findLonePartner(before, configuration, sortedKeys(state.membership.nodes));
  if (partner)
    throw unsafe(
      `${partner.device} alone would count as fencing ${partner.node}, although its level needs several devices: ` +
        `remove ${partner.device} too, or change fencing_topology first; nothing was changed`,
    );
  await requireValid(state, configuration, false);
  const request = { kind: "replace-configuration", configuration, comment: line } as const;
  const { nodes, resources } = lostFencing(state, applyChanges(state, [request], Date.now()), Date.now());
  if (nodes.length > 0) session.warn(`nothing will be able to fence ${nodes.join(", ")}`);
  if (resources.length > 0)
    session.warn(
      `${resources.join(", ")} will lose the protection of fencing on ${nodes.join(", ")}, and will not fail over from there`,
    );
  // The impact of the change says if the addresses of a pair lose their protection.
  else if (nodes.length === 0 || !state.membership.quorum.twoNode) session.print(["No service loses its protection."]);
  const confirmation = nodes.length > 0 ? { question: `Do you want to remove ${ids.join(", ")}` } : undefined;
  await makeChange(session, { before: state, request, confirmation });
  const others = [...emptied, ...referring];
  session.print([
    `Removed ${ids.join(", ")}.`,
    ...(others.length > 0 ? [`Also removed or changed: ${others.join(", ")}.`] : []),
  ]);
}

function requireDevice({ resources }: Configuration, id: string): void {
  const devices = resources.flatMap(primitivesOf).flatMap((each) => (each.agent.class === "stonith" ? each.id : []));
  if (devices.includes(id)) return;
  throw noSuchObject(`there is no fence device ${id}${suggestName(id, devices, ": see `crm fence show`")}`);
}
