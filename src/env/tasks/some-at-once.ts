/**
 * Runs `task` for every item, at most `count` of them at once, and returns the results in the order of the items. The iterable is
 * consumed lazily. After a failure no further task begins.
 */
export async function someAtOnce<Item, Result>(
  items: Iterable<Item>,
  count: number,
  task: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  if (Array.isArray(items) && items.length <= count) return Promise.all(items.map((item: Item) => task(item)))
  const results: Result[] = []
  const waiting = numbered(items)
  let isOver = false
  const next = async () => {
    for (const [index, item] of waiting) {
      results[index] = await task(item)
      if (isOver) return
    }
  }
  try {
    await Promise.all(Array.from({length: count}, next))
  } finally {
    isOver = true
  }
  return results
}

function* numbered<Item>(items: Iterable<Item>): Generator<[number, Item]> {
  let index = 0
  for (const item of items) yield [index++, item]
}
