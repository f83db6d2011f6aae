/**
 * A copy of the metadata that a command on this machine last read. While etcd does not answer, it tells which servers
 * and routers there were, so that they can still be asked.
 *
 * The file is `known-<cluster>-<hash of the endpoints>.jsonl` beside the journal, in the format of a metadata backup.
 * Metadata with a record that is damaged or missing goes to `faulty-…` instead, so that the record can be recovered from
 * the former. Accounts are left out, because they contain passwords. The metadata of a very large cluster is not kept,
 * because every command would take longer for it.
 */
import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {join} from 'node:path'
import {text as wholeText} from 'node:stream/consumers'
import {sentence, type Text} from '../../entity/sentence.js'
import type {Disk} from '../../env/disk.js'
import {swapPrivately} from '../../env/files/private-file.js'
import type {Keys} from '../../meta/keys.js'
import {ContentReading, type MetaContent, type MetaReading} from '../../meta/reading.js'
import type {KeyValue} from '../../meta/store.js'
import {elapsedText} from '../messages/message.js'
import type {Session} from '../session/session.js'
import type {MetadataSource} from './collect.js'

const bytesMax = 16 * 1024 * 1024
/** Writing more than this takes a noticeable time, so a copy of that size is replaced only when it is a minute old. */
const quickBytesMax = 1024 * 1024
const freshMs = 60_000

/** Reads the metadata and keeps a copy for `save`, which ignores errors of the write. */
export class RememberingReading implements MetadataSource {
  readonly keys: Keys
  readonly place: string
  readonly #kvs = new Map<string, KeyValue>()
  #bytes = 0

  constructor(private readonly reading: MetaReading) {
    this.keys = reading.keys
    this.place = reading.place
  }

  get revision(): number {
    return this.reading.revision
  }

  async *scan(prefix: string): AsyncGenerator<KeyValue> {
    const {userPrefix, rolePrefix} = this.keys
    for await (const kv of this.reading.scan(prefix)) {
      if (!kv.key.startsWith(userPrefix) && !kv.key.startsWith(rolePrefix)) this.#keep(kv)
      yield kv
    }
  }

  #keep(kv: KeyValue): void {
    this.#bytes += kv.key.length + kv.value.length
    if (this.#bytes <= bytesMax) this.#kvs.set(kv.key, kv)
    else this.#kvs.clear()
  }

  /** `isWhole`: every record can be read, and none is known to be missing. */
  async save({env, options}: Session, {isWhole}: {readonly isWhole: boolean}): Promise<void> {
    const path = pathOf(options.stateDirectory, this, isWhole ? 'known' : 'faulty')
    const nowMs = env.clock.wallMs()
    if (this.#kvs.size === 0) return
    if (this.#bytes > quickBytesMax && nowMs - (await takenAtMs(env.disk, path)) < freshMs) return
    const {backupLines} = await import('../../meta/offline/meta-backup.js')
    const content = {revision: this.revision, kvs: this.#kvs}
    const reading = new ContentReading(this.keys, this.place, content)
    const text = await wholeText(backupLines(reading, new Date(nowMs).toISOString()))
    await swapPrivately(path, text).catch(() => {})
  }
}

/** The records of an earlier time. Commands must not take them for the present. */
class RememberedMetadata extends ContentReading {
  constructor(
    private readonly store: MetaReading,
    content: MetaContent,
    readonly rememberedAtMs: number,
    readonly path: string,
  ) {
    const at = new Date(rememberedAtMs).toISOString()
    super(store.keys, `${store.place} does not respond; metadata as of ${at}`, content)
  }

  /** The warning for every result that is based on these stale records. */
  warning(nowMs: number): Text {
    const at = new Date(this.rememberedAtMs).toISOString()
    return sentence`${this.store.place} does not respond: the records are ${elapsedText(nowMs - this.rememberedAtMs)} old, from ${at}`
  }
}

/** The newest copy. Returns null if no command on this machine has read the cluster's metadata yet. */
export async function rememberedMetadata(session: Session, current: MetaReading): Promise<RememberedMetadata | null> {
  const [known, faulty] = await Promise.all([copyOf(session, current, 'known'), copyOf(session, current, 'faulty')])
  return (known?.rememberedAtMs ?? 0) < (faulty?.rememberedAtMs ?? 0) ? faulty : known
}

/** The last copy in which every record could be read and none was missing. */
export function wholeMetadata(session: Session, current: MetaReading): Promise<RememberedMetadata | null> {
  return copyOf(session, current, 'known')
}

async function copyOf({env, options}: Session, current: MetaReading, name: CopyName) {
  const path = pathOf(options.stateDirectory, current, name)
  const bytes = await env.disk.readFile(path).catch(() => null)
  if (bytes === null) return null
  try {
    const {readMetaBackup} = await import('../../meta/offline/meta-backup.js')
    return new RememberedMetadata(current, readMetaBackup(bytes), await takenAtMs(env.disk, path), path)
  } catch {
    // A copy that a crash has torn is ignored.
    return null
  }
}

/** Reads the time from the head of a copy. Returns 0 if there is no copy. */
async function takenAtMs(disk: Disk, path: string): Promise<number> {
  const file = await disk.open(path, {readOnly: true}).catch(() => null)
  if (file === null) return 0
  const head = Buffer.alloc(headBytes)
  await file.read(head, 0).finally(() => file.close())
  const [, at = ''] = /"takenAt":"([^"]+)"/.exec(head.toString('utf8')) ?? []
  return Date.parse(at) || 0
}

/** The first line, which has the time, is shorter. */
const headBytes = 4_096

type CopyName = 'known' | 'faulty'

/** Clusters of the same name may be in several stores. */
function pathOf(stateDirectory: string, {keys, place}: Pick<MetaReading, 'keys' | 'place'>, name: CopyName): string {
  const store = createHash('sha256').update(place).digest('hex').slice(0, 12)
  return join(stateDirectory, `${name}-${encodeURIComponent(keys.cluster)}-${store}.jsonl`)
}
