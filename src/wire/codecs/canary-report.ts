/** The codec for the report of a canary test (proto/managed-files.proto). */

import * as enums from "#enums";
import {
  type AddressPort,
  type CanaryReport,
  type ExpectationChange,
  GAP_KINDS,
  type Gap,
  type Page,
  PORT_PROTOCOLS,
  type PortCoverage,
  type ReportedLoss,
} from "../../core/cib/files/canary-report.js";
import { EXPECTATIONS } from "../../core/cib/health/backend-expectations.js";
import { PROTOCOLS } from "../../core/model/subject.js";
import { count, enumeration, flag, list, optional, record, text } from "../codec.js";

const portFields = { address: text, port: count };
const ports = list(record<AddressPort>({ ...portFields, protocol: optional(enumeration(enums.Protocol, PROTOCOLS)) }));

const gap = record<Gap>({
  kind: enumeration(enums.GapKind, GAP_KINDS),
  examples: list(record<Page>({ host: optional(text), path: optional(text), reply: optional(text) })),
  count,
});

const portCoverage = record<PortCoverage>({
  ...portFields,
  protocol: enumeration(enums.PortProtocol, PORT_PROTOCOLS),
  isBoundToAddress: flag,
  roots: count,
  handshakes: count,
  checks: list(text),
  gaps: list(gap),
});

const expectationChange = record<ExpectationChange>({
  resource: text,
  backend: text,
  expectation: enumeration(enums.Expectation, EXPECTATIONS),
});

export const canaryReport = record<CanaryReport>({
  services: list(text),
  ports: list(portCoverage),
  commandChecks: list(text),
  untriedUpstreams: list(text),
  losses: list(record<ReportedLoss>({ name: optional(text), reason: text })),
  closedPorts: ports,
  openedPorts: ports,
  expectations: list(expectationChange),
});
