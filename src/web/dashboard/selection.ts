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

export function serverId({ resource, backend, server }: ServerRow): string {
  return `${resource} ${backend}/${server}`;
}
