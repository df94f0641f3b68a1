/** Generators of every wire type, for the round-trip tests. Each union has one generator per kind. */

import * as fc from "fast-check";
import type {
  Condition,
  Configuration,
  Constraint,
  LocationSubject,
  Primitive,
  Resource,
  Rule,
  Template,
} from "../../../src/core/cib/configuration.js";
import type { Edit } from "../../../src/core/cib/editing/edits.js";
import { SKIP_CAUSES } from "../../../src/core/cib/files/skipped-tests.js";
import { ASPECTS, DIFFERENCE_KINDS } from "../../../src/core/cib/health/comparisons.js";
import type { FileReport, NodeConditions } from "../../../src/core/cib/health/conditions.js";
import { PROBE_CAUSES, PROBE_DOUBTS, PROBE_METHODS } from "../../../src/core/cib/health/probe-results.js";
import { DELIVERIES, type Owner, type ProviderAccess } from "../../../src/core/cib/health/provider-reports.js";
import type { ReadinessProblem } from "../../../src/core/cib/health/readiness.js";
import type { AddressFindings } from "../../../src/core/cib/health/two-node.js";
import type { Credentials } from "../../../src/core/cib/membership/credentials.js";
import type { MembershipConfig, TieBreaker } from "../../../src/core/cib/membership/membership-config.js";
import type { OperationSpec } from "../../../src/core/cib/operations/operation-spec.js";
import type { Revision } from "../../../src/core/cib/revisions/revision.js";
import type {
  ClusterStatus,
  FencingRecord,
  NodeState,
  NodeStatus,
  OneShotRequest,
  OperationRecord,
  QuorumStatus,
} from "../../../src/core/cib/status.js";
import type { StatusChange } from "../../../src/core/cib/status-changes.js";
import type { StateScope } from "../../../src/core/client/state-scope.js";
import type { Heartbeat } from "../../../src/core/cluster/membership/heartbeat.js";
import type { MembershipEdit } from "../../../src/core/cluster/quorum/membership-edits.js";
import { ATTEMPT_OUTCOMES } from "../../../src/core/health/probe/tasks.js";
import { BACKEND_STATES, REPLY_GRADES } from "../../../src/core/health/survey/survey.js";
import type { JournalEntry, JournalNote } from "../../../src/core/journal/entry.js";
import { DOUBT_REASONS, type JournalEvent } from "../../../src/core/journal/event.js";
import { EFFECTS, MESSAGE_LEVELS } from "../../../src/core/journal/verdict-message.js";
import { assumePublic } from "../../../src/core/model/public-text.js";
import { ADDRESS_FAMILIES, PROTOCOLS, type Subject } from "../../../src/core/model/subject.js";
import { type Announcement, REJECTION_REASONS } from "../../../src/core/protocol/announcement.js";
import type { ClusterState, CredentialChange, Request, Response } from "../../../src/core/protocol/client-api.js";
import { HOST_CHANGES, HOST_QUERIES } from "../../../src/core/protocol/host-tasks.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../../src/core/resources/fencing/agent-call.js";
import type { JoinFrame, JoinToken } from "../../../src/wire/codecs/join.js";
import type { SentMessage } from "../../../src/wire/codecs/peer.js";
import type { WitnessFrame } from "../../../src/wire/codecs/witness.js";
import type { ClientFrame, PeerFrame, ServerFrame } from "../../../src/wire/frames.js";

type ByKind<T extends { kind: string }> = {
  readonly [K in T["kind"]]: fc.Arbitrary<Omit<Extract<T, { kind: K }>, "kind">>;
};
type Optional<T> = { readonly [K in keyof T]: fc.Arbitrary<T[K]> };

const few = { maxLength: 3 };
const text = fc.string({ unit: "binary", maxLength: 12 });
const name = fc.string({ unit: "grapheme", minLength: 1, maxLength: 8 });
const count = fc.oneof(fc.nat(9), fc.maxSafeNat());
const number = fc.oneof(fc.integer(), fc.double({ noNaN: true, noDefaultInfinity: true }));
const key = text.filter((candidate) => candidate !== "__proto__");

function dictionary<T>(value: fc.Arbitrary<T>): fc.Arbitrary<Record<string, T>> {
  return fc.dictionary(key, value, { maxKeys: 3, noNullPrototype: true });
}

/** Generates the required fields and a random subset of the optional ones. */
function withOptional<R extends object, O extends object>(
  required: Optional<R>,
  optional: Optional<O>,
): fc.Arbitrary<R & Partial<O>> {
  return fc
    .tuple(fc.record(required as never), fc.record(optional as never, { requiredKeys: [] }))
    .map(([fixed, free]) => ({ ...(fixed as R), ...(free as Partial<O>) }));
}

function oneOf<T extends { kind: string }>(kinds: ByKind<T>): fc.Arbitrary<T> {
  const members = Object.entries(kinds) as [string, fc.Arbitrary<object>][];
  return fc.oneof(...members.map(([kind, body]) => body.map((fields) => ({ kind, ...fields }) as unknown as T)));
}

const values = dictionary(text);
const viewId = fc.record({ epoch: count, node: name, incarnation: count });
const member = fc.record({ node: name, incarnation: count });
const members = fc.array(member, few);
const version = withOptional({ epoch: count, number: count }, { generation: count });
const literals = <T extends string>(...all: T[]) => fc.constantFrom(...all);
const agent = withOptional(
  { class: literals("ocf", "stonith", "systemd", "lsb", "service"), type: text },
  { provider: text },
);
const role = literals("Stopped", "Started", "Unpromoted", "Promoted");
const orderAction = literals("start", "stop", "promote", "demote");
const orderKind = literals("Mandatory", "Optional", "Serialize");

const leaf = oneOf<Exclude<Condition, Rule>>({
  attribute: withOptional(
    { id: text, attribute: text, operation: literals("lt", "gt", "lte", "gte", "eq", "ne", "defined", "not_defined") },
    {
      type: literals("string", "integer", "number", "version"),
      value: text,
      valueSource: literals("literal", "param", "meta"),
    },
  ),
  date: withOptional(
    { id: text, operation: literals("gt", "lt", "in_range", "date_spec") },
    { start: text, end: text, duration: values, spec: values },
  ),
  resource: withOptional({ id: text }, { class: text, provider: text, type: text }),
  operation: withOptional({ id: text, name: text }, { interval: number }),
});
const ruleWith = (condition: fc.Arbitrary<Condition>): fc.Arbitrary<Rule> =>
  withOptional(
    { id: text, boolean: literals("and", "or"), conditions: fc.array(condition, few) },
    { score: number, scoreAttribute: text, role },
  ).map((body) => ({ kind: "rule", ...body }));
