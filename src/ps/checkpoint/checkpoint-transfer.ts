/**
 * Transfers a checkpoint from the leader's server to one that needs log entries which the leader no longer has. The
 * leader asks the other server to fetch, and that server fetches file by file, in pieces that carry a checksum.
 *
 * - A file that the receiver has already, in a checkpoint or from an interrupted transfer, is linked instead of fetched.
 * - Every file is read and compared with the checksum that it had when it was written, wherever it came from.
 * - A file may be linked as soon as it has its name, so it is fetched as `<name>.<size>-<checksum>.part`. An interrupted transfer
 *   resumes such a part only for the same content, because a name can mean different files on two servers.
 */
import {dirname, join, normalize, relative} from 'node:path'
import type {PartitionId} from '../../entity/ids.js'
import {type Disk, readBytesAt, withFile} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import {crc32} from '../../env/files/crc32.js'
import {type FileSummary, fileSummary} from '../../env/files/file-summary.js'
import {inside} from '../../env/files/inside.js'
import type {NodePlace} from '../../env/net/introduction.js'
import {CodedError} from '../../errors/coded-error.js'
import type {PsCaller, PsResponse} from '../../rpc/ps-api.js'
import {type Checkpoints, engineDirectoryOf} from './checkpoints.js'
import type {TokenBucket} from './token-bucket.js'

const pieceBytes = 1024 * 1024
/** A throttled transfer uses smaller pieces to keep its rate even, but none smaller than this. */
const slowPieceBytesMin = 4 * 1024
const callTimeoutMs = 30_000
/** The sender may have to read a large file before it lists its files; a sender of an earlier version reads all of them. */
const listingTimeoutMs = 300_000

type TransferEnv = Pick<Env, 'disk' | 'failpoints'>

export async function readPiece(
  {disk, failpoints}: TransferEnv,
  directory: string,
  {path, offset, length}: {readonly path: string; readonly offset: number; readonly length: number},
): Promise<PsResponse<'checkpointBytes'>> {
  return withFile(disk, inside(directory, path), {readOnly: true}, async (file) => {
    const bytes = await readBytesAt(file, offset, Math.min(length, pieceBytes))
    await failpoints.hit('snapshot.piece.read')
    return {bytes, crc: crc32(bytes)}
  })
}

export interface Fetch {
  readonly env: TransferEnv
  readonly rpc: PsCaller
  readonly from: NodePlace
  readonly partitionId: PartitionId
  readonly index: number
  /** Limits the transfer rate; null or absent for no limit. */
  readonly rate?: TokenBucket | null
  readonly signal: AbortSignal
}

export interface Fetched {
  readonly files: readonly FileSummary[]
  /** The size of the files that were linked instead of fetched. */
  readonly linkedBytes: number
}

/**
 * Makes `directory` equal to the checkpoint. `lenders` are directories of the same layout that may have some of its files.
 * Errors: those of the calls; DATA_CORRUPT if a file is damaged, or changed meanwhile. The next attempt fetches that file
 * again.
 */
export async function fetchCheckpoint(fetch: Fetch, directory: string, lenders: readonly string[]): Promise<Fetched> {
  const {rpc, from, partitionId, index, signal} = fetch
  const {disk, failpoints} = fetch.env
  const list = (suspect: {suspect?: string} = {}) =>
    rpc.call(from, 'checkpointFiles', {partitionId, index, ...suspect}, {timeoutMs: listingTimeoutMs, signal})
  const {files} = await list()
  const wanted = new Set(files.flatMap((file) => [normalize(file.path), partOf(file)]))
  for (const path of await disk.files(directory)) if (!wanted.has(path)) await disk.remove(join(directory, path))
  let linkedBytes = 0
  for (const file of files) {
    const [target, part] = [inside(directory, file.path), inside(directory, partOf(file))]
    const isIntact = (path: string) => keepIfIntact(disk, path, file, signal)
    const others = lenders.filter((lender) => lender !== directory).map((lender) => inside(lender, file.path))
    await disk.makeDirectory(dirname(target))
    if ((await isIntact(target)) || (await borrow(disk, others, target, isIntact))) {
      linkedBytes += file.bytes
      await disk.remove(part)
    } else {
      await fetchFile(fetch, file, part)
      if (!(await isIntact(part))) {
        await list({suspect: file.path})
        const fault = `${file.path} was damaged or changed during the transfer`
        throw new CodedError('DATA_CORRUPT', fault, {retryable: true})
      }
      await disk.rename(part, target)
    }
    await failpoints.hit('snapshot.file.after')
  }
  return {files, linkedBytes}
}

