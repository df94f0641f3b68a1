/** Refuses a command line that repeats an option in a way that would drop one of its values. All programs use this. */

/** The parts of commander's `Option` and `Command` that are needed here. */
interface Option {
  readonly flags: string;
  readonly long?: string | undefined;
  readonly variadic: boolean;
  /** A custom parser receives the previous value, so it can collect all of them. */
  readonly parseArg?: unknown;
  name(): string;
}

interface Parser<Each> {
  readonly options: readonly Each[];
  on(event: string, listener: (value?: string | null) => void): unknown;
  error(message: string): never;
}

/**
 * Makes the parser fail if an option that takes one value gets two different ones, or if a repeatable `<name=value>`
 * option assigns two values to one name. Call this after the options have been added. `nameOf` maps aliases to one
 * name.
 */
export function refuseRepeatedOptions<Each extends Option>(
  parser: Parser<Each>,
  nameOf = (option: Each) => option.long ?? option.flags,
): void {
  const given = new Map<string, string>();
  for (const option of parser.options) {
    const isRepeatable = option.variadic || option.parseArg !== undefined;
    if (isRepeatable && !/<\w+=\w+/.test(option.flags)) continue;
    parser.on(`option:${option.name()}`, (value) => {
      const text = value ?? "";
      const subject = isRepeatable ? `${nameOf(option)} ${text.split("=")[0]}` : nameOf(option);
      // The values are not shown, because they may be passwords.
      if (given.getOrInsert(subject, text) !== text)
        parser.error(`error: ${subject} is given twice with different values: give it once`);
    });
  }
}
