/**
 * The engine of a simulated server: the real one without threads, on the disk of the host. Its searches, builds and writes can
 * be slow, and its checkpoints can fail. A hash of its documents is always available.
 */
import {crc32} from 'node:zlib'
import type {OpenReplicaEngine, ReplicaEngine} from '../../src/engine/engine.js'
import type {EngineRuntime} from '../../src/engine/runtime/runtime.js'
import {segmentEngines} from '../../src/engine/segment-engine.js'
import type {StoredDocument} from '../../src/entity/document.js'
import type {Env} from '../../src/env/env.js'
import {isDamage} from '../../src/env/files/sealed-file.js'
import {encodeStored} from '../../src/rpc/document-codec.js'
import {inlineRuntime} from '../harness/inline-runtime.js'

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

/** Engines with equal documents have equal hashes. It is null for an engine that was opened on a damaged file. */
export function contentHash(engine: ReplicaEngine): string | null {
  return contents.get(engine)?.hash ?? null
}

/** Ends a process that writes to an engine on a nearly full disk: the flush would take the room that the log needs. */
export const noRoomFailure = 'an engine was written on a nearly full disk'

export interface EngineFaults {
  /** The time that a search or a build waits at most for its thread. */
  readonly waitMsMax: number
  /** The time that each write waits, as for a flush. Other work then meets an apply that is half done. */
  writeWaitMs(): number
  failsCheckpoints(): boolean
  mayWrite(): boolean
  endProcess(error: Error): void
}

export function simulatedEngines(env: Env, faults: EngineFaults): OpenReplicaEngine {
  const open = segmentEngines(delayed(inlineRuntime(env), env, faults.waitMsMax))
  return async (directory, space) => {
    const engine = await open(directory, space)
    const content = new Content()
    const everything = {fields: 'all', vectors: space.fields.map(({name}) => name)} as const
    try {
      const documents = await engine.scan(0, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER, everything)
      for (const document of documents) content.put(document)
      contents.set(engine, content)
    } catch (thrown) {
      // The engine has noted the damage, as after the read of a client.
      if (!isDamage(thrown)) throw thrown
    }
    const {prepareWrite, upsert, delete: remove, checkpoint} = engine
    engine.prepareWrite = () => {
      const waitMs = faults.writeWaitMs()
      return waitMs === 0 ? prepareWrite.call(engine) : env.clock.sleep(waitMs).then(() => prepareWrite.call(engine))
    }
    engine.upsert = (documents) => {
      if (!faults.mayWrite()) {
        const error = new Error(noRoomFailure)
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
      return checkpoint.call(engine, target)
    }
    return engine
  }
}

function delayed(runtime: EngineRuntime, {clock, random}: Env, waitMsMax: number): EngineRuntime {
  if (waitMsMax === 0) return runtime
  const wait = () => clock.sleep(random.below(waitMsMax + 1))
  return {
    ...runtime,
    search: (task, input, options) => wait().then(() => runtime.search(task, input, options)),
    build: (task, input, options) => wait().then(() => runtime.build(task, input, options)),
  }
}
