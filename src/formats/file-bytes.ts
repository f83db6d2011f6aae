/** The bytes of a file or of standard input, decompressed if they are in gzip or zstd. */
import {Buffer} from 'node:buffer'
import {Readable} from 'node:stream'
import {finished} from 'node:stream/promises'
import {constants, createGunzip, createZstdDecompress} from 'node:zlib'
import {sentence, type Text} from '../entity/sentence.js'
import {type Disk, type DiskFile, readBytesAt} from '../env/disk.js'
import {CodedError, misuse} from '../errors/coded-error.js'

const chunkBytes = 256 * 1024
/** Large dumps are written with `zstd --long=31`. A file gets only the window that it names. */
const zstdOptions = {chunkSize: chunkBytes, params: {[constants.ZSTD_d_windowLogMax]: 31}}
const codecs = [
  {name: 'gzip', start: /^1f8b/, decoder: () => createGunzip({chunkSize: chunkBytes})},
  // The second start is that of a skippable frame, with which pzstd begins.
  {name: 'zstd', start: /^(?:28b52ffd|5.2a4d18)/, decoder: () => createZstdDecompress(zstdOptions)},
]

export interface FileBytes {
  readonly path: string
  /** The first bytes, unpacked. They are part of `chunks` too. */
  readonly head: Buffer
  readonly isPacked: boolean
  readonly chunks: AsyncIterable<Buffer>
  /** Counts packed bytes, as they are in the file. */
  readonly bytes: {readonly total: number | null; read: number}
  /** Idempotent. */
  close(): Promise<void>
}

/** `input` replaces the file at `path`, which then only names it in errors. Errors: NOT_FOUND, USAGE. */
export async function openBytes(
  disk: Disk,
  path: string,
  input: AsyncIterable<Uint8Array> | null = null,
): Promise<FileBytes> {
  const file = input === null ? await openForReading(disk, path) : null
  const close = closer(file)
  try {
    const bytes = {total: file === null ? null : await file.size(), read: 0}
    const raw = counted(file === null ? (input ?? []) : fileChunks(file, path), bytes)
    const packed = await withHead(raw)
    const codec = codecs.find(({start}) => start.test(packed.head.toString('hex', 0, 4)))
    const isPacked = codec !== undefined
    const {head, chunks} = isPacked ? await withHead(unpacked(packed.chunks, path, codec)) : packed
    const hex = head.toString('hex', 0, 10)
    for (const [start, what, hint] of foreign) {
      if (start.test(hex)) throw misuse(sentence`${path} is ${what}`, hint)
    }
    return {path, head, isPacked, chunks, bytes, close}
  } catch (thrown) {
    await close()
    throw thrown
  }
}

/** The function is idempotent. */
export function closer(file: DiskFile | null): () => Promise<void> {
  let closed: Promise<void> | undefined
  return async () => {
    closed ??= file?.close()
    await closed
  }
}

/** Errors: NOT_FOUND. */
export async function openForReading(disk: Disk, path: string): Promise<DiskFile> {
  return disk.open(path, {readOnly: true}).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'ENOENT') return unreadable(path)(cause)
    throw new CodedError('NOT_FOUND', sentence`file ${path} does not exist`, {cause})
  })
}

/** For `catch`: turns an error of the file system into NOT_FOUND. */
export function unreadable(path: string): (cause: Error) => never {
  return (cause) => {
    throw new CodedError('NOT_FOUND', sentence`cannot read ${path}: ${cause.message}`, {cause})
  }
}

async function* fileChunks(file: DiskFile, path: string): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const chunk = await readBytesAt(file, position, chunkBytes).catch(unreadable(path))
    if (chunk.length === 0) return
    position += chunk.length
    yield chunk
  }
}

async function* counted(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  bytes: {read: number},
): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    bytes.read += chunk.length
    yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length)
  }
}

/** Reads the first bytes, and returns an iteration that still begins with them. */
export async function withHead(
  chunks: AsyncGenerator<Buffer>,
): Promise<{head: Buffer; chunks: AsyncGenerator<Buffer>}> {
  const first: Buffer[] = []
  let length = 0
  while (length < chunkBytes) {
    const {value, done} = await chunks.next()
    if (done === true) break
    first.push(value)
    length += value.length
  }
  const head = Buffer.concat(first)
  const all = async function* () {
    if (head.length > 0) yield head
    yield* chunks
  }
  return {head, chunks: all()}
}

/** A file may have several gzip members or zstd frames, one after the other. */
async function* unpacked(
  chunks: AsyncIterable<Buffer>,
  path: string,
  codec: (typeof codecs)[number],
): AsyncGenerator<Buffer> {
  let [position, dataEnd] = [0, 0]
  const measured = async function* () {
    for await (const chunk of chunks) {
      const last = chunk.findLastIndex((byte) => byte !== 0)
      if (last >= 0) dataEnd = position + last + 1
      position += chunk.length
      yield chunk
    }
  }
  const source = Readable.from(measured(), {objectMode: false})
  const decoder = codec.decoder()
  source.on('error', (error) => decoder.destroy(error))
  try {
    for await (const chunk of source.pipe(decoder) as AsyncIterable<Buffer>) yield chunk
    // The decoders ignore what follows a zero behind a gzip member, and unknown bytes behind a zstd frame.
    await finished(source.unpipe().resume())
    if (dataEnd > decoder.bytesWritten) throw new Error(`no ${codec.name} data at byte ${decoder.bytesWritten}`)
  } catch (cause) {
    if (cause instanceof CodedError) throw cause
    throw new CodedError('USAGE', sentence`${path} is damaged or cut off: ${(cause as Error).message}`, {cause})
  } finally {
    source.destroy()
  }
}

const foreign: readonly (readonly [start: RegExp, what: Text, hint: Text])[] = [
  [
    /^d0cf11e0/,
    sentence`a workbook of Excel 97, or one with a password`,
    sentence`save it as .xlsx without a password, or as CSV`,
  ],
  [
    /^425a683.(?:314159265359|177245385090)/,
    sentence`packed with bzip2`,
    sentence`unpack it in a pipe: bzip2 -dc FILE | vearchctl documents import -`,
  ],
  [/^fd377a58/, sentence`packed with xz`, sentence`unpack it in a pipe: xz -dc FILE | vearchctl documents import -`],
]
