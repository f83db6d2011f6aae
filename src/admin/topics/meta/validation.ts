/**
 * Validates the metadata: every value has the shape that its key requires, has no unknown fields, and refers only to
 * existing records. Only the metadata is read, so this works for a live cluster, an old revision and a file alike.
 */
import {jsonOrNull} from '../../../entity/json.js'
import {shellCommand} from '../../../entity/shell-word.js'
import type {Keys} from '../../../meta/keys.js'
import {keyValuesUnder, type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import {diagnose} from '../../diagnosis/diagnose.js'
import {type Finding, type Severity, subjectText} from '../../diagnosis/finding.js'
import {messageText} from '../../messages/message.js'
import {noMetadata} from '../../session/absent-cluster.js'
import type {Listing} from '../../session/listing.js'
import type {Metadata} from '../../session/records/metadata.js'
import {metadataOf} from '../../session/records/metadata-reader.js'
import {isOwnKind} from '../../session/records/record-kinds.js'
import {recordsAlone} from '../../snapshot/cluster-snapshot.js'
import {type Schema, unknownFields} from './known-fields.js'

export interface RecordFault {
  /** The code of the doctor's check; null for other faults. */
  readonly code: string | null
  readonly severity: Severity
  readonly subject: string
  readonly fault: string
  readonly next: string
}

/** The doctor's checks that need only records. */
const codes = ['VC105', 'VC106', 'VC107', 'VC108', 'VC114', 'VC116', 'VC118', 'VC132', 'VC133', 'VC136']

/** Errors: NOT_FOUND if there is no metadata of the cluster. */
export async function validateMeta(meta: MetaReading, schema: Schema): Promise<Listing<RecordFault>> {
  const kvs = await keyValuesUnder(meta, meta.keys.all)
  if (kvs.length === 0) throw noMetadata(meta)
  const metadata = metadataOf({keys: meta.keys, place: meta.place, revision: meta.revision}, kvs)
  const rows: RecordFault[] = [
    ...recordFindings(metadata).map(({code, severity, subject, message, next}) => ({
      code,
      severity,
      subject: subjectText(subject),
      fault: messageText(message),
      next,
    })),
    ...metadata.strays.map(({key}) => noteOn(key, 'no known release writes this key')),
    ...kvs.flatMap((kv) => unknownFieldsIn(meta.keys, kv, schema)),
  ]
  const has = (severity: Severity) => rows.some((row) => row.severity === severity)
  const exit = has('critical') ? 'critical' : has('warning') ? 'degraded' : 'ok'
  return {rows, source: sourceOf(meta), warnings: [], exit}
}

/** What the doctor finds in the records alone: mostly references to records that do not exist. */
export function recordFindings(metadata: Metadata): readonly Finding[] {
  return diagnose(recordsAlone(metadata), {codes}).findings
}

function unknownFieldsIn(keys: Keys, {key, value}: KeyValue, schema: Schema): RecordFault[] {
  const {kind} = keys.parse(key)
  if (schema !== 'vearchctl' && isOwnKind(kind)) return [noteOn(key, 'this Vearch release does not have this key')]
  // Invalid JSON is reported by the doctor's checks.
  return unknownFields(kind, jsonOrNull(value), schema).map(({path, nearest}) =>
    noteOn(key, `unknown field ${path}${nearest === null ? '' : `; did you mean ${nearest}?`}`),
  )
}

function noteOn(key: string, fault: string): RecordFault {
  return {code: null, severity: 'note', subject: `key ${key}`, fault, next: shellCommand`vearchctl meta get ${key}`}
}
