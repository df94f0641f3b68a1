/**
 * Text that every local user may see. A plain `string` is private, because it can hold a parameter or an agent's output.
 *
 * The public view (access/projection.ts) has the type `Public<T>`, so a string reaches it only as a `Name`, as
 * `PublicText`, or through a filter. Only those filters and the codecs may assert that text is public.
 */

declare const isPublic: unique symbol;

/** Consists of literals from the source code, numbers and names. */
export type PublicText = string & { readonly [isPublic]: true };

/** `T` with `PublicText` in place of every string that is neither a `Name` nor a literal. Keys count as names. */
export type Public<T> = T extends string ? PublicString<T> : { readonly [K in keyof T]: Public<T[K]> };

/** A record without keys matches only if `T` has infinitely many values, as `string` and template types do. */
type PublicString<T extends string> = "isName" extends keyof T
  ? T
  : Record<never, never> extends Record<T, true>
    ? PublicText
    : T;

/**
 * Returns the value unchanged, typed as public. This is for the filters of core/access, which have decided that their
 * reader may see the value.
 */
export function assumePublic<T>(value: T): Public<T> {
  return value as Public<T>;
}

type Part = string | number | undefined;

/**
 * Returns the interpolated text, typed as public. This template tag accepts only public parts: `publicText`${node} is
 * in standby``.
 */
export function publicText<const T extends readonly Part[]>(
  literals: TemplateStringsArray,
  ...parts: T & Public<T>
): PublicText {
  let text = literals[0] ?? "";
  for (let index = 0; index < parts.length; index++) text += `${parts[index]}${literals[index + 1]}`;
  return text as PublicText;
}

/** Stands for the output of a program in the public view. */
export const HIDDEN_OUTPUT = publicText`details hidden`;

export function joinPublic<const T extends string, const S extends string>(
  parts: readonly T[] & Public<readonly T[]>,
  separator: S & Public<S>,
): PublicText {
  return parts.join(separator) as PublicText;
}
