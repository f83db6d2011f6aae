import type {ConfigChange} from '../../admin/session/config/change-config.js'
import type {ConfigDifference} from '../../admin/session/config/config-difference.js'
import type {ConfigRow} from '../../admin/session/config/show-config.js'
import type {Listing} from '../../admin/session/listing.js'
import {type ConfigFinding, type EnglishFinding, englishFinding} from '../../config/loaded.js'
import {fieldColumns, type Result, shown, type View} from '../output/view.js'
import type {Translate} from '../words.js'

export const configView: View<ConfigRow> = {
  name: ({key}) => key,
  columns: {
    ...fieldColumns('key', 'value'),
    origin: {get: ({origin, line}) => (line === null ? origin : `line ${line}`)},
    why: {get: ({why}) => why, wide: true},
  },
}

/** The table has the texts in the language of the user. */
export function findingResult(
  {rows, ...listing}: Listing<ConfigFinding>,
  translated: Translate,
): Result<EnglishFinding> {
  const findings = new Map(rows.map((finding) => [englishFinding(finding), finding]))
  const said = (row: EnglishFinding) => findings.get(row) ?? row
  const view: View<EnglishFinding> = {
    name: ({key}) => key,
    columns: {
      severity: {
        get: ({severity}) => severity,
        tone: ({severity}) => (severity === 'error' ? 'bad' : severity === 'warning' ? 'uncertain' : null),
      },
      ...fieldColumns('line', 'key'),
      finding: {get: (row) => translated(said(row).text), narrow: 'below'},
      'what to do': {get: (row) => translated(said(row).hint), narrow: 'below'},
    },
  }
  return shown({...listing, rows: [...findings.keys()]}, view)
}

export const configChangeView: View<ConfigChange> = {
  name: ({key}) => key,
  columns: {
    ...fieldColumns('key', 'before', 'after'),
    file: {get: ({file}) => file, wide: true},
  },
}

export const configDifferenceView: View<ConfigDifference> = {
  name: ({key}) => key,
  columns: fieldColumns('key', 'before', 'after'),
}

export const lineView: View<{readonly line: string}> = {
  name: ({line}) => line,
  columns: fieldColumns('line'),
}
