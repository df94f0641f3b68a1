import { useEffect, useState } from "preact/hooks";
import type { Overview, ServerRow } from "../../status/overview/schema.js";

/** The object whose details are shown. */
export interface Selection {
  readonly kind: "node" | "resource" | "server" | "file";
  readonly id: string;
}

export interface SectionProps {
  readonly overview: Overview;
  readonly select: (selection: Selection) => void;
  readonly isStale: boolean;
}

/** The selection is an entry in the browser's history, so that Back closes its dialog instead of leaving the page. */
export function useSelection(): [Selection | null, (selection: Selection) => void] {
  const [selection, setSelection] = useState<Selection | null>(history.state);
  useEffect(() => addEventListener("popstate", () => setSelection(history.state)), []);
  const select = (next: Selection) => {
    history.pushState(next, "");
    setSelection(next);
  };
  return [selection, select];
}

export function serverId({ resource, backend, server }: ServerRow): string {
  return `${resource} ${backend}/${server}`;
}
