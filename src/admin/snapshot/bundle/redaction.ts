/**
 * Removes secrets from a bundle. Passwords of users are always removed. Strict redaction also replaces the names that
 * users chose (dbs, spaces, fields, indexes, aliases, users, roles, pools, racks, masters) and the addresses of
 * machines. Each is replaced by the same placeholder everywhere, so relations stay visible. The name of the cluster
 * stays, because every key begins with it.
 *
 * Records must be redacted before other values, because names are learnt from their fields. In other texts only known
 * names are replaced, and those in the lines of the audit log and in the subjects of events, whose objects may be gone.
 */
import {encodeJson, isObject, jsonOrNull, parseJson, stringifyJson} from '../../../entity/json.js'
import {builtInRoles} from '../../../entity/role.js'
import type {Keys} from '../../../meta/keys.js'
import type {KeyValue} from '../../../meta/store.js'
import {hasRemarks} from '../../session/records/record-kinds.js'
import type {ClusterEvent} from '../cluster-event.js'

export interface Redaction {
  record(keys: Keys, kv: KeyValue): KeyValue
  /** Redacts any JSON value. */
  said<T>(value: T): T
  event(event: ClusterEvent): ClusterEvent
}

export const secretsHidden: Redaction = {record: withoutSecrets, said: (value) => value, event: (event) => event}

/** The other fields of a user's record are kept, so that its validity can still be checked. */
function withoutSecrets(keys: Keys, kv: KeyValue): KeyValue {
  if (keys.parse(kv.key).kind !== 'user') return kv
  const record = jsonOrNull(kv.value)
  // A value that cannot be parsed may contain anything.
  if (!isObject(record)) return {...kv, value: new TextEncoder().encode('***')}
  const hidden = Object.fromEntries(
    Object.entries(record).map(([name, value]) => [name, /password|secret|^filter$/i.test(name) ? '***' : value]),
  )
  return {...kv, value: encodeJson(hidden)}
}

/** Whether this is the record of a user from a bundle. */
export function isRedactedUser(keys: Keys, key: string, value: Uint8Array): boolean {
  return keys.parse(key).kind === 'user' && /^\*{3}$|(?:password|_hash)":"\*{3}"/.test(String(Buffer.from(value)))
}

/** Fields whose value is a name or a list of names. */
const nameFields = new Set([
  'name',
  'db_name',
  'space_name',
  'role_name',
  'confined_to',
  'field_name',
  'field',
  'resource_name',
  'ip',
  'host_ip',
  'host_rack',
  'host_zone',
  'address',
  'ps',
])
/** Fields that hold an object whose keys are names. */
const namedFields = new Set(['space_properties', 'index_build_state', 'added', 'dropped_vectors'])
/**
 * Fields with values from a fixed vocabulary, which are kept even if a user chose the same word as a name. Outside
 * records such a field may contain an address.
 */
const ownFields = new Set(
  'type metric_type store_type format state step from State color level event backend kind version'.split(' '),
)
/** In a record this field is one word, elsewhere a sentence. */
const reasonField = 'reason'
/** Names that Vearch itself defines, which reveal nothing about the user. */
const ownNames = new Set(['', 'default', 'root', ...builtInRoles.keys()])
/** `token` matches what may be a name as a whole, `piece` the parts that may be names themselves. */
const token = /[\p{L}\p{N}_]+(?:[-.][\p{L}\p{N}_]+)*/gu
const piece = /[\p{L}\p{N}_]+/gu
/** The name in the path of a route, or in the subject of an event. */
const objectName =
  /(?<=\/(?:dbs|spaces|alias|users|roles|fields|indexes)\/|\bdb\/name\/)[^/?]+|(?<=^(?:db|alias|user|role) )\S+$/g
const ipv4 = /(?<![\d.])(?:\d{1,3}\.){3}\d{1,3}(?![\d.])/g
const host = /(?<![\w.])[A-Za-z][\w-]*(?:\.[\w-]+)*(?=:\d{2,5}(?!\d))/g
const ipv6 = /(?<=\[)[\da-fA-F:]*:[\da-fA-F:]*(?=\])/g

/** Hides the free text that users attach to a space, a cordon or a mute, and the place of backups. */
function withoutRemarks(record: Readonly<Record<string, unknown>>): Readonly<Record<string, string>> {
  return Object.fromEntries(
    ['desc', 'reason', 'place', 'storage', 'error', 'log_error', 'damage'].flatMap((field) =>
      field in record ? [[field, '***']] : [],
    ),
  )
}

/**
 * Hides the values in `field before → after`, because they may be free text or names that are not in the records any
 * more.
 */
function withoutTexts(change: string): string {
  if (/^(?:created|deleted|taken|released|and \d+ more)$/.test(change)) return change
  const [, field, before = '', after = ''] = /^(\S+) (.*) → (.*)$/s.exec(change) ?? []
  const isPlain = (value: string) => /^(?:[\d,.–-]+|true|false)$/.test(value)
  if (field === undefined) return '***'
  return isPlain(before) && isPlain(after) ? change : `${field} *** → ***`
}

