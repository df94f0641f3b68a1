/** The behaviour of one set-up's ports on each node, judged from the machines and the configuration as written. */
import type { Configuration } from "../../src/core/cib/configuration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { Ports } from "../world/ports.js";
import { writtenPrimitives } from "./documented-rules.js";

type Job =
  | { readonly kind: "proxy" | "checked-address" | "unit" }
  /** The address follows the only node on which `check` passes. */
  | { readonly kind: "primary"; readonly check: ResourceId };

export class ServicePorts {
  readonly job: Job;
  /** The ports that the cluster can know: the stated ones, or else those of its servers or of its check. */
  readonly known: readonly number[];

  constructor(
    private readonly ports: Ports,
    configuration: Configuration,
  ) {
    const primitives = writtenPrimitives(configuration);
    const hasAgent = (pattern: RegExp) => primitives.some(({ agent }) => pattern.test(agent));
    const check = primitives.find(({ params }) => params.passes_on === "one")?.id;
    const kind = hasAgent(/^systemd:/) ? "unit" : hasAgent(/:(haproxy|nginx)$/) ? "proxy" : "checked-address";
    this.job = check ? { kind: "primary", check } : { kind };
    const stated = primitives.find(({ meta }) => meta["client-ports"])?.meta["client-ports"];
    const checked = primitives.flatMap(({ params }) => (check ? [] : (params.target?.match(/\d+$/) ?? [])));
    const found = kind === "checked-address" ? checked.map(Number) : (ports.listening ?? []);
    this.known = stated === undefined ? found : (stated.match(/\d+/g) ?? []).map(Number);
  }

  /** Whether the address can move without a restart of a unit or a change of the primary. */
  get movesFreely(): boolean {
    return this.job.kind === "proxy" || this.job.kind === "checked-address";
  }

  /** Returns the known ports that clients would reach if the node held the address. */
  servedBy(node: NodeName): number[] {
    const { firewalled, filtered, deaf } = this.ports;
    return this.known.filter((port) => ![firewalled, filtered, deaf].some((damage) => damage.has(node, port)));
  }

  /** Returns the known ports whose damage shows without a move. A unit or a primary may listen only after a takeover. */
  visiblyDamagedOn(node: NodeName): number[] {
    const { firewalled, deaf } = this.ports;
    return this.known.filter((port) => firewalled.has(node, port) || (this.movesFreely && deaf.has(node, port)));
  }

  /** Returns the holder's ports that the standby visibly would not serve. A holder that serves nobody is no standard. */
  visibleLoss(holder: NodeName, standby: NodeName): number[] {
    const served = this.servedBy(holder);
    return this.visiblyDamagedOn(standby).filter((port) => served.length === 0 || served.includes(port));
  }
}
