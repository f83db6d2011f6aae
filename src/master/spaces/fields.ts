/**
 * Changes the fields of a space while it serves. No file is written again: segments say which fields they have.
 *
 * The record is written first, because a partition cannot take a change back. A partition that misses it gets the record from the first
 * router that calls it (`router/scatter.ts`).
 */
import type {Space} from '../../entity/space.js'
import {paramError} from '../../errors/coded-error.js'
import {amend, replacing} from '../amend.js'
import {type Call, type Dependencies, findSpace} from '../dependencies.js'
import {requireSettled} from '../repartition/partition-changes.js'
import {requireAbility, serversOf} from '../servers/server-abilities.js'
import {tellPartitions} from './tell-partitions.js'

export class SpaceFields {
  constructor(private readonly dependencies: Dependencies) {}

  /** `change` is one of `entity/field-changes.ts`. */
  async change(dbName: string, name: string, change: (space: Space) => Space | string, call: Call): Promise<Space> {
    const {dependencies} = this
    const decide = async () => {
      const stored = await findSpace(dependencies, dbName, name, call)
      requireSettled(stored.value)
      const space = change(stored.value)
      if (typeof space === 'string') throw paramError(space)
      await requireAbility(dependencies, serversOf(space), {needs: 'hasSegments', action: 'change fields'}, call)
      return replacing(stored, space)
    }
    const space = await amend(dependencies.repository.store, call, decide)
    await tellPartitions(dependencies, space, call)
    return space
  }
}
