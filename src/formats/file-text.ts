/**
 * The text of a data file, in pieces.
 *
 * UTF-8 and UTF-16 are recognised. Any other encoding has to be named: a wrong guess would store another text without an error.
 */
import {Buffer, isUtf8} from 'node:buffer'
import {sentence, type Text} from '../entity/sentence.js'
import type {EncodingError} from '../entity/text.js'
import {decodeFileText, likelyEncoding, utf16Of} from '../entity/text-encoding.js'
import {type CodedError, misuse} from '../errors/coded-error.js'
import type {FileBytes} from './file-bytes.js'

const labelByName = {GBK: 'gbk', 'Latin-1': 'windows-1252'} as const

/** Errors: USAGE if the file is not in its encoding, with the line. */
export async function* textOfFile(file: FileBytes, encoding: string | null): AsyncGenerator<string> {
  const label = encoding ?? utf16Of(file.head) ?? 'utf-8'
  const decoder = newDecoder(label)
  if (encoding === null && label === 'utf-8') checkHead(file)
  let lines = 1
  const decoded = (chunk: Buffer, stream: boolean) => {
    try {
      return decoder.decode(chunk, {stream})
    } catch (cause) {
      if (label === 'utf-8') throw refusal(file.path, chunk, sentence`line ${lines + lineOfFault(chunk)}`, cause)
      throw misuse(
        sentence`${file.path} is not in the encoding ${label}, near line ${lines}`,
        sentence`name the right one with --encoding`,
        cause,
      )
    }
  }
  for await (const chunk of file.chunks) {
    yield decoded(chunk, true)
    lines += lineFeedsIn(chunk)
  }
  const rest = decoded(Buffer.alloc(0), false)
  if (rest !== '') yield rest
}

function newDecoder(label: string) {
  try {
    return new TextDecoder(label, {fatal: true})
  } catch (cause) {
    throw misuse(
      sentence`--encoding ${label} is not a known encoding`,
      sentence`examples: utf-8, gbk, big5, shift_jis, windows-1252`,
      cause,
    )
  }
}

/** Some short texts in GBK are valid UTF-8 with other letters, so whole lines of the beginning are looked at. */
function checkHead({path, head}: FileBytes): void {
  const end = head.lastIndexOf(0x0a)
  if (end <= 0 || head.filter((byte) => byte >= 0x80).length > foreignBytesMax) return
  const lines = head.subarray(0, end)
  // A cell may have a NUL character. In UTF-16, every second byte is one.
  const isWide = /(?:\0[^\0]){4}/.test(lines.toString('latin1'))
  try {
    decodeFileText(isWide ? lines : lines.filter((byte) => byte !== 0))
  } catch (cause) {
    const {fault} = cause as EncodingError
    // NUL characters, which UTF-16 has between the letters
    if (!String(fault).includes('UTF-16')) throw refusal(path, head, fault, cause)
    throw misuse(sentence`${path} is not UTF-8: ${fault}`, sentence`save it as UTF-8`, cause)
  }
}

/** In a longer text, some character in GBK is not valid UTF-8. */
const foreignBytesMax = 500

function refusal(path: string, bytes: Buffer, where: Text, cause: unknown): CodedError {
  return misuse(
    sentence`${path} is not UTF-8: ${where}`,
    sentence`name its encoding, which is probably this: --encoding ${labelByName[likelyEncoding(bytes)]}`,
    cause,
  )
}

/** Lines of the chunk before its first invalid byte. A character may be cut at either end. */
function lineOfFault(chunk: Buffer): number {
  let from = 0
  for (let line = 0; ; line++) {
    const end = chunk.indexOf(0x0a, from)
    if (end < 0 || !isUtf8(chunk.subarray(from, end))) return line
    from = end + 1
  }
}

export function lineFeedsIn(text: string | Buffer): number {
  let count = 0
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++
  return count
}

/** A binary cell as a text: as it is if it is UTF-8, or else as a `data:` URL. */
export function textOfBytes(bytes: Buffer): string {
  return isUtf8(bytes) ? bytes.toString() : `data:application/octet-stream;base64,${bytes.toString('base64')}`
}