const rule = ruleWith(fc.oneof(leaf, ruleWith(leaf)));
const attributeSets = fc.array(withOptional({ id: text, score: number, values }, { rule }), few);

const operationConfig = withOptional(
  { name: text, interval: number, options: values },
  { id: text, paramSets: attributeSets, metaSets: attributeSets },
);
const templateKeys = {
  id: text,
  agent,
  params: attributeSets,
  meta: attributeSets,
  operations: fc.array(operationConfig, few),
};
const sets = { description: text };
const utilization = { utilization: attributeSets };
const template: fc.Arbitrary<Template> = withOptional(templateKeys, { ...sets, ...utilization }).map((body) => ({
  kind: "template",
  ...body,
}));
const primitiveBody = withOptional(templateKeys, { ...sets, ...utilization, template: text });
const primitive: fc.Arbitrary<Primitive> = primitiveBody.map((body) => ({ kind: "primitive", ...body }));
const groupBody = withOptional(
  { id: text, members: fc.array(primitive, few), meta: attributeSets },
  { ...sets, params: attributeSets },
);
const child = fc.oneof(
  primitive,
  groupBody.map((body) => ({ kind: "group" as const, ...body })),
);
const resource = oneOf<Resource>({
  primitive: primitiveBody,
  group: groupBody,
  clone: withOptional({ id: text, child, meta: attributeSets }, { ...sets, params: attributeSets }),
});
const discovery = literals("always", "never", "exclusive");
const resourceSets = fc.array(
  withOptional(
    { id: text, members: fc.array(text, few) },
    {
      sequential: fc.boolean(),
      requireAll: fc.boolean(),
      ordering: literals("group", "listed"),
      action: orderAction,
      role,
      score: number,
      kind: orderKind,
    },
  ),
  few,
);
const constraint = oneOf<Constraint>({
  location: withOptional({ id: text, resource: text, node: text, score: number }, { role, until: text, discovery }),
  "location-rule": withOptional(
    {
      id: text,
      of: oneOf<LocationSubject>({
        resource: fc.record({ id: text }),
        pattern: fc.record({ pattern: text }),
        sets: fc.record({ sets: resourceSets }),
      }),
      rules: fc.array(rule, few),
    },
    { node: text, score: number, role, discovery, lifetime: rule },
  ),
  colocation: withOptional(
    { id: text, score: number, resource: text, with: text },
    { role, withRole: role, nodeAttribute: text, influence: fc.boolean(), lifetime: rule },
  ),
  "colocation-set": withOptional(
    { id: text, score: number, sets: resourceSets },
    { nodeAttribute: text, influence: fc.boolean() },
  ),
  order: withOptional(
    {
      id: text,
      orderKind,
      first: text,
      firstAction: orderAction,
      then: text,
      thenAction: orderAction,
      symmetrical: fc.boolean(),
    },
    { requireAll: fc.boolean() },
  ),
  "order-set": fc.record({ id: text, orderKind, symmetrical: fc.boolean(), sets: resourceSets }),
  ticket: withOptional(
    { id: text, ticket: text },
    { resource: text, role, sets: resourceSets, lossPolicy: literals("fence", "stop", "freeze", "demote") },
  ),
});

const configuration: fc.Arbitrary<Configuration> = withOptional(
  {
    properties: attributeSets,
    nodes: dictionary(
      withOptional({ attributes: attributeSets }, { ...utilization, type: literals("member", "remote") }),
    ),
    resources: fc.array(resource, few),
    constraints: fc.array(constraint, few),
    fencingTopology: fc.array(
      withOptional(
        { target: text, index: number, devices: fc.array(text, few) },
        { id: text, targetPattern: text, targetAttribute: fc.record({ name: text, value: text }) },
      ),
      few,
    ),
    rscDefaults: attributeSets,
    opDefaults: attributeSets,
  },
  {
    templates: fc.array(template, few),
    tags: fc.array(fc.record({ id: text, members: fc.array(text, few) }), few),
    xmlNotes: fc.array(
      withOptional(
        { path: text },
        {
          attributes: fc.array(withOptional({ name: text }, { ours: text, written: text }), few),
          children: fc.array(withOptional({ key: text }, { xml: text }), few),
          without: fc.array(fc.record({ key: text, xml: text }), few),
        },
      ),
      few,
    ),
  },
);

const tieBreaker = oneOf<TieBreaker>({
  lowest: fc.record({}),
  highest: fc.record({}),
  nodes: fc.record({ nodes: fc.array(text, few) }),
});

const ticketOptions = withOptional({ leaseMs: number }, { preferredSite: text });

const etcdOptions = withOptional(
  { endpoints: fc.array(text, few), prefix: text, clusterId: text },
  { caFile: text, certFile: text, keyFile: text, user: text, passwordFile: text, replacesOwner: text },
);

const membershipConfig: fc.Arbitrary<MembershipConfig> = withOptional(
  {
    nodes: dictionary(fc.record({ id: number, addresses: fc.array(text, few), votes: count })),
    quorum: withOptional(
      {
        twoNode: fc.boolean(),
        waitForAll: fc.boolean(),
        lastManStanding: fc.boolean(),
        lastManStandingWindowMs: number,
      },
      {
        expectedVotes: count,
        autoTieBreaker: tieBreaker,
        witness: fc.record({
          address: text,
          port: number,
          algorithm: fc.constantFrom("ffsplit" as const, "lms" as const),
          tieBreaker,
        }),
      },
    ),
  },
  {
    etcd: etcdOptions,
    tickets: dictionary(ticketOptions),
    adjustments: withOptional({}, { voters: fc.array(text, few), tieBreaker: text, confirmedOff: fc.array(text, few) }),
  },
);

const texts = fc.array(text, few);
const tokenInfo = { id: text, author: text, expires: number, maxUses: count, usedBy: texts };
const credentials: fc.Arbitrary<Credentials> = withOptional(
  {
    tokens: fc.array(fc.record({ ...tokenInfo, secret: text, created: number, pending: texts }), few),
    rotationRequested: fc.boolean(),
    excluded: texts,
  },
  {
    keys: withOptional({ current: text, retired: texts }, { next: text, previous: text }),
    removals: fc.array(fc.record({ node: text, time: number }), few),
    admissions: fc.array(
      withOptional({ node: text, addresses: texts }, { quorumBefore: membershipConfig.map(({ quorum }) => quorum) }),
      few,
    ),
  },
);
const credentialChange = oneOf<CredentialChange>({
  "create-token": fc.record({ id: text, secret: text, ttlMs: number, maxUses: count }),
  "revoke-token": withOptional({}, { id: text }),
  "redeem-token": fc.record({ id: text, node: text, addresses: texts }),
  "rotate-key": fc.record({ excludeOffline: fc.boolean() }),
});

