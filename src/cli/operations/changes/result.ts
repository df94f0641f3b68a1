/** The last step of a change with `--wait`: reports where the services are that it was to start or move. */
import type { Impact } from "../../../core/impact/consequence.js";
import { locations, schedulerInput } from "../../../core/impact/forecast.js";
import { tryView } from "../../../core/scheduler/checked-view.js";
import type { Session } from "../session.js";

/** Warns of each service that should run according to `impact`, but does not. */
export async function reportResult(session: Session, impact: Impact): Promise<void> {
  const expected = new Map<string, boolean>();
  for (const each of impact) {
    if (each.kind === "stop") expected.set(each.resource, false);
    if (each.kind === "start" || each.kind === "restart" || each.kind === "move" || each.kind === "reload")
      expected.set(each.resource, true);
  }
  const view = expected.size > 0 ? tryView(schedulerInput(await session.liveState(), Date.now())) : undefined;
  for (const [id, { active }] of view ? locations(view) : []) {
    if (expected.get(id) && active.length === 0)
      session.warn(`the change was made, but ${id} is not running; for the reason, run: crm why ${id}`);
  }
}
