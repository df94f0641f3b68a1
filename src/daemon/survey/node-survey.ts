/** Surveys this node for the comparison of standbys (core/survey/node-survey.ts). */
import { Network } from "../../agents/builtin/vip/network.js";
import type { NodeSurvey, NodeSurveyRequest } from "../../core/survey/node-survey.js";
import { surveyInterfaces } from "./interfaces.js";
import type { ServerHost } from "./server-sockets.js";
import { surveyServers } from "./survey.js";

export class NodeSurveyor {
  /** Resolves with the survey within a few seconds. Rejects if the kernel cannot be asked. */
  async survey(request: NodeSurveyRequest, host: ServerHost): Promise<NodeSurvey> {
    const interfaces = surveyInterfaces(request.addresses, new Network());
    const groups = await Promise.all(
      request.groups.map((group) =>
        surveyServers({ ...group, requests: "configured" }, host).then(
          ({ frontends: _frontends, limits: _limits, ...offer }) => [{ services: group.services, offer }],
          () => [],
        ),
      ),
    );
    return { groups: groups.flat(), interfaces, idle: [] };
  }
}