export class StrictRedaction implements Redaction {
  readonly #placeholders = new Map<string, string>()
  readonly #usedPlaceholders = new Set<string>()
  /** Known addresses that `token` would split: those of routers, and IPv6 without brackets. The longest comes first. */
  #withColons: string[] = []

  record(keys: Keys, kv: KeyValue): KeyValue {
    const {key, value, ...rest} = withoutSecrets(keys, kv)
    return {...rest, key: this.#keyOf(keys, key), value: new TextEncoder().encode(this.#valueAt(keys, key, value))}
  }

  said<T>(value: T): T {
    return this.#redact(value, false) as T
  }

  event(event: ClusterEvent): ClusterEvent {
    const {kind, change} = event
    return this.said(kind === 'metadata' ? {...event, change: change.split('; ').map(withoutTexts).join('; ')} : event)
  }

  #keyOf(keys: Keys, key: string): string {
    const parsed = keys.parse(key)
    switch (parsed.kind) {
      case 'user':
      case 'role':
      case 'alias':
      case 'dbId':
        return `${key.slice(0, key.length - parsed.name.length)}${this.#placeholderFor(parsed.name)}`
      case 'router':
        return `${keys.routerPrefix}${this.#placeholderFor(parsed.ip)}`
      case 'startedRouter':
        return keys.startedRouter(this.#placeholderFor(parsed.address))
      case 'lock':
      case 'mute':
      case 'backupTask':
      case 'backupSchedule':
      case 'scheduledBackups':
      case 'unknown': {
        // The first part of the key is fixed, and must stay even if a db has the same name.
        const own = key.indexOf('/', keys.all.length) + 1
        return own === 0 ? key : `${key.slice(0, own)}${this.#text(key.slice(own))}`
      }
      default:
        return key
    }
  }

  #valueAt(keys: Keys, key: string, bytes: Uint8Array): string {
    const text = new TextDecoder().decode(bytes)
    const parsed = keys.parse(key)
    const {kind} = parsed
    if (kind === 'dbName' || kind === 'router' || kind === 'duty') return this.#placeholderFor(text)
    try {
      const value = parseJson(text)
      if (isObject(value) && hasRemarks(parsed)) {
        return stringifyJson({...(this.#redact(value, true) as object), ...withoutRemarks(value)})
      }
      if (kind === 'dbId' || kind === 'sequence' || isObject(value)) return stringifyJson(this.#redact(value, true))
    } catch {
      // The value is not JSON and is handled below.
    }
    return text === '' ? '' : '***'
  }

  /**
   * `isRecord`: in a record the name fields hold names that users chose. Elsewhere they may hold other words, so only
   * known names are replaced.
   */
  #redact(value: unknown, isRecord: boolean, field = ''): unknown {
    if (typeof value === 'string') {
      if (field === 'destination') return '***'
      // The subject of a certificate names a machine or an organisation.
      if (field === 'name' && /^\w+=/.test(value)) return this.#placeholderFor(value)
      if (field === 'path' || field === 'subject')
        for (const [name] of value.matchAll(objectName)) this.#placeholderFor(name)
      if (isRecord && (ownFields.has(field) || field === reasonField)) return value
      if (ownFields.has(field)) return this.#addresses(value)
      return isRecord && nameFields.has(field) ? this.#placeholderFor(value) : this.#text(value)
    }
    if (Array.isArray(value)) return value.map((element) => this.#redact(element, isRecord, field))
    if (!isObject(value)) return value
    // The record of a space also stands in that of its deletion, and in the reports of servers.
    if (field === 'space' && 'fields' in value)
      return {...(this.#redact(value, true) as object), ...withoutRemarks(value)}
    const isNamed = namedFields.has(field)
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [
        isNamed ? this.#placeholderFor(name) : name,
        this.#redact(inner, isRecord || value.event === 'master.audit', name),
      ]),
    )
  }

  #placeholderFor(name: string): string {
    if (ownNames.has(name)) return name
    return this.#placeholders.getOrInsertComputed(name, () => {
      const placeholder = `${/^[\d.]+$|:/.test(name) ? 'host' : 'name'}${this.#placeholders.size + 1}`
      this.#usedPlaceholders.add(placeholder)
      if (name.includes(':')) this.#withColons = [...this.#withColons, name].sort((a, b) => b.length - a.length)
      return placeholder
    })
  }

  /** A placeholder may look like a host name and must not be replaced again. */
  #placeholderForAddress(address: string): string {
    return this.#usedPlaceholders.has(address) ? address : this.#placeholderFor(address)
  }

  #text(text: string): string {
    const rest = this.#withColons.reduce((all, name) => all.replaceAll(name, this.#placeholderFor(name)), text)
    return this.#addresses(rest.replace(token, (found) => this.#placeholders.get(found) ?? this.#pieces(found)))
  }

  #addresses(text: string): string {
    return [ipv4, ipv6, host].reduce(
      (all, address) => all.replace(address, (found) => this.#placeholderForAddress(found)),
      text,
    )
  }

  #pieces(whole: string): string {
    return whole.replace(piece, (found) => this.#placeholders.get(found) ?? found)
  }
}
