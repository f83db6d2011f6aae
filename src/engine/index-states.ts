import {isScalarIndexType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import type {EngineStatus} from './engine.js'
import {indexesOf} from './space-indexes.js'

/** Returns the state of each index of the space. `buildFault` is why the last build failed; null if it succeeded. */
export function indexStates(
  space: Space,
  isBuilding: boolean,
  buildFault: string | null,
  noteOf: (field: string) => string | undefined,
): EngineStatus['indexes'] {
  const states = indexesOf(space).map(({name, type, fields}) => {
    if (isScalarIndexType(type) && type !== 'FTS') return [name, {state: 'READY'}] as const
    const note = type === 'FTS' ? undefined : noteOf(fields[0] ?? '')
    const why = buildFault ?? note
    const state = isBuilding ? 'BUILDING' : buildFault === null ? 'READY' : 'FAILED'
    return [name, {state, ...(why === undefined ? {} : {note: why})}] as const
  })
  return Object.fromEntries(states)
}
