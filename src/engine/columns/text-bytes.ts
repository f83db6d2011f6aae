/**
 * Texts as bytes, one to one. A text is stored as UTF-8. Half of a surrogate pair has no such form, so a text that has
 * one is stored as the byte 0xff, which UTF-8 never contains, and UTF-16.
 */
const utf16Mark = 0xff
const loneSurrogate = /\p{Cs}/u
/** Up to this length, a loop is faster than a call of Node's encoder. */
const shortTextMax = 24

/** Bytes that grow at the end. */
export class TextBuffer {
  /** Its first `length` bytes are in use. It is replaced when it is full. */
  bytes = Buffer.allocUnsafe(1024)
  length = 0

  text(text: string): void {
    this.#reserve(3 * text.length)
    if (text.length <= shortTextMax && this.#ascii(text)) return
    const written = this.bytes.write(text, this.length)
    if (written === text.length || !loneSurrogate.test(text)) this.length += written
    else {
      this.bytes[this.length++] = utf16Mark
      this.length += this.bytes.write(text, this.length, 'utf16le')
    }
  }

  /** Appends each text after its size. */
  texts(texts: readonly string[]): void {
    for (const text of texts) {
      this.#reserve(4)
      const start = this.length
      this.length += 4
      this.text(text)
      this.bytes.writeUInt32LE(this.length - start - 4, start)
    }
  }

  get content(): Buffer {
    return this.bytes.subarray(0, this.length)
  }

  /** Appends the text if it has only ASCII characters, and returns whether it did. */
  #ascii(text: string): boolean {
    const {bytes, length} = this
    for (let at = 0; at < text.length; at++) {
      const unit = text.charCodeAt(at)
      if (unit > 0x7f) return false
      bytes[length + at] = unit
    }
    this.length += text.length
    return true
  }

  #reserve(count: number): void {
    if (this.length + count <= this.bytes.length) return
    const larger = Buffer.allocUnsafe(Math.max(this.length + count, 2 * this.bytes.length))
    this.bytes.copy(larger, 0, 0, this.length)
    this.bytes = larger
  }
}

export function textAt(bytes: Buffer, from: number, to: number): string {
  return bytes[from] === utf16Mark ? bytes.toString('utf16le', from + 1, to) : bytes.toString(undefined, from, to)
}

/** Returns null if the bytes are no list of texts. */
export function textsAt(bytes: Buffer, from: number, to: number): string[] | null {
  const texts: string[] = []
  for (let at = from; at < to;) {
    const start = at + 4
    if (start > to) return null
    at = start + bytes.readUInt32LE(at)
    if (at > to) return null
    texts.push(textAt(bytes, start, at))
  }
  return texts
}

/** Whether the bytes are those of the text. Only ASCII takes one byte for each unit, and is compared without decoding. */
export function isTextAt(bytes: Buffer, from: number, to: number, text: string): boolean {
  if (to - from !== text.length) return to - from <= 3 * text.length && textAt(bytes, from, to) === text
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at)
    if (unit > 0x7f || bytes[from + at] !== unit) return false
  }
  return true
}
