/** The state that all commands of `crm_resource` share. */

import { parseIpAddress } from "../../core/model/ip-address.js";
import { primitiveId } from "../../core/model/names.js";
import { usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import type { Session } from "../operations/session.js";

/** One invocation of `crm_resource`. */
export class ResourceInvocation {
  constructor(
    readonly options: ParsedOptions,
    readonly session: Session,
    /** The command line, recorded in the configuration history. */
    readonly line: string,
  ) {}

  get resource(): string {
    const id = this.options.get("resource");
    if (id) return id;
    throw usageError("no resource given: add --resource ID");
  }

  /** Returns `resource` without an instance number. The agent of a unique clone passes its instance, such as `vm:1`. */
  get configuredResource(): string {
    return parseIpAddress(this.resource) ? this.resource : primitiveId(this.resource);
  }

  /** Runs `crm resource NAME` with these arguments and options. */
  async runCrm(
    name: "move" | "ban" | "clear" | "restart",
    optionalArgs: readonly (string | undefined)[],
    options: Readonly<Record<string, unknown>> = {},
  ): Promise<number> {
    const { session, line } = this;
    const args = optionalArgs.filter((arg) => arg !== undefined);
    const { runCrmCommand } = await import("../crm/main.js");
    return runCrmCommand("resource", name, { args, options, session, line });
  }
}
