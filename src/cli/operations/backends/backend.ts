/** The interface through which all commands read and change a CIB: the live cluster's, a shadow CIB or a file. */
import type { RevisionVersion } from "../../../core/cib/revisions/revision.js";
import type { StateScope } from "../../../core/client/state-scope.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import type { XmlElement } from "../../../formats/xml/element.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";

/** A whole CIB. `version.epoch` is its `admin_epoch`, and `version.number` its `epoch`. */
export interface CibXml {
  readonly element: XmlElement;
  readonly version: RevisionVersion;
}

/** Every method throws CommandError on failure, and has then changed nothing. */
export interface CibBackend {
  /** The result may lack what is outside `scope`. */
  state(scope?: StateScope): Promise<ClusterState>;
  /** Executes a request and returns its message. Only the live cluster accepts every kind. */
  request(request: Request): Promise<string>;
  readXml(): Promise<CibXml>;
  /** Replaces the CIB. Fails with exit code 103 if it has changed since `base` was read. */
  writeXml(element: XmlElement, base: CibXml, comment: string): Promise<void>;
}

/** Returns the error for a command that needs a daemon. Pacemaker's tools use the same exit code. */
export function needsLiveCluster(): CommandError {
  const message = "this command needs the live cluster, but CIB_file is set: unset it to work on the cluster";
  return new CommandError(ExitCode.disconnected, message);
}
