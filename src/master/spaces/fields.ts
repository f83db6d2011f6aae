/**
 * Changes the fields of a space while it serves. No file is written again: segments say which fields they have.
 *
 * The record is written first, because a partition cannot take a change back. A partition that misses it gets the record from the first
 * router that calls it (`router/scatter.ts`).
 */
import type {NodeId} from '../../entity/ids.js'
import {shellCommand} from '../../entity/shell-word.js'
import {fieldsVersionOf, isSameSpace, type Space} from '../../entity/space.js'
import {paramError, refused} from '../../errors/coded-error.js'
import {amend, replacing} from '../amend.js'
import {type Call, type Dependencies, findSpace} from '../dependencies.js'
import {requireSettled} from '../repartition/partition-changes.js'
import {callServer, onEach, reportTimeoutMs} from '../servers/partition-servers.js'
import {requireAbility, serversOf} from '../servers/server-abilities.js'
import {tellPartitions} from './tell-partitions.js'

export class SpaceFields {
  constructor(private readonly dependencies: Dependencies) {}

  /** `change` is one of `entity/field-changes.ts`. */
  async change(dbName: string, name: string, change: (space: Space) => Space | string, call: Call): Promise<Space> {
    const {dependencies} = this
    const {value: before} = await findSpace(dependencies, dbName, name, call)
    const able = requireAbility(dependencies, serversOf(before), {needs: 'hasSegments', action: 'change fields'}, call)
    // The servers are asked before `decide` reads the record, so that a concurrent change does not make it look outdated.
    const [held] = await Promise.all([this.#heldByServers(before, call), able])
    const decide = async () => {
      const stored = await findSpace(dependencies, dbName, name, call)
      requireSettled(stored.value)
      if (held.some((one) => isSameSpace(one, stored.value) && fieldsVersionOf(one) > fieldsVersionOf(stored.value)))
        throw refused(
          `the servers of ${dbName}/${name} have newer fields than its record, and a change would delete their values; run ${shellCommand`vearchctl repair VC195 ${`${dbName}/${name}`}`}`,
        )
      const space = change(stored.value)
      if (typeof space === 'string') throw paramError(space)
      return replacing(stored, space)
    }
    const space = await amend(dependencies.repository.store, call, decide)
    await tellPartitions(dependencies, space, call)
    return space
  }

  /** The records that its servers have stored, including those of other spaces. A server that does not answer is left out. */
  async #heldByServers(space: Space, call: Call): Promise<Space[]> {
    const knownSpaces = [[space.id, fieldsVersionOf(space)]] as const
    const request = {partitionIds: [], detail: false, withSymptoms: true, knownSpaces} as const
    const ask = (node: NodeId) => callServer(this.dependencies, node, 'partitionInfo', request, call, reportTimeoutMs)
    const reports = await onEach(serversOf(space), ask)
    return reports.flatMap((report) => (report.ok && report.value.otherSpaces) || []).map((held) => held.space)
  }
}
