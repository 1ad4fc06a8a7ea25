/** Divides items into `count` shares of about equal duration. Equal items keep their order. */
export function equalShares<Item>(
  items: readonly Item[],
  count: number,
  secondsOf: (item: Item) => number,
): Item[][] {
  const shares = Array.from({ length: count }, () => ({ seconds: 0, items: [] as Item[] }));
  for (const item of items.toSorted((a, b) => secondsOf(b) - secondsOf(a))) {
    const shortest = shares.reduce((a, b) => (b.seconds < a.seconds ? b : a));
    shortest.seconds += secondsOf(item);
    shortest.items.push(item);
  }
  return shares.map((share) => share.items);
}