/**
 * Fetches the whole checkpoint to the directory from which it can be adopted. A checkpoint that arrives damaged is
 * removed. Errors: those of `fetchCheckpoint`.
 */
export async function fetchIntact(fetch: Fetch, checkpoints: Checkpoints): Promise<Fetched> {
  const directory = checkpoints.incoming(fetch.index)
  const fetched = await fetchCheckpoint(fetch, directory, await checkpoints.lenders())
  const engine = engineDirectoryOf({directory})
  const files = fetched.files.map((file) => ({...file, path: relative(engine, join(directory, file.path))}))
  try {
    await checkpoints.assertIntact(
      {directory},
      files.filter(({path}) => !path.startsWith('..')),
    )
    return fetched
  } catch (thrown) {
    await fetch.env.disk.remove(directory)
    throw thrown
  }
}

function partOf({path, bytes, crc}: FileSummary): string {
  return normalize(`${path}.${bytes}-${crc}.part`)
}

/** Returns whether the file at `path` has the content that the summary describes; removes it otherwise. */
async function keepIfIntact(disk: Disk, path: string, file: FileSummary, signal: AbortSignal): Promise<boolean> {
  const found = await disk.stat(path)
  if (found === null) return false
  const crcOf = async () => (await fileSummary(disk, path, () => signal.throwIfAborted())).crc
  // A file that the disk cannot read is fetched like any other.
  if (found.bytes === file.bytes && (await crcOf().catch(() => signal.throwIfAborted())) === file.crc) return true
  await disk.remove(path)
  return false
}

/** Links the first of the files that is intact to `target`; returns whether there was one. Any of them may vanish meanwhile. */
async function borrow(
  disk: Disk,
  candidates: readonly string[],
  target: string,
  isIntact: (path: string) => Promise<boolean>,
): Promise<boolean> {
  const tried = new Set<string>()
  for (const path of candidates) {
    const found = await disk.stat(path)
    if (found === null || tried.has(found.inode)) continue
    tried.add(found.inode)
    await disk.link(path, target).catch((thrown: NodeJS.ErrnoException) => {
      if (thrown.code !== 'ENOENT') throw thrown
    })
    if (await isIntact(target)) return true
  }
  return false
}

async function fetchFile(
  {env: {disk, failpoints}, rpc, from, partitionId, index, rate = null, signal}: Fetch,
  {path, bytes}: FileSummary,
  target: string,
): Promise<void> {
  const pieceMax = rate === null ? pieceBytes : slowPieceBytes(rate)
  await withFile(disk, target, {create: true}, async (file) => {
    for (let offset = await file.size(); offset < bytes;) {
      const request = {partitionId, index, path, offset, length: Math.min(pieceMax, bytes - offset)}
      await rate?.take(request.length, signal)
      const piece = await rpc.call(from, 'checkpointBytes', request, {timeoutMs: callTimeoutMs, signal})
      // The source file is too short, which the caller's integrity check detects.
      if (piece.bytes.length === 0) return
      if (crc32(piece.bytes) !== piece.crc) {
        throw new CodedError('DATA_CORRUPT', `${path} was damaged during the transfer, at offset ${offset}`, {
          retryable: true,
        })
      }
      await failpoints.hit('snapshot.piece.before')
      await file.write(piece.bytes, offset)
      await failpoints.hit('snapshot.piece.after')
      offset += piece.bytes.length
    }
  })
}

function slowPieceBytes({bytesPerSecond}: TokenBucket): number {
  return Math.min(pieceBytes, Math.max(slowPieceBytesMin, Math.floor(bytesPerSecond / 4)))
}
