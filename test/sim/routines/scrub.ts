/**
 * P17: a flipped bit in a file that nobody reads is healed with no command, and a scrub finds no difference between
 * replicas that are equal, whatever the clients write meanwhile.
 *
 * Bits flip in a space that is written once, always on the same server. The last one flips after the faults, when no
 * restart reads the file any more.
 */
import {join} from 'node:path'
import type {PartitionId} from '../../../src/entity/ids.js'
import {isDamage} from '../../../src/env/files/sealed-file.js'
import {Checkpoints, engineDirectoryOf} from '../../../src/ps/checkpoint/checkpoints.js'
import type {PartitionFiles} from '../../../src/ps/replica/partition-files.js'
import {Client} from '../client.js'
import type {Member} from '../cluster.js'
import {documentOf} from '../document.js'
import type {PlaceName} from '../plan.js'
import {type Routine, type RoutineParts, within} from './routine.js'

const cold = {db_name: 'db', space_name: 'cold'}
const documents = Array.from({length: 20}, (_, at) => documentOf(`c${at}`, `cold ${at}`))
/** A replica that could not be opened during the faults is tried again after up to a minute. */
const healMs = 90_000

export class ScrubRoutine implements Routine {
  #group = 0 as PartitionId
  #victim: PlaceName | undefined

  constructor(private readonly parts: RoutineParts) {}

  async prepare(): Promise<void> {
    const {api, cluster, clock, random} = this.parts
    const [partition] = (await cluster.createSpace(cold.space_name, 1, 3)).partitions
    this.#group = partition?.id as PartitionId
    // With an entry each, some runs truncate the log, so that the replica needs the files of another one.
    for (const document of documents)
      await api.insist('router', 'POST /document/upsert', {...cold, documents: [document]})
    const hasAll = () => cluster.members(this.#group).filter(({partition}) => partition.documents === documents.length)
    if (!(await within(clock, healMs, () => hasAll().length === 3))) throw new Error('the space was not filled')
    await Promise.all(hasAll().map(({partition}) => partition.flush()))
    this.#victim = random.pick(hasAll()).place
  }

  async step(): Promise<void> {
    await this.parts.clock.sleep(this.parts.random.between(2_000, 12_000))
    await this.#flip()
  }

  async check(): Promise<void> {
    const {cluster, trace, broken} = this.parts
    if (!(await this.#heals())) return
    // A replica that has replayed its whole log has no files yet.
    await Promise.all(cluster.members(this.#group).map(({partition}) => partition.flush()))
    await this.#flip()
    if (!(await this.#heals())) return
    const client = new Client(cluster.sender(0), cold, 10_000, (id, detail) =>
      broken('damage was served', `${id}: ${detail}`),
    )
    for (const {_id, value} of documents) {
      const read = await client.get(_id)
      if (read.outcome === 'ok' && read.found !== value) broken('a healed space lost a document', _id)
    }
    if ('partition.scrub.differs' in trace.eventCounts)
      broken('a scrub found a difference between equal replicas', 'the log has partition.scrub.differs')
  }

  /** Does nothing if the victim has no open replica with files. */
  async #flip(): Promise<void> {
    const {cluster, injector, random, trace, clock} = this.parts
    const member = cluster.members(this.#group).find(({place}) => place === this.#victim)
    if (member === undefined || !injector.mayDamage(member.place)) return
    const {disk} = cluster.supervisor(member.place).host
    const [newest] = await this.#checkpointsOf(member).list()
    const directory = newest === undefined ? null : engineDirectoryOf(newest)
    const files = directory === null ? [] : await disk.content.files(directory)
    if (directory === null || files.length === 0) return
    const path = join(directory, random.pick(files))
    disk.flipBitsIn(path, 1)
    trace.log(clock.nowMs(), 'routine', 'bit.flipped', {place: member.place, path})
  }

  /** Whether all replicas are open in time, with all documents and intact files. */
  async #heals(): Promise<boolean> {
    const {cluster, clock, broken} = this.parts
    const isIntact = async (member: Member) => {
      const checkpoints = this.#checkpointsOf(member)
      const [newest] = await checkpoints.list()
      if (newest === undefined || member.partition.failure !== null) return false
      if (member.partition.documents !== documents.length) return false
      return checkpoints.verify(newest).then(
        () => true,
        (thrown: unknown) => (isDamage(thrown) ? false : Promise.reject(thrown)),
      )
    }
    let intact: PlaceName[] = []
    const isHealed = await within(clock, healMs, async () => {
      intact = []
      for (const member of cluster.members(this.#group)) if (await isIntact(member)) intact.push(member.place)
      return intact.length === 3
    })
    if (!isHealed) broken('a flipped bit was not healed', `it was on ${this.#victim}; intact are ${intact.join(', ')}`)
    return isHealed
  }

  /** Reads the disk without delays, and without the server noticing. */
  #checkpointsOf({place, partition}: Member): Checkpoints {
    const {disk, failpoints} = this.parts.cluster.supervisor(place).host
    const files = Reflect.get(partition, 'files') as PartitionFiles
    return new Checkpoints({disk: disk.content, failpoints}, files.checkpoints)
  }
}
