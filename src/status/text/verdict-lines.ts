/** The verdict that `crm status` prints above the sections of `crm_mon`. */
import type { Verdict } from "../overview/schema.js";
import { heading, item, type Line, styled } from "./lines.js";

const LEVELS = { ok: ["healthy", "good"], warning: ["WARNING", "warning"], critical: ["CRITICAL", "bad"] } as const;

export function verdictLines({ level, service, redundancy, problems }: Verdict): Line[] {
  const [word, style] = LEVELS[level];
  return [
    [...heading("Verdict: "), styled(word, style)],
    item(1, styled(service.text, service.tone)),
    ...(service.state === "none" ? [] : [item(1, styled(redundancy.text, redundancy.tone))]),
    ...problems.flatMap(({ text, critical, advice }) => [
      item(1, styled(text, critical ? "bad" : "warning")),
      ...(advice ? [item(2, advice)] : []),
    ]),
  ];
}
