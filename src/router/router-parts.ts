import type {Clock} from '../env/clock.js'
import type {documentParsers} from './document-parser.js'
import type {GetService} from './get-service.js'
import type {LayoutChanges} from './layout-changes.js'
import type {Scatter} from './scatter.js'
import type {SpaceLookup} from './space-lookup.js'

/** What the services of a router share. */
export interface RouterParts {
  readonly spaces: SpaceLookup
  readonly scatter: Scatter
  readonly layouts: LayoutChanges
  readonly parserOf: ReturnType<typeof documentParsers>
  readonly gets: GetService
  readonly cluster: string
  readonly clock: Clock
}
