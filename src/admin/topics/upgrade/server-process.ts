import type {NodeId} from '../../../entity/ids.js'
import type {StoredFormats} from '../../../entity/stored-formats.js'

/** One process with partition servers, which restart together. */
export interface ServerProcess {
  readonly nodes: readonly NodeId[]
  readonly host: string
  /** `ps` and others; empty if it did not tell. */
  readonly roles: readonly string[]
  /** Null if the server did not tell: that of the first version does not. */
  readonly formats: StoredFormats | null
}
