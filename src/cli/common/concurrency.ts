/**
 * Returns the results of `work` in the order of `items`. At most `limit` calls run at once, and the next one begins as soon as
 * any has ended. Rejects with the first error, after which no further call begins.
 */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = [...items.entries()];
  const workThroughQueue = async () => {
    for (let next = waiting.shift(); next; next = waiting.shift()) {
      const [index, item] = next;
      results[index] = await work(item);
    }
  };
  try {
    await Promise.all(Array.from({ length: limit }, workThroughQueue));
    return results;
  } finally {
    waiting.length = 0;
  }
}
