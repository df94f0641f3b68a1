/** The CIB of the running cluster. Agents call tools often, so the XML code is loaded on demand. */
import type { Configuration } from "../../../core/cib/configuration.js";
import { formatVersion, isSameVersion } from "../../../core/cib/revisions/revision.js";
import type { StateScope } from "../../../core/client/state-scope.js";
import { type ClusterState, confirmationRequest, type Request } from "../../../core/protocol/client-api.js";
import type { XmlElement } from "../../../formats/xml/element.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { CibBackend, CibXml } from "./backend.js";

interface Connection {
  state(scope?: StateScope): Promise<ClusterState>;
  request(request: Request): Promise<string>;
  /** Returns `after` with its legacy options translated. Throws CommandError if it has new errors. */
  validate(before: ClusterState, after: Configuration): Promise<Configuration>;
}

export class LiveCib implements CibBackend {
  constructor(private readonly connection: Connection) {}

  state(scope?: StateScope): Promise<ClusterState> {
    return this.connection.state(scope);
  }

  request(request: Request): Promise<string> {
    return this.connection.request(request);
  }

  async readXml(): Promise<CibXml> {
    const [state, { stateElement }] = await Promise.all([this.state(), import("./conversion.js")]);
    return { element: stateElement(state), version: state.revision.version };
  }

  /** Writes only the `<configuration>`. The cluster maintains the status and the version itself. */
  async writeXml(element: XmlElement, base: CibXml, comment: string): Promise<void> {
    const [state, { parseChange, rebasedConfiguration, refuseExcess }] = await Promise.all([
      this.state(),
      import("./conversion.js"),
    ]);
    const { version, configuration: before } = state.revision;
    if (!isSameVersion(version, base.version)) {
      const change = `from version ${formatVersion(base.version)} to ${formatVersion(version)}`;
      throw new CommandError(ExitCode.outdated, `the configuration changed ${change}; run the command again`);
    }
    refuseExcess(element, state);
    const configuration = rebasedConfiguration(parseChange(base.element, element).configuration, state);
    if (configuration === before) await this.request(confirmationRequest(state));
    else {
      const translated = await this.connection.validate(state, configuration);
      await this.request({ kind: "replace-configuration", configuration: translated, base: version, comment });
    }
  }
}
