/**
 * Translates a change of the metadata into events for operators. Their texts consist of names, numbers and values, so
 * they are the same in every language.
 */

import {asText, isObject, type JsonObject} from '../../../entity/json.js'
import {shortened} from '../../../entity/sentence.js'
import type {Keys} from '../../../meta/keys.js'
import {fieldsIn} from '../../../meta/repository.js'
import {type FieldChange, fieldChanges, recordChanges} from '../../session/changes/field-change.js'
import {kindOf} from '../../session/records/record-kinds.js'
import type {ClusterEvent} from '../../snapshot/cluster-event.js'
import type {KeyChange} from '../meta/watching.js'

type Happening = Pick<ClusterEvent, 'kind' | 'change'>

/** Empty if only the time of the record's last update changed. */
export function happenings(keys: Keys, change: KeyChange): readonly (Happening & Pick<ClusterEvent, 'subject'>)[] {
  const subject = subjectOf(keys, change)
  return meaning(keys, change).map(({kind, change: what}) => ({kind, subject, change: what}))
}

function meaning(keys: Keys, change: KeyChange): readonly Happening[] {
  const {before, after} = change
  const [was, is] = [recordIn(before), recordIn(after)]
  switch (keys.parse(change.key).kind) {
    case 'partition':
      return partitionChange(was, is)
    case 'replicaChange':
      return replicaStep(was, is)
    case 'server':
      return leased(was && serverAt(was), is && serverAt(is), without(fieldChanges(was, is), addressFields))
    case 'router':
    case 'duty':
      return leased(before && utf8.decode(before), after && utf8.decode(after), [])
    case 'failServer':
      if (before !== null && after !== null) return []
      return [{kind: 'lease', change: after === null ? 'failure record deleted' : 'failed'}]
    case 'lock':
      return [{kind: 'metadata', change: after === null ? 'released' : 'taken'}]
    default:
      return recorded(before, after, recordChanges(before, after))
  }
}

const leaderFields = ['leader_name', 'term', 'update_time', 'status']

function partitionChange(was: JsonObject | null, is: JsonObject | null): readonly Happening[] {
  if (was === null || is === null) return recorded(was, is, [])
  const happened: Happening[] = []
  if (plain(was.leader_name) !== plain(is.leader_name)) {
    const inTerm = is.term === undefined ? '' : ` in term ${plain(is.term)}`
    happened.push({kind: 'leader', change: `${arrow(was.leader_name, is.leader_name)}${inTerm}`})
  }
  if (plain(was.replicas) !== plain(is.replicas)) {
    happened.push({kind: 'replicas', change: arrow(was.replicas, is.replicas)})
  }
  return [...happened, ...changed(without(fieldChanges(was, is), [...leaderFields, 'replicas']))]
}

/** Describes the current step of a replica change and what it waits for. */
function replicaStep(was: JsonObject | null, is: JsonObject | null): readonly Happening[] {
  if (is === null) return recorded(was, is, [])
  const parts = [
    is.add === undefined ? '' : `add ${plain(is.add)}`,
    is.remove === undefined ? '' : `remove ${plain(is.remove)}`,
    `(${plain(is.reason)}): ${plain(is.state)}, ${plain(is.step)}`,
    is.waits_for === undefined || is.waits_for === '' ? '' : `waiting for ${plain(is.waits_for)}`,
    isObject(is.error) ? `error: ${plain(is.error.msg)}` : '',
  ]
  return [{kind: 'replicas', change: parts.filter((part) => part !== '').join(' ')}]
}

/** Describes a record that exists only as long as its lease. */
function leased(was: string | null, is: string | null, others: readonly FieldChange[]): readonly Happening[] {
  if (was === is) return changed(others)
  const change = was === null ? `up: ${is}` : is === null ? `down: ${was}` : arrow(was, is)
  return [{kind: 'lease', change}]
}

function recorded(was: unknown, is: unknown, fields: readonly FieldChange[]): readonly Happening[] {
  if (was !== null && is !== null) return changed(fields)
  return [{kind: 'metadata', change: is === null ? 'deleted' : 'created'}]
}

/** A line shows no more fields than this; `meta history` shows all. */
const fieldsShownMax = 6
const valueCharactersMax = 60

function changed(fields: readonly FieldChange[]): readonly Happening[] {
  if (fields.length === 0) return []
  const shown = fields
    .slice(0, fieldsShownMax)
    .map(({field, before, after}) => `${field} ${arrow(before, after)}`.trim())
  const more = fields.length > fieldsShownMax ? [`and ${fields.length - fieldsShownMax} more`] : []
  return [{kind: 'metadata', change: [...shown, ...more].join('; ')}]
}

function without(changes: readonly FieldChange[], fields: readonly string[]): readonly FieldChange[] {
  return changes.filter(({field}) => !fields.some((name) => field === name || field.startsWith(`${name}.`)))
}

const addressFields = ['ip', 'rpc_port', 'version']

function serverAt({ip, rpc_port: port}: JsonObject): string {
  return `${plain(ip)}:${plain(port)}`
}

function arrow(before: unknown, after: unknown): string {
  return `${plain(before)} → ${plain(after)}`
}

function plain(value: unknown): string {
  if (value === undefined || value === null) return '–'
  if (Array.isArray(value) && value.every((element) => typeof element !== 'object')) return value.join(',')
  return shortened(asText(value), valueCharactersMax)
}

function subjectOf(keys: Keys, {key, before, after}: KeyChange): string {
  const parsed = keys.parse(key)
  const named = recordIn(after) ?? recordIn(before)
  const name = typeof named?.name === 'string' && named.name !== '' ? named.name : null
  const short = keys.relative(key)
  switch (parsed.kind) {
    case 'server':
    case 'failServer':
    case 'cordon':
      return `node ${parsed.id}`
    case 'partition':
    case 'replicaChange':
      return `partition ${parsed.id}`
    case 'space':
    case 'db':
      return `${parsed.kind} ${name ?? parsed.id}`
    case 'member':
      return `master ${name ?? parsed.memberId}`
    case 'router':
      return `router ${parsed.ip}`
    case 'duty':
    case 'user':
    case 'role':
    case 'alias':
    case 'mute':
    case 'lock':
      return `${parsed.kind} ${parsed.name}`
    case 'backupTask':
      return `${parsed.task} of ${parsed.db}/${parsed.space}`
    case 'sequence':
      return `sequence ${parsed.sequence}`
    default: {
      const kind = kindOf(parsed)
      return kind === 'unknown' ? `key ${short}` : `${kind} ${short}`
    }
  }
}

function recordIn(value: Uint8Array | null): JsonObject | null {
  return value === null ? null : fieldsIn(value)
}

const utf8 = new TextDecoder()
