/**
 * The graph of a segment, which has one level. Each row has `degree` slots for links to near rows. The used slots come
 * first, and a free one holds the row itself, so a walk follows all slots without a test.
 */

export let rowCount: usize = 0
export let degree: usize = 0
let links: usize = 0

export function useGraph(rows: usize, slots: usize, linksAt: usize): void {
  rowCount = rows
  degree = slots
  links = linksAt
}

@inline
export function linksOf(row: u32): usize {
  return links + usize(row) * (degree << 2)
}