const fileSettings = { owner: text, group: text, mode: fc.nat(0o777), secret: fc.boolean(), resources: texts };
const contentRef = { hash: text, size: count };
const specialFile = fc.oneof(
  text.map((target) => ({ kind: "link" as const, target })),
  fc.constant({ kind: "deleted" as const }),
);
const optionalFileData = { expires: number, template: fc.record({ values }), special: specialFile };
const chunkRefs = fc.array(fc.record({ ...contentRef, offset: count }), few);
const chunks = fc.array(fc.record({ ...contentRef, offset: count, data: text }), few);
const managedFile = withOptional(
  { path: text, ...fileSettings, ...contentRef, version: count, rollout: text, author: text, time: number },
  optionalFileData,
);
const fileList = fc.array(managedFile, few);
const fileUpdate = withOptional(
  { path: text },
  {
    settings: fc.record(fileSettings),
    data: withOptional(contentRef, optionalFileData),
    previous: fc.boolean(),
    keepPrevious: fc.boolean(),
  },
);
const rolloutOutcome = fc.constantFrom("committed", "rejected", "rolled-back");
const skippedTest = { resource: text, cause: fc.constantFrom(...SKIP_CAUSES) };
const rolloutResult = withOptional(
  { id: text, paths: texts, outcome: rolloutOutcome, reason: text, time: number },
  { skippedTests: fc.array(fc.record({ ...skippedTest, node: text }), few) },
);

const revision: fc.Arbitrary<Revision> = withOptional(
  { version, author: text, time: number, comment: text, configuration },
  {
    parent: version,
    requestId: text,
    forkedFrom: version,
    merged: version,
    revertsParent: fc.boolean(),
    membership: membershipConfig,
    previousMembership: membershipConfig,
    pending: withOptional({ comment: text, configuration }, { secrets: fc.constant({ db: { password: "y" } }) }),
    credentials,
    files: withOptional(
      { current: fileList, previous: fileList, results: fc.array(rolloutResult, few) },
      { rollout: withOptional({ id: text, files: fileList }, { keepPrevious: texts }) },
    ),
    secrets: fc.constant({ db: { password: "x" } }),
    applied: fc.constant({ declared: ["resources/db"], digests: ["0123"], time: 1 }),
  },
);

const operationRecord: fc.Arbitrary<OperationRecord> = fc.record({
  resource: text,
  agent,
  operation: text,
  interval: number,
  callId: count,
  outcome: fc.constantFrom("pending", "complete", "timed-out", "not-run"),
  rc: number,
  expectedRc: number,
  exitReason: text,
  lastRcChange: number,
  execMs: number,
  queueMs: number,
  digest: text,
  notReady: fc.boolean(),
  blocksOnFailure: fc.boolean(),
  isExcused: fc.boolean(),
  owesStop: fc.boolean(),
  neverStarted: fc.boolean(),
  isAddressConflict: fc.boolean(),
  expiredStartPeriodMs: number,
});

const readinessProblems = dictionary<ReadinessProblem>(
  fc.record({ state: fc.constantFrom("warning", "unready", "blocked"), since: number, reason: text }),
);

const addressFindings = dictionary<AddressFindings>(
  withOptional(
    {},
    {
      use: fc.constantFrom("free", "in-use", "yielding"),
      gateway: fc.constantFrom("reachable", "unreachable"),
      isReconnected: fc.boolean(),
      isLinkDown: fc.boolean(),
    },
  ),
);

const fileReport: fc.Arbitrary<FileReport> = withOptional(
  { installed: values, drift: values },
  {
    error: text,
    rollout: withOptional(
      { id: text, state: fc.constantFrom("valid", "invalid", "failed"), reason: text },
      { skippedTests: fc.array(fc.record(skippedTest), few) },
    ),
  },
);

const machineFacts = withOptional(
  {},
  {
    virtual: fc.boolean(),
    sbd: fc.record({ disks: fc.array(fc.record({ paths: fc.array(text, few) }), few), hasWatchdog: fc.boolean() }),
    fenceAgents: fc.array(
      withOptional(
        { agent: text },
        {
          problem: text,
          profile: fc.record({
            parameters: fc.array(text, few),
            replacements: dictionary(text),
            actions: fc.array(text, few),
            onTarget: fc.array(text, few),
            unfences: fc.boolean(),
          }),
        },
      ),
      few,
    ),
    deviceResponses: fc.array(fc.record({ device: text, hasFailed: fc.boolean(), time: count }), few),
  },
);

const checks: fc.Arbitrary<NodeConditions["checks"]> = dictionary(
  withOptional(
    { state: fc.constantFrom("passing", "failing"), since: count, reason: text.map(assumePublic) },
    {
      output: text,
      attribute: fc.record({ name: text, value: count }),
      evidence: fc.record({ series: count, after: fc.array(text, few) }),
    },
  ),
);

const alerts = fc.array(fc.record({ alert: text, reason: text }), { maxLength: 2 });

