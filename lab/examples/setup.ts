/** Describes one setup in examples/: its files and the steps that exercise it. */
import type { Machine } from "../namespaces/machine.js";
import type { Site } from "./site.js";

export interface Setup {
  /** The name of its folder in examples/. */
  readonly name: string;
  readonly title: string;
  /** Maps each file in that folder to the subdirectory of /etc where the nodes install it. */
  readonly files: Readonly<Record<string, string>>;
  /** The file with the cluster configuration, in crm syntax or YAML. */
  readonly resources: string;
  /** The names of the backend machines. */
  readonly servers: readonly string[];
  /** Starts a backend; `number` starts at 1. The default is a web server on port 8080. */
  readonly startServer?: (machine: Machine, number: number) => Promise<void>;
  /** Runs once on each node, after its files are installed. */
  readonly prepare?: (machine: Machine) => Promise<void>;
  /** Runs on each node at every boot, to start services outside the cluster. */
  readonly boot?: (machine: Machine) => Promise<void>;
  /** Set if a program switches to another user, which is impossible in a lab without root. */
  readonly needsRoot?: true;
  readonly play: (site: Site) => Promise<void>;
}
