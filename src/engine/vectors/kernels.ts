/** The exports of `src/engine/kernels`, which explains them. Arrays are passed as their addresses in the arena. */
export interface VectorKernels {
  useWorkspace(address: number): void
  squaredDistances(query: number, vectors: number, count: number, dimension: number, scores: number): void
  innerProducts(query: number, vectors: number, count: number, dimension: number, scores: number): void
  hammingDistances(query: number, vectors: number, count: number, bytes: number, distances: number): void
  screenByBits(
    query: number,
    vectors: number,
    bytes: number,
    rows: number,
    count: number,
    limit: number,
    distances: number,
  ): number
  rotate(vector: number, dimensions: number): void

  useCodes(dimension: number, isInnerProduct: boolean, centre: number, heads: number, codes: number): void
  encodeRows(vectors: number, firstRow: number, count: number): void
  useQuery(vector: number): void
  useRowAsQuery(row: number): void
  estimateBySigns(rows: number, count: number, slack: number, distances: number): void
  estimateByCodes(rows: number, count: number, distances: number): void
  screenBySigns(rows: number, count: number, slack: number, limit: number, distances: number): number
  nearestCentre(count: number, rows: number, distances: number): number
  boundByCodes(rows: number, count: number, errorShare: number, limit: number, lows: number, highs: number): number

  useGraph(rows: number, degree: number, links: number): void
  useEffort(wanted: number, poolMin: number, poolMax: number, horizon: number, isBySigns: boolean): void
  useMargin(share: number): void
  nearestEntries(entries: number, entryCount: number, rows: number, distances: number): number
  walk(entries: number, entryCount: number, rows: number, distances: number): number
  walkReach(): number
  useLinking(records: number, isBySigns: boolean, linksMin: number, alpha: number): void
  linkRow(row: number, rows: number, distances: number, count: number): void
  adoptLinks(row: number, rows: number, count: number): void
  invertHeads(firstRow: number, count: number, target: number): void

  useEquals(equals: number, slots: number, slotCount: number): void
  fingerprintVectors(vectors: number, count: number, fingerprints: number): void
  groupRow(row: number, fingerprints: number): number
  touchGroups(rows: number, count: number): void
  groupOfQuery(): number
}
