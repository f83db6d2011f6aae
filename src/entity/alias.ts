import type {SpaceId} from './ids.js'
import type {Space} from './space.js'

/** Another name for a space. Stored at `P/alias/<name>`. */
export interface Alias {
  readonly name: string
  readonly db_name: string
  readonly space_name: string
  /**
   * Written when the space is deleted. The alias stays, as in Vearch, but serves no other space that takes the name.
   * Vearch does not have this key.
   */
  readonly space_id?: SpaceId
}

/** Whether the alias stands for the space that has the name in its record. */
export function standsFor({space_id}: Alias, {id}: Pick<Space, 'id'>): boolean {
  return space_id === undefined || space_id === id
}
