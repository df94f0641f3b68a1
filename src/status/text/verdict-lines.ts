/** The verdict that `crm status` prints above the sections of `crm_mon`. */

import { listNames } from "../../core/health/forecast/faults.js";
import { describePorts, unprobedServices, untestedPortsOf } from "../health/address-probe.js";
import { assessmentOf } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import { buildOverview } from "../overview/overview.js";
import type { Verdict } from "../overview/schema.js";
import { splitAdvice } from "../problems/group.js";
import { heading, item, type Line, type Span, styled } from "./lines.js";

const LEVELS = { ok: ["healthy", "good"], warning: ["WARNING", "warning"], critical: ["CRITICAL", "bad"] } as const;

export function levelSpan(level: Verdict["level"]): Span {
  const [word, style] = LEVELS[level];
  return styled(word, style);
}

export function verdictLines(model: StatusModel): Line[] {
  const { level, service, redundancy, problems } = buildOverview(model).verdict;
  const unprobed = unprobedServices(model.view, assessmentOf(model));
  const untested = assessmentOf(model).flatMap((each) => untestedPortsOf(model.view, each));
  return [
    [...heading("Verdict: "), levelSpan(level)],
    item(1, styled(service.text, service.tone)),
    ...(service.state === "none" ? [] : [item(1, styled(redundancy.text, redundancy.tone))]),
    ...problems.flatMap(({ text, critical, advice }) => [
      item(1, styled(text, critical ? "bad" : "warning")),
      ...splitAdvice(advice).map((sentence) => item(2, sentence)),
    ]),
    ...(unprobed.length > 0 ? [item(1, `${listNames(unprobed)}: not probed from another node`)] : []),
    ...(untested.length > 0 ? [item(1, `Not tested: ${describePorts(untested)}`)] : []),
  ];
}
