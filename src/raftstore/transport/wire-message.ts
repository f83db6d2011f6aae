/**
 * The wire format of raft messages. A packet holds all messages to a peer of one turn of the event loop, from many
 * groups.
 *
 *    packet   msgpack [[group, tag, from, to, term, …], …]; the other fields of the message follow in their order
 *    entry    [kind, index, term, …]; a command adds its payload, a membership its four lists and whether it is left by itself
 *
 * A packet that does not decode is refused as a whole: a peer of an incompatible version is disconnected rather than
 * half understood.
 */
import {Packr} from 'msgpackr'
import {type NodeId, nodeId, type PartitionId, partitionId} from '../../entity/ids.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Entry, SnapshotMeta} from '../../raft/entry.js'
import type {Membership} from '../../raft/membership.js'
import type {RaftMessage} from '../../raft/message.js'

export interface GroupMessage {
  readonly group: PartitionId
  readonly message: RaftMessage
}

const packr = new Packr({useRecords: false, int64AsType: 'number', copyBuffers: false})

const tags = {
  vote: 1,
  'pre-vote': 2,
  'vote-reply': 3,
  'pre-vote-reply': 4,
  append: 5,
  'append-accepted': 6,
  'append-rejected': 7,
  heartbeat: 8,
  'heartbeat-reply': 9,
  snapshot: 10,
  'timeout-now': 11,
  'read-index': 12,
  'read-index-reply': 13,
} as const satisfies Record<RaftMessage['type'], number>
const typeByTag = new Map(Object.entries(tags).map(([type, tag]) => [tag as number, type as RaftMessage['type']]))
const kinds = {empty: 0, command: 1, membership: 2} as const satisfies Record<Entry['kind'], number>

export function encodePacket(messages: readonly GroupMessage[]): Buffer {
  return packr.pack(
    messages.map(({group, message}) => {
      const {type, from, to, term} = message
      return [group, tags[type], from, to, term, ...bodyOf(message)]
    }),
  )
}

/** The payloads are views of `packet`. Throws RPC_PARAM_ERROR. */
export function decodePacket(packet: Buffer): GroupMessage[] {
  let items: unknown
  try {
    items = packr.unpack(packet)
  } catch (thrown) {
    throw new CodedError('RPC_PARAM_ERROR', 'invalid packet of raft messages: not msgpack', {cause: thrown})
  }
  return list(items).map((item) => {
    const fields = list(item)
    return {group: partitionId(integer(fields[0])), message: decodeMessage(fields)}
  })
}

function bodyOf(message: RaftMessage): readonly unknown[] {
  switch (message.type) {
    case 'vote':
    case 'pre-vote':
      return [message.lastIndex, message.lastTerm, message.isTransfer]
    case 'vote-reply':
    case 'pre-vote-reply':
      return [message.isGranted, message.committed.index, message.committed.term]
    case 'append':
      return [message.previousIndex, message.previousTerm, message.commit, message.entries.map(encodeEntry)]
    case 'append-accepted':
      return [message.index]
    case 'append-rejected':
      return [message.index, message.hintIndex, message.hintTerm]
    case 'heartbeat':
      return [message.commit, message.round]
    case 'heartbeat-reply':
      return [message.round]
    case 'snapshot':
      return encodeSnapshot(message.snapshot)
    case 'timeout-now':
      return []
    case 'read-index':
      return [message.context]
    case 'read-index-reply':
      return [message.context, message.index]
  }
}

/**
 * Reads the fields by position and without spreads, because the heartbeats of every idle group are decoded here, twice
 * a second for each of its members.
 */
