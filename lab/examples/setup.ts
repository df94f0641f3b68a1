/** One of the classic setups: what is in its folder of examples/, and what is played on it. */
import type { Machine } from "../namespaces/machine.js";
import type { Site } from "./site.js";

export interface Setup {
  /** Of its folder in examples/. */
  readonly name: string;
  readonly title: string;
  /** By the file's name in that folder: the folder of /etc in which each node has it. */
  readonly files: Readonly<Record<string, string>>;
  /** The cluster's configuration: crm lines or YAML, by the name. */
  readonly resources: string;
  /** Machines behind the proxies. */
  readonly servers: readonly string[];
  /** What each of them runs, counted from 1; by default a web page on 8080. */
  readonly startServer?: (machine: Machine, number: number) => Promise<void>;
  /** On each node, when its files are there. */
  readonly prepare?: (machine: Machine) => Promise<void>;
  /** On each node, at each boot: what it starts beside the cluster. */
  readonly boot?: (machine: Machine) => Promise<void>;
  /** Its programs give root up, for a user that a lab without root does not have. */
  readonly needsRoot?: true;
  readonly play: (site: Site) => Promise<void>;
}