const probedPort = { address: text, port: count, method: fc.constantFrom(...PROBE_METHODS) };
const probedPorts = fc.array(fc.record(probedPort), { maxLength: 2 });
const probeFailures = fc.array(
  withOptional(
    { cause: fc.constantFrom(...PROBE_CAUSES), resource: text, reason: text.map(assumePublic), since: number },
    { address: text, port: count, backendName: text },
  ),
  { maxLength: 2 },
);
const owner = oneOf<Owner>({
  node: fc.record({ node: text }),
  outside: fc.record({ server: text }),
  unidentified: fc.record({ server: text }),
  nobody: fc.record({}),
});
const providerAccess = oneOf<ProviderAccess>({
  works: fc.record({}),
  untested: fc.record({}),
  refused: fc.record({ reason: text }),
  unavailable: fc.record({ reason: text }),
});
const providers = dictionary(
  withOptional(
    {},
    {
      access: providerAccess,
      server: text,
      sighting: fc.record({ owner, sequence: count }),
      isBlind: fc.boolean(),
      delivery: fc.constantFrom(...DELIVERIES),
      isOverdue: fc.boolean(),
      isCutOff: fc.boolean(),
      isContested: fc.boolean(),
      lostTurn: count,
    },
  ),
);
const slowness = fc.constantFrom("stalled", "lapsing");
const lateVoters = fc.record({ nodes: fc.array(text, { maxLength: 2 }), hasWitness: fc.boolean() });
const some = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 2 });
const aspect = fc.constantFrom(...ASPECTS);
const subject: fc.Arbitrary<Subject> = fc.oneof(
  fc.constant({ kind: "cluster" } as const),
  fc.record({
    kind: fc.constantFrom("node", "resource", "frontend", "backend", "server", "site", "certificate"),
    id: name,
  }),
  withOptional(
    { kind: fc.constant("port" as const), protocol: fc.constantFrom(...PROTOCOLS), port: fc.nat(65535) },
    { address: name },
  ),
  withOptional({ kind: fc.constant("clients" as const) }, { family: fc.constantFrom(...ADDRESS_FAMILIES) }),
);
const comparison = withOptional(
  {
    holder: text,
    compared: some(aspect),
    untested: some(fc.record({ aspect, reason: text.map(assumePublic) })),
    differences: some(
      fc.record({
        kind: fc.constantFrom(...DIFFERENCE_KINDS),
        resource: text,
        subject,
        reason: text.map(assumePublic),
        since: count,
        isConfirmed: fc.boolean(),
      }),
    ),
    servesNobody: fc.boolean(),
  },
  { arpDoubt: text.map(assumePublic), servedAt: count, leavesFor: some(name), isInherited: fc.boolean() },
);
const endpoint = { address: text, port: count };
const endpoints = some(fc.record(endpoint));
const outagePort = withOptional(
  { address: text, port: count },
  { cause: fc.constantFrom("no-listener", "blocked", "hidden"), unexplainedSince: count },
);
const holderRecord = withOptional(
  { service: text, address: text, node: text },
  {
    servedAt: count,
    isServing: fc.boolean(),
    wasLeft: fc.boolean(),
    isRequested: fc.boolean(),
    routedFamilies: some(fc.constantFrom("IPv4" as const, "IPv6" as const)),
    outage: withOptional(
      { ports: endpoints, since: count, isWhole: fc.boolean(), isBlamed: fc.boolean() },
      { causes: some(outagePort) },
    ),
  },
);
const nodeSurveyRequest = fc.record({
  groups: some(
    fc.record({
      services: some(text),
      servers: some(fc.record({ resource: text, agent })),
      addresses: some(withOptional({ address: text }, { ports: some(count), foreignPorts: some(count) })),
    }),
  ),
  addresses: some(withOptional({ address: text }, { nic: text })),
  isThorough: fc.boolean(),
  watched: endpoints,
});
const listeners = some(withOptional(endpoint, { isBoundToAddress: fc.boolean() }));
const offer = fc.record({
  listeners,
  udpListeners: listeners,
  hosts: some(text),
  replies: some(
    withOptional(
      {
        ...endpoint,
        scheme: fc.constantFrom("http", "https"),
        grade: fc.constantFrom(...REPLY_GRADES),
        description: text,
      },
      { host: text },
    ),
  ),
  reporting: some(text),
  backends: some(
    withOptional({ resource: text, backend: text, state: fc.constantFrom(...BACKEND_STATES) }, { detail: text }),
  ),
  certificates: some(
    withOptional(
      {
        ...endpoint,
        names: some(text),
        validFrom: count,
        validTo: count,
        isSelfSigned: fc.boolean(),
        issuer: text,
        hasChain: fc.boolean(),
      },
      { host: text },
    ),
  ),
});
const nodeSurvey = withOptional(
  {
    groups: some(fc.record({ services: some(text), offer })),
    interfaces: some(
      withOptional(
        { addresses: some(text), ownPorts: some(count), hasDefaultRoute: fc.boolean() },
        { ownAddress: text },
      ),
    ),
    idle: endpoints,
    answering: endpoints,
  },
  { cloud: text },
);
const firewallResult = fc.record({
  address: text,
  isRouted: fc.boolean(),
  isIsolated: fc.boolean(),
  accepted: some(count),
  refused: some(count),
  unanswered: some(count),
});
const probes = dictionary(
  fc.record({ ports: probedPorts, answered: probedPorts, isProbed: fc.boolean(), failures: probeFailures }),
);
const portAttempt = fc.record({
  ...probedPort,
  service: text,
  outcome: fc.constantFrom(...ATTEMPT_OUTCOMES),
  isIsolated: fc.boolean(),
  reason: text.map(assumePublic),
});

const conditions: fc.Arbitrary<NodeConditions> = withOptional(
  { readiness: readinessProblems, outdated: readinessProblems, addresses: addressFindings, checks },
  {
    retried: dictionary(operationRecord),
    files: fileReport,
    installing: text,
    isExecutorHung: fc.boolean(),
    machine: machineFacts,
    alerts,
    probes,
    probeDoubts: dictionary(fc.constantFrom(...PROBE_DOUBTS)),
    comparisons: dictionary(comparison),
    slowness,
    lateVoters,
    providers,
    backends: dictionary(fc.constantFrom("up", "down", "changing")),
  },
);

const nodeStatus: fc.Arbitrary<NodeStatus> = withOptional(
  {
    state: fc.constantFrom<NodeState[]>("unseen", "member", "lost", "fenced", "left"),
    incarnation: count,
    epoch: count,
    attributes: values,
    operations: dictionary(operationRecord),
  },
  {
    wasQuorate: fc.boolean(),
    requestIds: fc.array(text, few),
    awaited: fc.record({ since: number, until: number }),
    conditions,
  },
);

const fencingRecord: fc.Arbitrary<FencingRecord> = withOptional(
  {
    id: text,
    target: text,
    action: fc.constantFrom("reboot", "off", "on"),
    origin: text,
    delegate: text,
    device: text,
    state: fc.constantFrom("pending", "succeeded", "failed"),
    reason: text,
    progress: text,
    time: number,
  },
  {
    until: number,
    timesOutAt: number,
    tookMs: number,
    seen: fc.boolean(),
    interrupted: fc.boolean(),
    leavesRunning: fc.boolean(),
    followsMetadata: fc.boolean(),
  },
);

const oneShotRequest = oneOf<OneShotRequest>({
  move: withOptional({ resource: text }, { to: text, from: text }),
  restart: fc.record({ resource: text, after: dictionary(count) }),
  fence: withOptional({ node: text }, { action: fc.constantFrom("reboot", "off") }),
});

const quorumStatus: fc.Arbitrary<QuorumStatus> = fc.record({
  view: viewId,
  quorate: fc.boolean(),
  votes: count,
  expected: count,
  requiredVotes: count,
  laterBoots: fc.array(name, few),
  note: text.map(assumePublic),
});

const leaseStatus = fc.record({ expired: fc.boolean(), until: number });

const ticketStatus = withOptional(
  { granted: fc.boolean(), standby: fc.boolean(), attributes: values },
  {
    lastGranted: number,
    grantId: text,
    arbitration: withOptional(
      { phase: text },
      { holder: text, target: text, waitMs: number, until: number, problem: text, sites: fc.array(text, few) },
    ),
  },
);

