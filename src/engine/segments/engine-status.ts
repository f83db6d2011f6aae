import {isScalarIndexType} from '../../entity/field.js'
import type {Space} from '../../entity/space.js'
import type {EngineStatus} from '../engine.js'
import {indexesOf} from '../space-indexes.js'
import {indexNote, vectorFields} from '../vectors/vector-field.js'
import type {Merges} from './merges.js'
import type {Part} from './part.js'
import type {PartList} from './part-list.js'

export function engineStatus(
  space: Space,
  {all, schema}: PartList,
  {isBuilding, outdated, fault}: Merges,
): EngineStatus {
  const sum = (figure: (part: Part) => number) => all.reduce((total, part) => total + figure(part), 0)
  const isOutdated = outdated.length > 0
  const needsNoBuild = schema.texts.length === 0 && schema.vectors.every(({type}) => type === 'FLAT')
  const indexed = isOutdated ? 0 : sum(({isIndexed, liveCount}) => (isIndexed || needsNoBuild ? liveCount : 0))
  return {
    documents: sum(({liveCount}) => liveCount),
    indexed,
    indexStatus: isBuilding ? 1 : indexed > 0 ? 2 : 0,
    indexes: indexStates(space, (isBuilding && !needsNoBuild) || isOutdated, fault),
    bytesOnDisk: sum(({bytes}) => bytes),
    isOutdated,
  }
}

/** Filters need no index to be built. `fault` is why the last build failed; null if it succeeded. */
export function indexStates(space: Space, isBuilding: boolean, fault: string | null): EngineStatus['indexes'] {
  const states = indexesOf(space).map(({name, type, fields}) => {
    if (isScalarIndexType(type) && type !== 'FTS') return [name, {state: 'READY'}] as const
    const field = vectorFields(space).find((vector) => vector.name === fields[0])
    const note = fault ?? (field === undefined ? undefined : indexNote(field))
    const state = isBuilding ? 'BUILDING' : fault === null ? 'READY' : 'FAILED'
    return [name, {state, ...(note === undefined ? {} : {note})}] as const
  })
  return Object.fromEntries(states)
}
