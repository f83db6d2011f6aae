/** Returns a function that calls `make` once for each object, and keeps the result as long as that object lives. */
export function oncePer<K extends object, V>(make: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>()
  return (key) => known.getOrInsertComputed(key, make)
}

/** Appends an item to the list of a key. */
export function addTo<K, V>(lists: Map<K, V[]>, key: K, item: NoInfer<V>): void {
  if (lists.get(key)?.push(item) === undefined) lists.set(key, [item])
}

/** How often each item occurs. */
export function tally<K>(items: Iterable<K>): Map<K, number> {
  const counts = new Map<K, number>()
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1)
  return counts
}

/** As `includes`, but it narrows the text to the type of the names. */
export function isOneOf<Name extends string>(names: readonly Name[], text: string): text is Name {
  return (names as readonly string[]).includes(text)
}
