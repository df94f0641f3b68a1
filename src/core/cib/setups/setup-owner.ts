/** The value of the meta-attribute by which a resource belongs to a set-up (setups.ts). */

export const SETUP_META = "crm-setup";
/** The tag of the top-level resources that `crm setup from-keepalived` has created. */
export const KEEPALIVED_TAG = "from-keepalived";
export const SETUP_KINDS = ["load-balancer", "address", "service"] as const;
export type SetupKind = (typeof SETUP_KINDS)[number];

export interface SetupOwner {
  readonly kind: SetupKind;
  readonly name: string;
}

/** Parses `KIND:NAME`. Undefined if the text is malformed. */
export function parseSetupOwner(text: string): SetupOwner | undefined {
  const [, word, name] = /^([a-z-]+):(\w[\w.-]*)$/.exec(text) ?? [];
  const kind = SETUP_KINDS.find((each) => each === word);
  return kind && name ? { kind, name } : undefined;
}

export function formatSetupOwner({ kind, name }: SetupOwner): string {
  return `${kind}:${name}`;
}
