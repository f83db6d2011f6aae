/**
 * The engine of a simulated server: the model engine on the disk of the host. Its checkpoints can fail, and it ends the
 * process if a memory-mapped page finds no room. A hash of its documents is always available.
 */
import {crc32} from 'node:zlib'
import type {OpenEngine, OpenReplicaEngine, ReplicaEngine} from '../../src/engine/engine.js'
import type {StoredDocument} from '../../src/entity/document.js'
import type {Disk} from '../../src/env/disk.js'
import {encodeStored} from '../../src/rpc/document-codec.js'
import {delayedEngine} from '../harness/delayed-engine.js'
import {ModelEngine} from '../harness/model-engine.js'

/** The sum of the hashes of all documents, so that an update only has to hash the documents that it changes. */
class Content {
  readonly #hashes = new Map<string, number>()
  #sum = 0

  put(document: StoredDocument): void {
    this.remove(document.id)
    const hash = crc32(encodeStored([document]))
    this.#hashes.set(document.id, hash)
    this.#sum = (this.#sum + hash) % 2 ** 48
  }

  remove(id: string): void {
    const hash = this.#hashes.get(id)
    if (hash === undefined) return
    this.#hashes.delete(id)
    this.#sum = (this.#sum + 2 ** 48 - hash) % 2 ** 48
  }

  get hash(): string {
    return this.#sum.toString(16)
  }
}

const contents = new WeakMap<ReplicaEngine, Content>()

/** Engines with equal documents have equal hashes. */
export function contentHash(engine: ReplicaEngine): string {
  return contents.get(engine)?.hash ?? ''
}

/** The signal that ends a process which writes to a memory-mapped page while the disk has no room for it. */
export const noRoomSignal = 'SIGBUS'

export interface EngineFaults {
  failsCheckpoints(): boolean
  hasRoomForPages(): boolean
  endProcess(error: Error): void
}

export const noFaults: EngineFaults = {failsCheckpoints: () => false, hasRoomForPages: () => true, endProcess: () => {}}

export function engineOn(disk: Disk, faults: EngineFaults): OpenEngine {
  return async (directory, space) => {
    const engine = await ModelEngine.openOn(disk, directory, space)
    const content = new Content()
    const everything = {fields: 'all', vectors: space.fields.map(({name}) => name)} as const
    for (const document of await engine.scan(0, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER, everything)) {
      content.put(document)
    }
    contents.set(engine, content)
    const {upsert, delete: remove, checkpoint} = engine
    engine.upsert = (documents) => {
      if (!faults.hasRoomForPages()) {
        const error = new Error(noRoomSignal)
        faults.endProcess(error)
        throw error
      }
      upsert.call(engine, documents)
      for (const document of documents) content.put(document)
    }
    engine.delete = (ids) => {
      for (const id of ids) content.remove(id)
      return remove.call(engine, ids)
    }
    engine.checkpoint = async (target) => {
      if (faults.failsCheckpoints()) throw Object.assign(new Error('EIO: checkpoint'), {code: 'EIO'})
      await checkpoint.call(engine, target)
    }
    return engine
  }
}

/** The same engines, as if they were in another process. */
export function slowly(open: OpenEngine, travel: () => Promise<void>): OpenReplicaEngine {
  return async (directory, space) => {
    const engine = await open(directory, space)
    const delayed = delayedEngine(engine, travel)
    contents.set(delayed, contents.get(engine) ?? new Content())
    return delayed
  }
}
