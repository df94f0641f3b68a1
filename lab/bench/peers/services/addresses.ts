/** The addresses and checks of a stack with many services. The first address is the lab's usual one. */

const FIRST_HOST = 100;
/** The lab's subnet has room for no more. */
export const MAX_SERVICES = 150;

export function serviceAddresses(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `198.18.0.${FIRST_HOST + index}`);
}

/** Returns another URL for each index, so that no stack can merge the checks. */
export function checkedUrl(index: number): string {
  return `http://127.0.0.1/${index === 0 ? "" : index}`;
}
