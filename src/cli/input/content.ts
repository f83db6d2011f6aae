import {Buffer} from 'node:buffer'
import {readBytes, textFromBytes} from '../../admin/session/text-file.js'
import {sentence} from '../../entity/sentence.js'
import type {Disk} from '../../env/disk.js'
import {readToEnd} from '../../env/read-to-end.js'
import {misuse} from '../../errors/coded-error.js'

/** A larger file cannot be a metadata record: etcd accepts 1.5 MB, and a space with very many fields has a tenth of that. */
const bytesMax = 16 * 1024 * 1024

/**
 * The text that an argument stands for: itself, `@FILE`, or `-` for stdin, without the newline at the end. Errors: NOT_FOUND, USAGE.
 */
export async function textOf(argument: string, disk: Disk): Promise<string> {
  const given = await givenBy(argument, disk)
  return given === null ? argument : textFromBytes(given.bytes, given.origin).replace(/\r?\n$/, '')
}

/** Like `textOf`, for a metadata record, which may also be binary. */
export async function contentOf(argument: string, disk: Disk): Promise<Uint8Array> {
  const given = await givenBy(argument, disk)
  if (given === null) return Buffer.from(argument)
  const {bytes, origin} = given
  return withoutNewline(isText(bytes) ? Buffer.from(textFromBytes(bytes, origin)) : bytes)
}

/** `origin` names the bytes in an error. Returns null for an argument that stands for itself. */
async function givenBy(argument: string, disk: Disk): Promise<{bytes: Buffer; origin: string} | null> {
  if (argument === '-') return {bytes: await allOfStdin(), origin: 'the piped input'}
  if (!argument.startsWith('@')) return null
  const path = argument.slice(1)
  return {bytes: Buffer.from(await readBytes(disk, path)), origin: path}
}

/** Whether the bytes begin with a byte-order mark, or begin and end as JSON does. */
function isText(bytes: Buffer): boolean {
  const mark = bytes.toString('hex', 0, 3)
  if (/^(?:efbbbf|fffe|feff)/.test(mark)) return true
  return /^\s*["[{][\s\S]*["\]}][\s\0]*$/.test(bytes.toString('latin1'))
}

async function allOfStdin(): Promise<Buffer> {
  if (process.stdin.isTTY)
    throw misuse(sentence`the value is missing`, 'pass it as an argument, as @FILE or through a pipe')
  const tooLarge = () => misuse(`the piped input has more than ${bytesMax} bytes`)
  return readToEnd(process.stdin, bytesMax, tooLarge)
}

function withoutNewline(bytes: Buffer): Buffer {
  if (bytes.at(-1) !== 0x0a) return bytes
  return bytes.subarray(0, bytes.at(-2) === 0x0d ? -2 : -1)
}