const addressHolders = fc.array(fc.record({ resource: text, node: text, isTakenDown: fc.boolean() }), few);

const clusterStatus: fc.Arbitrary<ClusterStatus> = withOptional(
  {
    nodes: dictionary(nodeStatus),
    fencing: fc.array(fencingRecord, few),
    oneShotRequests: fc.array(oneShotRequest, few),
  },
  { requestIds: fc.array(text, few), quorum: quorumStatus, tickets: dictionary(ticketStatus), addressHolders },
);

const changes = { set: values, remove: fc.array(text, few) };

const edit = oneOf<Edit>({
  property: fc.record(changes),
  "node-attribute": fc.record({ node: text, ...changes }),
  "resource-meta": fc.record({ resource: text, ...changes }),
  "resource-params": fc.record({ resource: text, ...changes }),
  "resource-utilization": fc.record({ resource: text, ...changes }),
  "node-utilization": fc.record({ node: text, ...changes }),
  "add-location": withOptional(
    { resource: text, node: text, score: number },
    { until: text, role: fc.constant("Promoted" as const) },
  ),
  "clear-locations": withOptional({ resource: text }, { node: text, expiredBy: number }),
});

const membershipEdit = oneOf<MembershipEdit>({
  "add-node": withOptional({ node: text, addresses: fc.array(text, few) }, { id: number, votes: number }),
  "remove-node": fc.record({ node: text }),
  "node-addresses": fc.record({ node: text, addresses: fc.array(text, few) }),
  "node-votes": fc.record({ node: text, votes: number }),
  quorum: fc.record(changes),
  ticket: withOptional({ ticket: text }, { options: ticketOptions }),
  etcd: withOptional({}, { options: etcdOptions }),
});

const operationSpec: fc.Arbitrary<OperationSpec> = fc.record({
  resource: text,
  agent,
  operation: text,
  interval: number,
  timeoutMs: number,
  params: values,
});

const requestBody = oneOf<Request>({
  "confirm-configuration": fc.record({ version, epoch: count }),
  "get-state": fc.record({}),
  "get-activity": fc.record({}),
  "stop-nodes": fc.record({ nodes: fc.array(text, few) }),
  "withdraw-stop": fc.record({ nodes: fc.array(text, few) }),
  "get-history": fc.record({}),
  "get-journal": withOptional({}, { since: number, limit: number }),
  "replace-configuration": withOptional({ configuration, comment: text }, { base: version }),
  "restore-backup": fc.record({ configuration, secrets: fc.constant({ db: { password: "x" } }), comment: text }),
  edit: fc.record({ edit, comment: text }),
  "change-secret": withOptional(
    { resource: text, name: text, change: fc.constantFrom("set", "stash", "unstash", "delete"), comment: text },
    { value: text },
  ),
  move: withOptional({ resource: text }, { to: text, from: text }),
  restart: fc.record({ resource: text }),
  cleanup: withOptional({}, { resource: text, node: text, operation: text, isAutomatic: fc.boolean() }),
  refresh: withOptional({}, { resource: text, node: text }),
  fence: withOptional({ node: text }, { action: fc.constantFrom("reboot", "off", "on"), tag: text }),
  "change-ticket": withOptional({ ticket: text, ...changes }, { cleanup: fc.boolean() }),
  "clear-fencing-history": withOptional({}, { node: text }),
  "confirm-fenced": fc.record({ node: text }),
  "set-status-attributes": withOptional({ node: text, ...changes }, { delayMs: number }),
  "change-membership": fc.record({ edits: fc.array(membershipEdit, few), force: fc.boolean(), comment: text }),
  reload: withOptional({ resource: text }, { node: text }),
  "roll-out-files": fc.record({ id: text, files: fc.array(fileUpdate, few), comment: text }),
  "record-refused-renewal": fc.record({
    renewal: fc.record({ paths: texts, node: text, command: text }),
    comment: text,
  }),
  "unregister-files": fc.record({ paths: texts, comment: text }),
  "read-node-file": fc.record({ node: text, path: text }),
  "store-contents": fc.record({ chunks }),
  "read-contents": fc.record({ chunks: chunkRefs }),
  "get-join-tokens": fc.record({}),
  "inspect-host": fc.record({ node: text, task: fc.constantFrom(...HOST_QUERIES), subject: text }),
  "change-host": fc.record({ node: text, task: fc.constantFrom(...HOST_CHANGES), subject: text }),
  "get-traffic": fc.record({ resource: text, node: text, since: number }),
  "check-readiness": fc.record({}),
  "compare-standbys": fc.record({}),
  "check-resource": fc.record({ node: text, operation: operationSpec }),
  "change-credentials": fc.record({ change: credentialChange, comment: text }),
  "switch-ticket": fc.record({ ticket: text, site: text, force: fc.boolean() }),
  "cancel-wait-for-all": fc.record({}),
  "force-quorum": fc.record({ nodes: fc.array(text, few), comment: text }),
  "query-device": withOptional({ device: text, query: fc.constantFrom("monitor", "list", "status") }, { node: text }),
  "force-operation": withOptional({ resource: text, operation: text }, { timeoutMs: number, level: text }),
  fail: fc.record({ resource: text, node: text }),
});

export const request: fc.Arbitrary<Request> = fc
  .tuple(requestBody, withOptional({}, { attempt: withOptional({ id: fc.constant("id") }, { retrySince: version }) }))
  .map(([body, attempt]) => ({ ...body, ...attempt }));

const clusterState: fc.Arbitrary<ClusterState> = withOptional(
  {
    cluster: text,
    self: text,
    version: text,
    membership: membershipConfig,
    quorate: fc.boolean(),
    quorumNote: text.map(assumePublic),
    revision,
    status: clusterStatus,
    activity: text,
    links: fc.array(fc.record({ peer: text, link: fc.nat(7), address: text, up: fc.boolean(), since: number }), few),
    stalls: fc.array(
      fc.record({ node: text, lateMs: number, time: number, tokenMs: number, suggestedTokenMs: number }),
      few,
    ),
    peers: fc.array(fc.record({ node: text, version: text, clockAheadMs: number }), few),
  },
  {
    view: fc.record({ id: viewId, members }),
    dc: text,
    etcd: withOptional(
      { checked: fc.boolean(), problems: fc.array(fc.record({ node: text, message: text }), few) },
      { otherOwner: text },
    ),
    witness: fc.record({
      address: text,
      port: number,
      algorithm: fc.constantFrom("ffsplit" as const, "lms" as const),
      contact: fc.constantFrom("none" as const, "answers" as const, "silent" as const),
      grantedVotes: number,
      maxVotes: number,
      reason: text,
      leaseLeftMs: number,
    }),
  },
);

