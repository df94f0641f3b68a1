/** Reads the definitions in proto/. A field is named like `Revision.author`. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import protobuf from "protobufjs";
import { PROJECT } from "../../lab/common/project.js";

const DIRECTORY = join(PROJECT, "proto");
const files = readdirSync(DIRECTORY).filter((file) => file.endsWith(".proto"));
const root = protobuf.loadSync(files.map((file) => join(DIRECTORY, file))).resolveAll();
const definitions = (root.lookup("quorate") as protobuf.Namespace).nestedArray;
const fields = definitions.flatMap((each) => (each instanceof protobuf.Type ? each.fieldsArray : []));

function nameOf(field: protobuf.Field): string {
  return `${field.parent?.name}.${field.name}`;
}

/** Returns one line for each field and each value of an enum. Names count too, because files store messages as JSON. */
export function describeSchema(): string[] {
  const enums = definitions.filter((each) => each instanceof protobuf.Enum);
  return [
    ...fields.map((field) => `${nameOf(field)} = ${field.id}: ${field.type}${field.repeated ? "[]" : ""}`),
    ...enums.flatMap(({ name, values }) => Object.entries(values).map(([value, id]) => `${name}.${value} = ${id}`)),
  ].sort();
}

/** Returns the fields that stand for the kinds of a union. */
export function unionMembers(): string[] {
  return fields.filter((field) => field.partOf && !field.options?.proto3_optional).map(nameOf);
}

/** Returns the fields that an encoded message has, at any depth. `typeName` may begin in lower case. */
export function fieldsIn(typeName: string, bytes: Uint8Array): string[] {
  const type = root.lookupType(typeName.replace(/^./, (letter) => letter.toUpperCase()));
  return presentFields(type, type.decode(bytes));
}

function presentFields(type: protobuf.Type, message: object): string[] {
  return Object.entries(message).flatMap(([name, value]) => {
    const nested = type.fields[name]?.resolvedType;
    return [value]
      .flat()
      .flatMap((item) => [
        `${type.name}.${name}`,
        ...(nested instanceof protobuf.Type ? presentFields(nested, item) : []),
      ]);
  });
}
