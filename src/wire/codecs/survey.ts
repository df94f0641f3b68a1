/** Codecs for the observations of the comparison of standbys (proto/survey.proto). */

import * as enums from "#enums";
import type { ProbedServer } from "../../core/health/probe/tasks.js";
import type {
  FirewallResult,
  FirewallTest,
  NodeSurvey,
  NodeSurveyRequest,
  ServiceGroup,
  SurveyedInterface,
} from "../../core/health/survey/node-survey.js";
import {
  BACKEND_STATES,
  type Endpoint,
  type Offer,
  REPLY_GRADES,
  type SurveyedAddress,
  type SurveyedBackend,
  type SurveyedCertificate,
  type SurveyedListener,
  type SurveyedReply,
  UNUSED_KINDS,
} from "../../core/health/survey/survey.js";
import { count, enumeration, flag, list, number, optional, optionalItems, record, text } from "../codec.js";
import { agentName } from "./resources.js";

const endpointFields = { address: text, port: count };
export const endpoints = list(record<Endpoint>(endpointFields));
const ports = list(count);

const serviceGroup = record<ServiceGroup>({
  services: list(text),
  servers: list(record<ProbedServer>({ resource: text, agent: agentName })),
  addresses: list(
    record<SurveyedAddress>({ address: text, ports: optionalItems(ports), foreignPorts: optionalItems(ports) }),
  ),
});

export const nodeSurveyRequest = record<NodeSurveyRequest>({
  groups: list(serviceGroup),
  addresses: list(
    record<NodeSurveyRequest["addresses"][number]>({ address: text, nic: optional(text), isRouted: optional(flag) }),
  ),
  isThorough: flag,
  watched: endpoints,
});

const listeners = list(record<SurveyedListener>({ ...endpointFields, isBoundToAddress: optional(flag) }));

const reply = record<SurveyedReply>({
  ...endpointFields,
  scheme: enumeration(enums.HttpScheme, ["http", "https"]),
  host: optional(text),
  grade: enumeration(enums.ReplyGrade, REPLY_GRADES),
  status: optional(count),
  description: text,
});

const backend = record<SurveyedBackend>({
  resource: text,
  backend: text,
  state: enumeration(enums.SurveyedBackendState, BACKEND_STATES),
  detail: optional(text),
  unused: optional(enumeration(enums.UnusedKind, UNUSED_KINDS)),
});

const certificate = record<SurveyedCertificate>({
  ...endpointFields,
  host: optional(text),
  names: list(text),
  validFrom: number,
  validTo: number,
  isSelfSigned: flag,
  issuer: text,
  hasChain: flag,
});

const offer = record<Offer>({
  listeners,
  udpListeners: listeners,
  hosts: list(text),
  replies: list(reply),
  reporting: list(text),
  backends: list(backend),
  certificates: list(certificate),
});

export const nodeSurvey = record<NodeSurvey>({
  groups: list(record<NodeSurvey["groups"][number]>({ services: list(text), offer })),
  interfaces: list(
    record<SurveyedInterface>({
      addresses: list(text),
      ownAddress: optional(text),
      ownPorts: ports,
      hasDefaultRoute: flag,
    }),
  ),
  cloud: optional(text),
  idle: endpoints,
  answering: endpoints,
});

export const firewallTest = record<FirewallTest>({ address: text, ports });

export const firewallResult = record<FirewallResult>({
  address: text,
  isRouted: flag,
  isIsolated: flag,
  accepted: ports,
  refused: ports,
  unanswered: ports,
});