const refusal = {
  code: fc.constantFrom(
    "no-such-object" as const,
    "no-quorum" as const,
    "unsafe" as const,
    "already-exists" as const,
    "conflict" as const,
    "invalid" as const,
    "not-connected" as const,
    "try-again" as const,
    "outcome-unknown" as const,
    "failed" as const,
  ),
  message: text,
};

const on = { resource: text, node: text };

const summaryLine = withOptional(
  {
    change: fc.constantFrom(
      "fence" as const,
      "start" as const,
      "stop" as const,
      "move" as const,
      "restart" as const,
      "recover" as const,
      "promote" as const,
      "demote" as const,
      "leave" as const,
    ),
    subject: text,
    because: fc.array(text, few),
    publicBecause: fc.array(text.map(assumePublic), few),
    fault: fc.record({ kind: fc.constantFrom("check", "resource"), id: text }),
  },
  { from: text, to: text },
);

const nodeList = fc.array(text, few);
const operation = { ...on, operation: text, interval: number };

const journalEvent = oneOf<JournalEvent>({
  view: withOptional({ members: nodeList, joined: nodeList, lost: nodeList, left: nodeList }, { silentMs: number }),
  quorum: fc.record({ quorate: fc.boolean(), note: text.map(assumePublic) }),
  decided: withOptional(
    { transition: count, why: text, summary: fc.array(summaryLine, few), more: count },
    { leasesExpiredAt: number, savedInput: text },
  ),
  ordered: fc.record({ actions: fc.array(fc.record(operation), few) }),
  operation: fc.record({
    ...operation,
    outcome: fc.constantFrom("pending", "complete", "timed-out", "not-run"),
    rc: number,
    expectedRc: number,
    exitReason: text,
    execMs: number,
    queueMs: number,
  }),
  "transition-ended": fc.record({
    transition: count,
    how: fc.constantFrom("complete", "failed", "stopped"),
    why: text,
    uneventfulMonitors: count,
  }),
  revision: withOptional(
    { version, author: text, comment: text, time: number, orphaned: fc.boolean() },
    { deleted: nodeList },
  ),
  fencing: fc.record({ record: fencingRecord }),
  command: withOptional(
    {
      author: text,
      command: withOptional(
        { request: text, names: nodeList, comment: text },
        { resource: text, node: text, to: text, from: text },
      ),
    },
    { refused: fc.record(refusal) },
  ),
  stall: fc.record({ lateMs: number, tokenMs: number, suggestedTokenMs: number }),
  disk: fc.record({
    what: fc.constantFrom("epoch", "configuration", "journal", "state"),
    condition: fc.constantFrom("damaged", "refuses", "works"),
    detail: text,
  }),
  link: fc.record({ peer: text, link: count, up: fc.boolean() }),
  fault: fc.record({ peer: text, message: text }),
  scheduler: withOptional({}, { error: text }),
  retry: fc.record({ resource: text, node: text, attempt: number, delayMs: number }),
  rollout: withOptional({ id: text, step: rolloutOutcome, paths: texts, reason: text }, { node: text }),
  awaited: fc.record({ peer: text, forMs: number }),
  repair: fc.record({
    resource: text,
    what: text,
    how: fc.constantFrom("repaired", "failed", "left"),
    why: text,
    tookMs: number,
  }),
  "address-probe": fc.record({ service: text, node: text, failures: probeFailures, isProbed: fc.boolean() }),
  holders: fc.record({ records: some(holderRecord) }),
  verdict: fc.record({
    message: withOptional(
      {
        level: fc.constantFrom(...MESSAGE_LEVELS),
        headline: text,
        text,
        problems: some(
          withOptional(
            { id: text, group: text, level: fc.constantFrom(...MESSAGE_LEVELS), title: text, isNew: fc.boolean() },
            { service: text, effect: fc.constantFrom(...EFFECTS) },
          ),
        ),
        failovers: some(text),
      },
      { cutOffFrom: some(text) },
    ),
    recipients: some(text),
  }),
  "verdict-delivered": fc.record(
    { message: text, recipient: text, isSkipped: fc.boolean() },
    { requiredKeys: ["message", "recipient"] },
  ),
  "address-owner": fc.record({ resource: text, addresses: fc.array(text, few), owner }),
  "provider-servers": fc.record({ resource: text, provider: text, servers: dictionary(text) }),
  "probed-ports": fc.record({ service: text, digest: text, ports: probedPorts }),
  check: withOptional(
    {
      check: text,
      node: text,
      isPassing: fc.boolean(),
      since: number,
      reason: text.map(assumePublic),
      passesOnOne: fc.boolean(),
    },
    { output: text, hasStopped: fc.boolean() },
  ),
  stopping: fc.record({}),
  serving: withOptional(
    {
      periods: fc.array(
        withOptional(
          { service: text, since: number, isLeased: fc.boolean(), wasFound: fc.boolean() },
          {
            wasMigrated: fc.boolean(),
            end: fc.record({
              time: number,
              reason: fc.constantFrom("lease-ended", "check-failed", "migrated"),
              resource: text,
            }),
          },
        ),
        few,
      ),
    },
    { doubts: fc.array(fc.record({ service: text, reason: fc.constantFrom(...DOUBT_REASONS) }), few) },
  ),
});

const entryId = fc.record({ view: viewId, number: count });
const journalNote: fc.Arbitrary<JournalNote> = fc.record({ time: number, node: text, event: journalEvent });
const journalEntry: fc.Arbitrary<JournalEntry> = withOptional(
  { id: entryId, time: number, node: text, event: journalEvent },
  { cause: entryId },
);
const journalSpan = fc.record({ view: viewId, first: count, last: count });

const trafficSample = fc.record({ time: number, rate: number, sessions: number });

const response = oneOf<Response>({
  activity: withOptional(
    { text },
    { operations: fc.array(fc.record({ resource: text, operation: text, node: text }), few) },
  ),
  traffic: fc.record({
    traffic: fc.record({
      current: trafficSample,
      history: fc.array(trafficSample, few),
      servers: fc.array(fc.record({ name: text, sessions: number }), few),
    }),
  }),
  done: fc.record({ message: text }),
  state: fc.record({ state: clusterState }),
  history: fc.record({ revisions: fc.array(revision, few) }),
  journal: fc.record({ entries: fc.array(journalEntry, few) }),
  refused: fc.record(refusal),
  contents: fc.record({ chunks }),
  "node-file": withOptional({}, { file: withOptional({ hash: text }, { content: text }) }),
  "join-tokens": fc.record({ tokens: fc.array(fc.record(tokenInfo), few) }),
  operation: fc.record({ timedOut: fc.boolean(), rc: number, reason: text }),
});

