/**
 * Stands for the body of a request while a route is described (`openapi.ts`). A `JsonReader` that gets it tells it every
 * key that the route reads, with its type.
 */
export class BodyProbe {
  /** The route's name for the object; empty until it is read. */
  struct = ''

  constructor(
    /** The keys that lead to the object to be described. Only these are answered, with further probes. */
    private readonly path: readonly string[],
    /** Whether plain keys get a value. A route may stop at a key that is missing, and at one that is there. */
    private readonly hasValues: boolean,
    private readonly onAsk: (asked: AskedKey) => void,
  ) {}

  ask(key: string, type: string): unknown {
    const [next, ...rest] = this.path
    const child = key === next ? new BodyProbe(rest, this.hasValues, this.onAsk) : null
    const isNested = type === anyType || type === anyListType
    this.onAsk({of: this, key, type, isNested, isLeaf: this.path.length === 0, child})
    if (child !== null) return type === anyType ? child : [child]
    return this.hasValues ? samples[type] : undefined
  }
}

export interface AskedKey {
  readonly of: BodyProbe
  readonly key: string
  /** Go's name of the type. */
  readonly type: string
  /** Whether the value may hold objects. */
  readonly isNested: boolean
  /** Whether the object is the one at the end of the path. */
  readonly isLeaf: boolean
  /** What the key was answered with. It has its `struct` once the route has read it. */
  readonly child: BodyProbe | null
}

export const anyType = 'any'
export const anyListType = '[]json.RawMessage'

const samples: Readonly<Record<string, unknown>> = {
  ...{string: 'a', bool: true, float64: 1, int: 1, int32: 1, uint8: 1, uint32: 1, uint64: 1},
  ...{'[]string': ['a'], '[]uint32': [1], '[]uint64': [1]},
}
