/** What becomes of stored data when this version takes over, and whether the version before can read it afterwards. */

import type {NodeId} from '../../../entity/ids.js'
import {firstFormats, type StoredFormats} from '../../../entity/stored-formats.js'
import type {FoundFormats} from '../../../ps/server/stored-formats.js'
import {type Finding, ofCluster, type Severity} from '../../diagnosis/finding.js'
import {type Message, texts} from '../../messages/message.js'

const say = texts({
  'upgrade.migrated':
    '{what}: this version writes format {to}, the running one reads formats up to {from}, so there is no way back to it',
  'upgrade.entries':
    'the way back closes when somebody stores null or changes the number of partitions of a space: the running version cannot read that. Wait with both until every server runs this version',
  'upgrade.newerFormat': '{what}: the running version writes format {from}, this one reads formats up to {to}',
  'upgrade.newerEntries': 'the raft log may have entries that this version does not know',
  'upgrade.diskNewer': '{what} in {directory}: format {found} was found, this version reads formats up to {to}',
  'upgrade.diskOlder': '{what} in {directory}: format {found} was found, which this version reads and replaces by {to}',
  'upgrade.diskEmpty': '{directory} has no data of a partition server, so nothing was checked there',
})

/** The names of the formats, as people read them. */
const names = {log: 'raft log', files: 'files of partitions', entries: 'entries of the raft log'} as const
const kinds = ['log', 'files', 'entries'] as const

/** The running version can restore a backup that it has made itself. */
const backUp = 'vearchctl backup create DB --to PLACE'

export interface FormatChange {
  readonly what: (typeof names)[keyof typeof names]
  /** The highest format that every running server reads. */
  readonly from: number
  /** The format that this version writes. */
  readonly to: number
  /** `extended`: as before until somebody uses what is new. `newer`: the running version is the newer one. */
  readonly effect: 'same' | 'migrated' | 'extended' | 'newer'
}

export interface DirectoryFormats {
  readonly directory: string
  readonly found: FoundFormats
}

/** Empty if no server answered. */
export function formatChanges(processes: readonly ServerProcess[], own: StoredFormats): FormatChange[] {
  if (processes.length === 0) return []
  return kinds.map((kind) => {
    const running = processes.map(({formats}) => (formats ?? firstFormats)[kind])
    const [from, to] = [running.reduce((a, b) => Math.min(a, b)), own[kind]]
    const isNewer = running.some((format) => format > to)
    const grown = kind === 'entries' ? 'extended' : 'migrated'
    return {what: names[kind], from, to, effect: isNewer ? 'newer' : from < to ? grown : 'same'}
  })
}

export function formatFindings(
  changes: readonly FormatChange[],
  directories: readonly DirectoryFormats[],
  own: StoredFormats,
): Finding[] {
  return [
    ...changes.flatMap(({what, from, to, effect}) => {
      const isEntries = what === names.entries
      if (effect === 'migrated') return found('warning', say('upgrade.migrated', {what, from, to}), backUp)
      if (effect === 'extended') return found('note', say('upgrade.entries'), 'vearchctl upgrade check')
      if (effect === 'same') return []
      const message = isEntries ? say('upgrade.newerEntries') : say('upgrade.newerFormat', {what, from, to})
      return found('critical', message, 'vearchctl node list --columns id,role,version')
    }),
    ...directories.flatMap((each) => [...diskFindings(each, 'log', own), ...diskFindings(each, 'files', own)]),
  ]
}

function diskFindings({directory, found: formats}: DirectoryFormats, kind: 'log' | 'files', own: StoredFormats) {
  const [what, range, to] = [names[kind], formats[kind], own[kind]]
  if (kind === 'log' && range === null && formats.files === null)
    return found('note', say('upgrade.diskEmpty', {directory}), 'vearchctl config show global.data')
  if (range === null) return []
  if (range.to > to)
    return found('critical', say('upgrade.diskNewer', {what, directory, found: range.to, to}), 'vearchctl --version')
  if (range.from === to) return []
  return found('note', say('upgrade.diskOlder', {what, directory, found: range.from, to}), backUp)
}

function found(severity: Severity, message: Message, next: string): Finding[] {
  return [{code: 'format', severity, subject: ofCluster, message, evidence: [], next}]
}

/** One process with partition servers, which restart together. */
export interface ServerProcess {
  readonly nodes: readonly NodeId[]
  readonly host: string
  /** `ps` and others; empty if it did not tell. */
  readonly roles: readonly string[]
  /** Null if the server did not tell: that of the first version does not. */
  readonly formats: StoredFormats | null
}