const fenceAgentSpec: fc.Arbitrary<FenceAgentSpec> = fc.record({
  device: text,
  agent: text,
  action: text,
  timeoutMs: number,
  params: values,
});

const fenceAgentResult: fc.Arbitrary<FenceAgentResult> = fc.record({
  kind: fc.constantFrom("exited", "timed-out", "not-run"),
  rc: number,
  output: text,
  exitReason: text,
  execMs: number,
});

export const heartbeat: fc.Arbitrary<Heartbeat> = withOptional(
  {
    incarnation: count,
    number: count,
    reachable: members,
    overdue: fc.array(fc.record({ node: name, silentMs: count }), few),
    unreachable: members,
    inView: fc.boolean(),
    eligible: fc.boolean(),
    epoch: count,
    revision: version,
    downLinks: fc.array(fc.record({ node: name, links: fc.array(fc.nat(7), few) }), few),
  },
  {
    view: viewId,
    broadcastNumber: count,
    impaired: fc.array(fc.record({ node: name, lossPercent: fc.nat(100), hadFault: fc.boolean() }), few),
    stall: fc.record({ lateMs: number, time: number }),
    acks: withOptional(
      { watchdogArmed: fc.boolean(), quorate: fc.boolean(), numbers: fc.array(count, few) },
      { quorateMs: number },
    ),
    peerInfo: fc.record({
      version: text,
      clock: count,
      heardGeneration: fc.record({ node: text, generation: count }),
      keptGeneration: count,
      bootId: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
      fileDigest: text,
    }),
  },
);

const statusChange = oneOf<StatusChange>({
  operation: fc.record({ node: text, key: text, record: operationRecord }),
  "clear-operations": withOptional({ node: text, keys: fc.array(text, few) }, { isRequested: fc.boolean() }),
  attributes: fc.record({ node: text, ...changes }),
  conditions: fc.record({ node: text, conditions }),
  node: fc.record({ node: text, status: nodeStatus }),
  fencing: fc.record({ record: fencingRecord }),
  "request-applied": withOptional({ id: text }, { node: text }),
  "one-shot-requests": fc.record({ oneShotRequests: fc.array(oneShotRequest, few) }),
  quorum: fc.record({ status: quorumStatus }),
  watchdog: fc.record({ node: text, watchdogMs: number }),
  scheduler: withOptional({}, { error: text }),
  leases: withOptional({}, { status: leaseStatus }),
  "address-holders": fc.record({ holders: addressHolders }),
  "startup-wait": withOptional({}, { until: number }),
  ticket: withOptional({ name: text }, { status: ticketStatus }),
});

const report = withOptional(
  {
    revision: version,
    versions: fc.array(version, few),
    origin: fc.constantFrom("cluster", "alone", "merge"),
    ancestry: fc.array(version, few),
    storageHealth: fc.constantFrom("intact" as const, "empty" as const, "damaged" as const),
    damage: fc.array(text, few),
    nodeStatus,
    highestCallId: number,
    peerExits: fc.array(fc.record({ node: name, incarnation: count, agoMs: number }), few),
    lastSeen: fc.array(fc.record({ node: name, claimLeftMs: number }), few),
    confirmedFencings: fc.array(text, few),
    incomingMigrations: fc.array(fc.record({ node: name, incarnation: count, operations: fc.array(text, few) }), few),
    statusNumber: count,
  },
  { statusView: viewId, addressHolders },
);

export const peerMessage = oneOf<SentMessage>({
  propose: fc.record({ view: viewId, members }),
  promise: fc.record({ view: viewId, allSeen: fc.boolean() }),
  refuse: fc.record({ view: viewId, promised: count }),
  install: fc.record({ view: viewId, members, allSeen: fc.boolean() }),
  leave: fc.record({}),
  "notify-revision": fc.record({ revision }),
  "notify-fenced": fc.record({ incarnation: count }),
  "request-probe": withOptional(
    { view: viewId, resource: text, isTakenDown: fc.boolean() },
    { wantsStart: fc.boolean() },
  ),
  "handover-data": withOptional({ resource: name, text }, { offset: count, hasMore: fc.boolean() }),
  conditions: withOptional(
    { view: viewId, problems: readinessProblems, addresses: addressFindings, checks, round: count },
    { alerts, probes, providers, slowness, lateVoters },
  ),
  "try-ports": fc.record({
    view: viewId,
    round: count,
    ports: fc.array(fc.record({ ...probedPort, service: text }), { maxLength: 2 }),
  }),
  "ports-tried": fc.record({ view: viewId, round: count, attempts: fc.array(portAttempt, { maxLength: 2 }) }),
  "survey-node": fc.record({ view: viewId, round: count, request: nodeSurveyRequest }),
  "node-surveyed": withOptional({ view: viewId, round: count }, { survey: nodeSurvey }),
  "test-firewalls": fc.record({
    view: viewId,
    round: count,
    tests: some(fc.record({ address: text, ports: some(count) })),
  }),
  "firewalls-tested": fc.record({ view: viewId, round: count, results: some(firewallResult) }),
  "check-readiness": fc.record({ view: viewId, round: count }),
  "check-resource": fc.record({ view: viewId, node: name, id: count, operation: operationSpec }),
  "read-file": fc.record({ view: viewId, node: name, id: count, path: text }),
  "run-host-task": fc.record({
    view: viewId,
    node: name,
    id: count,
    task: fc.constantFrom(...HOST_QUERIES, ...HOST_CHANGES),
    subject: text,
  }),
  "read-traffic": fc.record({ view: viewId, node: name, id: count, resource: text, since: number }),
  "relayed-response": fc.record({ view: viewId, node: name, id: count, response }),
  "file-report": withOptional({ view: viewId }, { report: fileReport }),
  reload: fc.record({ view: viewId, id: count, resource: name }),
  "fetch-chunks": fc.record({ view: viewId, id: count, chunks: chunkRefs }),
  chunks: fc.record({ view: viewId, id: count, chunks }),
  "obtain-contents": fc.record({ view: viewId, id: count, contents: fc.array(fc.record(contentRef), few) }),
  "contents-obtained": fc.record({ view: viewId, id: count, error: text }),
  "files-committed": fc.record({ view: viewId, version }),
  reloaded: fc.record({ view: viewId, id: count, error: text }),
  "machine-facts": fc.record({ view: viewId, facts: machineFacts }),
  "machine-facts-stored": fc.record({ view: viewId, facts: machineFacts }),
  "watchdog-armed": fc.record({ view: viewId, watchdogMs: number }),
  report: fc.record({ view: viewId, report }),
  "fetch-revision": fc.record({ view: viewId, version }),
  revision: fc.record({ view: viewId, revision }),
  "fetch-status": fc.record({ view: viewId }),
  status: fc.record({ view: viewId, status: clusterStatus }),
  snapshot: fc.record({ view: viewId, number: count, status: clusterStatus }),
  "change-status": fc.record({ view: viewId, number: count, changes: fc.array(statusChange, few) }),
  "write-revision": fc.record({ view: viewId, number: count, revision }),
  recovered: fc.record({ view: viewId, number: count }),
  acknowledge: withOptional({ view: viewId, number: count, error: text }, { isInDoubt: fc.boolean() }),
  execute: fc.record({ view: viewId, callId: count, operation: operationSpec, expectedRc: number, digest: text }),
  cancel: fc.record({ view: viewId, resource: text, operation: text, interval: number }),
  executed: fc.record({ view: viewId, record: operationRecord }),
  "execute-fence": fc.record({ view: viewId, correlationId: count, run: fenceAgentSpec }),
  "run-preflight": fc.record({
    view: viewId,
    preflight: fc.record({
      id: text,
      etcd: fc.record({ options: etcdOptions, isRegistered: fc.boolean() }),
      links: fc.array(
        fc.record({ link: fc.nat(7), address: text, peers: fc.array(fc.record({ node: name, address: text }), few) }),
        few,
      ),
    }),
  }),
  "preflight-result": fc.record({ view: viewId, id: text, problem: text }),
  "executed-fence": fc.record({ view: viewId, correlationId: count, result: fenceAgentResult }),
  journal: fc.record({ view: viewId, entries: fc.array(journalEntry, few) }),
  "journal-spans": fc.record({ view: viewId, spans: fc.array(journalSpan, few) }),
  "fetch-journal": fc.record({ view: viewId, spans: fc.array(journalSpan, few) }),
  "fetched-journal": fc.record({ view: viewId, entries: fc.array(journalEntry, few) }),
  "journal-notes": fc.record({ view: viewId, notes: fc.array(journalNote, few) }),
  request: fc.record({ view: viewId, id: count, author: text, request }),
  response: fc.record({ view: viewId, id: count, response }),
  "fetch-ticket-leases": fc.record({ view: viewId, sentAt: number }),
  "ticket-leases": fc.record({
    view: viewId,
    sentAt: number,
    leases: dictionary(fc.record({ nonce: text, remainingMs: number })),
  }),
  "request-shutdown": fc.record({ view: viewId }),
  "grant-shutdown": fc.record({ view: viewId }),
  "request-restart": fc.record({ view: viewId, timeoutMs: number }),
  "grant-restart": fc.record({ view: viewId }),
});

