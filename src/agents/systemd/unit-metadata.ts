/** Synthesises agent metadata for a systemd unit: its description, and no parameters. */
import type { MetadataLookup } from "../metadata.js";
import { BusFailure } from "./systemd-bus.js";
import { isSystemdRunning, unitName } from "./unit-name.js";
import { SystemdUnits } from "./units.js";

const ACTIONS = ["start", "stop", "monitor"].map((name) => ({ name }));

export async function readUnitMetadata(type: string, timeLimitMs: number): Promise<MetadataLookup> {
  const unit = unitName(type);
  if (unit === undefined || !isSystemdRunning()) return { kind: "not-installed" };
  const units = new SystemdUnits();
  try {
    const { load, description } = await units.state(unit, performance.now() + timeLimitMs);
    if (load === "not-found") return { kind: "not-installed" };
    const descriptions = { shortDescription: description, longDescription: "" };
    return { kind: "metadata", metadata: { name: type, ...descriptions, parameters: [], actions: ACTIONS } };
  } catch (error) {
    if (!(error instanceof BusFailure)) throw error;
    return { kind: "unreadable", reason: error.message };
  } finally {
    units.close();
  }
}
