/** The routes of quorate-web. Only that of the traffic sends requests to the daemon, at most once a second. */
import { z } from "zod";
import { expandResourceName, setupNamed } from "../core/cib/setups/resource-names.js";
import { type Assessment, assessmentWithoutScheduler } from "../status/health/assessment.js";
import { INCIDENT } from "../status/incidents/incident.js";
import { statusJsonWithoutScheduler } from "../status/json/json.js";
import { STATUS } from "../status/json/schema.js";
import type { Analyst } from "./analysis.js";
import { availabilityOf, eventsOf, incidentsOf } from "./documents.js";
import { type Feed, JOURNAL_ENTRIES } from "./feed.js";
import { CHECKED_ROLES, type CheckedResource, checkNode, checkResource, indexResources } from "./health.js";
import { HttpError } from "./http-error.js";
import { renderMetrics } from "./metrics.js";
import { openApiDocument, type Route, route } from "./route.js";
import { AVAILABILITY, EVENTS, EXPLANATION, FAILURE_SIMULATION, HEALTHY, TRAFFIC } from "./schemas.js";
import type { Snapshot } from "./snapshot.js";
import { MAX_STREAMS, type Streams } from "./stream.js";
import { TrafficCache } from "./traffic.js";

export interface Services {
  readonly feed: Feed;
  readonly analyst: Analyst;
  readonly overviews: Analyst;
  readonly streams: Streams;
  readonly version: string;
}

const NO_DAEMON = { 503: "The daemon is unreachable, frozen, or denies access." };
const ANALYSIS_ERRORS = {
  429: "Too many simulations are waiting.",
  503: "There is no state, or the scheduler failed.",
};

export function apiRoutes(services: Services): readonly Route[] {
  const routes = [
    ...healthRoutes(services),
    ...statusRoutes(services),
    ...analysisRoutes(services),
    route({
      path: "/api/v1/openapi.json",
      summary: "This description",
      response: z.looseObject({ openapi: z.string() }),
      errors: {},
      handle: () => description,
    }),
  ];
  const description: string = JSON.stringify(openApiDocument(routes, services.version));
  return routes;
}

function healthRoutes({ feed }: Services): Route[] {
  // Clients without a token get no details of the connection error.
  const current = () => feed.read().snapshot ?? fail(503, "quorated is unreachable or not responding");
  const answer = ({ state }: Snapshot, problem: string | undefined) =>
    problem === undefined ? JSON.stringify({ node: state.self }) : fail(503, problem);
  return [
    route({
      path: "/health",
      summary: "Whether this node is a member of a partition that may run resources",
      isHealthCheck: true,
      response: HEALTHY,
      errors: { 503: "It is not, or the daemon does not respond." },
      handle: () => {
        const snapshot = current();
        return answer(snapshot, checkNode(snapshot.model));
      },
    }),
    route({
      path: "/health/resources/:id",
      summary: "Whether a resource serves clients on this node",
      isHealthCheck: true,
      query: z.strictObject({
        role: z.enum(CHECKED_ROLES).default("primary").describe("The role that a promotable clone must have."),
      }),
      response: HEALTHY,
      errors: { 404: "There is no such resource.", 503: "It is not, or the daemon does not respond." },
      handle: ({ params: { id = "" }, query: { role } }) => {
        const snapshot = current();
        const resource = requireResource(snapshot, id);
        if (role === "replica" && !resource.promotable) fail(400, `${id} is not promotable, so it has no replicas`);
        return answer(snapshot, checkResource(snapshot.model, resource, role));
      },
    }),
  ];
}

