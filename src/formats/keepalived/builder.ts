/** Builds the imported configuration, assigning unique ids and recording the source line of each object. */
import {
  type Alert,
  type Configuration,
  type Constraint,
  EMPTY_CONFIGURATION,
  type Primitive,
  type Resource,
  type Values,
} from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import type { Remark } from "../common/import-notes.js";
import { Sources } from "../common/source-comments.js";
import type { Statement } from "./statements.js";

/** A member of the group that holds an address. */
export interface Member {
  readonly name: string;
  readonly primitive: Omit<Primitive, "id">;
  readonly from: Statement;
  /** The sources of individual settings, where they differ from `from`. */
  readonly details?: readonly Detail[];
}

export type Detail = readonly [path: Path, from: Statement | undefined];

export class Draft {
  readonly sources = new Sources();
  readonly remarks: Remark[] = [];
  private readonly ids = new Set<string>();
  private readonly resources: Resource[] = [];
  private readonly constraints: Constraint[] = [];
  private readonly alerts: Alert[] = [];

  /** `labels` maps each file to its name in source comments. */
  constructor(private readonly labels: ReadonlyMap<string, string>) {}

  /** Turns a name into a valid, unused id, with a numeric suffix if necessary. */
  id(wanted: string): string {
    const plain = wanted.replace(/[^A-Za-z0-9_.-]/g, "_").slice(0, 60);
    const base = /^[A-Za-z_]/.test(plain) ? plain : `r-${plain}`;
    let id = base;
    for (let number = 2; this.ids.has(id); number++) id = `${base}-${number}`;
    this.ids.add(id);
    return id;
  }

  resource(resource: Resource, from: Statement): void {
    this.resources.push(resource);
    this.from(["resources", resource.id], from);
  }

  /** Adds a group, or a plain primitive if there is only one member. Returns its id and the id of its first member. */
  together(name: string, members: readonly Member[], meta: Values, from: Statement): readonly [string, string] {
    const id = this.id(name);
    const [only] = members;
    if (only && members.length === 1) {
      this.resource({ ...only.primitive, id, meta: { ...only.primitive.meta, ...meta } }, from);
      this.details(["resources", id], [[["params"], only.from], ...(only.details ?? [])]);
      return [id, id];
    }
    const named = members.map((member) => ({
      ...member,
      primitive: { ...member.primitive, id: this.id(member.name) },
    }));
    this.resource({ kind: "group", id, members: named.map(({ primitive }) => primitive), meta }, from);
    for (const { primitive, from: source, details = [] } of named)
      this.details(["resources", id, primitive.id], [[[], source], ...details]);
    return [id, named[0]?.primitive.id ?? id];
  }

  constraint(constraint: Constraint, from: Statement): void {
    this.constraints.push(constraint);
    this.from(["constraints", constraint.id], from);
  }

  alert(alert: Alert, from: Statement): void {
    this.alerts.push(alert);
    this.from(["alerts", alert.id], from);
  }

  /** Records the statement that the setting at `path` comes from. */
  from(path: Path, { at, keyword, values }: Statement): void {
    const label = this.labels.get(at.file) ?? at.file.replace(/^.*\//, "");
    this.sources.note(path, { at: `${label}:${at.line}`, words: shortened([keyword, ...values].join(" ")) });
  }

  details(above: Path, details: readonly Detail[]): void {
    for (const [path, from] of details) if (from) this.from([...above, ...path], from);
  }

  remark(kind: Remark["kind"], { at, keyword, values }: Statement, message: string): void {
    this.remarks.push({ kind, at, subject: [keyword, ...values].join(" "), message });
  }

  /** `isLeased` is true if the addresses use leases, which keep them on one node at a time without fencing. */
  configuration(isLeased: boolean): Configuration {
    const { resources, constraints, alerts } = this;
    const safety = isLeased ? "an address is given up by lease" : "two nodes that lose each other both hold an address";
    this.sources.note(["properties", "stonith-enabled"], { at: "", words: `keepalived has no fencing: ${safety}` });
    this.sources.note(["rsc_defaults", "failure-timeout"], {
      at: "",
      words: "where something failed it is tried again then",
    });
    return {
      ...EMPTY_CONFIGURATION,
      properties: { "stonith-enabled": "false" },
      rscDefaults: { "failure-timeout": "10min" },
      resources,
      constraints,
      ...(alerts.length > 0 ? { alerts } : {}),
    };
  }
}

function shortened(text: string): string {
  const line = text.replace(/\s+/g, " ");
  return line.length > 60 ? `${line.slice(0, 57)}...` : line;
}
