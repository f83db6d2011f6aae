/** The keys of a cluster as a tree, with the number of keys and bytes in each branch. */
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {Listing} from '../../session/listing.js'
import {wholeKey} from './show-meta.js'

export interface MetaBranch {
  /** The last part of the path, indented by its depth. */
  readonly branch: string
  readonly path: string
  readonly depth: number
  readonly keys: number
  /** The size of the keys and values. */
  readonly bytes: number
}

interface Node {
  readonly children: Map<string, Node>
  keys: number
  bytes: number
}

export interface TreeOptions {
  readonly prefix: string
  readonly depth: number
  /** Sorts by size, largest first, instead of by key. */
  readonly isBySize: boolean
  /** Shows only this number of the largest branches at each level, and the sum of the others. */
  readonly top: number | null
}

/** Errors: NOT_FOUND if there is no key below `prefix`. */
export async function metaTree(meta: MetaReading, options: TreeOptions): Promise<Listing<MetaBranch>> {
  const start = wholeKey(meta.keys, options.prefix)
  const root = emptyNode()
  for await (const {key, value} of meta.scan(start)) {
    const parts = key.slice(start.length).match(/[^/]+/g) ?? []
    add(root, parts.slice(0, options.depth), key.length + value.length)
  }
  const source = sourceOf(meta)
  if (root.keys === 0) throw notFound(sentence`no keys under ${start} (${source})`, 'vearchctl meta tree')
  return {rows: [...branches(root, {branch: start, path: start, depth: 0}, options)], source, warnings: []}
}

const emptyNode = (): Node => ({children: new Map(), keys: 0, bytes: 0})

/** Counts a key in every node along its path. */
function add(node: Node, [part, ...rest]: readonly string[], bytes: number): void {
  node.keys += 1
  node.bytes += bytes
  if (part === undefined) return
  add(node.children.getOrInsertComputed(part, emptyNode), rest, bytes)
}

function* branches(node: Node, at: Omit<MetaBranch, 'keys' | 'bytes'>, options: TreeOptions): Generator<MetaBranch> {
  yield {...at, keys: node.keys, bytes: node.bytes}
  const depth = at.depth + 1
  const indent = '  '.repeat(depth)
  const children = [...node.children]
  if (options.isBySize) children.sort(([, a], [, b]) => b.bytes - a.bytes)
  const others = children.splice(options.top ?? children.length)
  for (const [part, child] of children) {
    yield* branches(child, {branch: `${indent}${part}`, path: `${at.path.replace(/\/$/, '')}/${part}`, depth}, options)
  }
  if (others.length === 0) return
  const sum = (field: 'keys' | 'bytes') => others.reduce((total, [, other]) => total + other[field], 0)
  yield {branch: `${indent}(${others.length} others)`, path: at.path, depth, keys: sum('keys'), bytes: sum('bytes')}
}
