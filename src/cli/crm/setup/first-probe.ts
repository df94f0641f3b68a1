/** Tries a set-up through its addresses. A local check passes despite a firewall or a wrong `bind`. */
import { includesPort } from "../../../core/cib/health/probe-results.js";
import type { ServiceAssessment } from "../../../core/health/forecast/assessment.js";
import { adviseOnProbe } from "../../../core/health/forecast/fault-texts.js";
import type { Millis } from "../../../core/model/duration.js";
import { getOwn } from "../../../core/model/records.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { buildStatusModel } from "../../../status/model.js";
import { ignoring } from "../../common/command-error.js";
import { describeDoubt, describeRound, type ProbeRound, probeAll, probeNow } from "../../operations/address-probe.js";
import { waitFor } from "../../operations/changes/wait.js";
import type { Session } from "../../operations/session.js";

const LEARN_TIMEOUT_MS: Millis = 5000;

/** Returns sentences about the ports that answer, and warns about the others. A node that cannot be asked fails nothing. */
export async function probeServices(
  session: Session,
  state: ClusterState,
  services: readonly ServiceAssessment[],
): Promise<string[]> {
  const { configuration } = state.revision;
  const model = buildStatusModel(state, Date.now());
  const rounds = await probeAll(session, services, (service) => probeNow(session, model, service).catch(ignoring()));
  for (const round of rounds) {
    for (const failure of round.failures)
      session.warn(`${failure.reason}; ${adviseOnProbe(configuration, failure, round.holder)}`);
    for (const doubt of round.doubts) session.warn(describeDoubt(configuration, round, doubt));
  }
  const learning = rounds.filter(({ expected }) => expected.length === 0);
  const describeWork = (each: ClusterState) => learning.map((round) => describeLearning(each, round)).find(Boolean);
  await waitFor(session, describeWork, { timeoutMs: LEARN_TIMEOUT_MS }).catch(ignoring());
  return rounds.flatMap((round) => describeRound(configuration, round));
}

/**
 * Returns a reason to wait until the holder has recorded every port that passed, and then undefined. A port that failed
 * before the holder had seen it answer would not count as an outage.
 */
function describeLearning({ status }: ClusterState, { holder, plan, passed }: ProbeRound): string | undefined {
  const { ports = [] } = getOwn(getOwn(status.nodes, holder)?.conditions?.probes, plan.service) ?? {};
  return passed.every((port) => includesPort(ports, port)) ? undefined : `${plan.service} has not been probed yet`;
}
