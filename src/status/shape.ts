import type { z } from "zod";

/** The read-only type of a schema. Commands import only such types, so that they start without loading zod. */
export type Shape<Schema extends z.ZodType> = DeepReadonly<z.infer<Schema>>;

type DeepReadonly<T> = T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> } : T;