function statusRoutes({ feed, overviews, streams }: Services): Route[] {
  const traffic = new TrafficCache(feed);
  // Monitoring must get the state of the services even if the thread cannot simulate the losses.
  const assess = async (snapshot: Snapshot): Promise<Assessment> => {
    try {
      return JSON.parse(await overviews.analyse(snapshot, "assessment"));
    } catch {
      return assessmentWithoutScheduler(snapshot.model);
    }
  };
  const renderStatus = async (snapshot: Snapshot): Promise<string> => {
    try {
      return await overviews.analyse(snapshot, "status");
    } catch {
      return JSON.stringify(statusJsonWithoutScheduler(snapshot.model));
    }
  };
  const document = (name: string, summary: string, response: Route["response"], build: (from: Snapshot) => unknown) =>
    route({
      path: `/api/v1/${name}`,
      summary,
      response,
      errors: NO_DAEMON,
      handle: () => {
        const snapshot = requireSnapshot(feed);
        return snapshot.cached(`${name}.json`, async () => Buffer.from(JSON.stringify(await build(snapshot))));
      },
    });
  return [
    route({
      path: "/metrics",
      summary: "Prometheus metrics. Without a daemon, only `quorate_up 0`",
      contentType: "text/plain; version=0.0.4; charset=utf-8",
      response: z.string(),
      errors: {},
      handle: () => {
        const { snapshot } = feed.read();
        if (!snapshot) return renderMetrics(undefined);
        return snapshot.cached("metrics", async () =>
          Buffer.from(await renderMetrics(snapshot.model, await assess(snapshot))),
        );
      },
    }),
    route({
      path: "/api/v1/status",
      summary: "The status and the verdict, as from `crm status --json`",
      response: STATUS,
      errors: NO_DAEMON,
      handle: () => {
        const snapshot = requireSnapshot(feed);
        return snapshot.cached("status.json", async () => Buffer.from(await renderStatus(snapshot)));
      },
    }),
    document("events", `The newest ${JOURNAL_ENTRIES} journal entries, oldest first`, EVENTS, eventsOf),
    document("incidents", "The events, grouped into failovers and other incidents", z.array(INCIDENT), incidentsOf),
    document(
      "availability",
      "Each service's time without service, over the journal's span",
      AVAILABILITY,
      availabilityOf,
    ),
    route({
      path: "/api/v1/traffic",
      summary: "The request rate and the sessions of each HAProxy, now and over the last hour",
      response: TRAFFIC,
      errors: NO_DAEMON,
      handle: () => traffic.read(requireSnapshot(feed)),
    }),
    route({
      path: "/api/v1/stream",
      summary: "Server-sent events for the dashboard. Their content can change with any release",
      contentType: "text/event-stream",
      response: z.string(),
      errors: { 429: `${MAX_STREAMS} streams are open already.` },
      handle: ({ reply }) => {
        if (streams.isFull) fail(429, `${MAX_STREAMS} streams are open already`);
        reply.hijack().raw.writeHead(200, { "content-type": "text/event-stream", "x-accel-buffering": "no" });
        if (reply.request.method === "HEAD") reply.raw.end();
        else streams.add(reply.raw);
        return undefined;
      },
    }),
  ];
}

function analysisRoutes({ feed, analyst }: Services): Route[] {
  return [
    route({
      path: "/api/v1/resources/:id/explanation",
      summary: "Why a resource runs where it does, and not on the other nodes",
      response: EXPLANATION,
      errors: { 404: "There is no such resource.", ...ANALYSIS_ERRORS },
      handle: ({ params: { id = "" } }) => {
        const snapshot = requireSnapshot(feed);
        requireResource(snapshot, id);
        return analyst.analyse(snapshot, "explanation", id);
      },
    }),
    route({
      path: "/api/v1/nodes/:name/failure-simulation",
      summary: "What the cluster would do if a node failed now",
      response: FAILURE_SIMULATION,
      errors: { 404: "There is no such node.", ...ANALYSIS_ERRORS },
      handle: ({ params: { name = "" } }) => {
        const snapshot = requireSnapshot(feed);
        if (!snapshot.model.view.nodes.some((node) => node.name === name)) fail(404, `no such node: ${name}`);
        return analyst.analyse(snapshot, "failure-simulation", name);
      },
    }),
  ];
}

function requireSnapshot(feed: Feed): Snapshot {
  const { snapshot, error } = feed.read();
  return snapshot ?? fail(503, error);
}

/** The name of a set-up stands for its address. */
function requireResource(snapshot: Snapshot, id: string): CheckedResource {
  const resources = snapshot.cached("resources", () => indexResources(snapshot.model));
  const { configuration } = snapshot.model.view.input;
  const [resource = id] = setupNamed(configuration, id) ? expandResourceName(configuration, id, "service") : [];
  return resources.get(resource) ?? fail(404, `no such resource: ${id}`);
}

function fail(statusCode: number, message: string): never {
  throw new HttpError(statusCode, message);
}
