export type Group<Item> = readonly [Item, ...Item[]];

export const listGroups = <Item>(
  items: readonly Item[],
  keyOf: (item: Item) => unknown,
): readonly Group<Item>[] => [...Map.groupBy(items, keyOf).values()] as [Item, ...Item[]][];

export const sumOf = <Item>(items: readonly Item[], read: (item: Item) => number): number =>
  items.reduce((total, item) => total + read(item), 0);

/** Compares by UTF-16 units, so that the order does not depend on the locale. */
export const compareTexts = (one: string, other: string): number => (one < other ? -1 : Number(one > other));

/** Tests all items in parallel, and keeps their order. */
export async function filterAsync<Item>(
  items: readonly Item[],
  test: (item: Item) => Promise<boolean>,
): Promise<readonly Item[]> {
  const results = await Promise.all(items.map((item) => test(item)));
  return items.filter((_, index) => results[index]);
}

export async function collectAll<Item>(items: AsyncIterable<Item>): Promise<readonly Item[]> {
  const all: Item[] = [];
  for await (const item of items) {
    all.push(item);
  }
  return all;
}
