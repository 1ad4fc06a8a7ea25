export const withoutUndefined = <T extends object>(fields: T): T =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;

/** Returns a cache's value for a key. Stores the result of `create` first if the key is new. */
export function cached<K, V>(
  cache: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  create: () => V,
): V {
  const value = cache.get(key) ?? create();
  cache.set(key, value);
  return value;
}

export const mapValues = <T, Changed>(
  map: Readonly<Record<string, T>> | undefined,
  change: (value: T, key: string) => Changed,
): Record<string, Changed> =>
  Object.fromEntries(Object.entries(map ?? {}).map(([key, value]) => [key, change(value, key)]));
