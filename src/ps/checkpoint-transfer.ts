/**
 * Transfers a checkpoint from the leader's server to one that needs log entries which the leader no longer has. The
 * leader asks the other server to fetch, and that server fetches file by file, in pieces that carry a checksum. After
 * an interruption, files that arrived are kept if they are the same: two servers, or one server before and after an
 * index build, have different files at the same applied index.
 *
 *     checkpoints/<applied index>.incoming/   an unfinished transfer; its name excludes it from the list of checkpoints
 */
import {dirname, join, normalize} from 'node:path'
import {crc32} from 'node:zlib'
import type {PartitionId} from '../entity/ids.js'
import type {Env} from '../env/env.js'
import {fileSummaries, fileSummary} from '../env/file-summary.js'
import type {NodePlace} from '../env/net/introduction.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import type {PsCaller, PsResponse} from '../rpc/ps-api.js'
import type {Checkpoints} from './checkpoints.js'
import type {TokenBucket} from './token-bucket.js'

const pieceBytes = 1024 * 1024
/** A slow transfer uses small pieces, so that its rate is even, but none smaller than this. */
const slowPieceBytesMin = 4 * 1024
const callTimeoutMs = 30_000
/** Listing takes long because every file is read once for its checksum. */
const listingTimeoutMs = 300_000

type Listing = PsResponse<'checkpointFiles'>['files']

type TransferEnv = Pick<Env, 'disk' | 'failpoints'>

export async function listFiles({disk, failpoints}: TransferEnv, directory: string): Promise<Listing> {
  await failpoints.hit('snapshot.list.before')
  return fileSummaries(disk, directory)
}

export async function readPiece(
  {disk, failpoints}: TransferEnv,
  directory: string,
  {path, offset, length}: {readonly path: string; readonly offset: number; readonly length: number},
): Promise<PsResponse<'checkpointBytes'>> {
  const file = await disk.open(inside(directory, path))
  try {
    const bytes = Buffer.allocUnsafe(Math.min(length, pieceBytes))
    const read = bytes.subarray(0, await file.read(bytes, offset))
    await failpoints.hit('snapshot.piece.read')
    return {bytes: read, crc: crc32(read)}
  } finally {
    await file.close()
  }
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

/**
 * Makes `directory` equal to the checkpoint by fetching what it lacks, and returns the list of files. Errors: those of
 * the calls; DATA_CORRUPT if a file was damaged in transit or changed meanwhile. The next attempt fetches that file
 * again.
 */
export async function fetchCheckpoint(fetch: Fetch, directory: string): Promise<Listing> {
  const {rpc, from, partitionId, index, signal} = fetch
  const {disk, failpoints} = fetch.env
  const {files} = await rpc.call(from, 'checkpointFiles', {partitionId, index}, {timeoutMs: listingTimeoutMs, signal})
  const named = new Set(files.map(({path}) => normalize(path)))
  for (const path of await disk.files(directory)) if (!named.has(path)) await disk.remove(join(directory, path))
  for (const file of files) {
    const target = inside(directory, file.path)
    await disk.makeDirectory(dirname(target))
    await fetchFile(fetch, file, target)
    const {bytes, crc} = await fileSummary(disk, target)
    if (bytes !== file.bytes || crc !== file.crc) {
      await disk.remove(target)
      throw new CodedError('DATA_CORRUPT', `${file.path} was damaged or changed during the transfer`, {retryable: true})
    }
    await failpoints.hit('snapshot.file.after')
  }
  return files
}

/**
 * Fetches the whole checkpoint to the directory from which it can be adopted, and returns the list of files. A
 * checkpoint that arrives damaged is removed. Errors: those of `fetchCheckpoint`.
 */
export async function fetchIntact(fetch: Fetch, checkpoints: Checkpoints): Promise<Listing> {
  const directory = checkpoints.incoming(fetch.index)
  const files = await fetchCheckpoint(fetch, directory)
  try {
    await checkpoints.assertIntact({directory}, files)
    return files
  } catch (thrown) {
    await fetch.env.disk.remove(directory)
    throw thrown
  }
}

async function fetchFile(
  {env: {disk, failpoints}, rpc, from, partitionId, index, rate = null, signal}: Fetch,
  {path, bytes}: Listing[number],
  target: string,
): Promise<void> {
  const pieceMax = rate === null ? pieceBytes : slowPieceBytes(rate)
  const file = await disk.open(target, {create: true})
  try {
    const present = await file.size()
    if (present > bytes) await file.truncate(bytes)
    for (let offset = Math.min(present, bytes); offset < bytes; ) {
      const request = {partitionId, index, path, offset, length: Math.min(pieceMax, bytes - offset)}
      await rate?.take(request.length, signal)
      const piece = await rpc.call(from, 'checkpointBytes', request, {timeoutMs: callTimeoutMs, signal})
      if (crc32(piece.bytes) !== piece.crc || piece.bytes.length === 0) {
        throw new CodedError('DATA_CORRUPT', `${path} was damaged during the transfer, at offset ${offset}`, {
          retryable: true,
        })
      }
      await failpoints.hit('snapshot.piece.before')
      await file.write(piece.bytes, offset)
      await failpoints.hit('snapshot.piece.after')
      offset += piece.bytes.length
    }
  } finally {
    await file.close()
  }
}

function slowPieceBytes({bytesPerSecond}: TokenBucket): number {
  return Math.min(pieceBytes, Math.max(slowPieceBytesMin, Math.floor(bytesPerSecond / 4)))
}

/** Returns the path inside the directory; a peer may only name paths below the checkpoint. */
function inside(directory: string, path: string): string {
  const normal = normalize(path)
  if (normal.startsWith('..') || normal.startsWith('/')) throw paramError(`${path} is outside the checkpoint`)
  return join(directory, normal)
}