function decodeMessage(fields: readonly unknown[]): RaftMessage {
  const type = typeByTag.get(integer(fields[1]))
  const from = nodeId(integer(fields[2]))
  const to = nodeId(integer(fields[3]))
  const term = integer(fields[4])
  switch (type) {
    case undefined:
      throw foreign(`unknown message type ${String(fields[1])}`)
    case 'vote':
    case 'pre-vote': {
      const isTransfer = flag(fields[7])
      return {type, from, to, term, lastIndex: integer(fields[5]), lastTerm: integer(fields[6]), isTransfer}
    }
    case 'vote-reply':
    case 'pre-vote-reply': {
      const committed = {index: integer(fields[6]), term: integer(fields[7])}
      return {type, from, to, term, isGranted: flag(fields[5]), committed}
    }
    case 'append': {
      const [previousIndex, previousTerm, commit] = [integer(fields[5]), integer(fields[6]), integer(fields[7])]
      const entries = list(fields[8]).map(decodeEntry)
      return {type, from, to, term, previousIndex, previousTerm, commit, entries}
    }
    case 'append-accepted':
      return {type, from, to, term, index: integer(fields[5])}
    case 'append-rejected': {
      const [index, hintIndex, hintTerm] = [integer(fields[5]), integer(fields[6]), integer(fields[7])]
      return {type, from, to, term, index, hintIndex, hintTerm}
    }
    case 'heartbeat':
      return {type, from, to, term, commit: integer(fields[5]), round: integer(fields[6])}
    case 'heartbeat-reply':
      return {type, from, to, term, round: integer(fields[5])}
    case 'snapshot':
      return {type, from, to, term, snapshot: decodeSnapshot(fields.slice(5))}
    case 'timeout-now':
      return {type, from, to, term}
    case 'read-index':
      return {type, from, to, term, context: integer(fields[5])}
    case 'read-index-reply':
      return {type, from, to, term, context: integer(fields[5]), index: integer(fields[6])}
  }
}

function encodeEntry(entry: Entry): readonly unknown[] {
  const head = [kinds[entry.kind], entry.index, entry.term]
  if (entry.kind === 'command') return [...head, entry.payload]
  return entry.kind === 'membership' ? [...head, ...encodeMembership(entry.membership)] : head
}

function decodeEntry(value: unknown): Entry {
  const [kind, index, term, ...rest] = list(value)
  const position = {index: integer(index), term: integer(term)}
  switch (kind) {
    case kinds.empty:
      return {kind: 'empty', ...position}
    case kinds.command:
      return {kind: 'command', ...position, payload: bytes(rest[0])}
    case kinds.membership:
      return {kind: 'membership', ...position, membership: decodeMembership(rest)}
    default:
      throw foreign(`unknown entry type ${String(kind)}`)
  }
}

function encodeSnapshot({index, term, membership}: SnapshotMeta): readonly unknown[] {
  return [index, term, ...encodeMembership(membership)]
}

function decodeSnapshot([index, term, ...membership]: readonly unknown[]): SnapshotMeta {
  return {index: integer(index), term: integer(term), membership: decodeMembership(membership)}
}

export function encodeMembership({voters, votersOutgoing, learners, learnersNext, autoLeave}: Membership) {
  return [voters, votersOutgoing, learners, learnersNext, autoLeave] as const
}

export function decodeMembership([voters, outgoing, learners, next, autoLeave]: readonly unknown[]): Membership {
  return {
    voters: nodes(voters),
    votersOutgoing: nodes(outgoing),
    learners: nodes(learners),
    learnersNext: nodes(next),
    autoLeave: flag(autoLeave),
  }
}

function nodes(value: unknown): NodeId[] {
  return list(value).map((id) => nodeId(integer(id)))
}

function integer(value: unknown): number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value
  throw foreign(`${typeof value} instead of a number`)
}

function flag(value: unknown): boolean {
  if (typeof value === 'boolean') return value
  throw foreign(`${typeof value} instead of a boolean`)
}

function bytes(value: unknown): Uint8Array {
  if (value instanceof Uint8Array) return value
  throw foreign(`${typeof value} instead of bytes`)
}

function list(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value
  throw foreign(`${typeof value} instead of a list`)
}

function foreign(what: string): CodedError {
  return new CodedError('RPC_PARAM_ERROR', `raft: ${what}`)
}
