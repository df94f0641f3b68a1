/** The verdict that `crm status` prints above the sections of `crm_mon`. */
import { splitAdvice } from "../health/problem.js";
import type { Verdict } from "../overview/schema.js";
import { heading, item, type Line, type Span, styled } from "./lines.js";

const LEVELS = { ok: ["healthy", "good"], warning: ["WARNING", "warning"], critical: ["CRITICAL", "bad"] } as const;

export function levelSpan(level: Verdict["level"]): Span {
  const [word, style] = LEVELS[level];
  return styled(word, style);
}

export function verdictLines({ level, service, redundancy, problems }: Verdict): Line[] {
  return [
    [...heading("Verdict: "), levelSpan(level)],
    item(1, styled(service.text, service.tone)),
    ...(service.state === "none" ? [] : [item(1, styled(redundancy.text, redundancy.tone))]),
    ...problems.flatMap(({ text, critical, advice }) => [
      item(1, styled(text, critical ? "bad" : "warning")),
      ...splitAdvice(advice).map((sentence) => item(2, sentence)),
    ]),
  ];
}
