import {Buffer} from 'node:buffer'

/** Reads a stream to its end. Errors: those of the stream; that of `tooLarge` as soon as there are more than `bytesMax` bytes. */
export async function readToEnd(stream: AsyncIterable<Uint8Array>, bytesMax: number, tooLarge: () => Error) {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of stream) {
    bytes += chunk.length
    if (bytes > bytesMax) throw tooLarge()
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
