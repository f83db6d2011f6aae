/**
 * What Vearch cannot do, or cannot do safely. Commands, plans and advice all consult this table; the clusters of this program have
 * every capability. Pure.
 */
import {joined, sentence, type Text} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {Product} from './product.js'

interface Lack {
  readonly why: Text
  /** What to do instead. */
  readonly instead: Text
  /** The commands that always need the capability, and are therefore never advised without it. */
  readonly commands?: RegExp
  /** The name for `--force`, where the operator may know that no harm is done. */
  readonly guard?: string
}

const lacksOfVearch = {
  repartition: {
    why: sentence`it moves no document to new partitions, so updates would fail and ids would exist twice`,
    instead: sentence`create a space with more partitions, and load the documents into it`,
    commands: /vearchctl space partitions (?:set|cancel)\b/,
  },
  divideRange: {
    why: sentence`it moves no document to a range that ends before another one, so ids would exist twice`,
    instead: sentence`add only ranges that end after the last one`,
  },
  keepLastRange: {
    why: sentence`its master deletes the documents of the only range and then crashes`,
    instead: sentence`first add another range, or delete the space`,
  },
  restorePartition: {
    why: sentence`its servers can neither lead a partition alone nor begin it anew, and keep no copies in quarantine`,
    instead: sentence`start the servers that are down, or create the space again and load its documents`,
    commands: /vearchctl partitions (?:restore|salvage|quarantine)\b/,
  },
  moveReplica: {
    why: sentence`its masters cannot move a replica`,
    instead: sentence`use vearchctl partitions add-replica, and when the new replica has all documents, vearchctl partitions remove-replica`,
    commands: /vearchctl (?:partitions (?:move|rebalance)|node (?:drain|decommission|recover|replace))\b/,
  },
  transferLeader: {
    why: sentence`its masters cannot transfer a leader, and removing one leaves the record of its space wrong`,
    instead: sentence`stop the server of the leader; the other replicas then elect a new one`,
    commands: /vearchctl partitions transfer-leader\b/,
  },
  chooseSpareReplica: {
    why: sentence`its masters may remove the leader, or a replica that the majority needs`,
    instead: sentence`choose the replicas yourself with vearchctl partitions remove-replica`,
    guard: 'replicas',
  },
  keepUnlistedReplica: {
    why: sentence`its servers delete a replica that the records no longer list, and this change takes one out of them`,
    instead: sentence`to remove a replica, use vearchctl partitions remove-replica`,
    guard: 'replicas',
  },
  backupOptions: {
    why: sentence`its masters ignore a directory, a prefix in the bucket, --rate, --replicas and --as`,
    instead: sentence`name the storage as s3://BUCKET, without these flags`,
  },
  serverCalls: {
    why: sentence`its partition servers speak another protocol`,
    instead: sentence`do this on the machine of the server, with the means that started it`,
    commands: /vearchctl (?:node (?:stop|restart|ping|logs|log-level|profile)\b|partitions verify .*--deep)/,
  },
} satisfies Record<string, Lack>

export type Capability = keyof typeof lacksOfVearch

/** Errors: GUARD_FAILED, with the fact `capability`, if the product lacks it and `forced` does not overrule that. */
export function requireCapability(
  product: Product | null,
  capability: Capability,
  forced: readonly string[] = [],
): void {
  const {why, instead, guard}: Lack = lacksOfVearch[capability]
  if (product?.name !== 'Vearch' || (guard !== undefined && forced.includes(guard))) return
  const name = product.version ? `Vearch ${product.version}` : 'Vearch'
  const force = `--force=${guard}`
  throw new CodedError('GUARD_FAILED', sentence`refused, because this cluster is ${name}: ${why}`, {
    hint: guard === undefined ? instead : joined([instead, sentence`to do it anyway, add ${force}`], '; '),
    facts: {capability},
  })
}

/** Whether a command line may be advised. */
export function canRun(product: Product | null, line: string): boolean {
  return product?.name !== 'Vearch' || !Object.values<Lack>(lacksOfVearch).some(({commands}) => commands?.test(line))
}

/** The command as this product spells it, or one that shows more about its partition or server if it would not work there. */
export function advisable(product: Product | null, line: string): string {
  if (product?.name !== 'Vearch') return line
  if (canRun(product, line)) return withOwnStart(line)
  const [, topic, id] = /vearchctl (partitions|node) [a-z-]+ (\d+)/.exec(line) ?? []
  if (id === undefined) return 'vearchctl node list'
  return topic === 'node' ? `vearchctl why node ${id}` : `vearchctl why partition ${id}`
}

function withOwnStart(line: string): string {
  return line.replace(
    /vearchctl node start (\w+) --conf ('[^']*'|\S+)(?: --master ('[^']*'|\S+))?/,
    (_, role, conf, master) => `vearch -conf ${conf}${master === undefined ? '' : ` -master ${master}`} ${role}`,
  )
}
