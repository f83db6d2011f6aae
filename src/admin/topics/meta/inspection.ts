/** Describes the content of a metadata file, without a running store. */
import {createHash} from 'node:crypto'
import {Keys} from '../../../meta/keys.js'
import type {MetaContent} from '../../../meta/reading.js'
import type {Listing} from '../../session/listing.js'
import {valueFault} from '../../session/records/metadata-reader.js'
import type {Session} from '../../session/session.js'
import {contentBytes, readBytes} from '../../session/text-file.js'

export interface InspectedCluster {
  readonly format: 'etcd snapshot' | 'backup'
  readonly revision: number
  readonly cluster: string
  readonly keys: number
  /** The size of the keys and values. */
  readonly bytes: number
  /** The number of records whose value does not have the shape that its key requires. */
  readonly broken: number
  readonly lastChange: number
  /** The hash of the whole file. */
  readonly sha256: string
}

/** Returns one row for each cluster in the file. Errors: NOT_FOUND, DATA_CORRUPT. */
export async function inspectFile({env: {disk}, target}: Session, path: string): Promise<Listing<InspectedCluster>> {
  const {clustersIn, formatOf, readContent} = await import('../../../meta/offline/content-file.js')
  const [file, bytes] = [await readBytes(disk, path), await contentBytes(disk, path, target)]
  const content = readContent(bytes, {path, revision: null})
  const sha256 = createHash('sha256').update(file).digest('hex')
  const whole = {format: formatOf(bytes), revision: content.revision, sha256}
  const rows = clustersIn(content).map((cluster) => ({...whole, ...clusterIn(content, cluster)}))
  return {rows, source: path, warnings: []}
}

function clusterIn({kvs}: MetaContent, cluster: string) {
  const clusterKeys = new Keys(cluster)
  const own = [...kvs.values()].filter(({key}) => key.startsWith(clusterKeys.all))
  const bytes = own.reduce((sum, {key, value}) => sum + key.length + value.length, 0)
  const broken = own.filter((kv) => valueFault(clusterKeys, kv) !== null).length
  const lastChange = own.reduce((last, {modRevision}) => Math.max(last, modRevision), 0)
  return {cluster, keys: own.length, bytes, broken, lastChange}
}
