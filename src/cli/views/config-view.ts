import type {ConfigChange} from '../../admin/session/config/change-config.js'
import type {ConfigDifference} from '../../admin/session/config/config-difference.js'
import type {ConfigRow} from '../../admin/session/config/show-config.js'
import type {Listing} from '../../admin/session/listing.js'
import {type ConfigFinding, type EnglishFinding, englishFinding} from '../../config/loaded.js'
import {fieldColumns, type Result, shown, tonedColumn, viewOf, wideColumns} from '../output/view.js'
import type {Translate} from '../words.js'

export const configView = viewOf<ConfigRow>('key', {
  ...fieldColumns('key', 'value'),
  origin: {get: ({origin, line}) => (line === null ? origin : `line ${line}`)},
  ...wideColumns('why'),
})

/** The table has the texts in the language of the user. */
export function findingResult(
  {rows, ...listing}: Listing<ConfigFinding>,
  translated: Translate,
): Result<EnglishFinding> {
  const findings = new Map(rows.map((finding) => [englishFinding(finding), finding]))
  const said = (row: EnglishFinding) => findings.get(row) ?? row
  const view = viewOf<EnglishFinding>('key', {
    severity: tonedColumn('severity', {error: 'bad', warning: 'uncertain'}, null),
    ...fieldColumns('line', 'key'),
    finding: {get: (row) => translated(said(row).text), narrow: 'below'},
    'what to do': {get: (row) => translated(said(row).hint), narrow: 'below'},
  })
  return shown({...listing, rows: [...findings.keys()]}, view)
}

export const configChangeView = viewOf<ConfigChange>('key', {
  ...fieldColumns('key', 'before', 'after'),
  ...wideColumns('file'),
})

export const configDifferenceView = viewOf<ConfigDifference>('key', fieldColumns('key', 'before', 'after'))

export const lineView = viewOf<{readonly line: string}>('line', fieldColumns('line'))
