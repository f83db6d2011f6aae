/**
 * Old data without zvec: the directories `format-0` and `format-1*` of `test/golden`, whose engines are one file of documents.
 * They have the checkpoints 9 and 16, and a log of 24 entries.
 */
import {dirname, join} from 'node:path'
import type {OldEngine} from '../../src/conversion/old-engine.js'
import type {StoredDocument} from '../../src/entity/document.js'
import {type Disk, systemDisk} from '../../src/env/disk.js'
import {fileSummaries} from '../../src/env/files/file-summary.js'
import {readSealed, writeSealed} from '../../src/env/files/sealed-file.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {decodeStored} from '../../src/rpc/document-codec.js'
import {inlineEngines} from '../harness/engines.js'
import {SeededRandom} from '../harness/random.js'
import {SimDisk} from '../harness/sim-disk.js'
import {until} from '../harness/until.js'
import {type OneServer, type OneServerOptions, serverOn} from '../ps/one-server.js'

export const root = '/old'
export const data = join(root, 'data', '1')
/** After the whole log. */
export const idsOfOldData = Array.from({length: 20}, (_, at) => `d${at}`).filter((id) => id !== 'd3')

/** `change` may alter or delay what a reading yields; readings are counted from 1. */
export function fakeOldEngine(
  disk: Disk,
  change = async (documents: StoredDocument[], _reading: number, _signal: AbortSignal) => documents,
): OldEngine {
  let readings = 0
  return {
    assertInstalled() {},
    open: (directory, _, signal) => ({
      async *batches() {
        const documents = await change(await documentsIn(disk, directory), ++readings, signal)
        // zvec has its own order.
        for (documents.reverse(); documents.length > 0;) yield documents.splice(0, 4)
      },
      close: async () => {},
    }),
  }
}

export async function documentsIn(disk: Disk, directory: string): Promise<StoredDocument[]> {
  try {
    return decodeStored(Uint8Array.from((await disk.readFile(join(directory, 'documents.bin'))) ?? []))
  } catch {
    throw new CodedError('DATA_CORRUPT', 'the documents cannot be read')
  }
}

/** A disk with a directory of `test/golden` at `root`. */
export async function diskWithOldData(format = '1-header-checks', seed = 1): Promise<SimDisk> {
  const disk = new SimDisk(new SeededRandom(seed))
  const golden = join(import.meta.dirname, '..', 'golden', `format-${format}`)
  for (const path of await systemDisk.files(golden)) {
    await disk.makeDirectory(dirname(join(root, path)))
    const file = await disk.open(join(root, path), {create: true})
    await file.write((await systemDisk.readFile(join(golden, path))) ?? new Uint8Array(), 0)
  }
  await disk.syncTree(root)
  return disk
}

const checkpoint = join(data, 'checkpoints', '16')

/** Leaves checkpoint 16 without checksums, as the first version wrote it. */
export async function dropChecksums(disk: Disk): Promise<void> {
  const {files: _, ...image} = (await readSealed<{files?: unknown}>(disk, join(checkpoint, 'state.json'))) ?? {}
  await writeSealed(disk, join(checkpoint, 'state.json'), image)
}

/** Turns checkpoint 16 into what a clean stop at that entry leaves. */
export async function stopCleanly(disk: Disk): Promise<void> {
  await dropChecksums(disk)
  await disk.copyTree(join(checkpoint, 'engine'), join(data, 'live'))
  await disk.rename(join(checkpoint, 'state.json'), join(data, 'clean.json'))
  await disk.remove(checkpoint)
  await disk.syncTree(root)
}

export function damage(disk: SimDisk, engine: string): void {
  disk.damage(join(data, engine, 'documents.bin'), (bytes) => bytes.subarray(0, 40))
}

/** The partition's files with their checksums. */
export const filesOf = (disk: Disk) => fileSummaries(disk, data)

export function serverWithOldEngine(at: string, disk: Disk, options: OneServerOptions = {}): Promise<OneServer> {
  return serverOn(at, disk, {openEngine: inlineEngines(disk), oldEngine: fakeOldEngine(disk), ...options})
}

/** Resolves when the partition is open, or has failed for another reason than a running conversion. */
export async function conversionEnded({partitions}: OneServer): Promise<void> {
  const hasEnded = () => !/being (converted|opened)/.test(partitions.info([], false)[0]?.error ?? '')
  await until('the conversion has ended', hasEnded, 20_000, 2)
}

export async function convertedServer(at: string, disk: Disk, options: OneServerOptions = {}): Promise<OneServer> {
  const server = await serverWithOldEngine(at, disk, options)
  await conversionEnded(server)
  return server
}
