/** Tries a set-up through its addresses. A local check passes despite a firewall or a wrong `bind`. */
import { includesPort } from "../../../core/cib/health/probe-results.js";
import type { Millis } from "../../../core/model/duration.js";
import { getOwn } from "../../../core/model/records.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { assessServices } from "../../../core/services/assessment.js";
import type { SetupPlan } from "../../../formats/setups/configuration.js";
import { adviseOnProbe } from "../../../status/health/address-probe.js";
import { buildStatusModel } from "../../../status/model.js";
import { ignoring } from "../../common/command-error.js";
import { describeDoubt, describeRound, type ProbeRound, probeNow } from "../../operations/address-probe.js";
import { waitUntilQuiet } from "../../operations/changes/wait.js";
import type { Session } from "../../operations/session.js";

const LEARN_TIMEOUT_MS: Millis = 5000;

/** Returns sentences about the ports that answer, and warns about the others. A node that cannot be asked fails nothing. */
export async function probeSetup(
  session: Session,
  state: ClusterState,
  { vips, configuration }: SetupPlan,
): Promise<string[]> {
  const model = buildStatusModel(state, Date.now());
  const services = assessServices(state, model.view, { maxSize: 0 }).filter(({ parts }) =>
    parts.some(({ id }) => vips.some((vip) => vip.id === id)),
  );
  const rounds = await Promise.all(services.map((service) => probeNow(session, model, service).catch(ignoring())));
  const lines: string[] = [];
  for (const round of rounds.filter((each) => each !== undefined)) {
    for (const failure of round.failures)
      session.warn(`${failure.reason}; ${adviseOnProbe(configuration, failure, round.holder)}`);
    for (const doubt of round.doubts) session.warn(describeDoubt(configuration, round, doubt));
    if (round.expected.length === 0 && round.passed.length > 0)
      await waitUntilQuiet(session, (each) => describeLearning(each, round), LEARN_TIMEOUT_MS).catch(ignoring());
    lines.push(...describeRound(configuration, round));
  }
  return lines;
}

/** A port that failed before the holder had seen it answer would not count as an outage. */
function describeLearning({ status }: ClusterState, { holder, plan, passed }: ProbeRound): string | undefined {
  const { ports = [] } = getOwn(getOwn(status.nodes, holder)?.conditions?.probes, plan.service) ?? {};
  return passed.every((port) => includesPort(ports, port)) ? undefined : `${plan.service} has not been probed yet`;
}
