import { LOCAL_SCENARIOS } from "./local-scenarios.js";
import { NETWORK_SCENARIOS } from "./network-scenarios.js";
import type { AgentScenario } from "./scenario.js";
import { SERVER_SCENARIOS } from "./server-scenarios.js";

export const SCENARIOS: readonly AgentScenario[] = [...LOCAL_SCENARIOS, ...NETWORK_SCENARIOS, ...SERVER_SCENARIOS];
