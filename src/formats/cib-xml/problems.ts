/**
 * Collects errors and warnings while a CIB is parsed. An error rejects the CIB. A warning marks something that is
 * ignored, as Pacemaker ignores it.
 */
import { type Position, type Problem, problemList, sortedProblems } from "../common/problem.js";
import { LineTable, type XmlElement } from "../xml/element.js";

export class CibProblems {
  private readonly errorList;
  private readonly warningList;
  private table: LineTable | undefined;

  constructor(
    private readonly text: string,
    file: string,
  ) {
    this.errorList = problemList(file);
    this.warningList = problemList(file);
  }

  get errors(): readonly Problem[] {
    return sortedProblems(this.errorList.problems);
  }

  get warnings(): readonly Problem[] {
    return sortedProblems(this.warningList.problems);
  }

  error(at: XmlElement, message: string, attribute?: string): void {
    this.errorList.report(this.position(at, attribute), message);
  }

  errorAt(offset: number, message: string): void {
    this.errorList.report(this.positionAt(offset), message);
  }

  warning(at: XmlElement, message: string, attribute?: string): void {
    this.warningList.report(this.position(at, attribute), message);
  }

  /** The position of the attribute if it is given and exists, and otherwise of the start tag. */
  position(at: XmlElement, attribute?: string): Position {
    if (attribute === undefined) return this.positionAt(at.offset);
    const end = this.text.indexOf(">", at.offset);
    const name = this.text.slice(at.offset, end).search(new RegExp(`[\\s"']${attribute}\\s*=`));
    return this.positionAt(name < 0 ? at.offset : at.offset + name + 1);
  }

  private positionAt(offset: number): Position {
    this.table ??= new LineTable(this.text);
    return this.table.position(Math.max(0, offset));
  }
}
