/**
 * Collects errors and warnings while a CIB is parsed. An error rejects the CIB. A warning marks something that is
 * ignored, as Pacemaker ignores it.
 */
import { createProblemList, type Position, type Problem, sortedProblems } from "../common/problem.js";
import { LineTable, type XmlElement } from "../xml/element.js";

export class CibProblems {
  private readonly errorList;
  private readonly warningList;
  private lineTable: LineTable | undefined;

  constructor(
    private readonly text: string,
    file: string,
    /** See `ReadCibOptions`. */
    readonly refusesInRule: (value: string) => boolean = () => false,
  ) {
    this.errorList = createProblemList(file);
    this.warningList = createProblemList(file);
  }

  get errors(): readonly Problem[] {
    return sortedProblems(this.errorList.problems);
  }

  get warnings(): readonly Problem[] {
    return sortedProblems(this.warningList.problems);
  }

  error(element: XmlElement, message: string, attribute?: string): void {
    this.errorList.report(this.position(element, attribute), message);
  }

  errorAt(offset: number, message: string): void {
    this.errorList.report(this.positionAt(offset), message);
  }

  warning(element: XmlElement, message: string, attribute?: string): void {
    this.warningList.report(this.position(element, attribute), message);
  }

  /** Returns the position of the attribute if it is given and exists, and otherwise of the start tag. */
  position(element: XmlElement, attribute?: string): Position {
    if (attribute === undefined) return this.positionAt(element.offset);
    const tagEnd = this.text.indexOf(">", element.offset);
    const attributeOffset = this.text.slice(element.offset, tagEnd).search(new RegExp(`[\\s"']${attribute}\\s*=`));
    return this.positionAt(attributeOffset < 0 ? element.offset : element.offset + attributeOffset + 1);
  }

  private positionAt(offset: number): Position {
    this.lineTable ??= new LineTable(this.text);
    return this.lineTable.position(Math.max(0, offset));
  }
}
