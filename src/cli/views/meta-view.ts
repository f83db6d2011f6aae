import {type MetaKind, shownFields} from '../../admin/session/records/record-kinds.js'
import type {LockRow} from '../../admin/topics/meta/lock-list.js'
import type {MetaBranch} from '../../admin/topics/meta/meta-tree.js'
import type {KindSummary, MetaRecord} from '../../admin/topics/meta/show-meta.js'
import type {RecordFault} from '../../admin/topics/meta/validation.js'
import {inertLines} from '../output/render.js'
import {type Column, fieldColumns, tonedColumn, type View, viewOf, wideColumns} from '../output/view.js'

export const summaryView = viewOf<KindSummary>('kind', {
  ...fieldColumns('kind', 'count', 'bytes'),
  broken: {get: ({broken}) => broken, tone: ({broken}) => (broken > 0 ? 'bad' : null)},
  revision: {get: ({modRevision}) => modRevision},
})

/** A program gets the value unchanged; `meta put` drops the newline. Control characters must not reach a terminal. */
export function storedText(value: string): string {
  return `${process.stdout.isTTY === true ? inertLines(value) : value}\n`
}

export function recordView(kind: MetaKind, {isRaw = false} = {}): View<MetaRecord> {
  const fields = isRaw ? [] : shownFields(kind)
  const value: Column<MetaRecord> = {get: (record) => record.value}
  return viewOf('id', {
    ...fieldColumns('id'),
    ...(fields.length === 0
      ? {value}
      : Object.fromEntries(fields.map((name) => [name.replaceAll('_', '-'), field(name)]))),
    key: {get: ({key}) => key, wide: kind !== 'locks'},
    ...wideColumns('lease'),
    broken: {get: ({broken}) => broken, wide: true, tone: () => 'bad'},
    ...wideColumns('raw'),
    created: {get: ({createRevision}) => createRevision, wide: true},
    writes: {get: ({version}) => version, wide: true},
    revision: {get: ({modRevision}) => modRevision},
  })
}

function field(name: string): Column<MetaRecord> {
  return {
    get: ({value, broken}) => {
      if (broken !== null) return '(broken)'
      return typeof value === 'object' && value !== null ? Reflect.get(value, name) : null
    },
    tone: ({broken}) => (broken === null ? null : 'bad'),
  }
}

export const treeView = viewOf<MetaBranch>('path', {
  key: {get: ({branch}) => branch},
  ...wideColumns('path'),
  ...fieldColumns('keys', 'bytes'),
})

export const keyView = viewOf<MetaRecord>('key', {
  ...fieldColumns('key'),
  value: {
    get: ({value, broken, raw}) => (broken === null ? value : `(broken) ${raw ?? ''}`.trimEnd()),
    tone: ({broken}) => (broken === null ? null : 'bad'),
  },
  created: {get: ({createRevision}) => createRevision},
  revision: {get: ({modRevision}) => modRevision},
  ...fieldColumns('version', 'lease'),
  broken: {get: ({broken}) => broken, wide: true, tone: () => 'bad'},
})

export const faultView = viewOf<RecordFault>('subject', {
  severity: tonedColumn('severity', {critical: 'bad', warning: 'uncertain'}, null),
  ...fieldColumns('code', 'subject'),
  fault: {get: ({fault}) => fault, narrow: 'below'},
  next: {get: ({next}) => next, wide: true, narrow: 'below'},
})

export const lockView = viewOf<LockRow>('key', {
  ...fieldColumns('key'),
  ...wideColumns('name', 'owner'),
  ...fieldColumns('lease', 'ttl'),
  state: tonedColumn('state', {held: 'good', abandoned: 'bad'}, 'uncertain'),
  revision: {get: ({modRevision}) => modRevision, wide: true},
})
