/** The observe stage: derives the current state of nodes and resource instances from the status. */
import type { ScheduleInput } from "../input.js";
import type { Settings } from "../resolve/settings.js";
import type { Observation } from "./observation.js";

export declare function observe(input: ScheduleInput, settings: Settings): Observation;
