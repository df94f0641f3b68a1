/**
 * The keys that a witness accepts. A cluster starts with the key in its configured key file. Keys from later rotations
 * are stored in STATE/keys.json, because the witness cannot write to /etc. Installing a different key file overrides
 * the stored keys.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod/mini";
import { keyId } from "../../wire/psk.js";
import { replaceFile } from "../store/durable-file.js";
import { STATE_FORMAT } from "../store/state-format.js";

const nonEmpty = z.string().check(z.minLength(1));

const entrySchema = z.object({
  cluster: nonEmpty,
  /** The id of the configured key that this entry supersedes. */
  configured: nonEmpty,
  /** Hexadecimal, like `next`. */
  current: nonEmpty,
  next: z.exactOptional(nonEmpty),
});

type Entry = Readonly<z.infer<typeof entrySchema>>;

const KEY_BYTES = 32;

export class WitnessKeyStore {
  private writing: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly path: string,
    private readonly configured: ReadonlyMap<string, Buffer>,
    private entries: readonly Entry[],
  ) {}

  /**
   * Returns the key store in `directory`. `configured` has the configured key of each cluster. Rejects if the file is
   * damaged, because falling back would revive revoked keys.
   */
  static async open(directory: string, configured: ReadonlyMap<string, Buffer>): Promise<WitnessKeyStore> {
    const path = join(directory, "keys.json");
    try {
      const entries = z.array(entrySchema).parse(JSON.parse(await readFile(path, "utf8")).clusters);
      return new WitnessKeyStore(path, configured, entries);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ENOENT") return new WitnessKeyStore(path, configured, []);
      if (code !== undefined) throw error;
      throw new Error(
        `${path} is damaged: install each cluster's current key (quorated --witness-key), then remove it`,
      );
    }
  }

  find(cluster: string, id: string): Buffer | undefined {
    const entry = this.currentEntry(cluster);
    const keys = [entry?.current, entry?.next].flatMap((key) => (key ? [Buffer.from(key, "hex")] : []));
    return keys.find((key) => keyId(key) === id);
  }

  /**
   * Stages or commits a key, and resolves when the change is on disk. `provedId` is the id of the key that
   * authenticated the requesting connection. Repeating an update is harmless, even during the next rotation.
   */
  update(cluster: string, provedId: string, action: "stage-key" | "commit-key", key: Uint8Array): Promise<void> {
    const done = this.writing.then(async () => {
      const entry = this.currentEntry(cluster);
      const hex = Buffer.from(key).toString("hex");
      if (!entry || !this.find(cluster, provedId)) throw new Error("the connection's key has been retired");
      if (key.length !== KEY_BYTES) throw new Error(`the key has ${key.length} bytes instead of ${KEY_BYTES}`);
      if (hex === entry.current) return;
      const { next, ...rest } = entry;
      if (action === "commit-key" && hex !== next) throw new Error("the key was not staged");
      const updated = action === "stage-key" ? { ...rest, next: hex } : { ...rest, current: hex };
      const entries = [...this.entries.filter((other) => other.cluster !== cluster), updated];
      await replaceFile(this.path, `${JSON.stringify({ format: STATE_FORMAT, clusters: entries })}\n`);
      this.entries = entries;
    });
    this.writing = done.catch(() => undefined);
    return done;
  }

  private currentEntry(cluster: string): Entry | undefined {
    const key = this.configured.get(cluster);
    if (!key) return undefined;
    const configured = keyId(key);
    const current = key.toString("hex");
    const stored = this.entries.find((entry) => entry.cluster === cluster);
    const isValid = stored?.configured === configured || stored?.current === current;
    return stored && isValid ? { ...stored, configured } : { cluster, configured, current };
  }
}
