/**
 * A debug bundle: a cluster snapshot in a file, to be attached to a fault report and examined elsewhere.
 *
 * A bundle is a backup of the metadata whose first line also holds the answers of the masters, the servers and the
 * store. So `--snapshot` reads it like any other backup, and commands show the cluster as its author saw it. Passwords
 * are left out, and so is the configuration, because it contains secrets. No source contains documents. `redaction.ts`
 * describes what else can be removed.
 *
 * A bundle made by a capture (`capture/`) also holds earlier snapshots, which `--at` selects.
 */
import type {Disk} from '../../../env/disk.js'
import {notFound} from '../../../errors/coded-error.js'
import {Keys} from '../../../meta/keys.js'
import {backupLines, keyValuesIn, readMetaBackup} from '../../../meta/offline/meta-backup.js'
import {lastSampledState} from '../../../meta/offline/samples.js'
import {ContentReading, type MetaContent} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import type {Target} from '../../session/contexts/target.js'
import {metadataOf} from '../../session/records/metadata-reader.js'
import type {Session} from '../../session/session.js'
import {contentBytes} from '../../session/text-file.js'
import {bundleLine, sampledStateAt} from '../../session/timed-samples.js'
import {unanswered} from '../answer.js'
import {type ClusterSnapshot, clusterSnapshot} from '../cluster-snapshot.js'
import {answerOf, type Bundled, type BundledLogs, bundled} from './bundled.js'
import type {Redaction} from './redaction.js'
import {bundledIn, type Captured} from './snapshot-parts.js'

/** All records are those at the revision of the snapshot. */
export async function* bundleLines(
  snapshot: ClusterSnapshot,
  kvs: AsyncIterable<KeyValue>,
  {logs, redaction}: {readonly logs: BundledLogs | null; readonly redaction: Redaction},
): AsyncGenerator<string> {
  const {keys, place, revision} = snapshot.metadata
  const redacted = new Map<string, KeyValue>()
  for await (const kv of kvs) {
    const record = redaction.record(keys, kv)
    redacted.set(record.key, record)
  }
  const reading = new ContentReading(keys, redaction.said(place), {revision, kvs: redacted})
  yield* backupLines(reading, new Date(snapshot.takenAtMs).toISOString(), {
    bundle: redaction.said({...bundled(snapshot), ...(logs === null ? {} : {logs})}),
  })
}

/**
 * Returns the cluster snapshot in a bundle, or null if the file is another metadata file. Errors: NOT_FOUND,
 * DATA_CORRUPT.
 */
export async function bundledSnapshot({env, target}: Session, path: string): Promise<ClusterSnapshot | null> {
  const bytes = await contentBytes(env.disk, path, target)
  const header = bundleLine(bytes) as Header | null
  if (header === null) return null
  const now = readMetaBackup(bytes)
  const isLast = target.atTime === null && (target.at === null || target.at === now.revision)
  if (isLast) return snapshotIn(header, {...header, ...now}, {path, target})
  if (header.capture === undefined || Number(target.at) > now.revision)
    throw notFound(`${path} contains only revision ${now.revision}`)
  return snapshotIn(header, capturedState(header.capture, target, env.clock.wallMs()), {path, target})
}

interface BundledState extends MetaContent {
  readonly bundle: Bundled
  /** Set if the bundle holds several snapshots. */
  readonly seenAt?: string
}

/** Errors: NOT_FOUND if the time or revision is before the first sample or after the last. */
function capturedState(captured: Captured, {at, atTime}: Target, nowMs: number): BundledState {
  const state =
    atTime === null
      ? lastSampledState(captured.samples, ({revision}) => Number(revision) <= Number(at))
      : sampledStateAt(captured, atTime, nowMs)
  if (state === null) throw notFound(`the capture started after revision ${at}`)
  const {sample, parts, revision} = state
  return {bundle: bundledIn(state), revision, kvs: keyValuesIn(parts), seenAt: sample.at}
}

/** Builds the cluster snapshot of one sample. */
export function snapshotIn(
  {cluster, place}: Header,
  {bundle, revision, kvs, seenAt}: BundledState,
  {path, target}: {readonly path: string; readonly target: Pick<Target, 'cluster'>},
): ClusterSnapshot {
  const keys = new Keys(target.cluster ?? String(cluster))
  const when = seenAt === undefined ? '' : `, sampled at ${seenAt}`
  const metadata = metadataOf({keys, place: `bundle of ${String(place)}${when}`, revision}, kvs.values())
  const notBundled = (what: string) =>
    unanswered('notAsked', `a debug bundle does not contain ${what}`, {from: 'journal', path})
  const leases = answerOf(bundle.leases)
  return clusterSnapshot({
    ...bundle,
    metadata,
    store: answerOf(bundle.store),
    masters: bundle.masters.map(answerOf),
    nodes: new Map(bundle.nodes.map(([node, answer]) => [node, answerOf(answer)])),
    failedNodes: new Map((bundle.failedNodes ?? []).map(([node, answer]) => [node, answerOf(answer)])),
    routers: new Map((bundle.routers ?? []).map(([ip, answer]) => [ip, answerOf(answer)])),
    leases: leases.answered ? {...leases, value: new Map(leases.value)} : leases,
    disks: [],
    config: notBundled('the configuration'),
    lastBackup: notBundled('the journal of backups'),
  })
}

/** Returns null if the file is another metadata file. Errors: NOT_FOUND, DATA_CORRUPT. */
export async function bundleHeader(disk: Disk, path: string, target: Target): Promise<Header | null> {
  return bundleLine(await contentBytes(disk, path, target)) as Header | null
}

export type Header = Readonly<Record<string, unknown>> & {readonly bundle: Bundled; readonly capture?: Captured}
