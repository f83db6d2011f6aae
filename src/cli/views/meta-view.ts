import {type MetaKind, shownFields} from '../../admin/session/records/record-kinds.js'
import type {LockRow} from '../../admin/topics/meta/lock-list.js'
import type {MetaBranch} from '../../admin/topics/meta/meta-tree.js'
import type {KindSummary, MetaRecord} from '../../admin/topics/meta/show-meta.js'
import type {RecordFault} from '../../admin/topics/meta/validation.js'
import {inertLines} from '../output/render.js'
import {type Column, fieldColumns, type View} from '../output/view.js'

export const summaryView: View<KindSummary> = {
  name: ({kind}) => kind,
  columns: {
    ...fieldColumns('kind', 'count', 'bytes'),
    broken: {get: ({broken}) => broken, tone: ({broken}) => (broken > 0 ? 'bad' : null)},
    revision: {get: ({modRevision}) => modRevision},
  },
}

/** A program gets the value unchanged; `meta put` drops the newline. Control characters must not reach a terminal. */
export function storedText(value: string): string {
  return `${process.stdout.isTTY === true ? inertLines(value) : value}\n`
}

export function recordView(kind: MetaKind, {isRaw = false} = {}): View<MetaRecord> {
  const fields = isRaw ? [] : shownFields(kind)
  const value: Column<MetaRecord> = {get: (record) => record.value}
  return {
    name: ({id}) => id,
    columns: {
      id: {get: ({id}) => id},
      ...(fields.length === 0
        ? {value}
        : Object.fromEntries(fields.map((name) => [name.replaceAll('_', '-'), field(name)]))),
      ...(kind === 'locks' ? {key: {get: ({key}) => key}} : {key: {get: ({key}) => key, wide: true}}),
      lease: {get: ({lease}) => lease, wide: true},
      broken: {get: ({broken}) => broken, wide: true, tone: () => 'bad'},
      raw: {get: ({raw}) => raw, wide: true},
      created: {get: ({createRevision}) => createRevision, wide: true},
      writes: {get: ({version}) => version, wide: true},
      revision: {get: ({modRevision}) => modRevision},
    },
  }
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

export const treeView: View<MetaBranch> = {
  name: ({path}) => path,
  columns: {
    key: {get: ({branch}) => branch},
    path: {get: ({path}) => path, wide: true},
    ...fieldColumns('keys', 'bytes'),
  },
}

export const keyView: View<MetaRecord> = {
  name: ({key}) => key,
  columns: {
    key: {get: ({key}) => key},
    value: {
      get: ({value, broken, raw}) => (broken === null ? value : `(broken) ${raw ?? ''}`.trimEnd()),
      tone: ({broken}) => (broken === null ? null : 'bad'),
    },
    created: {get: ({createRevision}) => createRevision},
    revision: {get: ({modRevision}) => modRevision},
    ...fieldColumns('version', 'lease'),
    broken: {get: ({broken}) => broken, wide: true, tone: () => 'bad'},
  },
}

export const faultView: View<RecordFault> = {
  name: ({subject}) => subject,
  columns: {
    severity: {
      get: ({severity}) => severity,
      tone: ({severity}) => (severity === 'critical' ? 'bad' : severity === 'warning' ? 'uncertain' : null),
    },
    ...fieldColumns('code', 'subject'),
    fault: {get: ({fault}) => fault, narrow: 'below'},
    next: {get: ({next}) => next, wide: true, narrow: 'below'},
  },
}

export const lockView: View<LockRow> = {
  name: ({key}) => key,
  columns: {
    key: {get: ({key}) => key},
    name: {get: ({name}) => name, wide: true},
    owner: {get: ({owner}) => owner, wide: true},
    ...fieldColumns('lease', 'ttl'),
    state: {
      get: ({state}) => state,
      tone: ({state}) => (state === 'held' ? 'good' : state === 'abandoned' ? 'bad' : 'uncertain'),
    },
    revision: {get: ({modRevision}) => modRevision, wide: true},
  },
}
