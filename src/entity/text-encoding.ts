/**
 * Decodes files as people save them: in UTF-8, or in UTF-16, which Windows PowerShell writes with `>`.
 *
 * Bytes in an encoding that a file does not declare, such as GBK or Latin-1, are refused. A wrong guess would give another text
 * without an error, and with it, say, another data directory.
 */
import {Buffer} from 'node:buffer'
import {sentence} from './sentence.js'
import {decodeUtf8, EncodingError} from './text.js'

export type Utf16 = 'utf-16le' | 'utf-16be'

/**
 * Tells UTF-16 from the first two bytes: a byte-order mark, or a character of ASCII, half of which is zero. Returns null for
 * anything else.
 */
export function utf16Of([first, second]: Uint8Array): Utf16 | null {
  if (first === undefined || second === undefined) return null
  if ((first === 0xff && second === 0xfe) || (first !== 0 && first < 0x80 && second === 0)) return 'utf-16le'
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && second < 0x80) ? 'utf-16be' : null
}

export interface TextTraits {
  /** A password may be any letters. */
  readonly isSecret?: boolean
}

const utf32Marks = ['fffe0000', '0000feff']

/** Throws an EncodingError that says what is wrong, and where. */
export function decodeFileText(bytes: Uint8Array, {isSecret = false}: TextTraits = {}): string {
  if (utf32Marks.includes(Buffer.from(bytes.subarray(0, 4)).toString('hex')))
    throw new EncodingError(sentence`it is in UTF-32`)
  const utf16 = utf16Of(bytes)
  const text = utf16 === null ? decodeUtf8(bytes) : decodeUtf16(bytes, utf16)
  const lineAt = (index: number) => text.slice(0, index).split('\n').length
  const zero = text.indexOf('\0')
  if (zero >= 0) {
    throw new EncodingError(
      sentence`line ${lineAt(zero)} is in UTF-16, which >> of Windows PowerShell appends to any file`,
    )
  }
  const mixture = utf16 === null && !isSecret ? mixtureIn(text) : null
  if (mixture === null) return text
  throw new EncodingError(sentence`line ${lineAt(mixture)} mixes alphabets, as GBK does if it is read as UTF-8`)
}

const alphabets = [
  /\p{Script=Latin}/u,
  /\p{Script=Greek}/u,
  /\p{Script=Cyrillic}/u,
  /\p{Script=Armenian}/u,
  /\p{Script=Hebrew}/u,
  /\p{Script=Arabic}/u,
]

/**
 * The bytes of some Chinese words in GBK are also UTF-8: 图片 reads `ͼƬ`. No language puts such letters side by side. Returns their
 * index, or null, also if the text has characters that can hardly come from GBK.
 */
function mixtureIn(text: string): number | null {
  if (/[\u0800-\uffff]/.test(text)) return null
  for (const {0: letters, index} of text.matchAll(/[\u0080-\u07ff]{2,}/g)) {
    if (alphabets.filter((alphabet) => alphabet.test(letters)).length > 1) return index
  }
  return null
}

function decodeUtf16(bytes: Uint8Array, encoding: Utf16): string {
  try {
    return new TextDecoder(encoding, {fatal: true}).decode(bytes)
  } catch (cause) {
    throw new EncodingError(sentence`it begins like UTF-16, but the rest of it is not`, cause)
  }
}

/**
 * The encoding that bytes which are not UTF-8 most likely have. Chinese characters in GBK are pairs of bytes beyond ASCII, and nearly
 * all that people write begin with one of `commonLead`. Accented letters usually stand alone or between others, and a pair of them,
 * as in `Größe`, rarely begins so. For advice only.
 */
export function likelyEncoding(bytes: Uint8Array): 'GBK' | 'Latin-1' {
  const text = Buffer.from(bytes).toString('latin1')
  const accented = text.match(/[\x80-\xff]/g)?.length ?? 0
  const runs = text.match(/(?<![A-Za-z\x80-\xff])[\x80-\xff]+|[\x80-\xff]+(?![A-Za-z\x80-\xff])/g) ?? []
  const pairs = runs.flatMap((run) => (run.length % 2 === 0 ? (run.match(/../gs) ?? []) : []))
  return pairs.filter((pair) => commonLead.test(pair)).length * 4 >= accented ? 'GBK' : 'Latin-1'
}

/** Punctuation, and the 3,755 most frequent characters. */
const commonLead = /^[\xa1-\xa3\xb0-\xd7]/
