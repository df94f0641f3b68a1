/** Parses the output of DRBD's programs, in the versions for DRBD 8.4 and 9. */
import type { DrbdSettings, DrbdState } from "../core/storage/drbd-facts.js";

type Fields = Readonly<Record<string, string | undefined>>;

/**
 * Returns the state in the output of `drbdsetup events2 --now`, or undefined if the resource is down. Unlike that of
 * `status`, this format is meant for programs, and DRBD 8.4 and 9 share it.
 */
export function parseDrbdState(output: string, name: string): DrbdState | undefined {
  const objects = output.split("\n").flatMap((line) => {
    const [event, type, ...words] = line.trim().split(/\s+/);
    const fields: Fields = Object.fromEntries(words.map((word) => word.split(":", 2)));
    return event === "exists" && fields.name === name ? { type, fields } : [];
  });
  const list = (type: string): Fields[] => objects.filter((each) => each.type === type).map(({ fields }) => fields);
  const [resource] = list("resource");
  if (!resource) return undefined;
  const peers = list("connection").flatMap(({ connection = "", "peer-node-id": peer }) => {
    const volumes = list("peer-device").filter((each) => each["peer-node-id"] === peer);
    if (volumes.some((each) => each["peer-client"] === "yes")) return [];
    return { connection, disks: volumes.map((each) => each["peer-disk"] ?? "DUnknown") };
  });
  // A client of DRBD 9 has no disk by design, and is as current as its peers.
  const disks = list("device").map(({ disk = "DUnknown", client }) => (client === "yes" ? "UpToDate" : disk));
  return { isPrimary: resource.role === "Primary", disks, peers };
}

/**
 * Returns the settings of a resource on this node. `commands` is the output of `drbdadm --dry-run up`, in which drbdadm
 * has chosen this host's section and merged `common`. It lacks the handlers, which `dump` of `drbdadm dump-xml all` has.
 */
export function parseDrbdSettings(commands: string, dump: string, name: string): DrbdSettings {
  const lines = commands.split("\n").map((line) => line.trim().split(/\s+/));
  const calls = (verb: string) => lines.filter((words) => words[1] === verb);
  const values = (verb: string, option: string, byDefault: string): string[] =>
    calls(verb).map((words) => {
      const word = words.findLast((each) => each === `--${option}` || each.startsWith(`--${option}=`));
      return word === undefined ? byDefault : (word.split("=")[1] ?? "yes");
    });
  const isVersion9 = calls("new-peer").length > 0;
  const peerVerb = isVersion9 ? "new-peer" : "connect";
  const common = /<common>.*?<\/common>/s.exec(dump)?.[0];
  const own = dump.split("<resource ").find((each) => each.startsWith(`name="${name}"`));
  return {
    protocols: values(peerVerb, "protocol", "C").map((each) => each.toUpperCase()),
    fencing: values(isVersion9 ? "new-peer" : "attach", "fencing", "dont-care"),
    allowsTwoPrimaries: values(peerVerb, "allow-two-primaries", "no").some((each) => each !== "no"),
    handlers: { ...parseHandlers(common), ...parseHandlers(own) },
    volumes: calls("attach").map(([, , minor, disk = ""]) => ({ device: `/dev/drbd${minor}`, disk })),
    isVersion9,
  };
}

/** drbdadm prints each element on its own line, in one fixed form. The values keep their entities. */
function parseHandlers(xml = ""): Record<string, string> {
  const section = /<section name="handlers">.*?<\/section>/s.exec(xml)?.[0] ?? "";
  const options = section.matchAll(/<option name="([^"]+)" value="([^"]*)"/g);
  return Object.fromEntries(options.map(([, event, command]) => [event, command]));
}
