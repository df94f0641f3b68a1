/**
 * Usage: node scripts/generate-enums.js OUTPUT-DIRECTORY PROTO-FILE...
 *
 * Writes the protobuf enums to enums.js and enums.d.ts. messages.js has the same enums, but takes about 40 ms to load,
 * and the store worker needs only the enums during daemon start-up.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import protobuf from "protobufjs";

const [directory, ...files] = process.argv.slice(2);
const enums = protobuf
  .loadSync(files)
  .lookup("quorate")
  .nestedArray.filter((definition) => definition instanceof protobuf.Enum);

function write(file, formatEnum) {
  const header = "// Generated from proto/*.proto by `npm run generate`. Do not edit.";
  writeFileSync(join(directory, file), `${[header, ...enums.map(formatEnum)].join("\n")}\n`);
}

write("enums.js", ({ name, values }) => `export const ${name} = ${JSON.stringify(values, undefined, 2)};`);
write("enums.d.ts", ({ name }) => `export const ${name}: Readonly<Record<string, number>>;`);
