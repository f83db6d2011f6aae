/** Decodes text from outside: from a request, or from a file that a user wrote. */
import {Buffer, isAscii} from 'node:buffer'
import {sentence, type Text} from './sentence.js'

const utf8 = new TextDecoder('utf-8', {fatal: true})
const utf16Marks = ['fffe', 'feff']
const replacement = '\ufffd'
const replacementBytes = Buffer.from(replacement)

/** Bytes that are not text in UTF-8. */
export class EncodingError extends SyntaxError {
  constructor(
    readonly fault: Text,
    cause?: unknown,
    /** The position of the first invalid byte, if it is known. */
    readonly offset?: number,
  ) {
    super(`not UTF-8: ${fault}`, {cause})
  }
}

/**
 * Decodes UTF-8 without its byte-order mark. Throws an EncodingError that names the first invalid byte. Replacement
 * characters are not used, because they would make different texts equal.
 */
export function decodeUtf8(bytes: Uint8Array): string {
  if (isAscii(bytes)) return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
  try {
    return utf8.decode(bytes)
  } catch (cause) {
    throw firstFault(Buffer.from(bytes), cause)
  }
}

function firstFault(bytes: Buffer, cause: unknown): EncodingError {
  if (utf16Marks.includes(bytes.toString('hex', 0, 2))) {
    return new EncodingError(sentence`it begins with the byte-order mark of UTF-16`, cause)
  }
  const text = bytes.toString('utf8')
  let offset = 0
  for (let from = 0; ;) {
    const at = text.indexOf(replacement, from)
    offset += Buffer.byteLength(text.slice(from, at))
    // The input may contain U+FFFD itself.
    if (!bytes.subarray(offset, offset + replacementBytes.length).equals(replacementBytes)) break
    offset += replacementBytes.length
    from = at + 1
  }
  const line = bytes.subarray(0, offset).toString('latin1').split('\n').length
  const fault = sentence`byte 0x${bytes.toString('hex', offset, offset + 1)} at offset ${offset}, line ${line}`
  return new EncodingError(fault, cause, offset)
}
