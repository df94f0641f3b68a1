/** Helpers for comparing CIB documents. */
import assert from "node:assert/strict";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { readCib } from "../../../../src/formats/cib-xml/reader.js";
import { childOf, type XmlElement } from "../../../../src/formats/xml/element.js";
import { readXml } from "../../../../src/formats/xml/reader.js";

/** A comparable form that keeps the order of elements but ignores the order of attributes. */
function comparable(element: XmlElement): unknown {
  return [element.tag, Object.entries(element.attributes).sort(), element.children.map(comparable)];
}

/** The CIB's `<configuration>` section in a form for `assert.deepEqual`. */
export function configurationShape(text: string): unknown {
  const result = readXml(text);
  assert.ok(result.kind === "ok", JSON.stringify(result));
  const section = childOf(result.root, "configuration");
  assert.ok(section);
  return comparable(section);
}

export function readValidCib(text: string, name = "cib.xml"): Configuration {
  const { configuration, problems } = readCib(text, name);
  assert.deepEqual(problems, []);
  return configuration;
}
