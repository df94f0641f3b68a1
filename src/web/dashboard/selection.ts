import { useEffect, useState } from "preact/hooks";
import type { ServerRow } from "../../status/overview/schema.js";

/** The object whose details are shown. */
export interface Selection {
  readonly kind: "node" | "resource" | "server" | "file";
  readonly id: string;
}

/** The selection is an entry in the browser's history, so that Back closes its dialog instead of leaving the page. */
export function select(selection: Selection): void {
  history.pushState(selection, "");
  dispatchEvent(new PopStateEvent("popstate"));
}

export function useSelection(): Selection | null {
  const [selection, setSelection] = useState<Selection | null>(history.state);
  useEffect(() => addEventListener("popstate", () => setSelection(history.state)), []);
  return selection;
}

export function serverId({ resource, backend, server }: ServerRow): string {
  return `${resource} ${backend}/${server}`;
}