export const peerFrame = oneOf<PeerFrame>({
  hello: fc.record({
    major: fc.nat(),
    minor: fc.nat(),
    cluster: name,
    node: name,
    incarnation: count,
    stream: count,
    peerIncarnation: count,
    peerStream: count,
    received: count,
  }),
  data: fc.record({ number: count, message: fc.uint8Array() }),
  received: fc.record({ number: count }),
  goodbye: fc.record({ reason: text }),
});

const stateScope = oneOf<StateScope>({
  nodes: fc.record({}),
  configuration: fc.record({}),
  attributes: fc.record({ names: fc.array(text) }),
  locations: fc.record({ names: fc.array(text) }),
});

export const clientFrame = oneOf<ClientFrame>({
  hello: fc.record({ major: fc.nat(), minor: fc.nat() }),
  request: fc.record({ id: count, request, scope: stateScope }, { requiredKeys: ["id", "request"] }),
  watch: fc.record({ id: count }),
  "generate-token": fc.record({ id: count }),
});

export const serverFrame = oneOf<ServerFrame>({
  response: fc.record({ id: count, response }),
  state: fc.record({ id: count, state: clusterState }),
  goodbye: fc.record({ reason: text }),
});

const witnessKey = fc.record({
  number: count,
  key: fc.uint8Array({ minLength: 1 }).map((bytes) => Buffer.from(bytes)),
});

export const witnessFrame = oneOf<WitnessFrame>({
  "stage-key": witnessKey,
  "commit-key": witnessKey,
  "key-stored": fc.record({ number: count }),
  hello: fc.record({ major: fc.nat(), minor: fc.nat() }),
  request: withOptional(
    {
      number: count,
      incarnation: count,
      tokenMs: number,
      leaseMs: number,
      algorithm: fc.constantFrom("ffsplit" as const, "lms" as const),
      tieBreaker,
      nodeIds: dictionary(count),
      revision: version,
      reconfiguring: fc.boolean(),
      holdsLease: fc.boolean(),
      claimMs: number,
    },
    {
      view: fc.record({ id: viewId, members }),
      nonVoters: fc.array(name, few),
      removals: fc.array(fc.record({ node: name, time: number }), few),
      fitness: fc.record({ penalty: count, activeServices: count, allowsTransfer: fc.boolean() }),
    },
  ),
  response: withOptional(
    {
      number: count,
      verdict: fc.constantFrom("granted" as const, "wait" as const, "refused" as const, "noted" as const),
      leaseMs: number,
      retryMs: number,
      reason: text,
    },
    {
      claimAcknowledged: fc.boolean(),
      otherClaims: fc.array(fc.record({ node: name, leftMs: number }), few),
      longestLeaseMs: number,
      holderEpoch: count,
      otherNodes: fc.array(text, few),
    },
  ),
  goodbye: fc.record({ reason: text }),
});

export const announcement: fc.Arbitrary<Announcement> = fc.record({
  from: name,
  revision: version,
  content: oneOf<Announcement["content"]>({
    "node-list": fc.record({ membership: membershipConfig }),
    rejection: withOptional({ node: name, reason: literals(...REJECTION_REASONS) }, { removedAt: number }),
    removed: fc.constant({}),
  }),
});

export const joinToken: fc.Arbitrary<JoinToken> = fc.record({
  cluster: name,
  secret: fc.uint8Array(),
  addresses: fc.array(name, few),
  port: fc.nat(65_535),
});

export const joinFrame = oneOf<JoinFrame>({
  request: fc.record({ major: fc.nat(), minor: fc.nat(), node: name, addresses: fc.array(name, few) }),
  test: fc.record({ major: fc.nat(), minor: fc.nat(), link: fc.nat(7), probe: fc.uint8Array() }),
  tested: fc.record({ isUdpOpen: fc.boolean(), isTcpOpen: fc.boolean(), peers: fc.array(name, few) }),
  welcome: fc.record({
    knownKeyIds: texts,
    cluster: name,
    key: fc.uint8Array(),
    tokenMs: number,
    port: fc.nat(65_535),
    linkMode: fc.constantFrom("passive" as const, "active" as const),
    membership: membershipConfig,
  }),
  refused: fc.record(refusal),
});
